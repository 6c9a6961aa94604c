// The search index of the audit log, which exists from format 12 on. Its key is called a place, and
// is an address, a network, a VRF or a value of an AuditField. Each row of `audit_places` covers
// one place and one block of 64 consecutive audit entries. The row has one bit for each entry,
// which is set if the entry concerns the place. So 64 allocations in one network need one row
// instead of 64. The stored `kind` also contains the partition of the block (partitions.hpp).
// Only Database uses this index.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "ipam/model/history.hpp"
#include "ipam/model/model.hpp"
#include "sqlite/sqlite.hpp"
#include "state/history/audit_search.hpp"
#include "state/history/partitions.hpp"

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

  friend auto operator<=>(const AuditKey&, const AuditKey&) = default;
};

class AuditPlaces {
 public:
  // Both arguments outlive this object.
  AuditPlaces(sqlite::Connection& connection, const Partitions& partitions);

  const Partitions& partitions() const { return partitions_; }
  // Buffers the entry in memory. Call flush() before a commit or a search.
  void add(ipam::AuditId entry, AuditKey place);
  // Writes the buffered rows in the order of the index, so that each page is visited once.
  void flush();
  // Deletes the blocks that lie completely before this entry.
  void forget_before(std::uint64_t entry);

  // Returns the newest `count` blocks in which the place has an entry up to `highest`, within the
  // partition of that entry.
  AuditBlocks find(const AuditKey& place, std::uint64_t highest, std::size_t count);
  // Returns the entries of a block that concern a wanted network or region that overlaps the
  // prefix. If there are many such networks, it returns the whole block.
  AuditBlock find_in_block(std::uint64_t block, const ipam::Prefix& prefix,
                           const std::function<bool(const AuditKey&)>& is_wanted);
  // Returns the networks and regions that overlap the prefix in the partition of this entry, or
  // nullopt if there are more than `count_max`.
  std::optional<std::vector<AuditKey>> networks_around(const ipam::Prefix& prefix,
                                                       std::uint64_t entry, std::size_t count_max);

 private:
  struct WaitingRow {
    AuditKey place;
    std::uint64_t block = 0;
    std::uint64_t bits = 0;

    friend auto operator<=>(const WaitingRow&, const WaitingRow&) = default;
  };

  // Returns what is added to the kinds in this entry's partition.
  std::int64_t kind_offset(std::uint64_t entry) const;
  std::uint64_t stored_bits(const AuditKey& place, std::uint64_t block);

  sqlite::Connection& connection_;
  const Partitions& partitions_;
  sqlite::Statement insert_, replace_, select_, select_next_, select_in_block_, delete_;
  std::vector<WaitingRow> waiting_;
  std::size_t block_begin_ = 0;  // The rows of the latest entry's block begin at this position.
};

}  // namespace state
