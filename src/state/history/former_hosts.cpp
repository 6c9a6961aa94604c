#include "state/history/former_hosts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <map>
#include <queue>
#include <utility>

#include "base/crc32c.hpp"
#include "base/unicode.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "state/tables/row_checksum.hpp"
#include "state/tables/tags.hpp"

namespace state {
namespace {

// The migration sorts this many rows (96 MiB) before it inserts them.
constexpr std::size_t sorted_terms_max = 4 << 20;

// A term is a signed 32-bit number, so those of one partition lie around its multiple of this.
constexpr std::int64_t terms_per_partition = std::int64_t{1} << 32;

using HostTerms = std::vector<std::int64_t>;

HostTerms terms_of_host(std::string_view hostname, std::string_view owner,
                        const ipam::Metadata& metadata) {
  HostTerms terms;
  if (!hostname.empty()) terms.push_back(former_term(ipam::HostTerm::hostname, hostname));
  if (!owner.empty()) terms.push_back(former_term(ipam::HostTerm::owner, owner));
  for (const auto& [key, value] : metadata)
    if (ipam::HostTerm::is_metadata_key(key)) terms.push_back(former_term(key, value));
  return terms;
}

// The row begins with the hostname, the owner and the metadata. Its checksum is left to the reads
// and to verification, because damage in the history must not stop writes.
HostTerms terms_of_row(const sqlite::Statement& row) {
  return terms_of_host(row.text(0), row.text(1),
                       extended_from_json(row.text(2)).value_or(Extended()).metadata);
}

// These keys have the order of the addresses.
std::string range_key(const ipam::Address& address) {
  std::string key(1, static_cast<char>(address.family));
  for (int shift = ipam::bits_of(address.family) - 8; shift >= 0; shift -= 8)
    key += static_cast<char>(address.value >> shift);
  return key;
}

}  // namespace

std::int64_t former_term(std::string_view key, std::string_view value) {
  std::string normal = base::fold_case(value);
  if (key == ipam::HostTerm::hostname) normal.resize(normal.find_last_not_of('.') + 1);
  if (key == ipam::vlan_key) normal.erase(0, normal.find_first_not_of('0'));
  if (key == ipam::mac_key) normal = ipam::parse_mac(normal).value_or(normal);
  // SQLite stores a signed 32-bit number in four bytes.
  return static_cast<std::int32_t>(base::crc32c(normal, base::crc32c(key)));
}

std::int64_t address_term(std::string_view ip) {
  return static_cast<std::int32_t>(base::crc32c(ip));
}

FormerHosts::FormerHosts(sqlite::Connection& connection, const Partitions& partitions)
    : connection_(connection),
      partitions_(partitions),
      select_replaced_(connection.prepare(
          "SELECT hostname, owner, metadata FROM old_allocations WHERE id=? AND until=?")),
      put_term_(connection.prepare("INSERT OR REPLACE INTO former_terms VALUES(?,?,?,?)")),
      select_range_(connection.prepare("SELECT * FROM ended_ranges WHERE network_id=?")),
      put_range_(connection.prepare("INSERT OR REPLACE INTO ended_ranges VALUES(?,?,?,?)")),
      select_partition_(connection.prepare("SELECT min(term) FROM former_terms WHERE term>=?")),
      select_upward_(connection.prepare(
          "SELECT * FROM former_terms WHERE term=? AND id>=? AND id<? AND until>? ORDER BY id")),
      select_downward_(connection.prepare("SELECT * FROM former_terms WHERE term=? AND id>=? AND "
                                          "id<? AND until>? ORDER BY id DESC")) {}

std::int64_t FormerHosts::stored_term(std::int64_t term, std::uint64_t until) const {
  return term + partitions_.of_revision(until) * terms_per_partition;
}

void FormerHosts::build() {
  build_terms();
  build_ranges();
}

void FormerHosts::flush() {
  std::ranges::sort(waiting_);
  for (const auto& [term, id, until] : waiting_)
    put_row(put_term_, "former_terms", term, id, until);
  waiting_.clear();
}

void FormerHosts::build_terms() {
  sqlite::Statement latest = connection_.prepare(
      "SELECT hostname, owner, metadata, id, revision, status<>1 FROM allocations ORDER BY id");
  sqlite::Statement old = connection_.prepare(
      "SELECT hostname, owner, metadata, id, until FROM old_allocations ORDER BY id, until");
  for (bool has_old = old.step(); latest.step();) {
    const std::int64_t id = latest.integer(3);
    const bool has_ended = latest.integer(5) != 0;
    while (has_old && old.integer(3) < id) has_old = old.step();
    if (!has_ended && (!has_old || old.integer(3) != id)) continue;
    const HostTerms kept = terms_of_row(latest);
    for (; has_old && old.integer(3) == id; has_old = old.step()) {
      const auto is_same = [&](int column) { return old.text(column) == latest.text(column); };
      if (is_same(0) && is_same(1) && is_same(2)) continue;
      for (const std::int64_t term : terms_of_row(old))
        if (!std::ranges::contains(kept, term)) waiting_.push_back({term, id, old.integer(4)});
    }
    if (has_ended)
      for (const std::int64_t term : kept) waiting_.push_back({term, id, latest.integer(4)});
    if (waiting_.size() >= sorted_terms_max) flush();
  }
  flush();
  waiting_.shrink_to_fit();
}

void FormerHosts::build_ranges() {
  std::map<std::uint64_t, std::pair<ipam::Address, ipam::Address>> ranges;
  sqlite::Statement ended = connection_.prepare(
      "SELECT network_id, ip, end_ip FROM allocations NOT INDEXED WHERE status<>1");
  while (ended.step()) {
    const auto first = ipam::parse_address(ended.text(1));
    const auto last = ended.is_null(2) ? first : ipam::parse_address(ended.text(2));
    if (!first || !last) continue;
    auto& range = ranges.try_emplace(ended.number(0), *first, *last).first->second;
    range = {std::min(range.first, *first), std::max(range.second, *last)};
  }
  for (const auto& [network, range] : ranges)
    widen_range(network, range_key(range.first), range_key(range.second));
}

void FormerHosts::note(const ipam::Allocation& allocation, std::uint64_t revision) {
  const std::uint64_t id = allocation.id.value();
  std::string_view owner;
  if (allocation.extras) owner = allocation.extras->owner;
  HostTerms own = terms_of_host(allocation.hostname, owner, ipam::metadata_of(allocation));
  HostTerms lost;
  if (allocation.status == ipam::AllocationStatus::allocated) {
    select_replaced_.start(id, revision);
    if (select_replaced_.step()) lost = terms_of_row(select_replaced_);
    select_replaced_.reset();
    for (const std::int64_t term : own) std::erase(lost, term);
  } else {  // An allocation ends with the values that it had, so its old row adds nothing.
    lost = std::move(own);
    if (partitions_.size > 0) lost.push_back(address_term(ipam::to_string(allocation.first)));
    widen_range(allocation.network_id.value(), range_key(allocation.first),
                range_key(allocation.last));
  }
  for (const std::int64_t term : lost)
    waiting_.push_back({stored_term(term, revision), static_cast<std::int64_t>(id),
                        static_cast<std::int64_t>(revision)});
}

void FormerHosts::widen_range(std::uint64_t network, std::string first, std::string last) {
  select_range_.start(network);
  if (select_range_.step()) {
    if (select_range_.blob(1) <= first && last <= select_range_.blob(2))
      return select_range_.reset();
    // A damaged row must not get a new checksum.
    if (!has_checksum("ended_ranges", select_range_, 3)) return select_range_.reset();
    if (select_range_.blob(1) < first) first = select_range_.blob(1);
    if (last < select_range_.blob(2)) last = select_range_.blob(2);
  }
  select_range_.reset();
  put_row(put_range_, "ended_ranges", network, sqlite::Blob{first}, sqlite::Blob{last});
}

std::set<std::uint64_t> FormerHosts::forget_terms(std::uint64_t oldest, std::size_t rows_max,
                                                  const std::vector<AllocationEnd>& ends) {
  if (!waiting_.empty() && std::cmp_less_equal(waiting_.front().back(), oldest)) flush();
  const auto select = [this](std::string_view until, std::string_view from_where) {
    return connection_.prepare(fmt::format(
        "SELECT hostname, owner, metadata, network_id, id, ip, {} FROM {}", until, from_where));
  };
  sqlite::Statement old =
      select("until", "old_allocations INDEXED BY old_allocations_by_until WHERE until<=? LIMIT ?");
  sqlite::Statement ended =
      select("revision", "allocations WHERE id=? AND status<>1 AND revision<=?");
  sqlite::Statement before_end = select("?2", "allocations WHERE id=?1");
  sqlite::Statement erase =
      connection_.prepare("DELETE FROM former_terms WHERE term=? AND id=? AND until<=?");
  std::set<std::uint64_t> networks;
  // A version may have ended before the partitions began.
  const auto forget = [&](const sqlite::Statement& row, bool has_ended) {
    networks.insert(row.number(3));
    HostTerms terms = terms_of_row(row);
    if (has_ended) terms.push_back(address_term(row.text(5)));
    const std::uint64_t until = row.number(6);
    for (const std::int64_t term : terms) {
      erase.run(stored_term(term, until), row.number(4), until);
      if (connection_.changes() == 0) erase.run(term, row.number(4), until);
    }
  };
  for (old.start(oldest, std::uint64_t{rows_max}); old.step();) {
    forget(old, false);
    ended.start(old.number(4), oldest);
    if (ended.step()) forget(ended, true);
  }
  for (const AllocationEnd& end : ends) {
    before_end.start(end.id, end.revision.value());
    if (before_end.step()) forget(before_end, true);
  }
  return networks;
}

void FormerHosts::forget_ranges(const std::set<std::uint64_t>& networks) {
  sqlite::Statement erase = connection_.prepare(
      "DELETE FROM ended_ranges WHERE network_id=?1 AND "
      "NOT EXISTS (SELECT 1 FROM allocations WHERE network_id=?1)");
  for (const std::uint64_t network : networks) erase.run(network);
}

// Returns partition 0, and those from `first` on that have rows.
std::vector<std::int64_t> FormerHosts::partitions_from(std::int64_t first) {
  std::vector<std::int64_t> found{0};
  const std::int64_t last = partitions_.of_revision(ipam::number_max);
  for (std::int64_t next = std::max<std::int64_t>(first, 1); next <= last;) {
    select_partition_.start(next * terms_per_partition - terms_per_partition / 2);
    if (!select_partition_.step() || select_partition_.is_null(0)) break;
    const std::int64_t half = select_partition_.integer(0) / (terms_per_partition / 2);
    next = std::clamp((half + 1) / 2, next, last);  // The bounds matter only for a damaged row.
    found.push_back(next++);
  }
  select_partition_.reset();
  return found;
}

// Merges the partitions, and reads each only as far as its ids are needed.
void FormerHosts::visit(const Search& search, const Visit& each) {
  flush();
  sqlite::Statement& rows = search.is_descending ? select_downward_ : select_upward_;
  // This has the next id of each partition, negated if the lowest comes first, and its term.
  std::priority_queue<std::pair<std::int64_t, std::int64_t>> heads;
  const auto read = [&](std::int64_t term, std::uint64_t from, std::uint64_t to) {
    rows.start(term, from, to, search.after);
    if (rows.step()) {
      check_row("former_terms", rows, 3);
      heads.emplace(search.is_descending ? rows.integer(1) : -rows.integer(1), term);
    }
    rows.reset();
  };
  for (const std::int64_t partition : partitions_from(partitions_.of_revision(search.after)))
    read(search.term + partition * terms_per_partition, search.from, search.to);
  for (std::uint64_t previous = 0; !heads.empty();) {
    const auto id = static_cast<std::uint64_t>(std::abs(heads.top().first));
    const std::int64_t term = heads.top().second;
    heads.pop();
    if (id != std::exchange(previous, id) && !each(id)) return;
    read(term, search.is_descending ? search.from : id + 1, search.is_descending ? id : search.to);
  }
}

void FormerHosts::find_networks(const ipam::Prefix& prefix,
                                std::vector<ipam::NetworkId>& networks) {
  const std::string first = range_key(prefix.base);
  const std::string last = range_key(prefix.last());
  sqlite::Statement rows =
      connection_.prepare("SELECT * FROM ended_ranges WHERE lowest<=? AND highest>=? LIMIT ?");
  rows.start(sqlite::Blob{last}, sqlite::Blob{first},
             std::uint64_t{ipam::HostSource::networks_max + 1});
  while (rows.step()) {
    check_row("ended_ranges", rows, 3);
    networks.emplace_back(rows.number(0));
  }
}

}  // namespace state
