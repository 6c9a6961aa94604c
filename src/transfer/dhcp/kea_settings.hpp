// Finds the settings of a Kea configuration that the address plan can hold, and those that restrict
// access. The import and the merge with a base file both use it. Pure.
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
  const KeaNode* node = nullptr;  // It is a member, or an entry of option-data.
  // The canonical value. It is absent if the address plan cannot express what Kea does.
  std::optional<std::string> value;
};

// Returns the settings that a server, shared network, subnet, class or host has itself.
std::vector<KeaSetting> kea_settings_of(const KeaNode& owner);

// Returns whether a member with this key admits only some clients to a subnet or a pool.
inline bool restricts_clients(std::string_view key) {
  return key == "client-class" || key == "client-classes";
}

}  // namespace transfer::dhcp
