#include "state/history/audit_places.hpp"

#include <algorithm>
#include <limits>
#include <span>

#include "base/assert.hpp"
#include "ipam/model/digest.hpp"
#include "state/tables/row_checksum.hpp"

namespace state {
namespace {

constexpr std::int64_t kind_of_vrf = 1;
constexpr std::int64_t kind_of_cover = 2;
// For an AuditField, AuditKey::kind is this constant plus the numeric value of the field.
constexpr std::int64_t kind_of_fields = 10;
// For a network, AuditKey::kind is one of these two constants plus the prefix length. The length is
// capped at prefix_bits_max.
constexpr std::int64_t kind_of_ipv4 = 100;
constexpr std::int64_t kind_of_ipv6 = 200;
constexpr int prefix_bits_max = 64;
constexpr std::int64_t kinds_per_partition = 512;
// The prefix length of a region is a multiple of this, so up to 64 networks of one size share it.
constexpr int region_step_bits = 6;
// If more networks of a prefix share a block, so many of its entries match that it is cheaper to
// read them all than to look up each network.
constexpr std::size_t block_networks_max = 24;
constexpr int place_checksum_column = 5;

// Returns an IPv4 address, or the first 64 bits of an IPv6 address, as a signed integer. The top
// bit of an IPv6 address is flipped, so that SQLite sorts the integers in address order.
std::int64_t leading_bits(const ipam::Address& address) {
  if (address.family == ipam::Family::ipv4) return static_cast<std::int64_t>(address.value);
  return static_cast<std::int64_t>(static_cast<std::uint64_t>(address.value >> 64) ^ (1ULL << 63));
}

}  // namespace

AuditKey AuditKey::of_vrf(ipam::VrfId vrf) {
  return {kind_of_vrf, static_cast<std::int64_t>(vrf.value()), 0};
}

AuditKey AuditKey::of_cover(std::uint64_t cover_key) {
  return {kind_of_cover, static_cast<std::int64_t>(cover_key), 0};
}

AuditKey AuditKey::of_network(ipam::NetworkId id, const ipam::Prefix& prefix) {
  const bool is_ipv4 = prefix.base.family == ipam::Family::ipv4;
  return {(is_ipv4 ? kind_of_ipv4 : kind_of_ipv6) + std::min(prefix.length, prefix_bits_max),
          leading_bits(prefix.base), static_cast<std::int64_t>(id.value())};
}

AuditKey AuditKey::of_region(const ipam::Prefix& prefix) {
  const int parent_length = std::max(prefix.length - 1, 0);
  ipam::Prefix region{prefix.base, parent_length - parent_length % region_step_bits};
  region.base.value &= region.mask();
  return of_network({}, region);
}

AuditKey AuditKey::of_value(ipam::AuditField field, std::string_view value) {
  ipam::Digest digest;
  digest.add(value);
  return {kind_of_fields + static_cast<std::int64_t>(field),
          static_cast<std::int64_t>(digest.value()), 0};
}

AuditPlaces::AuditPlaces(sqlite::Connection& connection, const Partitions& partitions)
    : connection_(connection),
      partitions_(partitions),
      insert_(connection.prepare("INSERT OR IGNORE INTO audit_places VALUES(?,?,?,?,?,?)")),
      replace_(connection.prepare("INSERT OR REPLACE INTO audit_places VALUES(?,?,?,?,?,?)")),
      select_(connection.prepare("SELECT * FROM audit_places WHERE kind=? AND value=? AND "
                                 "network_id=? AND block BETWEEN ? AND ? ORDER BY block DESC")),
      // With a separate range of `value`, SQLite would walk through all blocks of each network.
      select_next_(connection.prepare(
          "SELECT value, network_id FROM audit_places WHERE kind=? AND "
          "(value, network_id) >= (?, ?) ORDER BY value, network_id LIMIT 1")),
      // ?2 and ?3 are the kinds of the shortest and the longest prefix. The shift clears the host
      // bits of the first address, which gives the network of each length that contains it.
      select_in_block_(connection.prepare(
          "SELECT kind, value, network_id FROM audit_places INDEXED BY audit_places_by_block "
          "WHERE block=?1 AND kind BETWEEN ?2 AND ?3 AND value <= ?5 AND "
          "(value >= (?4 & (-1 << (?3 - kind))) OR kind=?2)")),
      delete_(connection.prepare("DELETE FROM audit_places WHERE block < ?")) {}

std::int64_t AuditPlaces::kind_offset(std::uint64_t entry) const {
  return partitions_.of_entry(entry) * kinds_per_partition;
}

void AuditPlaces::add(ipam::AuditId entry, AuditKey place) {
  place.kind += kind_offset(entry.value());
  const std::uint64_t block = entry.value() / AuditBlock::size;
  if (waiting_.empty() || waiting_.back().block != block) block_begin_ = waiting_.size();
  const auto rows = std::span(waiting_).subspan(block_begin_);
  const auto known = std::ranges::find(rows, place, &WaitingRow::place);
  WaitingRow& row = known != rows.end() ? *known : waiting_.emplace_back(WaitingRow{place, block});
  row.bits |= std::uint64_t{1} << (entry.value() % AuditBlock::size);
}

// Returns the stored bitmap of `place` for one block of audit entries. If the row is
// damaged, all bits are set. That is safe because searches tolerate false matches.
std::uint64_t AuditPlaces::stored_bits(const AuditKey& place, std::uint64_t block) {
  std::uint64_t bits = 0;
  select_.start(place.kind, place.value, place.network_id, block, block);
  try {
    if (select_.step()) {
      check_row("audit_places", select_, place_checksum_column);
      bits = select_.number(4);
    }
  } catch (const Damage&) {
    bits = std::numeric_limits<std::uint64_t>::max();
  }
  select_.reset();
  return bits;
}

// Most rows are new. Inserting them is cheaper than REPLACE, which needs a statement journal.
void AuditPlaces::flush() {
  std::ranges::sort(waiting_);
  for (const auto& [place, block, bits] : waiting_) {
    put_row(insert_, "audit_places", place.kind, place.value, place.network_id, block, bits);
    if (connection_.changes() == 0)
      put_row(replace_, "audit_places", place.kind, place.value, place.network_id, block,
              bits | stored_bits(place, block));
  }
  waiting_.clear();
}

void AuditPlaces::forget_before(std::uint64_t entry) {
  const std::uint64_t end = entry / AuditBlock::size;
  if (std::ranges::any_of(waiting_, [end](const WaitingRow& row) { return row.block < end; }))
    flush();
  delete_.run(end);
}

AuditBlocks AuditPlaces::find(const AuditKey& place, std::uint64_t highest, std::size_t count) {
  ASSERT(waiting_.empty());
  AuditBlocks blocks;
  select_.start(place.kind + kind_offset(highest), place.value, place.network_id, std::uint64_t{0},
                highest / AuditBlock::size);
  while (blocks.size() < count && select_.step()) {
    check_row("audit_places", select_, place_checksum_column);
    const AuditBlock block{select_.number(3), select_.number(4)};
    if (block.newest(highest) != 0) blocks.push_back(block);
  }
  select_.reset();
  return blocks;
}

AuditBlock AuditPlaces::find_in_block(std::uint64_t block, const ipam::Prefix& prefix,
                                      const std::function<bool(const AuditKey&)>& is_wanted) {
  const std::uint64_t last = (block + 1) * AuditBlock::size - 1;
  const std::int64_t offset = kind_offset(last);
  const auto kind_of = [&](int length) {
    return offset + AuditKey::of_network({}, {prefix.base, length}).kind;
  };
  sqlite::Statement& rows = select_in_block_;
  rows.start(block, kind_of(0), kind_of(ipam::bits_of(prefix.base.family)),
             leading_bits(prefix.base), leading_bits(prefix.last()));
  std::vector<AuditKey> places;
  while (places.size() <= block_networks_max && rows.step()) {
    const AuditKey place{rows.integer(0) - offset, rows.integer(1), rows.integer(2)};
    if (is_wanted(place)) places.push_back(place);
  }
  rows.reset();
  if (places.size() > block_networks_max) return AuditBlock::ending_at(last);
  AuditBlock found{block, 0};
  for (const AuditKey& place : places)
    for (const AuditBlock& row : find(place, last, 1)) found.bits |= row.bits;
  return found;
}

std::optional<std::vector<AuditKey>> AuditPlaces::networks_around(const ipam::Prefix& prefix,
                                                                  std::uint64_t entry,
                                                                  std::size_t count_max) {
  std::vector<AuditKey> places;
  const int length_max = std::min(ipam::bits_of(prefix.base.family), prefix_bits_max);
  for (int length = 0; length <= length_max; ++length) {
    ipam::Prefix lowest{prefix.base, length};
    lowest.base.value &= lowest.mask();
    const std::int64_t highest = leading_bits(prefix.last());
    for (AuditKey from = AuditKey::of_network({}, lowest);; ++from.network_id) {
      select_next_.start(from.kind + kind_offset(entry), from.value, from.network_id);
      const bool is_found = select_next_.step() && select_next_.integer(0) <= highest;
      if (is_found) from = {from.kind, select_next_.integer(0), select_next_.integer(1)};
      select_next_.reset();
      if (!is_found) break;
      if (places.size() == count_max) return std::nullopt;
      places.push_back(from);
    }
  }
  return places;
}

}  // namespace state
