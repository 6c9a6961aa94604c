#include "syncer/dhcp/subnet_text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/assert.hpp"
#include "base/text.hpp"
#include "syncer/dhcp/kea_config.hpp"

// A JSON string has no line break, so no value can imitate the layout.
namespace syncer::dhcp {
namespace {

// Both writers begin each subnet, and nothing else, like this.
constexpr std::string_view subnet_start = "\n  {";
constexpr std::string_view options_start = "\n    \"option-data\": [";
constexpr std::string_view options_end = "],\n";

}  // namespace

SubnetTexts SubnetTexts::of(std::string_view text) {
  const std::size_t end = std::min(text.rfind(']'), text.size());
  std::size_t at = std::min(text.find(subnet_start), end);
  SubnetTexts texts{std::string(text.substr(0, at)), {}};
  while (at < end) {
    const std::size_t next = std::min(text.find(subnet_start, at + 1), end);
    const std::string_view subnet = text.substr(at, next - at);
    texts.subnets.emplace_back(subnet.substr(0, subnet.rfind('}') + 1));
    at = next;
  }
  return texts;
}

std::string SubnetTexts::joined() const {
  return fmt::format("{}{}\n]\n", head, fmt::join(subnets, ","));
}

std::optional<std::string_view> member_text(std::string_view subnet, std::string_view key) {
  const std::string start = fmt::format("\n    \"{}\": ", key);
  const std::size_t at = subnet.find(start);
  if (at == std::string_view::npos) return std::nullopt;
  subnet.remove_prefix(at + start.size());
  return base::trim(base::take_until(subnet, '\n'), ",");
}

std::optional<ipam::Prefix> prefix_of_text(std::string_view subnet) {
  return parse_kea_prefix(base::trim(member_text(subnet, "subnet").value_or(""), "\""));
}

void prepend_member(std::string& subnet, std::string_view key, std::string_view value) {
  subnet.insert(subnet_start.size(), fmt::format("\n    \"{}\": {},", key, value));
}

std::vector<std::string> option_entries_of(std::string_view subnet) {
  const std::size_t at = subnet.find(options_start);
  if (at == std::string_view::npos) return {};
  subnet.remove_prefix(at + options_start.size());
  std::vector<std::string> entries;
  for (const std::string_view line : base::split(subnet.substr(0, subnet.find(options_end)), "\n"))
    entries.emplace_back(base::trim(line, " ,"));
  return entries;
}

void replace_option_entries(std::string& subnet, const std::vector<std::string>& entries) {
  const std::size_t at = subnet.find(options_start);
  ASSERT(at != std::string::npos);
  subnet.replace(at, subnet.find(options_end, at) + options_end.size() - at,
                 entries.empty() ? "\n"
                                 : fmt::format("{}{}{}", options_start,
                                               fmt::join(entries, ",\n      "), options_end));
}

}  // namespace syncer::dhcp
