#include "net/loopback.hpp"

#include <algorithm>
#include <array>
#include <string>

#include "base/ascii.hpp"

namespace net {

bool is_loopback(std::string_view host) {
  // These names are in the default hosts files of Debian and Red Hat.
  constexpr std::array<std::string_view, 7> names{
      "localhost",    "localhost.localdomain", "localhost4", "localhost6",
      "ip6-localhost", "ip6-loopback",         "::1"};
  const std::string lower = base::lower_case(host);
  const bool is_ipv4 = lower.find_first_not_of("0123456789.") == std::string::npos;
  return (is_ipv4 && lower.starts_with("127.")) || lower.ends_with(".localhost") ||  // RFC 6761
         std::ranges::contains(names, lower);
}

}  // namespace net
