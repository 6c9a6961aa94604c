// The table `host_counts` of format 19. A row has the number of active allocations in each network
// at one revision, and a new row follows after a few thousand changes. The counts of any revision
// are those of the preceding row, corrected by the allocations that changed in between. A row for
// each revision was rejected, because every allocation would pay for it. Only PastHosts uses this.
//
// `counts` has two varints for each network with allocations: the distance from the previous
// network's id, and the count.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "ipam/model/history.hpp"
#include "state/history/host_heads.hpp"

namespace state {

class HostCounts {
 public:
  HostCounts(sqlite::Connection& connection, HostHeads& heads);  // Both outlive this object.

  // Fills the empty table from the history, which is complete from `oldest` on.
  void build(std::uint64_t oldest);
  // Call this before the allocation is written.
  void note(const ipam::Allocation& allocation, std::uint64_t revision,
            const std::optional<HostHeads::Head>& before);
  // Writes a row if enough has changed.
  void end_entry(std::uint64_t revision);
  // Call this before the versions that ended by `oldest` are deleted.
  void forget(std::uint64_t oldest);

  ipam::HostCountsAt at(std::uint64_t revision);

 private:
  struct Tally {
    std::map<std::uint64_t, std::int64_t> counts;  // The key is the network, and no count is 0.
    std::uint64_t stored_at = 0;                   // This is the revision of the last row.
    std::size_t changes = 0;                       // These have happened since that row.

    void add(std::uint64_t network, std::int64_t difference);
  };

  Tally stored_by(std::uint64_t revision);
  Tally advanced(Tally tally, std::uint64_t revision);
  void store(const Tally& tally, std::uint64_t revision);

  sqlite::Connection& connection_;
  HostHeads& heads_;
  std::optional<Tally> latest_;  // The first write loads it.
};

}  // namespace state
