// From format 21 on, the keys of `audit_places` and `former_terms` begin with the number of a
// partition. A commit therefore changes only the pages of the newest one, however long the history
// is, and a search asks one partition after the other. The rows of older formats are partition 0.
// The one row of `history_partitions` holds this struct.
#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>

namespace state {

struct Partitions {
  // The number of revisions or of audit entries in one partition. It is 0 in older formats.
  std::uint64_t size = 0;
  // The first audit entry of partition 1. Both numbers are multiples of AuditBlock::size.
  std::uint64_t first_entry = std::numeric_limits<std::uint64_t>::max();

  // A restore skips revisions, so many of these partitions can be empty.
  std::int64_t of_revision(std::uint64_t revision) const {
    constexpr std::uint64_t number_max = 1 << 30;  // The number shares an integer with a term.
    return size == 0 ? 0 : static_cast<std::int64_t>(std::min(1 + revision / size, number_max));
  }
  std::int64_t of_entry(std::uint64_t id) const {
    return id < first_entry ? 0 : static_cast<std::int64_t>(1 + (id - first_entry) / size);
  }
  // Returns the lowest id that is in the same partition as this audit entry.
  std::uint64_t begin_of_entry(std::uint64_t id) const {
    return id < first_entry ? 0 : id - (id - first_entry) % size;
  }
};

}  // namespace state
