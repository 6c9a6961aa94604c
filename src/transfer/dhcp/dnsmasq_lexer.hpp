// Splits one line of a dnsmasq file into its setting, values and comment. This code does no I/O.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace transfer::dhcp {

struct DnsmasqLine {
  // The name of the setting in lower case. It is empty if the line has only values, as in a
  // dhcp-hostsfile.
  std::string setting;
  std::vector<std::string> values;  // The values without quotation marks. Empty values are omitted.
  std::string comment;
};
DnsmasqLine split_dnsmasq_line(std::string_view text);

// Returns the MAC address in a value of dhcp-host, unless it has wildcards or a hardware type.
std::optional<std::string> dnsmasq_mac(std::string_view value);
// Returns whether the value is meant as an address, even if it is an invalid one.
bool is_written_as_address(std::string_view value);
// Returns whether the value is a lease time, such as "45m", "3600" or "infinite".
bool is_lease_time(std::string_view value);

// Returns the five words of a line of the lease file, or nothing if it is another line. They are
// the end time, the MAC address or IAID, the address, the hostname and the client ID.
std::vector<std::string_view> dnsmasq_lease_words(std::string_view text);

}  // namespace transfer::dhcp
