// The result of a write, as Replica reports it on the node that proposed the command.
#pragma once

#include <cstdint>
#include <functional>
#include <variant>

#include "ipam/decided.hpp"

namespace server {

// Why there is no outcome.
enum class WriteFailure : std::uint8_t {
  refused,     // certainly not appended
  overloaded,  // certainly not appended
  unknown,
  stopping,    // certainly not appended
  too_new,     // certainly not appended: a member may not know what is asked for
  too_large,   // certainly not appended: the command exceeds raft::command_bytes_max
  unreadable,  // a retry that was not executed, and whose first outcome state.db could not provide
};
using ipam::Decided;
using WriteResult = std::variant<Decided, WriteFailure>;
using Written = std::move_only_function<void(WriteResult&&)>;

}  // namespace server
