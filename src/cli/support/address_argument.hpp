// Reads the addresses and ranges that users type, such as 10.0.0.77/24 and 10.0.0.100-200. Other
// strings are returned unchanged, so that the command or the server can interpret or refuse them.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/commands.hpp"

namespace cli {

// Returns true for 10.0.0.77/24, and false for 10.0.0.0/24 and 10.0.0.77.
bool has_host_bits(std::string_view text);
// Returns true if the text is more likely a host than a network: it has host bits, or is the lower
// end of a link (10.0.0.0/31) or a loopback (10.0.0.1/32).
bool is_host_with_length(std::string_view text);

struct AddressScope {
  // An ID or a CIDR. If it is empty, the address belongs to the smallest network that contains it.
  std::string network = {};
  std::optional<std::string> vrf = {};  // The default is --vrf.
  std::string vrf_option = "vrf";
};

// Turns 10.0.0.77/24 into 10.0.0.77. Fails if the address's network has another length, and with
// --count, --all or --keep-offset, which suggest that the user meant the network. 10.0.0.0/31 also
// becomes an address, so a caller that accepts a network must check has_host_bits() first.
std::expected<std::string, CommandError> plain_address(Context& context, const std::string& text,
                                                       const AddressScope& scope = {});
// Applies plain_address() to a field of a request, if the request has that field.
CommandResult make_address_plain(Context& context, boost::json::object& body, const char* field,
                                 const AddressScope& scope);

// Splits START-END at the dash. Any other string is the only element of the result.
std::vector<std::string> split_range(const std::string& text);
// Applies plain_address() to the bounds of a range, and completes an END such as 200.
std::expected<std::vector<std::string>, CommandError> plain_range(Context& context,
                                                                  std::vector<std::string> bounds,
                                                                  const AddressScope& scope = {});

}  // namespace cli
