#include "ipam/model/addresses/mac.hpp"

#include "base/ascii.hpp"
#include "ipam/model/catalog/vlan.hpp"

namespace ipam {

std::optional<std::string> parse_mac(std::string_view text) {
  const std::optional<MacNumber> number = parse_mac_number(text);
  if (!number) return std::nullopt;
  return mac_text(*number);
}

std::optional<MacNumber> parse_mac_number(std::string_view text) {
  constexpr std::size_t octets = 6;
  // The digits are read both as one number and as one octet for each group.
  MacNumber of_digits = 0, of_groups = 0;
  std::size_t digits = 0, groups = 0, group_size = 0;
  bool has_long_group = false;
  for (const char letter : text) {
    const char c = base::lower_case(letter);
    if (c == ':' || c == '-' || c == '.' || c == ' ') {
      group_size = 0;
      continue;
    }
    if ((c < '0' || c > '9') && (c < 'a' || c > 'f')) return std::nullopt;
    const auto digit = static_cast<MacNumber>(c <= '9' ? c - '0' : c - 'a' + 10);
    of_digits = of_digits << 4 | digit;
    ++digits;
    if (++group_size == 1) {
      of_groups = of_groups << 8 | digit;
      ++groups;
    } else if (group_size == 2) {
      of_groups = (of_groups & ~MacNumber{0xff}) | (of_digits & 0xff);
    } else {
      has_long_group = true;
    }
  }
  if (digits == 2 * octets) return of_digits;
  if (groups == octets && !has_long_group) return of_groups;
  return std::nullopt;
}

// The lowest bit of the first byte marks a multicast address.
bool is_interface_mac(std::string_view mac) {
  return std::string_view("02468ace").contains(mac[1]) && mac != "00:00:00:00:00:00";
}

std::optional<std::string> mac_of(const Allocation& allocation) {
  const std::string* const text = find_value(metadata_of(allocation), mac_key);
  return text != nullptr ? parse_mac(*text) : std::nullopt;
}

MacNumber to_number(std::string_view mac) {
  MacNumber number = 0;
  for (const char c : mac)
    if (c != ':') number = number << 4 | static_cast<MacNumber>(c <= '9' ? c - '0' : c - 'a' + 10);
  return number;
}

MacNumber planned_mac_of(const Allocation& allocation) {
  const std::string* const text = find_value(metadata_of(allocation), mac_key);
  return text != nullptr ? parse_mac_number(*text).value_or(0) : 0;
}

std::string mac_text(MacNumber mac) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string text = "00:00:00:00:00:00";
  for (std::size_t at = 0; at < text.size(); at += 3, mac <<= 8) {
    text[at] = digits[(mac >> 44) & 15];
    text[at + 1] = digits[(mac >> 40) & 15];
  }
  return text;
}

}  // namespace ipam
