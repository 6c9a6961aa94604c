// The numbers of the command versions. Their rules are in versions.hpp, which far fewer files
// include, so that a new rule does not rebuild everything.
#pragma once

#include <cstdint>

namespace ipam {

using CommandVersion = std::uint8_t;
inline constexpr CommandVersion command_version_first = 1;
// All earlier versions are released, so their rules must not change.
inline constexpr CommandVersion command_version_latest = 11;

}  // namespace ipam
