// Normalizes what people type or paste into a search. This code does no I/O.
#pragma once

#include <string>
#include <string_view>

namespace api {

// Returns the standard form of a pasted address or CIDR. The address may be in quotes or in a URL.
// It may also have a port, an IPv6 zone, a netmask or an interface's prefix length. Any other text
// is returned without leading and trailing spaces.
std::string normalized_search(std::string_view text);

}  // namespace api
