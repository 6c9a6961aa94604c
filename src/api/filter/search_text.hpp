// Normalizes what people type or paste into a search. This code does no I/O.
#pragma once

#include <string>
#include <string_view>

namespace api {

// If the text is an address or CIDR in a commonly pasted form, this returns its standard form. Such
// text may be in quotes or in a URL, or have a port, an IPv6 zone, a netmask or an interface's
// prefix length. Any other text is returned without leading and trailing spaces.
std::string normalized_search(std::string_view text);

}  // namespace api
