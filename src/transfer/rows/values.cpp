#include "transfer/rows/values.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <vector>

#include "base/text.hpp"
#include "base/try.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "ipam/model/model.hpp"
#include "transfer/text/invisible.hpp"

namespace transfer {

namespace {

using ipam::Address;
using ipam::Family;
using ipam::Prefix;

constexpr std::size_t shown_bytes_max = 100;

// Quotes a value for an error message, and escapes the bytes that are not text.
std::string shown(std::string_view text) {
  return fmt::format("{:?}", text.substr(0, shown_bytes_max));
}

std::string replaced(std::string text, std::string_view from, std::string_view to) {
  for (std::size_t at = 0; (at = text.find(from, at)) != std::string::npos; at += to.size())
    text.replace(at, from.size(), to);
  return text;
}

bool is_visible_ascii(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return c > ' ' && c < 0x7f; });
}

// Converts full-width letters and digits (U+FF01 to U+FF5E) to ASCII, and removes invisible
// characters.
std::string plain(std::string_view text) {
  if (is_visible_ascii(text)) return std::string(text);
  const std::string visible = without_invisible(text);
  text = visible;
  std::string result;
  for (std::size_t at = 0; at < text.size();) {
    const std::string_view rest = text.substr(at);
    const bool is_wide = rest.size() >= 3 && rest[0] == '\xef' &&
                         (rest[1] == '\xbc' || rest[1] == '\xbd');
    if (is_wide) {
      const int code = (rest[1] == '\xbc' ? 0 : 64) + (rest[2] & 0x3f) + 0x20;
      if (code > 0x20 && code < 0x7f) {
        result += static_cast<char>(code);
        at += 3;
        continue;
      }
    }
    result += text[at++];
  }
  return std::string(base::trim(cleaned(result)));
}

std::optional<unsigned> read_number(std::string_view text, unsigned max, int radix = 10) {
  const auto value = base::parse_integer<unsigned>(text, radix);
  return value && *value <= max ? value : std::nullopt;
}

// Parses an IPv4 address whose octets may have leading zeros. Fails if reading the octets as octal
// would give a different address.
std::expected<Address, std::string> read_padded(std::string_view text) {
  const auto parts = base::split(text, ".");
  const auto no_address = std::unexpected(shown(text) + " is not an IP address");
  if (parts.size() != 4) return no_address;
  Address decimal{Family::ipv4, 0}, octal{Family::ipv4, 0};
  bool is_octal = true;
  for (const std::string_view part : parts) {
    const auto value = read_number(part, 255);
    if (!value) return no_address;
    const bool is_padded = part.size() > 1 && part.front() == '0';
    const auto other = is_padded ? read_number(part, 255, 8) : value;
    is_octal = is_octal && other;
    decimal.value = decimal.value << 8 | *value;
    octal.value = octal.value << 8 | other.value_or(0);
  }
  if (!is_octal || octal == decimal) return decimal;
  return std::unexpected(
      fmt::format("{} is ambiguous. It means {}, or {} if leading zeros mean octal: "
                  "remove the leading zeros",
                  shown(text), ipam::to_string(decimal), ipam::to_string(octal)));
}

// Splits "10.0.0.5/24" into "10.0.0.5" and "24". A space can replace the slash.
struct Parts {
  std::string_view address;
  std::string_view mask;
};
Parts parts_of(std::string_view text) {
  std::size_t end = text.find('/');
  if (end == std::string_view::npos) end = text.find(' ');
  if (end == std::string_view::npos) return {text, {}};
  return {base::trim(text.substr(0, end)), base::trim(text.substr(end + 1))};
}

// Returns the prefix lengths that a mask can mean. The mask can be a netmask, such as
// 255.255.255.0, or a wildcard mask, such as 0.0.0.255.
std::vector<int> lengths_of(std::string_view mask, Family family) {
  if (mask.starts_with('/')) mask = base::trim(mask.substr(1));
  if (mask.ends_with(".0") && mask.find('.') == mask.size() - 2) mask.remove_suffix(2);
  const auto bits = static_cast<unsigned>(ipam::bits_of(family));
  if (const auto length = read_number(mask, bits)) return {static_cast<int>(*length)};
  const auto dotted = ipam::parse_address(mask);
  if (family != Family::ipv4 || !dotted || dotted->family != family) return {};
  const auto value = static_cast<std::uint32_t>(dotted->value);
  std::vector<int> lengths;
  if (std::countl_one(value) + std::countr_zero(value) >= 32)
    lengths.push_back(std::countl_one(value));
  if (std::countl_zero(value) + std::countr_one(value) >= 32)
    lengths.push_back(std::countl_zero(value));
  return lengths;
}

