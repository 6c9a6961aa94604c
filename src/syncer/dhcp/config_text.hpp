// Reads and edits the text of DHCP configuration files, without parsing their grammars. Pure.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace syncer::dhcp {

// Returns the sorted MAC addresses outside comments, one for each host. The file may have any of
// the three formats, and it may have been written by hand.
std::vector<std::string> hosts_in(std::string_view text);

// Returns the comments of an export about the addresses that it leaves out, without their marks.
std::vector<std::string> left_out_in(std::string_view text);

// Returns a configuration of Kea or dhcpd that includes `replacement` instead of each file for
// which `is_file` is true. Returns nullopt if it includes no such file.
std::optional<std::string> with_include_replaced(
    std::string_view configuration, const std::function<bool(std::string_view)>& is_file,
    std::string_view replacement);

}  // namespace syncer::dhcp
