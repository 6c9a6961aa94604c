// Detection of prefix lists, ipam's own JSON and NetBox's JSON, for the table in formats.cpp. This
// code does no I/O.
#pragma once

#include <memory>
#include <string_view>

#include "transfer/rows/format_reader.hpp"

namespace transfer {

Match match_prefix_list(std::string_view head);
Match match_own_json(std::string_view head);
Match match_netbox_json(std::string_view head);

// Creates the JSON reader or the CSV reader, because NetBox exports both formats.
std::unique_ptr<FormatReader> make_netbox_reader(std::string_view head);

}  // namespace transfer
