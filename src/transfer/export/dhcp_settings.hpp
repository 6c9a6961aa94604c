// The DHCP settings of the address plan, which are metadata whose keys begin with "dhcp.". The
// export, the import of Kea's configuration and the merge with a base file share this table. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ipam/model/attributes.hpp"

namespace transfer::dhcp {

enum class Setting : std::uint8_t { dns, domain, ntp, lease, next_server, boot_file, sync };

struct SettingKind {
  Setting setting;
  std::string_view key;          // The metadata key.
  std::string_view kea_name;     // It is empty if Kea has no such setting.
  std::string_view option_code;  // It is empty unless Kea has the setting in option-data.
  std::string_view expected;     // It completes the sentence "Its value must be ...".
  bool applies_to_hosts;
};

inline constexpr auto setting_kinds = std::to_array<SettingKind>({
    {Setting::dns, "dhcp.dns", "domain-name-servers", "6", "IPv4 addresses separated by spaces",
     false},
    {Setting::domain, "dhcp.domain", "domain-name", "15", "a domain name", false},
    {Setting::ntp, "dhcp.ntp", "ntp-servers", "42", "IPv4 addresses separated by spaces", false},
    {Setting::lease, "dhcp.lease", "valid-lifetime", "", "60 to 4294967295 seconds", false},
    {Setting::next_server, "dhcp.next-server", "next-server", "", "the IPv4 address of a host",
     true},
    {Setting::boot_file, "dhcp.boot-file", "boot-file-name", "",
     "up to 127 letters, digits and ._/:-", true},
    {Setting::sync, "dhcp.sync", "", "", "on or off", true},
});

// The values are in canonical form, so they need no escaping. An empty value ends the inheritance,
// and dhcp.sync is either empty or "off".
using Settings = std::map<Setting, std::string>;

// Returns the canonical form of a value, or nullopt if it is invalid. "none" gives an empty string.
std::optional<std::string> parse_setting(Setting setting, std::string_view text);

// Returns an empty string if the setting is absent.
std::string_view value_of(const Settings& settings, Setting setting);

// What carries the metadata. A network that lies inside a subnet passes settings only to its hosts.
enum class SettingScope : std::uint8_t { subnet, hosts, pool };

struct OwnSettings {
  Settings values;
  // Each entry names a key that is not used. It is safe to write into a comment.
  struct Problem {
    std::string key;
    std::string reason;
  };
  std::vector<Problem> problems;
};

// Reads the keys that begin with "dhcp.". Without `is_for_kea`, only dhcp.sync has an effect, and
// the values of the other known keys are not checked.
OwnSettings read_settings(const ipam::Metadata& metadata, SettingScope scope, bool is_for_kea);

// Returns the settings of `own`, and those of `outer` that `own` does not have.
Settings inherit(Settings own, const Settings& outer);

}  // namespace transfer::dhcp
