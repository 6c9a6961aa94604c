// Converts the lists of phpIPAM's API to import rows, as docs/use/phpipam.md describes. This code
// does no I/O.
#pragma once

#include <boost/json/array.hpp>

#include <cstdint>
#include <functional>
#include <string>

#include "cli/support/imports/import_source.hpp"

namespace cli::phpipam {

struct Lists {
  boost::json::array subnets, folders, sections, vrfs, domains, vlans;
  boost::json::array locations, customers, nameservers, devices, tags, nat_rules;
};

using List = std::expected<boost::json::array, std::string>;
// Returns the addresses of a subnet or a folder. Only one such list is in memory at a time.
using AddressesOf = std::function<List(std::uint64_t id)>;

Downloaded add_rows(const Lists& lists, const AddressesOf& addresses_of,
                    transfer::Findings& findings);

}  // namespace cli::phpipam
