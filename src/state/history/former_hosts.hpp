// Two tables of format 19, which find the allocations that the indexes in memory no longer have.
// Allocating and renewing write to neither. Only PastHosts uses this class.
//
// `former_terms` has a row for each hostname, owner or indexed metadata value that an allocation
// has lost, because it was edited or has ended. `until` is the revision at which that last
// happened. `term` is a hash, so a row can also belong to another value. An index of SQLite was
// rejected, because SQL cannot fold names and MAC addresses as the filters do, and because every
// renewal would add an entry for its old version. From format 21 on, an ended allocation also has
// a term for its address, and the partition of `until` times 2^32 is added to each term.
//
// `ended_ranges` has the lowest and the highest address of the allocations that have ended in each
// network. They keep the id of that network when it is split, resized or deleted.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "ipam/model/history.hpp"
#include "sqlite/sqlite.hpp"
#include "state/history/partitions.hpp"
#include "state/tables/end_rows.hpp"

namespace state {

// Returns the value of the column `term`. A change to this hash needs a migration.
std::int64_t former_term(std::string_view key, std::string_view value);
// `ip` is the text of `allocations.ip`.
std::int64_t address_term(std::string_view ip);

class FormerHosts {
 public:
  // Selects the allocations with ids in [from, to) that lost the term after a revision.
  struct Search {
    std::int64_t term = 0;
    std::uint64_t from = 0;
    std::uint64_t to = 0;
    bool is_descending = false;
    std::uint64_t after = 0;
  };
  using Visit = std::function<bool(std::uint64_t id)>;  // It returns false to stop.

  // Both arguments outlive this object.
  FormerHosts(sqlite::Connection& connection, const Partitions& partitions);

  // Fills the empty tables from the history.
  void build();
  // Records a new version. REQUIRES: the version of an earlier revision is in `old_allocations`.
  void note(const ipam::Allocation& allocation, std::uint64_t revision);
  // Writes the buffered terms in the order of the table. Call this before a commit.
  void flush();
  // Call this before Versions::forget() and delete_ended(), with the same arguments. Pass the
  // result to forget_ranges() afterwards. It is empty if there is nothing to forget.
  std::set<std::uint64_t> forget_terms(std::uint64_t oldest, std::size_t rows_max,
                                       const std::vector<AllocationEnd>& ends);
  void forget_ranges(const std::set<std::uint64_t>& networks);

  // Visits each id once, in order.
  void visit(const Search& search, const Visit& each);
  // Appends the networks in which an allocation may have ended that overlaps the prefix.
  void find_networks(const ipam::Prefix& prefix, std::vector<ipam::NetworkId>& networks);

 private:
  void build_terms();
  void build_ranges();
  std::int64_t stored_term(std::int64_t term, std::uint64_t until) const;
  std::vector<std::int64_t> partitions_from(std::int64_t first);
  void widen_range(std::uint64_t network, std::string first, std::string last);

  sqlite::Connection& connection_;
  const Partitions& partitions_;
  sqlite::Statement select_replaced_, put_term_, select_range_, put_range_, select_partition_,
      select_upward_, select_downward_;
  std::vector<std::array<std::int64_t, 3>> waiting_;  // These are rows of `former_terms`.
};

}  // namespace state
