// The search index of the audit log, which exists from format 12 on. Its key is called a place, and
// is an address, a network, a VRF or a value of an AuditField. Each row of `audit_places` covers
// one place and one block of 64 consecutive audit entries. The row has one bit for each entry,
// which is set if the entry concerns the place. So 64 allocations in one network need one row
// instead of 64. Only Database uses this index.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "ipam/model/history.hpp"
#include "ipam/model/model.hpp"
#include "sqlite/sqlite.hpp"

namespace state {

// The key of the index, which is stored in the first three columns of `audit_places`. The values of
// `kind` are written to disk, so their meanings must never change.
struct AuditKey {
  // The kind 0 marks an entry whose place is unknown. Every search finds such an entry.
  std::int64_t kind = 0;
  std::int64_t value = 0;
  std::int64_t network_id = 0;

  static AuditKey of_vrf(ipam::VrfId vrf);
  // Returns the place for the smallest prefix that contains an allocation or a reservation. It is
  // also used for a network with a single address. The entry that created an allocation is not
  // indexed under this place, because the table `allocations` already leads to that entry.
  static AuditKey of_cover(std::uint64_t cover_key);
  // The place of a network and its contents. `prefix` is the network's prefix at the time of the
  // entry.
  static AuditKey of_network(ipam::NetworkId id, const ipam::Prefix& prefix);
  // The place of a shorter prefix around a network, which its neighbors share. It is stored as a
  // network with the id 0, so every version finds it by prefix. Use it only for an entry about the
  // network itself, which a search by id finds in `audit_by_resource`.
  static AuditKey of_region(const ipam::Prefix& prefix);
  // The place of a value of an AuditField. Only a hash of the value is stored, so two values can
  // share a place.
  static AuditKey of_value(ipam::AuditField field, std::string_view value);

  friend bool operator==(const AuditKey&, const AuditKey&) = default;
};

// Collects the highest audit entry ids in the range [begin, end), up to `limit` ids.
class NewestIds {
 public:
  NewestIds(std::uint64_t begin, std::uint64_t end, std::size_t limit)
      : begin_(begin), end_(end), limit_(limit) {}

  void add(std::uint64_t id);
  // Ends the search early at `id`. Adds `id` to the result and drops all lower ids, so that the
  // next search continues below `id`.
  void stop_at(std::uint64_t id);
  // Returns the lowest id that can still be added to the result.
  std::uint64_t begin() const { return begin_; }
  std::uint64_t end() const { return end_; }
  std::size_t limit() const { return limit_; }
  const std::set<std::uint64_t>& ids() const { return ids_; }

 private:
  std::uint64_t begin_;
  const std::uint64_t end_;
  const std::size_t limit_;
  std::set<std::uint64_t> ids_;
};

class AuditPlaces {
 public:
  explicit AuditPlaces(sqlite::Connection& connection);

  // Buffers the entry in memory. Call flush() before a commit or a search.
  void add(ipam::AuditId entry, const AuditKey& place);
  void flush();
  // Deletes the blocks that lie completely before this entry.
  void forget_before(std::uint64_t entry);

  void find(const AuditKey& place, NewestIds& found);
  // Adds the audit entries that match all `sets` to `found`. An entry matches a set if it concerns
  // at least one place in that set.
  void find_in_all(const std::vector<std::vector<AuditKey>>& sets, NewestIds& found);
  // Returns the networks and regions that have ever overlapped the prefix, or nullopt if there are
  // too many.
  std::optional<std::vector<AuditKey>> networks_around(const ipam::Prefix& prefix);

 private:
  struct Block {
    std::uint64_t number = 0;
    std::uint64_t bits = 0;
  };

  std::uint64_t stored_bits(const AuditKey& place);
  // Returns the newest block that has an entry for any of the places. Blocks above `highest` are
  // ignored. If there is no such block, the result has no bits set.
  Block newest_block(const std::vector<AuditKey>& places, std::uint64_t highest);

  sqlite::Connection& connection_;
  sqlite::Statement insert_, replace_, select_, select_next_, delete_;
  std::uint64_t block_ = 0;  // The number of the block that the entries in waiting_ belong to.
  std::vector<std::pair<AuditKey, std::uint64_t>> waiting_;
};

}  // namespace state