Prefix block_of(const Address& address, int length) {
  Prefix prefix{address, length};
  prefix.base.value &= prefix.mask();
  return prefix;
}

// Returns the prefix length for the mask of a host address. If the mask is valid both as a netmask
// and as a wildcard mask, it is read as a netmask.
std::expected<int, std::string> length_of(std::string_view mask, Family family) {
  const std::vector<int> lengths = lengths_of(mask, family);
  if (!lengths.empty()) return lengths.front();
  return std::unexpected(fmt::format("{} is neither a prefix length from 0 to {} nor a mask",
                                     shown(mask), ipam::bits_of(family)));
}

// Returns the CIDR block that has exactly these addresses.
std::optional<Prefix> block_of(const Range& range) {
  for (int length = 0; length <= ipam::bits_of(range.first.family); ++length) {
    const Prefix prefix{range.first, length};
    if (ipam::is_valid(prefix) && prefix.last() == range.last) return prefix;
  }
  return std::nullopt;
}

std::string with_plain_dashes(std::string_view text) {
  std::string result = plain(text);
  for (const std::string_view dash : {"–", "—", "−", " to ", "..", "…"})
    result = replaced(std::move(result), dash, "-");
  return result;
}

}  // namespace

std::string cleaned(std::string_view text) {
  while (text.ends_with('\0')) text.remove_suffix(1);
  std::string result;
  for (std::size_t end = 0; (end = text.find('\r')) != std::string_view::npos;) {
    result += text.substr(0, end);
    text.remove_prefix(end + 1);
    if (!text.starts_with('\n')) result += '\n';
  }
  result += text;
  if (result.contains('\xc2')) result = replaced(std::move(result), "\xc2\xa0", " ");
  if (result.contains('\xe2')) result = replaced(std::move(result), "\xe2\x80\xaf", " ");
  for (std::size_t at = 0; (at = result.find("\x1b[", at)) != std::string::npos;) {
    const std::size_t end = result.find_first_not_of("0123456789;", at + 2);
    if (end == std::string::npos || result[end] != 'm')
      ++at;
    else
      result.erase(at, end + 1 - at);
  }
  return result;
}

std::string word_of(std::string_view text) {
  if (text.empty()) return {};
  std::string word = base::lower_case(plain(text));
  if (word.ends_with('.')) word.pop_back();
  return word;
}

bool is_one_of(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::contains(words, word);
}

bool says_nothing(std::string_view text) {
  // No placeholder is longer than this. The length is checked first for speed, because this
  // function runs for millions of rows.
  constexpr std::size_t longest_nothing = 16;
  if (text.size() > longest_nothing || text.empty()) return text.empty();
  constexpr std::size_t longest_ascii_nothing = std::string_view("[n/a].").size();
  if (text.size() > longest_ascii_nothing && is_visible_ascii(text)) return false;
  constexpr auto words = std::to_array<std::string_view>(
      {"", "-", "--", "–", "—", "n/a", "#n/a", "[n/a]", "[n/s]", "na", "none", "null", "nil", "/"});
  return std::ranges::contains(words, word_of(text));
}

std::expected<Address, std::string> read_address(std::string_view text) {
  if (const auto address = ipam::parse_address(text)) return *address;
  const std::string plain_text = plain(text);
  if (const auto address = ipam::parse_address(plain_text)) return *address;
  return read_padded(plain_text);
}

std::expected<Prefix, std::string> read_network(std::string_view text, std::string_view mask) {
  if (mask.empty())
    if (const auto prefix = ipam::parse_prefix(text)) return *prefix;
  const std::string plain_text = plain(text);
  const std::string plain_mask = plain(mask);
  if (with_plain_dashes(text).contains('-'))
    if (const auto range = read_range(text)) {
      if (std::ranges::count(plain_text, '/') > 1)
        return std::unexpected(shown(text) + " is a range of networks: give each network a row");
      if (const auto block = block_of(*range)) return *block;
      return std::unexpected(shown(text) +
                             " is not a network: no mask covers exactly these addresses");
    }
  Parts parts = parts_of(plain_text);
  const auto address = read_address(parts.address);
  if (!address) {
    const bool is_address = parts.address.find_first_not_of("0123456789.") == std::string::npos;
    return std::unexpected(is_address ? address.error() : ipam::parse_prefix(plain_text).error());
  }
  if (!parts.mask.empty() && !plain_mask.empty()) {
    if (lengths_of(parts.mask, address->family) != lengths_of(plain_mask, address->family))
      return std::unexpected(fmt::format("{} has two masks, /{} and {}: leave one of them out",
                                         shown(text), parts.mask, shown(mask)));
  } else if (parts.mask.empty()) {
    parts.mask = plain_mask;
  }
  if (parts.mask.empty()) return std::unexpected(ipam::parse_prefix(plain_text).error());
  TRY(const auto length, length_of(parts.mask, address->family));
  std::vector<Prefix> readings;
  for (const int possible : lengths_of(parts.mask, address->family)) {
    const Prefix prefix{*address, possible};
    if (ipam::is_valid(prefix)) readings.push_back(prefix);
  }
  if (readings.size() == 1 || (readings.size() == 2 && readings[0] == readings[1]))
    return readings.front();
  if (readings.size() > 1)
    return std::unexpected(
        fmt::format("{} means {} if the mask is a netmask, but {} if it is a "
                    "wildcard mask: write the prefix length instead",
                    shown(text), ipam::to_string(readings[0]), ipam::to_string(readings[1])));
  return std::unexpected(
      ipam::parse_prefix(fmt::format("{}/{}", ipam::to_string(*address), length)).error());
}

