#include "state/history/host_counts.hpp"

#include <algorithm>
#include <cstdlib>
#include <deque>
#include <utility>

#include "base/bytes.hpp"
#include "state/tables/row_checksum.hpp"

namespace state {
namespace {

// A read corrects a row by at most this many changes, which takes some milliseconds. With many
// networks, the rows are further apart, so that they take only a few bytes for each change.
constexpr std::size_t changes_between_counts = 2048;
constexpr std::size_t networks_per_change = 2;
// With more networks, one query would hold up the writes for too long.
constexpr std::size_t counted_networks_max = 100'000;

}  // namespace

void HostCounts::Tally::add(std::uint64_t network, std::int64_t difference) {
  if ((counts[network] += difference) == 0) counts.erase(network);
}

HostCounts::HostCounts(sqlite::Connection& connection, HostHeads& heads)
    : connection_(connection), heads_(heads) {}

void HostCounts::build(std::uint64_t oldest) {
  // Each revision has the networks that gain a version, and the negated ones that lose one.
  std::deque<std::pair<std::uint64_t, std::int64_t>> events;
  sqlite::Statement active = connection_.prepare(
      "SELECT network_id, revision, NULL FROM allocations WHERE status=1 UNION ALL "
      "SELECT network_id, revision, until FROM old_allocations WHERE status=1");
  while (active.step()) {
    events.emplace_back(std::max(active.number(1), oldest), active.integer(0));
    if (!active.is_null(2))
      events.emplace_back(std::max(active.number(2), oldest), -active.integer(0));
  }
  std::sort(events.begin(), events.end(),
            [](const auto& one, const auto& other) { return one.first < other.first; });
  latest_ = Tally();
  while (!events.empty()) {
    const auto [revision, network] = events.front();
    events.pop_front();
    latest_->add(static_cast<std::uint64_t>(std::abs(network)), network > 0 ? 1 : -1);
    ++latest_->changes;
    if (events.empty() || events.front().first != revision) end_entry(revision);
  }
}

void HostCounts::end_entry(std::uint64_t revision) {
  if (!latest_ || latest_->changes < changes_between_counts ||
      latest_->changes < latest_->counts.size() / networks_per_change)
    return;
  store(*latest_, revision);
  latest_->changes = 0;
}

void HostCounts::note(const ipam::Allocation& allocation, std::uint64_t revision,
                      const std::optional<HostHeads::Head>& before) {
  if (!latest_) latest_ = advanced(stored_by(revision - 1), revision - 1);
  ++latest_->changes;
  if (allocation.status == ipam::AllocationStatus::allocated)
    latest_->add(allocation.network_id.value(), 1);
  if (before && before->is_active) latest_->add(before->network, -1);
}

void HostCounts::forget(std::uint64_t oldest) {
  Tally tally = stored_by(oldest);
  if (tally.stored_at != oldest) store(advanced(std::move(tally), oldest), oldest);
  connection_.prepare("DELETE FROM host_counts WHERE revision<?").run(oldest);
}

ipam::HostCountsAt HostCounts::at(std::uint64_t revision) {
  Tally tally = stored_by(revision);
  if (tally.counts.size() > counted_networks_max) return {};
  tally = advanced(std::move(tally), revision);
  ipam::HostCountsAt answer{.is_known = true};
  answer.counts.reserve(tally.counts.size());
  for (const auto& [network, count] : tally.counts)
    answer.counts.emplace_back(ipam::NetworkId(network), static_cast<std::uint64_t>(count));
  return answer;
}

// Verification reports a damaged row. It is skipped here, because an earlier row, or none at all,
// leads to the same counts.
HostCounts::Tally HostCounts::stored_by(std::uint64_t revision) {
  Tally tally;
  sqlite::Statement rows =
      connection_.prepare("SELECT * FROM host_counts WHERE revision<=? ORDER BY revision DESC");
  for (rows.start(revision); tally.stored_at == 0 && rows.step();) {
    if (!has_checksum("host_counts", rows, 2)) continue;
    tally.stored_at = rows.number(0);
    std::uint64_t network = 0;
    for (base::ByteReader reader(rows.blob(1)); reader.ok() && !reader.at_end();) {
      network += reader.varint();
      tally.counts.emplace_hint(tally.counts.end(), network, reader.varint());
    }
  }
  return tally;
}

HostCounts::Tally HostCounts::advanced(Tally tally, std::uint64_t revision) {
  const auto count = [&](std::uint64_t id) {
    ++tally.changes;
    const auto head = heads_.find(id, revision);
    if (head && head->is_active) tally.add(head->network, 1);
  };
  sqlite::Statement replaced = connection_.prepare(
      "SELECT id, network_id, status, revision FROM old_allocations "
      "INDEXED BY old_allocations_by_until WHERE until>?1 AND until<=?2 UNION ALL "
      "SELECT id, network_id, status, revision FROM allocation_ends "
      "INDEXED BY allocation_ends_by_revision CROSS JOIN allocations USING(id) "
      "WHERE end_revision>?1 AND end_revision<=?2");
  for (replaced.start(tally.stored_at, revision); replaced.step();) {
    if (replaced.number(3) > tally.stored_at) {
      ++tally.changes;
      continue;
    }
    if (replaced.number(2) == 1) tally.add(replaced.number(1), -1);
    count(replaced.number(0));
  }
  sqlite::Statement created =
      connection_.prepare("SELECT id FROM allocations WHERE id>=? AND id<?");
  const std::uint64_t first = heads_.end_of_ids(tally.stored_at);
  for (created.start(first, heads_.end_of_ids(revision)); created.step();) count(created.number(0));
  return tally;
}

void HostCounts::store(const Tally& tally, std::uint64_t revision) {
  base::Bytes bytes;
  base::ByteWriter writer(bytes);
  std::uint64_t previous = 0;
  for (const auto& [network, count] : tally.counts) {
    writer.varint(network - std::exchange(previous, network));
    writer.varint(static_cast<std::uint64_t>(count));
  }
  sqlite::Statement put = connection_.prepare("INSERT OR REPLACE INTO host_counts VALUES(?,?,?)");
  put_row(put, "host_counts", revision, sqlite::Blob{bytes});
}

}  // namespace state
