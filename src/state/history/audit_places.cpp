#include "state/history/audit_places.hpp"

#include <algorithm>
#include <limits>

#include "base/assert.hpp"
#include "ipam/model/digest.hpp"
#include "state/tables/row_checksum.hpp"

namespace state {
namespace {

constexpr std::uint64_t entries_per_block = 64;
constexpr std::int64_t kind_of_vrf = 1;
constexpr std::int64_t kind_of_cover = 2;
// For an AuditField, AuditKey::kind is this constant plus the numeric value of the field.
constexpr std::int64_t kind_of_fields = 10;
// For a network, AuditKey::kind is one of these two constants plus the prefix length. The length is
// capped at prefix_bits_max.
constexpr std::int64_t kind_of_ipv4 = 100;
constexpr std::int64_t kind_of_ipv6 = 200;
constexpr int prefix_bits_max = 64;
// The prefix length of a region is a multiple of this, so up to 64 networks of one size share it.
constexpr int region_step_bits = 6;
// The maximum number of networks that networks_around() returns, because each network costs one
// index search. If more networks overlap a prefix, most audit entries probably match anyway.
constexpr std::size_t networks_around_max = 2000;
// The approximate limit on the rows that one call of find_in_all() reads. Reading them takes a few
// milliseconds.
constexpr std::size_t intersected_rows_max = 5000;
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

void NewestIds::stop_at(std::uint64_t id) {
  add(id);
  ids_.erase(ids_.begin(), ids_.lower_bound(id));
}

void NewestIds::add(std::uint64_t id) {
  if (id < begin_ || id >= end_) return;
  ids_.insert(id);
  if (ids_.size() > limit_) ids_.erase(ids_.begin());
  if (ids_.size() == limit_ && !ids_.empty()) begin_ = *ids_.begin();
}

AuditPlaces::AuditPlaces(sqlite::Connection& connection)
    : connection_(connection),
      insert_(connection.prepare("INSERT OR IGNORE INTO audit_places VALUES(?,?,?,?,?,?)")),
      replace_(connection.prepare("INSERT OR REPLACE INTO audit_places VALUES(?,?,?,?,?,?)")),
      select_(connection.prepare("SELECT * FROM audit_places WHERE kind=? AND value=? AND "
                                 "network_id=? AND block BETWEEN ? AND ? ORDER BY block DESC")),
      select_next_(connection.prepare(
          "SELECT value, network_id FROM audit_places WHERE (kind, value, network_id) >= "
          "(?1, ?2, ?3) AND kind=?1 AND value BETWEEN ?2 AND ?4 "
          "ORDER BY kind, value, network_id LIMIT 1")),
      delete_(connection.prepare("DELETE FROM audit_places WHERE block < ?")) {}

void AuditPlaces::add(ipam::AuditId entry, const AuditKey& place) {
  if (const std::uint64_t block = entry.value() / entries_per_block; block != block_) {
    flush();
    block_ = block;
  }
  const auto known = std::find_if(waiting_.rbegin(), waiting_.rend(),
                                  [&place](const auto& one) { return one.first == place; });
  std::uint64_t& bits =
      known != waiting_.rend() ? known->second : waiting_.emplace_back(place, 0).second;
  bits |= std::uint64_t{1} << (entry.value() % entries_per_block);
}

// Returns the stored bitmap of `place` for the current block of audit entries. If the row is
// damaged, all bits are set. That is safe because searches tolerate false matches.
std::uint64_t AuditPlaces::stored_bits(const AuditKey& place) {
  std::uint64_t bits = 0;
  select_.start(place.kind, place.value, place.network_id, block_, block_);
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
  for (const auto& [place, bits] : waiting_) {
    put_row(insert_, "audit_places", place.kind, place.value, place.network_id, block_, bits);
    if (connection_.changes() == 0)
      put_row(replace_, "audit_places", place.kind, place.value, place.network_id, block_,
              bits | stored_bits(place));
  }
  waiting_.clear();
}

void AuditPlaces::forget_before(std::uint64_t entry) { delete_.run(entry / entries_per_block); }

void AuditPlaces::find(const AuditKey& place, NewestIds& found) {
  ASSERT(waiting_.empty());
  select_.start(place.kind, place.value, place.network_id, found.begin() / entries_per_block,
                found.end() / entries_per_block);
  while (select_.step()) {
    check_row("audit_places", select_, place_checksum_column);
    const std::uint64_t first = select_.number(3) * entries_per_block;
    const std::uint64_t bits = select_.number(4);
    if (first + entries_per_block <= found.begin()) break;
    for (std::uint64_t bit = 0; bit < entries_per_block; ++bit)
      if ((bits >> bit & 1U) != 0) found.add(first + bit);
  }
  select_.reset();
}

AuditPlaces::Block AuditPlaces::newest_block(const std::vector<AuditKey>& places,
                                             std::uint64_t highest) {
  Block newest;
  for (const AuditKey& place : places) {
    select_.start(place.kind, place.value, place.network_id, newest.number, highest);
    if (select_.step()) {
      check_row("audit_places", select_, place_checksum_column);
      if (select_.number(3) > newest.number) newest = {select_.number(3), 0};
      newest.bits |= select_.number(4);
    }
    select_.reset();
  }
  return newest;
}

// Intersects the sets, from the newest block to the oldest. Each set skips the blocks in which it
// has no entries, so the cost depends on the smallest set.
void AuditPlaces::find_in_all(const std::vector<std::vector<AuditKey>>& sets, NewestIds& found) {
  ASSERT(waiting_.empty() && !sets.empty() && found.end() > 0);
  std::uint64_t block = (found.end() - 1) / entries_per_block;
  for (std::size_t rows = 0; (block + 1) * entries_per_block > found.begin();) {
    if (rows > intersected_rows_max) return found.stop_at((block + 1) * entries_per_block - 1);
    const std::uint64_t wanted = block;
    std::uint64_t bits = std::numeric_limits<std::uint64_t>::max();
    for (const std::vector<AuditKey>& places : sets) {
      const Block newest = newest_block(places, block);
      if (newest.bits == 0) return;
      rows += places.size();
      block = newest.number;
      bits &= newest.bits;
    }
    if (block != wanted) continue;
    for (std::uint64_t bit = 0; bit < entries_per_block; ++bit)
      if ((bits >> bit & 1U) != 0) found.add(block * entries_per_block + bit);
    if (block-- == 0) return;
  }
}

std::optional<std::vector<AuditKey>> AuditPlaces::networks_around(const ipam::Prefix& prefix) {
  std::vector<AuditKey> places;
  const int length_max = std::min(ipam::bits_of(prefix.base.family), prefix_bits_max);
  for (int length = 0; length <= length_max; ++length) {
    ipam::Prefix lowest{prefix.base, length};
    lowest.base.value &= lowest.mask();
    const std::int64_t highest = leading_bits(prefix.last());
    for (AuditKey from = AuditKey::of_network({}, lowest);; ++from.network_id) {
      select_next_.start(from.kind, from.value, from.network_id, highest);
      const bool is_found = select_next_.step();
      if (is_found) from = {from.kind, select_next_.integer(0), select_next_.integer(1)};
      select_next_.reset();
      if (!is_found) break;
      if (places.size() == networks_around_max) return std::nullopt;
      places.push_back(from);
    }
  }
  return places;
}

}  // namespace state
