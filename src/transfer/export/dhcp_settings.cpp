#include "transfer/export/dhcp_settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <expected>
#include <utility>

#include "base/ascii.hpp"
#include "base/switch_word.hpp"
#include "base/text.hpp"
#include "base/try.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "transfer/export/dhcp_options.hpp"
#include "transfer/export/zone.hpp"

namespace transfer::dhcp {
namespace {

// The maximum length of a boot file name. The `file` field of the DHCP header has 128 bytes,
// including the terminating zero (RFC 2131 §2).
constexpr std::size_t boot_file_bytes_max = 127;

bool is_plain_setting_character(char c) {
  return base::is_digit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
         std::string_view("._/:-").contains(c);
}

bool is_boot_file_character(char c) { return c == '\\' || is_plain_setting_character(c); }

std::optional<std::string> parse_server_list(std::string_view text, ipam::Family family) {
  std::string list;
  for (const std::string_view word : base::split_list(text, " \t,")) {
    const auto address = ipam::parse_address(word);
    if (!address || address->family != family) return std::nullopt;
    list += (list.empty() ? "" : " ") + ipam::to_string(*address);
  }
  if (list.empty()) return std::nullopt;
  return list;
}

// Parses the address of the boot server. It refuses 255.255.255.255, which Kea rejects for a host.
// For 0.0.0.0, which means "no server" in Kea, it returns an empty string.
std::optional<std::string> parse_next_server(std::string_view text) {
  auto list = parse_server_list(text, ipam::Family::ipv4);
  if (!list || list->contains(' ') || *list == "255.255.255.255") return std::nullopt;
  return *list == "0.0.0.0" ? std::string() : *list;
}

std::optional<std::string> parse_sync_switch(std::string_view text) {
  if (base::means_off(text)) return "off";
  if (base::means_on(text)) return "";
  return std::nullopt;
}

// Returns why a key has no effect in this scope, or an empty string if it has an effect.
std::string_view scope_problem(bool applies_to_hosts, SettingScope scope) {
  if (scope == SettingScope::pool) return "a pool has no settings. Set the key on its network";
  if (scope == SettingScope::hosts && !applies_to_hosts)
    return "the key applies only to complete subnets. Set it on the outermost tagged network";
  return "";
}

using KeyCheck = std::expected<void, std::string>;

KeyCheck add_setting_to(OwnSettings& own, const SettingKind& kind, std::string_view text,
                        ipam::Family family) {
  if (!kind.kea4.name.empty() && kind.in_kea(family).name.empty())
    return std::unexpected(
        "DHCPv6 has no such setting. Put the URL of a boot file in dhcp.option.59");
  auto value = parse_setting(kind.setting, text, family);
  if (!value && kind.expected.empty())
    return std::unexpected(fmt::format("its value must be a list of IPv{} addresses",
                                       family == ipam::Family::ipv6 ? 6 : 4));
  if (!value) return std::unexpected("its value must be " + std::string(kind.expected));
  own.values.emplace(kind.setting, *std::move(value));
  return {};
}

KeyCheck add_option_to(OwnSettings& own, std::string_view key, std::string_view text,
                       ipam::Family family) {
  TRY(const std::uint16_t code, parse_option_code(family, key.substr(option_key_prefix.size())));
  if (means_none(text))
    text = "";
  else
    TRY_VOID(parse_option(family, code, text));
  own.options.emplace(code, text);
  return {};
}

}  // namespace

bool means_none(std::string_view text) {
  return base::trim(text).empty() || base::equal_ignoring_case(base::trim(text), "none");
}

std::optional<std::string> parse_setting(Setting setting, std::string_view text,
                                         ipam::Family family) {
  if (means_none(text)) return "";
  text = base::trim(text);
  switch (setting) {
    case Setting::dns:
    case Setting::ntp: return parse_server_list(text, family);
    case Setting::domain:
      if (!is_domain_name(text)) break;
      return base::lower_case(base::trim(text, "."));
    case Setting::lease: {
      const auto seconds = ipam::parse_dhcp_lease(text);
      if (!seconds) break;
      return std::to_string(*seconds);
    }
    case Setting::next_server: return parse_next_server(text);
    case Setting::boot_file:
      if (text.size() > boot_file_bytes_max) break;
      if (!std::ranges::all_of(text, is_boot_file_character)) break;
      return std::string(text);
    case Setting::sync:
    case Setting::history: return parse_sync_switch(text);
  }
  return std::nullopt;
}

std::string_view value_of(const Settings& settings, Setting setting) {
  const auto found = settings.find(setting);
  return found != settings.end() ? std::string_view(found->second) : std::string_view();
}

OwnSettings read_settings(const ipam::Metadata& metadata, SettingScope scope, ipam::Family family,
                          UsedSettings used, bool knows_options) {
  OwnSettings own;
  const auto add = [&](const std::string& key, const std::string& text) -> KeyCheck {
    const auto* const kind = std::ranges::find(setting_kinds, key, &SettingKind::key);
    const bool is_option = knows_options && key.starts_with(option_key_prefix);
    const bool is_setting =
        kind != setting_kinds.end() && (knows_options || kind->setting != Setting::history);
    if (!is_option && !is_setting)
      return std::unexpected("ipam has no such DHCP setting. Correct or remove the key");
    const bool is_used =
        used == UsedSettings::all ||
        (is_setting && (kind->setting == Setting::sync ||
                        (used == UsedSettings::of_dhcpd && !kind->dhcpd_name.empty())));
    if (!is_used) return {};
    if (const auto problem = scope_problem(is_setting && kind->applies_to_hosts, scope);
        !problem.empty())
      return std::unexpected(std::string(problem));
    return is_option ? add_option_to(own, key, text, family)
                     : add_setting_to(own, *kind, text, family);
  };
  for (const auto& [key, text] : metadata) {
    if (!key.starts_with(setting_key_prefix) || base::trim(text).empty()) continue;
    const KeyCheck added = add(key, text);
    if (added) continue;
    std::string shown = key;
    std::ranges::replace_if(shown, [](char c) { return !is_plain_setting_character(c); }, '_');
    own.problems.push_back({shown, added.error()});
  }
  return own;
}

const SettingKind* find_dhcpd_setting(std::string_view keyword) {
  const auto* const kind = std::ranges::find(setting_kinds, keyword, &SettingKind::dhcpd_name);
  return keyword.empty() || kind == setting_kinds.end() ? nullptr : kind;
}

Settings inherit(Settings own, const Settings& outer) {
  own.insert(outer.begin(), outer.end());
  return own;
}

}  // namespace transfer::dhcp
