// Reads `allocation_ends` for a start and for the purge. Damaged history must stop neither, so the
// end of a damaged row is read from its audit entry instead.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sqlite/sqlite.hpp"
#include "state/tables/end_rows.hpp"

namespace state {

// Returns nullopt for a damaged row without an audit entry, because it could name an active
// allocation.
std::optional<AllocationEnd> confirmed_end(sqlite::Connection& connection, const Row& row);

// Returns up to `count` of the oldest confirmed ends by this revision.
std::vector<AllocationEnd> ends_by(sqlite::Connection& connection, std::uint64_t revision,
                                   std::size_t count);

}  // namespace state
