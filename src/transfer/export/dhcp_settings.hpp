// Defines the DHCP settings that ipam stores as metadata keys beginning with "dhcp.". The DHCP
// export, the imports of Kea and dhcpd, and `ipam dhcp sync` share this table. This code does no
// I/O.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "ipam/model/address.hpp"
#include "ipam/model/attributes.hpp"

namespace transfer::dhcp {

inline constexpr std::string_view setting_key_prefix = "dhcp.";

enum class Setting : std::uint8_t {
  dns,
  domain,
  ntp,
  lease,
  next_server,
  boot_file,
  sync,
  history
};

struct KeaName {
  std::string_view name = {};  // This is empty if Kea has no such setting.
  // The DHCP option code if Kea configures the setting in "option-data", and otherwise empty.
  std::string_view option_code = {};
};

struct SettingKind {
  Setting setting;
  std::string_view key;  // The metadata key.
  KeaName kea4;
  KeaName kea6;
  // The end of the error message "Its value must be ...". It is empty for a list of servers.
  std::string_view expected;
  bool applies_to_hosts;
  std::string_view dhcpd_name = {};  // The statement in a host of dhcpd, if ipam writes one.

  constexpr const KeaName& in_kea(ipam::Family family) const {
    return family == ipam::Family::ipv6 ? kea6 : kea4;
  }
};

inline constexpr auto setting_kinds = std::to_array<SettingKind>({
    {Setting::dns, "dhcp.dns", {"domain-name-servers", "6"}, {"dns-servers", "23"}, "", false},
    {Setting::domain,
     "dhcp.domain",
     {"domain-name", "15"},
     {"domain-search", "24"},
     "a domain name",
     false},
    {Setting::ntp, "dhcp.ntp", {"ntp-servers", "42"}, {"sntp-servers", "31"}, "", false},
    {Setting::lease,
     "dhcp.lease",
     {"valid-lifetime"},
     {"valid-lifetime"},
     "60 to 4294967295 seconds",
     false},
    {Setting::next_server,
     "dhcp.next-server",
     {"next-server"},
     {},
     "the IPv4 address of a host",
     true,
     "next-server"},
    {Setting::boot_file,
     "dhcp.boot-file",
     {"boot-file-name"},
     {},
     "up to 127 letters, digits, backslashes and ._/:-",
     true,
     "filename"},
    {Setting::sync, "dhcp.sync", {}, {}, "on or off", true},
    {Setting::history, "dhcp.history", {}, {}, "on or off", true},
});

// In IPv6, dhcp.lease also sets these members to so many sixteenths of its value. Kea's global
// timers could otherwise lie after the end of a lease.
inline constexpr auto ipv6_lease_timers = std::to_array<std::pair<std::string_view, std::uint64_t>>(
    {{"preferred-lifetime", 10}, {"rebind-timer", 8}, {"renew-timer", 5}});

// DHCP settings with their values in canonical form, in which only backslashes need escaping. An
// empty value cancels an inherited setting. The value of dhcp.sync is either empty or "off".
using Settings = std::map<Setting, std::string>;

// Returns the canonical form of a value, or nullopt if it is invalid. "none" gives an empty string.
std::optional<std::string> parse_setting(Setting setting, std::string_view text,
                                         ipam::Family family = ipam::Family::ipv4);
// Returns whether the value cancels an inherited one.
bool means_none(std::string_view text);

// Maps the codes of the keys dhcp.option.CODE to their values as they were written. An empty value
// cancels an inherited option.
using Options = std::map<std::uint16_t, std::string>;

// Returns the value of the setting, or an empty string if it is absent.
std::string_view value_of(const Settings& settings, Setting setting);

// The kind of object whose metadata is read. `hosts` means a child network inside an exported DHCP
// subnet. The settings of such a network apply only to the hosts in it.
enum class SettingScope : std::uint8_t { subnet, hosts, pool };

struct OwnSettings {
  Settings values;
  Options options;
  // A metadata key that is ignored, and the reason. The strings are safe to write into a comment.
  struct Problem {
    std::string key;
    std::string reason;
  };
  std::vector<Problem> problems;
};

// The settings that a file can contain, besides dhcp.sync.
enum class UsedSettings : std::uint8_t { none, of_dhcpd, all };

// Reads the metadata keys that begin with "dhcp.". The values of unused keys are not validated.
// Without `knows_options`, dhcp.option.CODE and dhcp.history are unknown, as they were in 2.1.0.
OwnSettings read_settings(const ipam::Metadata& metadata, SettingScope scope, ipam::Family family,
                          UsedSettings used = UsedSettings::all, bool knows_options = true);

// Returns the setting that a statement of dhcpd with this lower-case keyword sets, or null.
const SettingKind* find_dhcpd_setting(std::string_view keyword);

// Merges two sets of settings. A setting in `own` overrides the same setting in `outer`.
Settings inherit(Settings own, const Settings& outer);

}  // namespace transfer::dhcp
