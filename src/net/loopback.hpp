// Recognizes loopback host names and addresses. Pure.
#pragma once

#include <string_view>

namespace net {

// Whether a host of this name or address is this machine itself, on every machine: nobody else can
// reach it there. Without a look at /etc/hosts, which may call any name so.
bool is_loopback(std::string_view host);

}  // namespace net
