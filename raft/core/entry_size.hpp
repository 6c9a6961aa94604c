// The size limit of a log entry, which the core enforces for every proposal.
#pragma once

#include <cstddef>

#include "raft/core/types.hpp"

namespace raft {

// The largest entry data that fits one frame of the transport in every protocol version.
// The value must never be lowered: RaftCore relies on the fact that no released version could
// send a larger entry to another node.
inline constexpr std::size_t entry_bytes_max = (16u << 20) - (64u << 10);

// Only the log of a version that did not check the limit can contain such an entry.
inline bool is_oversized(const Entry& entry) { return entry.data->size() > entry_bytes_max; }

}  // namespace raft
