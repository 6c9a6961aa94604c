// Decides what an unsuccessful response means for a long-running process. This code does no I/O.
#pragma once

#include <cstdint>

#include "http/message.hpp"

namespace syncer {

enum class Refusal : std::uint8_t {
  // A retry may succeed. This includes every response that is not one of ipam's problem documents,
  // because a proxy can return any status while ipam restarts.
  temporary,
  other_database,   // The cursor names no event of this database.
  events_lost,      // --audit-retention has deleted events after the cursor.
  history_expired,  // --history-retention has deleted data that the request needs.
  permanent,        // ipam rejects the request for another reason.
};

Refusal classify_refusal(const http::Response& response);

}  // namespace syncer
