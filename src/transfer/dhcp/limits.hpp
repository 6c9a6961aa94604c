// The limits for importing a DHCP configuration, including the files that it includes. They bound
// the time and memory that the import takes.
#pragma once

#include <cstddef>

#include "transfer/text/limits.hpp"

namespace transfer::dhcp {

inline constexpr std::size_t include_depth_max = 16;
inline constexpr std::size_t included_files_max = 20'000;  // A file counts each time it is read.
inline constexpr std::size_t included_bytes_max = 64 << 20;
inline constexpr std::size_t kea_values_max = 2'000'000;

}  // namespace transfer::dhcp
