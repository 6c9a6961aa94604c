// Recognizes loopback host names and addresses. This code does no I/O.
#pragma once

#include <string_view>

namespace net {

// Returns true if this name or address always refers to the local machine, so that no other host
// can connect to it. /etc/hosts is not consulted, because it can map any name to loopback.
bool is_loopback(std::string_view host);

}  // namespace net
