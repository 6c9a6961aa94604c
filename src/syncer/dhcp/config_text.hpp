// Reads and edits the text of DHCP configuration files, without parsing their grammars. Pure.
#pragma once

#include <compare>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace syncer::dhcp {

struct FileHost {
  std::string mac;
  std::string address = {};  // The next IP address in the file, which an export puts after the MAC.

  friend auto operator<=>(const FileHost&, const FileHost&) = default;
};

// Returns the sorted hosts, one for each MAC address outside comments. The file may have any of the
// three formats, and it may have been written by hand.
std::vector<FileHost> hosts_in(std::string_view text);

// Returns the comments of an export about the addresses that it leaves out, without their marks.
std::vector<std::string> left_out_in(std::string_view text);

// Returns a configuration of Kea or dhcpd in which each included file is exchanged for the name
// that `replacement_of` returns for it, if any. Returns nullopt if nothing is exchanged.
std::optional<std::string> with_includes_replaced(
    std::string_view configuration,
    const std::function<std::optional<std::string>(std::string_view)>& replacement_of);

}  // namespace syncer::dhcp
