// The header of a command in the Raft log, which lies between the version and the body. The kind is
// 1 + the index in CommandBody. Values are encoded as in base/codec.hpp.
//
// From version 5 on, the header is tagged:
//
//   u8 0, varint kind, actor, (u8 tag, field)..., u8 0
//
// The tags are 1 idempotency key, 2 precondition, 3 token, 4 groups and 5 message. They ascend, and
// an empty field is omitted. An unknown tag is an error, because a node that skipped the field
// would decide differently.
//
// Versions 1 to 4 have a positional header:
//
//   u8 kind and flags, actor, idempotency key, precondition if flag 128, token if flag 64
//
// In version 4, the token 0 announces the real token, which may be 0 too, and the groups. An empty
// list in their place announces the real groups, which may be empty too, and the message.
#pragma once

#include <cstdint>

#include "base/codec.hpp"
#include "ipam/model/command.hpp"

namespace ipam {

// REQUIRES: the version has a tagged header. Positional headers are only read.
void put_header(base::Encoder& out, std::uint64_t kind, const Command& command);
// Returns the kind, which the caller must validate.
std::uint64_t get_header(base::Decoder& in, Command& command);

}  // namespace ipam
