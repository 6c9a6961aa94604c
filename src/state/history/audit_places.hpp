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

// The first three columns of a row. The values are written to disk: never reuse one.
struct Place {
  std::int64_t kind = 0;  // 0 marks an entry whose place is unknown. Every search finds it.
  std::int64_t value = 0;
  std::int64_t network_id = 0;

  static Place of_vrf(ipam::VrfId vrf);
  // The smallest prefix around an allocation or a reservation, or a network of one address. The
  // entry that created an allocation has none, because `allocations` finds it.
  static Place of_cover(std::uint64_t cover_key);
  // A network and its contents, under the prefix that it had at that time.
  static Place of_network(ipam::NetworkId id, const ipam::Prefix& prefix);
  // Two values can share a place, because it has only a hash of the value.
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
  // No lower id can still be among them.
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

  // Saves looking for rows of blocks that cannot have any yet.
  void set_next_entry(std::uint64_t entry);
  // The entry waits in memory until flush(), which must precede a commit and a search.
  void add(ipam::AuditId entry, const Place& place);
  void flush();
  // Deletes the blocks that lie completely before this entry.
  void forget_before(std::uint64_t entry);

  void find(const Place& place, NewestIds& found);
  // Finds the entries that concern at least one place of every set.
  void find_in_all(const std::vector<std::vector<Place>>& sets, NewestIds& found);
  // Returns the networks that have ever overlapped the prefix, or nothing if there are too many.
  std::optional<std::vector<Place>> networks_around(const ipam::Prefix& prefix);

 private:
  struct Block {
    std::uint64_t number = 0;
    std::uint64_t bits = 0;
  };

  std::uint64_t stored_bits(const Place& place);
  // Returns the highest block up to `highest` that concerns one of the places, or one without bits.
  Block newest_block(const std::vector<Place>& places, std::uint64_t highest);

  sqlite::Statement put_, select_, select_next_, delete_;
  std::uint64_t block_ = 0;  // the block of the entries that wait for flush()
  std::vector<std::pair<Place, std::uint64_t>> waiting_;
  std::uint64_t last_stored_block_;  // No later block has a row.
};

}  // namespace state
