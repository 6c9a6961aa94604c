#include "api/query/sort_keys.hpp"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <cstdlib>

#include "base/ascii.hpp"
#include "ipam/model/timestamp.hpp"

namespace api {
namespace {

// A zero byte marks the end of a text, so the bytes 0 and 1 are escaped within it.
void append_key_byte(std::string& key, char c) {
  const bool is_escaped = c == 0 || c == 1;
  if (is_escaped) key.push_back(1);
  key.push_back(is_escaped ? static_cast<char>(c + 1) : c);
}

// Prefixes each number with its count of significant digits, so that net-9 comes before net-10.
void append_natural_key(std::string& key, std::string_view text) {
  constexpr std::size_t digits_max = 40;  // enough for a count of IPv6 addresses
  while (!text.empty()) {
    std::size_t digits = 0;
    while (digits < text.size() && base::is_digit(text[digits])) ++digits;
    std::string_view part = text.substr(0, std::max<std::size_t>(digits, 1));
    text.remove_prefix(part.size());
    if (digits > 0 && digits < digits_max) {
      while (part.starts_with('0')) part.remove_prefix(1);
      key.push_back('0');
      append_key_byte(key, static_cast<char>(part.size()));
    }
    for (const char c : part) append_key_byte(key, base::lower_case(c));
  }
  key.push_back(0);
}

void append_big_endian(std::string& key, std::uint64_t number) {
  for (int shift = 56; shift >= 0; shift -= 8) key.push_back(static_cast<char>(number >> shift));
}

void append_number_key(std::string& key, double number) {
  constexpr std::uint64_t sign = std::uint64_t{1} << 63;
  const auto bits = std::bit_cast<std::uint64_t>(number);
  append_big_endian(key, number < 0 ? ~bits : bits | sign);
}

// If a column mixes kinds of values, the kinds are sorted in this order in both directions.
enum class SortedKind : std::uint8_t { number, address, text, empty };

SortedKind append_value_key(std::string& key, std::string_view text) {
  if (text.empty()) return SortedKind::empty;
  // This quick test spares most names the parsers.
  const bool is_word = base::lower_case(text.front()) > 'f';
  if (!is_word) {
    if (const auto address = ipam::parse_address(text.substr(0, text.find_first_of("/ ")))) {
      append_address_key(key, *address);
      append_natural_key(key, text.substr(text.find('/') + 1));
      return SortedKind::address;
    }
    if (const auto time = ipam::parse_rfc3339(text)) {
      append_number_key(key, static_cast<double>(*time));
      return SortedKind::number;
    }
  }
  if (!is_word && text.find_first_not_of("0123456789.-+E%") == std::string_view::npos) {
    const std::string terminated(text);
    char* end = nullptr;
    const double number = std::strtod(terminated.c_str(), &end);
    if (*end == '\0' || std::string_view(end) == "%") {
      append_number_key(key, number);
      return SortedKind::number;
    }
  }
  append_natural_key(key, text);
  return SortedKind::text;
}

}  // namespace

void append_cell_key(std::string& key, std::string_view text, bool is_descending) {
  const std::size_t kind_at = key.size();
  key.push_back(0);
  const SortedKind kind = append_value_key(key, text);
  key[kind_at] = static_cast<char>(kind);
  if (!is_descending) return;
  for (std::size_t i = kind_at + 1; i < key.size(); ++i) key[i] = static_cast<char>(~key[i]);
}

bool surely_follows(std::string_view text, std::string_view key, bool is_descending) {
  const auto kind = static_cast<SortedKind>(key.front());
  if (kind != SortedKind::text || text.empty()) return text.empty() && kind != SortedKind::empty;
  for (std::size_t i = 0; i < text.size() && i + 1 < key.size(); ++i) {
    const char letter = base::lower_case(text[i]);
    if (letter < 'a' || letter > 'z') break;
    const auto own = static_cast<unsigned char>(is_descending ? ~letter : letter);
    const auto other = static_cast<unsigned char>(key[i + 1]);
    // An IPv6 address can begin with a letter too.
    if (own != other) return own > other && !text.contains(':');
  }
  return false;
}

void append_text_key(std::string& key, std::string_view text) {
  for (const char c : text) append_key_byte(key, c);
  key.push_back(0);
}

void append_address_key(std::string& key, const ipam::Address& address) {
  key.push_back(static_cast<char>(address.family));
  if (address.family == ipam::Family::ipv6)
    append_big_endian(key, static_cast<std::uint64_t>(address.value >> 64));
  append_big_endian(key, static_cast<std::uint64_t>(address.value));
}

}  // namespace api
