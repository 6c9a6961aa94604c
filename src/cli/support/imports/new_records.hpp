// Sums the sites, tenants and VLANs that the batches of an import create.
#pragma once

#include <array>
#include <boost/json/object.hpp>
#include <cstdint>
#include <string>
#include <vector>

namespace cli {

class NewRecordTotals {
 public:
  // Adds the member `new` of a server's report.
  void add(const boost::json::object& report);
  // Sets the member `new` as the server does.
  void write_to(boost::json::object& report) const;
  // Returns a line such as "2 new sites: Leeds, York" for each kind that has any.
  std::string text() const;
  const std::vector<std::string>& site_names() const { return kinds_.front().names; }

 private:
  struct Kind {
    const char* member;
    const char* noun;
    std::uint64_t count = 0;
    std::vector<std::string> names = {};
  };

  std::array<Kind, 3> kinds_ = {{{"sites", "site"}, {"tenants", "tenant"}, {"vlans", "VLAN"}}};
};

}  // namespace cli
