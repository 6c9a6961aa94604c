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

// Parses a value of dhcp-host as a MAC address. Returns nullopt for any other value, and for a MAC
// address with wildcards or a hardware type.
std::optional<std::string> dnsmasq_mac(std::string_view value);
// Returns whether the value looks like an IP address. The address may still be invalid.
bool is_written_as_address(std::string_view value);

// Splits a line of the lease file into its five words: the expiry time, the MAC address or IAID,
// the IP address, the hostname and the client ID. Returns an empty vector if the line is not a
// lease.
std::vector<std::string_view> dnsmasq_lease_words(std::string_view text);

}  // namespace transfer::dhcp
