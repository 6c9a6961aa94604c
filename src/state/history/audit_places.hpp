// The index that finds the audit entries of a place, from format 12 on. A place is an address, a
// network, a VRF or a value of an AuditField. A row of `audit_places` has a place and a block of 64
// consecutive entries, with one bit for each entry that concerns the place. A row for each entry
// was rejected, because allocations in one network would then write 64 times as many rows. Only
// Database uses it.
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

// The first three columns of a row of `audit_places`. The values of `kind` are written to disk, so
// a value must never be reused.
struct Place {
  // The kind 0 marks an entry whose place is unknown. Every search finds such an entry.
  std::int64_t kind = 0;
  std::int64_t value = 0;
  std::int64_t network_id = 0;

  static Place of_vrf(ipam::VrfId vrf);
  // The place of the smallest prefix around an allocation or a reservation, or of a network with a
  // single address. The entry that created an allocation is not indexed this way, because it can be
  // found through the table `allocations`.
  static Place of_cover(std::uint64_t cover_key);
  // The place of a network and its contents. `prefix` is the network's prefix at the time of the
  // entry.
  static Place of_network(ipam::NetworkId id, const ipam::Prefix& prefix);
  // The place of a value of an AuditField. Only a hash of the value is stored, so two values can
  // share a place.
  static Place of_value(ipam::AuditField field, std::string_view value);

  friend bool operator==(const Place&, const Place&) = default;
};

// Collects the highest ids from `begin` up to but not including `end`.
class NewestIds {
 public:
  NewestIds(std::uint64_t begin, std::uint64_t end, std::size_t limit)
      : begin_(begin), end_(end), limit_(limit) {}

  void add(std::uint64_t id);
  // Ends the search early. This id becomes the lowest one, so that the next search begins below it.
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

  // Sets the id of the next audit entry, which avoids lookups of blocks that cannot have rows yet.
  void set_next_entry(std::uint64_t entry);
  // Buffers the entry in memory. Call flush() before a commit or a search.
  void add(ipam::AuditId entry, const Place& place);
  void flush();
  // Deletes the blocks that lie completely before this entry.
  void forget_before(std::uint64_t entry);

  void find(const Place& place, NewestIds& found);
  // Finds the entries that concern at least one place of every set.
  void find_in_all(const std::vector<std::vector<Place>>& sets, NewestIds& found);
  // Returns the networks that have ever overlapped the prefix, or nullopt if there are too many.
  std::optional<std::vector<Place>> networks_around(const ipam::Prefix& prefix);

 private:
  struct Block {
    std::uint64_t number = 0;
    std::uint64_t bits = 0;
  };

  std::uint64_t stored_bits(const Place& place);
  // Returns the highest block, up to `highest`, that has an entry for one of the places. If there
  // is none, the result has no bits set.
  Block newest_block(const std::vector<Place>& places, std::uint64_t highest);

  sqlite::Statement put_, select_, select_next_, delete_;
  std::uint64_t block_ = 0;  // the block of the entries that wait for flush()
  std::vector<std::pair<Place, std::uint64_t>> waiting_;
  std::uint64_t last_stored_block_;  // No later block has a row.
};

}  // namespace state
