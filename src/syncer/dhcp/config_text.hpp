// Reads and edits the text of DHCP configuration files, without parsing their grammars. This code
// does no I/O.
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
  // The first IP address after the MAC address in the file. In an export, that is the host's
  // address.
  std::string address = {};

  friend auto operator<=>(const FileHost&, const FileHost&) = default;
};

// Returns the sorted hosts, one for each MAC address outside comments. The file may have the format
// of Kea, dhcpd or dnsmasq, and it may have been written by hand.
std::vector<FileHost> hosts_in(std::string_view text);

// Returns the comments in which an export lists the addresses that it leaves out, without the
// comment markers.
std::vector<std::string> left_out_in(std::string_view text);

// Returns the Kea or dhcpd configuration with the names of included files replaced by the names
// that `replacement_of` returns. Returns nullopt if no name is replaced.
std::optional<std::string> with_includes_replaced(
    std::string_view configuration,
    const std::function<std::optional<std::string>(std::string_view)>& replacement_of);

}  // namespace syncer::dhcp
