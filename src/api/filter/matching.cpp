#include "api/filter/matching.hpp"

#include <algorithm>
#include <utility>

#include "api/core/steps/step_work.hpp"
#include "api/filter/clue.hpp"
#include "api/filter/condition.hpp"
#include "api/filter/folded_search.hpp"
#include "api/filter/spellings.hpp"
#include "base/ascii.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"

namespace api {

namespace {

constexpr std::size_t mac_digits = 12;
constexpr std::size_t mac_part_digits_min = 4;  // Fewer digits occur in too many MAC addresses.

bool is_separator(char c) { return c == ':' || c == '-' || c == '.'; }
bool is_hex_digit(char c) { return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'); }

// The digits of a text that is a MAC address in some notation and nothing else; else empty.
std::string mac_of(std::string_view text) {
  std::string digits;
  for (const char c : text) {
    if (is_hex_digit(c))
      digits += c;
    else if (!is_separator(c) || digits.size() % 2 != 0)
      return {};
  }
  return digits.size() == mac_digits ? digits : std::string();
}

// Whether the text has the digits in a row, with separators among them or without.
bool has_mac(std::string_view text, std::string_view digits) {
  count_work(text.size() * digits.size());
  for (std::size_t begin = 0; begin + digits.size() <= text.size(); ++begin) {
    std::size_t found = 0;
    for (std::size_t at = begin; at < text.size() && found < digits.size(); ++at) {
      if (base::lower_case(text[at]) == digits[found])
        ++found;
      else if (found == 0 || !is_separator(text[at]))
        break;
    }
    if (found == digits.size()) return true;
  }
  return false;
}

// Returns the digits of `wanted` if it can be a part of a MAC address, such as 4d-05 or 2b3c.4d.
// Dots count only next to a group of four digits, so that 10.20 remains a part of an IP address.
std::string mac_part_of(std::string_view wanted) {
  std::string digits;
  std::size_t group = 0;
  std::size_t group_max = 0;
  for (const char c : wanted) {
    if (!is_hex_digit(c) && !is_separator(c)) return {};
    if (is_hex_digit(c)) digits += c;
    group = is_hex_digit(c) ? group + 1 : 0;
    group_max = std::max(group_max, group);
  }
  if (wanted.find('.') != std::string_view::npos && group_max < mac_part_digits_min) return {};
  return digits.size() >= mac_part_digits_min ? digits : std::string();
}

// Returns true if the text contains the address, and not merely as a part of a longer address.
bool has_address(std::string_view text, const ipam::Address& address) {
  count_work(text.size() * decoded_byte_work);
  // A colon after an IPv4 address begins a port.
  const std::string_view characters =
      address.family == ipam::Family::ipv4 ? "0123456789." : "0123456789abcdefABCDEF:.";
  for (std::size_t end = 0; end < text.size();) {
    const std::size_t begin = text.find_first_of(characters, end);
    if (begin == std::string_view::npos) break;
    end = std::min(text.find_first_not_of(characters, begin), text.size());
    std::string_view word = text.substr(begin, end - begin);
    while (word.ends_with('.')) word.remove_suffix(1);
    if (word.starts_with(':') && !word.starts_with("::")) word.remove_prefix(1);
    if (word.ends_with(':') && !word.ends_with("::")) word.remove_suffix(1);
    if (word.size() > 1 && ipam::parse_address(word) == address) return true;
  }
  return false;
}

Clue clue_of_mentions(const ipam::Address& address) {
  if (address.family == ipam::Family::ipv4) return Clue::of_part(ipam::to_string(address));
  TextClue clue{[address](std::string_view text) {
    return text.find(':') != std::string_view::npos && has_address(text, address);
  }};
  // Every notation has these groups. The last 32 bits can also be written as an IPv4 address.
  const std::string start = ipam::to_string(ipam::Address{address.family, address.value >> 32});
  for (const std::string_view group : base::split(start, ":"))
    if (group != "0" && group.find('.') == std::string_view::npos) clue.needle.add_part(group);
  return Clue::of_text(std::move(clue));
}

constexpr std::string_view decimal_digit_set = "0123456789";

// Returns true if the text has the complete number, with or without leading zeros.
bool has_whole_number(std::string_view text, std::string_view number) {
  count_work(text.size());
  if (text.find(number) == std::string_view::npos) return false;
  count_work(text.size() * decoded_byte_work);
  if (ipam::parse_address(text.substr(0, text.find('/'))))
    return text.substr(text.find_last_of(".:") + 1) == number;
  for (std::size_t end = 0; end < text.size();) {
    const std::size_t begin = text.find_first_of(decimal_digit_set, end);
    if (begin == std::string_view::npos) break;
    end = std::min(text.find_first_not_of(decimal_digit_set, begin), text.size());
    const std::string_view digits = text.substr(begin, end - begin);
    if (digits.ends_with(number) && digits.find_first_not_of('0') >= digits.size() - number.size())
      return true;
  }
  return false;
}

constexpr std::string_view dotted_decimal_set = "0123456789.";

// Returns true for the start of an IPv4 address up to a dot, such as "10.20.".
bool is_address_start(std::string_view wanted) {
  return wanted.ends_with('.') && !wanted.starts_with('.') &&
         wanted.find_first_not_of(dotted_decimal_set) == std::string_view::npos;
}

// Returns true if the text contains `start` anywhere except in the middle of an IPv4 address.
bool has_address_start(std::string_view text, std::string_view start) {
  count_work(text.size());
  for (std::size_t at = text.find(start); at != std::string_view::npos;
       at = text.find(start, at + 1)) {
    const std::size_t begin = text.find_last_not_of(dotted_decimal_set, at) + 1;
    const std::size_t end = std::min(text.find_first_not_of(dotted_decimal_set, at), text.size());
    std::string_view word = text.substr(begin, end - begin);
    count_work(word.size() * decoded_byte_work);
    while (word.ends_with('.')) word.remove_suffix(1);
    if (begin == at || !ipam::parse_address(word)) return true;
  }
  return false;
}

Clue clue_of_spellings(const std::vector<std::string>& spellings, const auto& clue_of_one) {
  if (spellings.size() == 1) return clue_of_one(spellings.front());
  std::vector<Clue> clues;
  clues.reserve(spellings.size());
  for (const std::string& one : spellings) clues.push_back(clue_of_one(one));
  return Clue::any_of(std::move(clues));
}

}  // namespace

TextMatch::TextMatch(const ipam::Address& address) : spellings_(1), address_(address) {}

TextMatch::TextMatch(std::string_view wanted)
    : spellings_(folded_spellings(wanted)),
      wanted_(spellings_.front()),
      mac_(mac_of(wanted_)),
      mac_part_(mac_part_of(wanted_)),
      is_address_start_(is_address_start(wanted_)) {}

TextMatch TextMatch::word(std::string_view wanted) {
  TextMatch match(wanted);
  match.is_number_ = wanted.find_first_not_of(decimal_digit_set) == std::string_view::npos;
  return match;
}

bool TextMatch::in(const Subject& subject) const {
  if (const auto* const allocation = subject.as<ipam::Allocation>()) return in(*allocation);
  if (const auto* const network = subject.as<ipam::Network>()) return in(*network);
  if (const auto* const reservation = subject.as<ipam::Reservation>()) return in(*reservation);
  if (const auto* const vlan = subject.as<ipam::Vlan>()) return in(*vlan);
  const auto* const label = subject.as<ipam::Label>();
  return label != nullptr && in(*label);
}

bool TextMatch::in_mac(std::string_view mac) const {
  return !mac_part_.empty() && has_mac(mac, mac_part_);
}

bool TextMatch::in(const ipam::Label& label) const {
  for (const auto& [key, value] : label.metadata)
    if (in(value)) return true;
  return in(label.name) || in(label.description);
}

bool TextMatch::in(std::string_view text) const {
  if (address_) return has_address(text, *address_);
  if (text.empty()) return wanted_.empty();
  if (!mac_.empty()) return has_mac(text, mac_);
  if (is_number_) return has_whole_number(text, wanted_);
  if (is_address_start_) return has_address_start(text, wanted_);
  return std::ranges::any_of(spellings_,
                             [text](const std::string& one) { return has_folded(text, one); });
}

Clue TextMatch::clue() const {
  if (address_) return clue_of_mentions(*address_);
  if (mac_part_.empty() && mac_.empty()) return clue_of_spellings(spellings_, Clue::of_part);
  TextClue digits{[part = mac_.empty() ? mac_part_ : mac_](std::string_view text) {
    return has_mac(text, part);
  }};
  digits.needle.add_part(wanted_);
  if (!mac_.empty()) return Clue::of_text(std::move(digits));
  digits.place = ipam::TextPlace::metadata;
  digits.key = "mac";
  return Clue::any_of({Clue::of_part(wanted_), Clue::of_text(std::move(digits))});
}

Clue TextMatch::clue_of_observations() const {
  return clue_of_spellings(spellings_, [this](const auto& part) {
    TextClue seen{[match = *this](std::string_view one) {
      return match.in(one) || match.in_mac(one);
    }};
    seen.source = ipam::TextSource::observed;
    seen.needle.add_part(part);
    return Clue::of_text(std::move(seen));
  });
}

bool TextMatch::in(const ipam::Network& network) const {
  if (network.extras)
    for (const auto& [key, value] : network.extras->metadata)
      if (in(value)) return true;
  if (network.extras && in(network.extras->comments)) return true;
  return in(network.description) || in(ipam::to_string(network.prefix)) ||
         std::any_of(network.tags.begin(), network.tags.end(),
                     [&](const std::string& tag) { return in(tag); });
}

bool TextMatch::in(const ipam::Reservation& reservation) const {
  if (in(reservation.reason)) return true;
  for (const std::string& tag : reservation.tags)
    if (in(tag)) return true;
  for (const auto& [key, value] : reservation.metadata)
    if (in(value)) return true;
  return in(ipam::to_string(reservation.first)) || in(ipam::to_string(reservation.last));
}

bool TextMatch::in(const ipam::Vlan& vlan) const {
  if (in(vlan.name) || in(vlan.group) || in(vlan.description)) return true;
  for (const std::string& tag : vlan.tags)
    if (in(tag)) return true;
  for (const auto& [key, value] : vlan.metadata)
    if (in(value)) return true;
  return wanted_ == "vlan" || wanted_ == std::to_string(vlan.vid) ||
         wanted_ == ipam::to_string(vlan.id);
}

bool TextMatch::in(const ipam::Allocation& allocation) const {
  if (in(allocation.hostname) || in(allocation.description)) return true;
  for (const std::string& tag : allocation.tags)
    if (in(tag)) return true;
  if (allocation.extras) {
    for (const ipam::Attribute& one : ipam::attributes)
      if (in((*allocation.extras).*one.member)) return true;
    for (const auto& [key, value] : allocation.extras->metadata)
      if (in(value) || (key == "mac" && in_mac(value))) return true;
  }
  return in(ipam::to_string(allocation.first)) || in(ipam::to_string(allocation.last));
}

}  // namespace api
