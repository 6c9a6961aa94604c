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
  std::string identifier;    // A MAC address, or the DUID of an IPv6 host.
  std::string address = {};  // The host's first address.

  friend auto operator<=>(const FileHost&, const FileHost&) = default;
};

// Returns the hosts that have such an identifier, in sorted order. Comments are skipped. The file
// may be in the format of Kea, dhcpd or dnsmasq, and may be written by hand.
std::vector<FileHost> hosts_in(std::string_view text);

// Returns whether a file of dhcpd has a `next-server` or `filename` statement.
bool has_boot_statements(std::string_view text);

// Returns the text of the "# left out:" comments in an exported file, without the comment markers.
// Each of these comments describes something that could not be exported.
std::vector<std::string> left_out_in(std::string_view text);

// Returns a copy of a Kea or dhcpd configuration in which the name of each included file is
// replaced with `replacement_of(name)`. Returns nullopt if no name was replaced.
std::optional<std::string> with_includes_replaced(
    std::string_view configuration,
    const std::function<std::optional<std::string>(std::string_view)>& replacement_of);

}  // namespace syncer::dhcp
