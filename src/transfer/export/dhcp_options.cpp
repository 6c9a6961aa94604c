#include "transfer/export/dhcp_options.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <span>

#include "base/text.hpp"
#include "base/try.hpp"
#include "transfer/export/dhcp_settings.hpp"
#include "transfer/export/standard_options.hpp"

namespace transfer::dhcp {
namespace {

using ParsedOption = std::expected<OptionValue, std::string>;

constexpr std::uint16_t ipv4_code_max = 254;
constexpr std::string_view value_separators = " ,";

std::span<const StandardOption> standard_options(ipam::Family family) {
  if (family == ipam::Family::ipv6) return ipv6_options;
  return ipv4_options;
}

StandardOption standard_option(ipam::Family family, std::uint64_t code) {
  const auto all = standard_options(family);
  const auto found = std::ranges::find(all, code, &StandardOption::code);
  return found != all.end() ? *found : StandardOption{};
}

bool belongs_to_protocol(ipam::Family family, std::uint16_t code) {
  if (family == ipam::Family::ipv6)
    return code <= 14 || (code >= 18 && code <= 20) || code == 25 || code == 26 || code == 39;
  return code == 1 || code == 12 || (code >= 50 && code <= 59) || code == 61 || code == 81 ||
         code == 82;
}

// Returns the leading bytes of an IPv4 address as hexadecimal digits.
std::string leading_digits(const ipam::Address& address, int bytes) {
  return fmt::format("{:08X}", static_cast<std::uint32_t>(address.value))
      .substr(0, 2 * static_cast<std::size_t>(bytes));
}

std::optional<ipam::Address> parse_ipv4_word(std::string_view word) {
  const auto address = ipam::parse_address(word);
  return address && address->family == ipam::Family::ipv4 ? address : std::nullopt;
}

ParsedOption parse_hexadecimal_value(std::string_view digits) {
  OptionValue value{.is_csv = false};
  for (std::size_t at = 0; at < digits.size(); at += 2)
    if (const auto byte = base::parse_integer<std::uint8_t>(digits.substr(at, 2), 16))
      value.data += fmt::format("{:02X}", *byte);
  if (digits.empty() || value.data.size() != digits.size() || digits.size() % 2 != 0)
    return std::unexpected("after 0x, its value must have two hexadecimal digits for each byte");
  return value;
}

// Vendors print option 43 as f1:04:0a:00:00:07 or as f104.0a00.0007.
std::optional<OptionValue> parse_grouped_bytes(std::string_view text) {
  const bool has_colons = text.find(':') == 2;
  if (!has_colons && text.find('.') != 4) return std::nullopt;
  std::string digits(text);
  std::erase(digits, has_colons ? ':' : '.');
  const ParsedOption value = parse_hexadecimal_value(digits);
  const auto groups = base::split(text, has_colons ? ":" : ".");
  const bool has_whole_bytes =
      std::ranges::all_of(groups, [](std::string_view group) { return group.size() % 2 == 0; });
  return value && has_whole_bytes ? std::optional(*value) : std::nullopt;
}

ParsedOption parse_address_value(std::string_view text) {
  OptionValue value{.is_csv = false};
  for (const std::string_view word : base::split_list(text, value_separators)) {
    const auto address = parse_ipv4_word(word);
    if (!address) return std::unexpected("its value must be a list of IPv4 addresses");
    value.data += leading_digits(*address, 4);
  }
  return value;
}

std::expected<ipam::Address, std::string> router_of_route(std::string_view word,
                                                          const OptionSubnet* subnet) {
  if (base::equal_ignoring_case(word, "gateway")) {
    if (subnet == nullptr) return ipam::Address();
    if (!subnet->gateway)
      return std::unexpected("a route names the gateway, but the subnet has none. Give it one");
    return *subnet->gateway;
  }
  const auto router = parse_ipv4_word(word);
  if (!router) return std::unexpected("a router must be an IPv4 address or the word gateway");
  // The router 0.0.0.0 marks a destination on the client's own link.
  if (subnet != nullptr && router->value != 0 && !subnet->prefix.contains(*router))
    return std::unexpected("a router lies outside the subnet. Use the word gateway instead");
  return *router;
}

// RFC 3442 writes a route as its prefix length, the significant bytes of its prefix and its router.
ParsedOption parse_route_value(std::string_view text, const OptionSubnet* subnet) {
  std::vector<std::string_view> words = base::split_list(text, value_separators);
  std::erase(words, "-");  // Kea 3 writes a hyphen between the two, and Linux writes "via".
  std::erase(words, "via");
  OptionValue value{.is_csv = false, .lacks_default_route = true};
  for (std::size_t at = 0; at == 0 || at < words.size(); at += 2) {
    const auto prefix = ipam::parse_prefix(at + 1 < words.size() ? words[at] : "");
    if (!prefix || prefix->base.family != ipam::Family::ipv4)
      return std::unexpected(
          "its value must have pairs of a prefix and a router, such as 10.9.0.0/16 gateway");
    TRY(const ipam::Address router, router_of_route(words[at + 1], subnet));
    value.data += fmt::format("{:02X}{}{}", prefix->length,
                              leading_digits(prefix->base, (prefix->length + 7) / 8),
                              leading_digits(router, 4));
    if (prefix->length == 0) value.lacks_default_route = false;
  }
  return value;
}

std::string with_escaped_commas(std::string_view text) {
  std::string escaped;
  for (const char c : text) {
    if (c == ',' || c == '\\') escaped += '\\';
    escaped += c;
  }
  return escaped;
}

}  // namespace

std::expected<std::uint16_t, std::string> parse_option_code(ipam::Family family,
                                                            std::string_view text) {
  const std::uint16_t code_max = family == ipam::Family::ipv6 ? UINT16_MAX : ipv4_code_max;
  const std::uint16_t code = base::parse_integer<std::uint16_t>(text).value_or(0);
  if (code == 0 || code > code_max || std::to_string(code) != text)
    return std::unexpected(
        fmt::format("the key must end in a code from 1 to {}, without leading zeros", code_max));
  for (const SettingKind& kind : setting_kinds)
    if (kind.in_kea(family).option_code == text)
      return std::unexpected(fmt::format("use the key {} for this option", kind.key));
  if (family == ipam::Family::ipv4 && code == 3)
    return std::unexpected("the router is the network's gateway, so set that instead");
  if (belongs_to_protocol(family, code))
    return std::unexpected("the DHCP server sets this option itself. Remove the key");
  return code;
}

std::string_view standard_option_name(ipam::Family family, std::uint64_t code) {
  return standard_option(family, code).name;
}

std::optional<std::uint16_t> standard_option_code(ipam::Family family, std::string_view name) {
  const auto all = standard_options(family);
  const auto found = std::ranges::find(all, name, &StandardOption::name);
  return found != all.end() ? std::optional(found->code) : std::nullopt;
}

ParsedOption parse_option(ipam::Family family, std::uint16_t code, std::string_view text,
                          const OptionSubnet* subnet) {
  text = base::trim(text);
  if (std::ranges::any_of(text, [](char c) { return c < ' ' || c > '~'; }))
    return std::unexpected("its value must be printable ASCII. Write other bytes after 0x");
  if (base::trim(text, " ,'").empty()) return std::unexpected("its value must not be empty");
  if (text.starts_with("0x") || text.starts_with("0X"))
    return parse_hexadecimal_value(text.substr(2));
  if (text.starts_with('\'') && text.ends_with('\'')) {
    OptionValue value{.is_csv = false};
    for (const char c : text.substr(1, text.size() - 2))
      value.data += fmt::format("{:02X}", int{c});
    return value;
  }
  if (family == ipam::Family::ipv4 && code == vendor_option_code)
    if (auto bytes = parse_grouped_bytes(text)) return *std::move(bytes);
  switch (standard_option(family, code).notation) {
    case Notation::addresses: return parse_address_value(text);
    case Notation::routes: return parse_route_value(text, subnet);
    case Notation::list:
      return OptionValue{
          .data = fmt::format("{}", fmt::join(base::split_list(text, value_separators), ", "))};
    case Notation::text: return OptionValue{.data = with_escaped_commas(text)};
    case Notation::of_kea: break;
  }
  return OptionValue{.data = std::string(text)};
}

std::string option_entry(std::uint16_t code, const OptionValue& value) {
  return fmt::format(R"({{"code": {}, "csv-format": {}, "data": {}}})", code, value.is_csv,
                     boost::json::serialize(boost::json::string_view(value.data)));
}

std::string notation_advice(ipam::Family family, std::uint16_t code) {
  if (!standard_option_name(family, code).empty() &&
      (family == ipam::Family::ipv6 || code != vendor_option_code))
    return {};
  return fmt::format(
      R"(unless Kea's "option-def" defines this option, write its bytes after 0x, or its text in )"
      R"(single quotes, as in --metadata "{}{}='TEXT'")",
      option_key_prefix, code);
}

// A suboption has a code, a length and that many bytes. The codes 0 and 255 stand alone.
bool has_suboptions(std::string_view hexadecimal) {
  const auto take_byte = [&hexadecimal] {
    const auto byte = base::parse_integer<std::size_t>(hexadecimal.substr(0, 2), 16);
    hexadecimal.remove_prefix(std::min<std::size_t>(hexadecimal.size(), 2));
    return byte;
  };
  while (const auto code = take_byte()) {
    if (*code == UINT8_MAX) break;
    if (*code == 0) continue;
    const auto length = take_byte();
    if (!length || 2 * *length > hexadecimal.size()) return false;
    hexadecimal.remove_prefix(2 * *length);
  }
  return true;
}

}  // namespace transfer::dhcp
