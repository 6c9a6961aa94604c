// The size limit of a log entry, which the core enforces for every proposal.
#pragma once

#include <cstddef>

#include "raft/core/types.hpp"

namespace raft {

// The maximum size of an entry's data. An entry of this size fits into one transport frame in every
// protocol version. Never lower this value, because RaftCore assumes that no released version can
// send a larger entry.
inline constexpr std::size_t entry_bytes_max = (16u << 20) - (64u << 10);

// Returns true if the entry exceeds the limit. Such an entry can only come from an older version of
// ipam, which did not check the limit.
inline bool is_oversized(const Entry& entry) { return entry.data->size() > entry_bytes_max; }

}  // namespace raft
