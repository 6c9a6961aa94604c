// GET /history?order=oldest, which lets a client follow the audit log without missing an entry. A
// request fails with status 410 if unread entries have been deleted. This code does no I/O.
#pragma once

#include "api/core/handlers.hpp"
#include "api/history/history_items.hpp"

namespace api {

// If the request has no cursor and `starts_now` is true, all existing entries are skipped.
Body follow_history(const Call& call, HistoryRequest wanted, bool starts_now);

}  // namespace api
