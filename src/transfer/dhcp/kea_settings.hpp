// Finds the DHCP settings of a Kea configuration that ipam can store as metadata. Both the import
// and `ipam dhcp sync --base` use these functions. This code does no I/O.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/dhcp/kea_parser.hpp"
#include "transfer/export/dhcp_settings.hpp"

namespace transfer::dhcp {

// Returns whether an entry of option-data is this standard option, by its name or its code.
bool is_kea_option(const KeaNode& option, std::string_view name, std::string_view code,
                   ipam::Family family = ipam::Family::ipv4);

// Returns the values in the "data" member of an option. If `has_addresses` is true, hexadecimal
// data is decoded to addresses of the family.
std::vector<std::string> kea_option_values(const KeaNode& option, bool has_addresses,
                                           ipam::Family family = ipam::Family::ipv4);

struct KeaSetting {
  const SettingKind* kind = nullptr;
  // The JSON member or the entry of "option-data" that defines the setting.
  const KeaNode* node = nullptr;
  // The value in ipam's canonical form, or nullopt if ipam cannot represent Kea's value.
  std::optional<std::string> value;
};

// Returns the settings that a server, shared network, subnet, class or host defines directly,
// without inherited settings.
std::vector<KeaSetting> kea_settings_of(const KeaNode& owner, ipam::Family family);

}  // namespace transfer::dhcp
