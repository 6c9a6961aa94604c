#include "transfer/export/dhcp_settings.hpp"

#include <algorithm>
#include <utility>

#include "base/ascii.hpp"
#include "base/switch_word.hpp"
#include "base/text.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "transfer/export/zone.hpp"

namespace transfer::dhcp {
namespace {

constexpr std::string_view setting_key_prefix = "dhcp.";
// The maximum length of a boot file name. The `file` field of the DHCP header has 128 bytes,
// including the terminating zero (RFC 2131 §2).
constexpr std::size_t boot_file_bytes_max = 127;

bool is_plain_setting_character(char c) {
  return base::is_digit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
         std::string_view("._/:-").contains(c);
}

bool is_boot_file_character(char c) { return c == '\\' || is_plain_setting_character(c); }

std::optional<std::string> parse_server_list(std::string_view text) {
  std::string list;
  for (const std::string_view word : base::split_list(text, " \t,")) {
    const auto address = ipam::parse_address(word);
    if (!address || address->family != ipam::Family::ipv4) return std::nullopt;
    list += (list.empty() ? "" : " ") + ipam::to_string(*address);
  }
  if (list.empty()) return std::nullopt;
  return list;
}

// Parses the address of the boot server. It refuses 255.255.255.255, which Kea rejects for a host.
// For 0.0.0.0, which means "no server" in Kea, it returns an empty string.
std::optional<std::string> parse_next_server(std::string_view text) {
  auto list = parse_server_list(text);
  if (!list || list->contains(' ') || *list == "255.255.255.255") return std::nullopt;
  return *list == "0.0.0.0" ? std::string() : *list;
}

std::optional<std::string> parse_sync_switch(std::string_view text) {
  if (base::means_off(text)) return "off";
  if (base::means_on(text)) return "";
  return std::nullopt;
}

// Returns why the setting has no effect in this scope, or an empty string if it has an effect.
std::string_view scope_problem(const SettingKind& kind, SettingScope scope) {
  if (scope == SettingScope::pool) return "a pool has no settings. Set the key on its network";
  if (scope == SettingScope::hosts && !kind.applies_to_hosts)
    return "the key applies only to complete subnets. Set it on the outermost tagged network";
  return "";
}

}  // namespace

std::optional<std::string> parse_setting(Setting setting, std::string_view text) {
  text = base::trim(text);
  if (text.empty() || base::equal_ignoring_case(text, "none")) return "";
  switch (setting) {
    case Setting::dns:
    case Setting::ntp: return parse_server_list(text);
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
    case Setting::sync: return parse_sync_switch(text);
  }
  return std::nullopt;
}

std::string_view value_of(const Settings& settings, Setting setting) {
  const auto found = settings.find(setting);
  return found != settings.end() ? std::string_view(found->second) : std::string_view();
}

OwnSettings read_settings(const ipam::Metadata& metadata, SettingScope scope, UsedSettings used) {
  OwnSettings own;
  for (const auto& [key, text] : metadata) {
    if (!key.starts_with(setting_key_prefix) || base::trim(text).empty()) continue;
    const auto* const kind = std::ranges::find(setting_kinds, key, &SettingKind::key);
    if (kind == setting_kinds.end()) {
      std::string shown = key;
      std::ranges::replace_if(
          shown, [](char c) { return !is_plain_setting_character(c); }, '_');
      own.problems.push_back({shown, "ipam has no such DHCP setting. Correct or remove the key"});
      continue;
    }
    const bool is_used = used == UsedSettings::all || kind->setting == Setting::sync ||
                         (used == UsedSettings::of_dhcpd && !kind->dhcpd_name.empty());
    if (!is_used) continue;
    if (const std::string_view problem = scope_problem(*kind, scope); !problem.empty())
      own.problems.push_back({key, std::string(problem)});
    else if (auto value = parse_setting(kind->setting, text))
      own.values.emplace(kind->setting, *std::move(value));
    else
      own.problems.push_back({key, "its value must be " + std::string(kind->expected)});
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
