// Finds the settings of a Kea configuration that the address plan can hold, and the settings that
// restrict access. Both the import and `ipam dhcp sync --base` use these functions. This code does
// no I/O.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/dhcp/kea_parser.hpp"
#include "transfer/export/dhcp_settings.hpp"

namespace transfer::dhcp {

// Returns whether an entry of option-data is this standard DHCPv4 option, by its name or its code.
bool is_kea_option(const KeaNode& option, std::string_view name, std::string_view code);

// Returns the items of an option's data. With `has_addresses`, it also decodes hexadecimal data.
std::vector<std::string> kea_option_values(const KeaNode& option, bool has_addresses);

struct KeaSetting {
  const SettingKind* kind = nullptr;
  const KeaNode* node = nullptr;  // The member, or the entry of option-data, that has the setting.
  // The canonical value. It is absent if the address plan cannot express what Kea does.
  std::optional<std::string> value;
};

// Returns the settings that a server, shared network, subnet, class or host defines directly,
// without inherited settings.
std::vector<KeaSetting> kea_settings_of(const KeaNode& owner);

// Returns whether a member with this key admits only some clients to a subnet or a pool.
inline bool restricts_clients(std::string_view key) {
  return key == "client-class" || key == "client-classes";
}

}  // namespace transfer::dhcp
