// The snapshot of a Replica, which has the same bytes on the disk and on the network. Pure.
// Format version 1: u32 "RSN1", u64 index, u64 term, string configuration, u64 number, u64 hash and
// i64 time of the first record, i64 time, string state, u32 CRC32C of all before it.
#pragma once

#include <cstdint>
#include <optional>

#include "base/bytes.hpp"
#include "raft/core/message.hpp"

namespace raft {

// The library's own part of the replicated state.
struct SnapshotHeader {
  SnapshotMeta meta;
  Record first_record;       // See Host::first_record.
  std::int64_t time_ms = 0;  // See Host::time_ms.
};

struct Snapshot {
  SnapshotHeader header;
  base::Bytes state;  // This is what StateMachine::save() returned.
};

base::Bytes encode(const Snapshot& snapshot);
// Returns nullopt if the bytes are damaged.
std::optional<Snapshot> decode_snapshot(base::BytesView bytes);

}  // namespace raft
