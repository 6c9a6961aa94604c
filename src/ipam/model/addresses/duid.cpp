#include "ipam/model/addresses/duid.hpp"

#include "base/text.hpp"
#include "ipam/model/catalog/vlan.hpp"

namespace ipam {
namespace {

bool is_normalized_duid(std::string_view text) {
  const std::size_t bytes = (text.size() + 1) / 3;
  if (text.size() % 3 != 2 || bytes < duid_bytes_min || bytes > duid_bytes_max) return false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (at % 3 == 2 ? c != ':' : (c < '0' || c > '9') && (c < 'a' || c > 'f')) return false;
  }
  return true;
}

}  // namespace

std::optional<std::string> parse_duid(std::string_view text) {
  // Each round of a synchronization reads every DUID several times.
  if (is_normalized_duid(text)) return std::string(text);
  const std::string lower = base::lower_case(base::trim(text));
  std::string duid;
  for (const std::string_view group :
       base::split_list(std::string_view(lower).substr(lower.starts_with("0x") ? 2 : 0), ":-. ")) {
    if (group.find_first_not_of("0123456789abcdef") != std::string_view::npos) return std::nullopt;
    if (group.size() == 1)
      duid.append(":0").append(group);
    else if (group.size() % 2 != 0)
      return std::nullopt;
    for (std::size_t at = 0; at + 1 < group.size(); at += 2)
      duid.append(":").append(group.substr(at, 2));
  }
  const std::size_t bytes = duid.size() / 3;
  if (bytes < duid_bytes_min || bytes > duid_bytes_max) return std::nullopt;
  return duid.substr(1);
}

std::string duid_of(const Allocation& allocation) {
  const std::string* const text = find_value(metadata_of(allocation), duid_key);
  return text != nullptr ? parse_duid(*text).value_or("") : std::string();
}

// The types 1 and 3 end with a link-layer address, and the hardware type 1 is Ethernet.
std::string_view mac_in_duid(std::string_view duid) {
  constexpr std::size_t mac_size = 17;
  constexpr std::size_t time_size = 12;
  constexpr std::string_view with_time = "00:01:00:01:";
  constexpr std::string_view plain = "00:03:00:01:";
  const bool has_mac =
      (duid.starts_with(with_time) && duid.size() == with_time.size() + time_size + mac_size) ||
      (duid.starts_with(plain) && duid.size() == plain.size() + mac_size);
  return has_mac ? duid.substr(duid.size() - mac_size) : std::string_view();
}

}  // namespace ipam
