// Finds out whether an allocation existed at a revision, and where, without decoding its row.
// PastHosts owns the object.
#pragma once

#include <cstdint>
#include <optional>

#include "sqlite/sqlite.hpp"

namespace state {

class HostHeads {
 public:
  struct Head {
    std::uint64_t network = 0;
    bool is_active = false;
  };

  explicit HostHeads(sqlite::Connection& connection);

  std::optional<Head> find(std::uint64_t id, std::uint64_t at);
  // Returns the id that separates the allocations that were created by then from the later ones.
  std::uint64_t end_of_ids(std::uint64_t at);
  // These return the nearest id in use, or else ipam::number_max and 0.
  std::uint64_t first_from(std::uint64_t id);
  std::uint64_t last_before(std::uint64_t id);

 private:
  sqlite::Statement select_head_, select_from_, select_before_;
  // The result of the last search. All pieces of a list or an export need the same one.
  std::optional<std::uint64_t> searched_at_;
  std::uint64_t searched_end_ = 0;
};

}  // namespace state
