// Checks the metadata keys that have a meaning, with the parsers that later read them. A bad value
// is stored all the same, because metadata accepts any string. This code does no I/O.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "ipam/model/command.hpp"
#include "ipam/state_machine.hpp"

namespace transfer::dhcp {
enum class SettingScope : std::uint8_t;
}  // namespace transfer::dhcp

namespace api {

// Returns why the entry cannot be used, or an empty string.
std::string metadata_defect(const std::string& key, const std::string& value,
                            transfer::dhcp::SettingScope scope, ipam::Family family);

// Returns a warning for each distinct entry that the command writes and that ipam cannot use.
std::vector<std::string> metadata_warnings(const ipam::CommandBody& body,
                                           const ipam::StateMachine& state);
// Returns false if the command causes no such warning in any state.
bool may_have_metadata_warnings(const ipam::CommandBody& body);

}  // namespace api
