// A reader can put a network into a VRF that the user did not ask for. Only the server knows what
// encloses its range in the intended VRF, so the reader leaves a mark, which older servers ignore.
#pragma once

#include <string_view>

namespace transfer {

// This is an entry of Row::derived.
inline constexpr std::string_view moved_network_mark = "vrf";

}  // namespace transfer
