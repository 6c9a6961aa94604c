// Decides which of a host's own values in dnsmasq are exported. The import stores them as metadata,
// which anybody can edit, so only known forms reach the file. This code does no I/O.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>

#include "base/ascii.hpp"
#include "base/text.hpp"

namespace transfer::dhcp {

// Returns whether the value is a lease time, such as "45m", "3600" or "infinite".
inline bool is_lease_time(std::string_view value) {
  const std::string word = base::lower_case(value);
  if (word == "infinite" || word == "deprecated") return true;
  if (word.find_last_of("smhdw") + 1 == word.size() && !word.empty()) value.remove_suffix(1);
  return !value.empty() && std::ranges::all_of(value, base::is_digit);
}

struct DnsmasqSettings {
  std::string kept;  // Each value follows a comma.
  std::string lost;  // The values are separated by spaces, and are safe to write into a comment.
  bool loses_tags = false;
};

// Client identifiers and wildcards are lost, because they could give the address to a second host.
// Tags that a host sets are lost too, because dnsmasq 2.90 crashes when it reloads such a host
// after serving it. A `dhcp-mac` line in the main configuration sets a tag safely.
inline DnsmasqSettings split_dnsmasq_settings(std::string_view values) {
  // dnsmasq splits lines of more than about 1,000 bytes.
  constexpr std::size_t kept_bytes_max = 800;
  const auto is_unsafe = [](char c) {
    return c <= ' ' || c > '~' || c == '"' || c == '#' || c == '\\';
  };
  DnsmasqSettings settings;
  for (const std::string_view value : base::split_list(values)) {
    std::string safe(value);
    std::ranges::replace_if(safe, is_unsafe, '_');
    if (value.starts_with("set:") || value.starts_with("net:")) settings.loses_tags = true;
    const bool is_tag = value.size() > 4 && value.starts_with("tag:");
    const bool is_known = is_tag || value == "ignore" || value == "id:*" || value == "infinite" ||
                          (is_lease_time(value) && base::is_digit(value.front()));
    if (is_known && safe == value && settings.kept.size() + safe.size() < kept_bytes_max)
      settings.kept.append(",").append(safe);
    else
      settings.lost.append(settings.lost.empty() ? "" : " ").append(safe);
  }
  return settings;
}

}  // namespace transfer::dhcp
