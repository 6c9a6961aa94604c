// The numbers of the command versions. Their rules are in versions.hpp, which far fewer files
// include, so that a new rule does not rebuild everything.
#pragma once

#include <cstdint>
#include <string_view>

namespace ipam {

using CommandVersion = std::uint8_t;
inline constexpr CommandVersion command_version_first = 1;
// All earlier versions are released, so their rules must not change.
inline constexpr CommandVersion command_version_latest = 14;
// The version of the previous release, and the oldest that a node proposes or accepts from a peer.
// Earlier versions occur only in stored logs.
inline constexpr CommandVersion command_version_floor = 13;
inline constexpr std::string_view release_of_floor = "2.1.0";

}  // namespace ipam
