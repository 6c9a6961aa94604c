#include "transfer/dhcp/dnsmasq_lexer.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "transfer/dhcp/syntax.hpp"
#include "transfer/rows/values.hpp"

namespace transfer::dhcp {

DnsmasqLine split_dnsmasq_line(std::string_view text) {
  DnsmasqLine line;
  text = base::trim(text);
  if (starts_with_any(text, {"#", ";", "//"})) return line;
  if (text.starts_with("--")) text.remove_prefix(2);
  const std::size_t name_end = std::min(text.find_first_of("=,#"), text.size());
  const std::string_view name = base::trim(text.substr(0, name_end));
  if (!text.substr(name_end).starts_with(',') && is_keyword(name)) {
    line.setting = base::lower_case(name);
    text.remove_prefix(name_end);
    if (text.starts_with('#')) return line;
    if (!text.empty()) text.remove_prefix(1);
  }
  std::string value;
  const auto end_value = [&] {
    if (!base::trim(value).empty()) line.values.emplace_back(base::trim(value));
    value.clear();
  };
  bool in_quotes = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (c == '"') {
      in_quotes = !in_quotes;
    } else if (in_quotes) {
      value += c == '\\' && at + 1 < text.size() ? text[++at] : c;
    } else if (c == ',') {
      end_value();
    } else if (c == '#' && at > 0 && !std::string_view(",:/").contains(text[at - 1])) {
      // The rest of the line is a comment. Directly after ",", ":" or "/", a "#" does not start a
      // comment, because there it negates a tag or matches any domain.
      line.comment = base::trim(text.substr(at + 1));
      break;
    } else {
      value += c;
    }
  }
  end_value();
  return line;
}

std::optional<std::string> dnsmasq_mac(std::string_view value) {
  const bool has_groups =
      base::split_list(value, ":-").size() == 6 || base::split_list(value, ".").size() == 3;
  return has_groups && !value.contains("::") ? ipam::parse_mac(value) : std::nullopt;
}

bool is_written_as_address(std::string_view value) {
  if (value.starts_with('[')) return true;
  const auto labels = base::split_list(value, ".");
  if (labels.size() == 4 && base::parse_integer<std::uint64_t>(labels[0]) &&
      base::parse_integer<std::uint64_t>(labels[1]))
    return true;
  if (labels.size() > 1 && consists_of(value, "0123456789./- ")) return !dnsmasq_mac(value);
  // A hardware address of eight bytes is excluded, because it would also parse as an IPv6 address.
  const auto is_byte = [](std::string_view group) { return group.size() == 2; };
  const bool is_hardware =
      !value.contains("::") && std::ranges::all_of(base::split_list(value, ":"), is_byte);
  return !is_hardware && read_address(value).has_value();
}

std::vector<std::string_view> dnsmasq_lease_words(std::string_view text) {
  text = base::trim(text);
  if (!base::parse_integer<std::uint64_t>(text.substr(0, text.find_first_of(" \t")))) return {};
  std::vector<std::string_view> words = base::split_list(text, " \t");
  const bool is_lease = words.size() == 5 && ipam::parse_address(words[2]) &&
                        consists_of(words[1], "0123456789abcdefABCDEF:-T") &&
                        consists_of(words[4], "0123456789abcdefABCDEF:*");
  if (!is_lease) words.clear();
  return words;
}

}  // namespace transfer::dhcp
