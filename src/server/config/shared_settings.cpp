#include "server/config/shared_settings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <vector>

#include "base/ascii.hpp"
#include "base/file.hpp"
#include "base/sha256.hpp"
#include "base/text.hpp"
#include "ldap/settings.hpp"
#include "server/config/invitation.hpp"
#include "server/config/options.hpp"
#include "server/config/settings.hpp"

namespace server {
namespace {

std::map<std::string_view, std::string_view> shared_values(std::string_view text) {
  std::map<std::string_view, std::string_view> values;
  while (!text.empty()) {
    const std::string_view item = base::take_until(text, ',');
    if (const std::size_t sign = item.find('='); sign != std::string_view::npos)
      values.emplace(item.substr(0, sign), item.substr(sign + 1));
  }
  return values;
}

// This stands for a group in which every setting has its default.
constexpr std::string_view unset_group = "-";
// Six digits miss one difference in 16 million, and are too few to identify a secret.
constexpr std::size_t group_hash_digits = 6;

// Each site may list its nearest directory server first, and a directory ignores the case of names.
ServerOptions without_harmless_differences(ServerOptions options) {
  ldap::Settings& directory = options.ldap;
  for (auto& endpoint : directory.servers) endpoint.host = base::lower_case(endpoint.host);
  std::ranges::sort(directory.servers, {}, ldap::url_of);
  directory.search_base = base::lower_case(directory.search_base);
  directory.bind_dn = base::lower_case(directory.bind_dn);
  return options;
}

// Returns an empty string for a default, so that a new setting does not change its group's hash.
std::string compared_text(const Setting& setting, const ServerOptions& options) {
  std::string value = show_setting(setting, options);
  if (value == default_of(setting)) return {};
  if (setting.is_content_compared) {
    const auto content = base::read_file(value, invitation_bytes_max);
    value = content ? base::trim(*content, base::white_space) : "";
  } else if (setting.is_file() || setting.secret) {
    value.clear();
  }
  return fmt::format("{}={}\n", setting.option, value);
}

std::string describe_difference(std::string_view name, std::string_view there,
                                std::string_view here) {
  std::vector<std::string_view> group;
  for (const Setting& setting : server_settings())
    if (setting.access_group == name) group.push_back(setting.option);
  if (group.empty()) return fmt::format("--{} is {} there and {} here", name, there, here);
  std::string_view difference = "differs";
  if (there == unset_group) difference = "is set only here";
  if (here == unset_group) difference = "is set only there";
  return fmt::format("the {} configuration (--{}) {}", name, fmt::join(group, ", --"), difference);
}

}  // namespace

std::string shared_settings(const ServerOptions& options) {
  std::string text;
  for (const Setting& setting : server_settings())
    if (setting.must_match)
      text += fmt::format("{}{}={}", text.empty() ? "" : ",", setting.option,
                          show_setting(setting, options));
  std::map<std::string_view, std::string> groups;
  const ServerOptions compared = without_harmless_differences(options);
  for (const Setting& setting : server_settings())
    if (!setting.access_group.empty())
      groups[setting.access_group] += compared_text(setting, compared);
  for (const auto& [group, values] : groups) {
    const std::string hash = base::to_hex(base::sha256(values)).substr(0, group_hash_digits);
    text += fmt::format(",{}={}", group, values.empty() ? unset_group : std::string_view(hash));
  }
  return text;
}

std::string with_shared_setting(std::string_view settings, std::string_view option,
                                std::string_view value) {
  std::string text;
  for (const auto& [name, old] : shared_values(settings))
    if (name != option || !value.empty())
      text += fmt::format("{}{}={}", text.empty() ? "" : ",", name, name == option ? value : old);
  return text;
}

std::string describe_differences(std::string_view own, std::string_view peer,
                                 std::string_view of_peer) {
  if (own == of_peer) return {};
  const auto others = shared_values(of_peer);
  std::string text;
  for (const auto& [option, value] : shared_values(own)) {
    const auto other = others.find(option);
    if (other == others.end() || other->second == value) continue;
    text += (text.empty() ? "" : ", and ") + describe_difference(option, other->second, value);
  }
  return text.empty() ? text : fmt::format("{} has different settings: {}", peer, text);
}

std::int64_t longest_retention_ms(std::string_view option, std::span<const std::string> nodes) {
  std::uint32_t longest = 0;
  for (const std::string& settings : nodes) {
    const auto days = base::parse_integer<std::uint32_t>(shared_values(settings)[option]);
    if (!days || *days == 0) return 0;
    longest = std::max(longest, *days);
  }
  return std::chrono::milliseconds(std::chrono::days(longest)).count();
}

}  // namespace server
