// Messages as bytes: the payload of a frame. Pure; what a peer sends is input like any other.
//
// Format version 1: u8 version, u8 type (1 + the place of the body in MessageBody), u64 from,
// u64 to, varint term, then the fields() of the body as base/codec.hpp writes them. A configuration
// is a string (configuration.hpp).
#pragma once

#include <optional>

#include "base/bytes.hpp"
#include "raft/core/entry_size.hpp"
#include "raft/core/message.hpp"
#include "raft/transport/frame.hpp"

namespace raft {

// Of one entry, proposal or chunk. Leaves room for everything else in a message (a configuration
// takes less than 10 KiB), so that whatever keeps to it fits a frame.
inline constexpr std::size_t data_bytes_max = frame_bytes_max - (64u << 10);
static_assert(entry_bytes_max <= data_bytes_max);
// Entries, proposals or ids in one message. An empty one takes 3 bytes on the wire and a hundred in
// memory: the limit keeps a frame from growing forty-fold.
inline constexpr std::size_t message_elements_max = 65536;

// Appends the encoding of `message` to `out`. False, with `out` as before, where the message is
// beyond a limit and no peer would take it.
// REQUIRES: from and to are set, entries are contiguous, no data is null.
[[nodiscard]] bool encode(const Message& message, base::Bytes& out);

// nullopt where the bytes are no message. What is returned satisfies encode()'s conditions, and a
// snapshot chunk matches its crc and lies within total_bytes. Data is copied: nothing of the result
// refers to `bytes`.
std::optional<Message> decode(base::BytesView bytes);

}  // namespace raft