std::expected<Interface, std::string> read_interface(std::string_view text, std::string_view mask) {
  if (mask.empty())
    if (const auto address = ipam::parse_address(text)) return Interface{*address};
  const std::string plain_text = plain(text);
  const std::string plain_mask = plain(mask);
  Parts parts = parts_of(plain_text);
  TRY(const auto address, read_address(parts.address));
  if (parts.mask.empty()) parts.mask = plain_mask;
  Interface interface{address};
  if (parts.mask.empty()) return interface;
  TRY(const auto length, length_of(parts.mask, address.family));
  interface.network = block_of(address, length);
  interface.has_network = length < ipam::bits_of(address.family);
  return interface;
}

std::expected<Range, std::string> read_range(std::string_view first_text,
                                             std::string_view last_text) {
  const std::string first_plain = with_plain_dashes(first_text);
  std::string last_plain = plain(last_text);
  std::string_view first_part = first_plain;
  if (const std::size_t dash = first_plain.find('-');
      last_plain.empty() && dash != std::string::npos) {
    last_plain = base::trim(std::string_view(first_plain).substr(dash + 1));
    first_part = base::trim(std::string_view(first_plain).substr(0, dash));
  }
  TRY(const auto first, read_interface(first_part));
  if (last_plain.empty()) return Range{first.address, first.address};
  // Handles a short form such as "10.0.0.10-20", which gives only the final octets of the last
  // address.
  if (last_plain.starts_with('.')) last_plain.erase(0, 1);
  const auto given = base::split(last_plain, ".");
  if (first.address.family == Family::ipv4 && given.size() < 4 &&
      last_plain.find_first_not_of("0123456789.") == std::string::npos) {
    const std::string whole = ipam::to_string(first.address);
    const auto parts = base::split(whole, ".");
    std::string last;
    for (std::size_t i = 0; i + given.size() < 4; ++i) last += fmt::format("{}.", parts[i]);
    last_plain = last + last_plain;
  }
  TRY(const auto last, read_interface(last_plain));
  if (last.address.family != first.address.family || last.address < first.address)
    return std::unexpected(fmt::format("{} to {} is not a valid address range",
                                       ipam::to_string(first.address),
                                       ipam::to_string(last.address)));
  // A range of networks, such as "10.6.0.0/24 - 10.6.3.0/24", includes all of the last one.
  const auto is_network = [](const auto& end) {
    return end.has_network && end.address == end.network.base;
  };
  return Range{first.address,
               is_network(first) && is_network(last) ? last.network.last() : last.address};
}

std::optional<std::string> read_mac(std::string_view text) {
  // All twelve digits are required, because six groups without leading zeros could also be part of
  // an IPv6 address.
  constexpr std::ptrdiff_t digits_of_mac = 12;
  const std::string word = word_of(text);
  const auto is_digit = [](char c) { return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'); };
  return std::ranges::count_if(word, is_digit) == digits_of_mac ? ipam::parse_mac(word)
                                                                : std::nullopt;
}

std::optional<std::string> read_hostname(std::string_view text) {
  if (text.find_first_of("\r\n") != std::string_view::npos) return std::nullopt;
  std::string name = plain(text);
  if (name.size() > 1 && name.ends_with('.')) name.pop_back();
  const bool is_hostname = std::all_of(name.begin(), name.end(), [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           c == '-' || c == '.' || c == '_';
  });
  if (!is_hostname || name.size() > ipam::hostname_bytes_max) return std::nullopt;
  return name;
}

}  // namespace transfer
