// Finds the password in a URL as people type it, which need not be valid.
#pragma once

#include <string_view>

namespace base {

// Returns the password in a text that begins with "user:password@host", or an empty view. People
// do not escape their passwords, so one ends only at the last "@".
inline std::string_view password_in_url(std::string_view url) {
  const std::size_t colon = url.find_first_of(":/[ ");
  const std::size_t end = url.rfind('@');
  if (end == url.npos || colon >= end || url[colon] != ':') return {};
  const std::string_view password = url.substr(colon + 1, end - colon - 1);
  const std::size_t digits = password.find_first_not_of("0123456789");
  const bool is_port = digits != password.npos &&
                       (password[digits] == '/' ||
                        (digits > 0 && password[digits] == '?' && password.contains('=')));
  return is_port ? std::string_view() : password;
}

}  // namespace base
