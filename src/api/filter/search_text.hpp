// Normalizes what people type or paste into a search. Pure.
#pragma once

#include <string>
#include <string_view>

namespace api {

// Returns the address or CIDR in its standard form if the text is one in a form that people copy:
// in quotes or a URL, or with a port, an IPv6 zone, a netmask or an interface's prefix length.
// Returns other text without the spaces at its ends.
std::string normalized_search(std::string_view text);

}  // namespace api
