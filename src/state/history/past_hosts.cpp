#include "state/history/past_hosts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "state/history/confirmed_ends.hpp"

namespace state {
namespace {

// One piece examines this many ids from an index, or this many consecutive rows. Each takes a few
// milliseconds if SQLite rejects the rows.
constexpr std::size_t indexed_ids_max = 1000;
constexpr std::uint64_t scanned_ids_max = 10'000;
// The changes since a revision are not in id order, so each piece reads all of them.
constexpr std::uint64_t changed_ids_max = 20'000;
// A source with so few ids is not compared with the others.
constexpr std::size_t few_ids_max = 100;
// A piece ends with the allocation whose strings reach this size.
constexpr std::size_t hosts_piece_bytes_max = 256 << 10;

constexpr int allocation_revision_column = 11;

}  // namespace

// The ids [from, to) that a piece covers, and the candidates among them.
struct PastHosts::Window {
  std::uint64_t from = 0;
  std::uint64_t to = 0;
  bool is_descending = false;
  std::set<std::uint64_t> ids = {};

  // Leaves this id and the following ones to the next piece.
  void end_before(std::uint64_t id) {
    if (is_descending)
      from = id + 1;
    else
      to = id;
  }

  // Returns false if the id lies outside the window, which shrinks when it has too many.
  bool add(std::uint64_t id) {
    if (id < from || id >= to) return false;
    ids.insert(id);
    if (ids.size() > indexed_ids_max)
      end_before(ids.extract(is_descending ? ids.begin() : std::prev(ids.end())).value());
    return true;
  }

  // Adds the ids of `rows`, except those whose second column is true and those of `skipped`, which
  // is a subset in the same order.
  void add_rows(sqlite::Statement& rows, sqlite::Statement* skipped) {
    const auto next_skipped = [&] { return skipped && skipped->step() ? skipped->number(0) : 0; };
    std::size_t count = 0;
    for (std::uint64_t unwanted = next_skipped(); rows.step();) {
      const std::uint64_t id = rows.number(0);
      if (id < from || id >= to) return;
      if (id != unwanted && rows.integer(1) == 0) {
        add(id);
      } else if (++count == scanned_ids_max) {
        end_before(id);
        std::erase_if(ids, [this](std::uint64_t one) { return one < from || one >= to; });
      } else if (id == unwanted) {
        unwanted = next_skipped();
      }
    }
  }

  // Completes a SELECT with the range of ids, as the parameters 1 and 2, and with their order.
  std::string ordered(std::string_view select) const {
    return fmt::format("{} AND id>=?1 AND id<?2 ORDER BY id{}", select,
                       is_descending ? " DESC" : "");
  }
};

PastHosts::PastHosts(sqlite::Connection& connection, Versions<ipam::Allocation>& versions,
                     const Partitions& partitions)
    : connection_(connection), versions_(versions), partitions_(partitions), heads_(connection) {}

void PastHosts::open_indexes() {
  if (former_) return;
  former_.emplace(connection_, partitions_);
  counts_.emplace(connection_, heads_);
}

void PastHosts::build_indexes(ipam::Revision oldest) {
  former_->build();
  counts_->build(oldest.value());
}

std::optional<HostHeads::Head> PastHosts::stored_head(std::uint64_t id) {
  return heads_.find(id, ipam::number_max);
}

void PastHosts::note(const ipam::Allocation& allocation, std::uint64_t revision,
                     const std::optional<HostHeads::Head>& before) {
  if (!former_) return;
  counts_->note(allocation, revision, before);
  if (before || allocation.status != ipam::AllocationStatus::allocated)
    former_->note(allocation, revision);
}

void PastHosts::flush() {
  if (former_) former_->flush();
}

void PastHosts::end_entry(std::uint64_t revision) {
  if (counts_) counts_->end_entry(revision);
}

bool PastHosts::forget(std::uint64_t oldest, std::size_t rows_max) {
  if (!former_) return versions_.forget(oldest, rows_max);
  const std::vector<AllocationEnd> ends = ends_by(connection_, oldest, rows_max);
  const bool has_more_ends = ends.size() == rows_max;
  // An older version shares its terms with the end, so it must not go before the end does.
  const std::uint64_t until = has_more_ends ? ends.back().revision.value() - 1 : oldest;
  const std::set<std::uint64_t> networks = former_->forget_terms(until, rows_max, ends);
  if (networks.empty()) return false;
  counts_->forget(oldest);
  const bool has_more = versions_.forget(until, rows_max) || has_more_ends;
  delete_ended(connection_, ends);
  former_->forget_ranges(networks);
  return has_more;
}

void PastHosts::visit_ended_at(const ipam::AddressQuery& query, const FormerHosts::Visit& visit) {
  if (partitions_.size == 0) return;
  const ipam::AllocationId to(ipam::number_max);
  former_->visit({.term = address_term(ipam::to_string(query.address)),
                  .from = query.from.value_or(ipam::AllocationId(1)).value(),
                  .to = (query.from ? to : query.before.value_or(to)).value(),
                  .is_descending = !query.from},
                 visit);
}

ipam::HostCountsAt PastHosts::query(const ipam::HostCountsQuery& query) {
  return counts_ ? counts_->at(query.at.value()) : ipam::HostCountsAt();
}

ipam::PieceAt<ipam::Allocation> PastHosts::query(const ipam::HostsQuery& query) {
  const std::uint64_t at = query.at.value();
  ipam::PieceAt<ipam::Allocation> piece{{}, query.is_descending ? query.from : query.to};
  const std::uint64_t end = heads_.end_of_ids(at);
  // A damaged revision would end the ids too early, so the row at the boundary is verified.
  if (const std::uint64_t later = heads_.first_from(end); later < query.to.value())
    versions_.find(later, query.at);
  const Window all{heads_.first_from(query.from.value()),
                   heads_.last_before(std::min(query.to.value(), end)) + 1, query.is_descending};
  if (all.from >= all.to) return piece;
  std::optional<Window> narrowed = narrowest(query, all);
  const bool is_narrowed = narrowed.has_value();
  Window window = std::move(narrowed).value_or(all);
  if (!is_narrowed && all.to - all.from > scanned_ids_max)
    window.end_before(all.is_descending ? all.to - scanned_ids_max : all.from + scanned_ids_max);

  // SQLite filters before any checksum is verified, so `status` and `released_at` must agree.
  sqlite::Statement rows = connection_.prepare(
      all.ordered("SELECT * FROM allocations LEFT JOIN allocation_ends USING(id) WHERE "
                  "(end_revision IS NULL OR end_revision>?3) AND "
                  "(status NOT IN (2, 3) OR released_at IS NULL OR revision>?3)"));
  std::size_t bytes = 0;
  // Returns false if the piece is full.
  const auto read = [&](std::uint64_t from, std::uint64_t to) {
    for (rows.start(from, to, query.has_ended ? 0 : at); rows.step();) {
      if (piece.objects.size() >= query.objects_max || bytes >= hosts_piece_bytes_max) {
        window.end_before(rows.number(0));
        return false;
      }
      auto then = rows.number(allocation_revision_column) <= at
                      ? std::optional(read_host(rows, query.at))
                      : versions_.find(rows.number(0), query.at);
      if (!then) continue;
      bytes += ipam::text_bytes(*then);
      piece.objects.push_back(*std::move(then));
    }
    return true;
  };
  if (!is_narrowed) read(window.from, window.to);
  std::vector<std::uint64_t> ids(window.ids.begin(), window.ids.end());
  if (all.is_descending) std::ranges::reverse(ids);
  for (const std::uint64_t id : ids)
    if (!read(id, id + 1)) break;
  if (window.from != all.from) piece.next = ipam::AllocationId(window.from);
  if (window.to != all.to) piece.next = ipam::AllocationId(window.to);
  return piece;
}

// The best source covers the most ids with the fewest candidates.
std::optional<PastHosts::Window> PastHosts::narrowest(const ipam::HostsQuery& query,
                                                      const Window& all) {
  const auto cost = [&all](const Window& one) {
    return std::pair((one.from - all.from) + (all.to - one.to), one.ids.size());
  };
  std::optional<Window> best;
  for (const ipam::HostSource& source : query.sources) {
    Window window = all;
    if (!find_ids(query, source, window)) continue;
    if (!best || cost(window) < cost(*best)) best = std::move(window);
    if (best->ids.size() <= few_ids_max) break;
  }
  return best;
}

bool PastHosts::find_ids(const ipam::HostsQuery& query, const ipam::HostSource& source,
                         Window& window) {
  const bool needs_ranges = query.has_ended && !source.ended_in.empty();
  if (!former_ && (needs_ranges || !source.terms.empty())) return false;
  std::vector<ipam::NetworkId> networks = source.networks;
  if (needs_ranges)
    for (const ipam::Prefix& prefix : source.ended_in) former_->find_networks(prefix, networks);
  std::ranges::sort(networks);
  networks.erase(std::unique(networks.begin(), networks.end()), networks.end());
  if (networks.size() > ipam::HostSource::networks_max) return false;

  if (source.has_changed) {
    if (query.has_ended) return false;
    sqlite::Statement rows = connection_.prepare(
        fmt::format("SELECT id FROM {} WHERE until>? LIMIT -1 OFFSET ?", replaced_hosts_sql));
    rows.start(query.at.value(), changed_ids_max);
    if (rows.step()) return false;
    for (rows.start(query.at.value(), std::uint64_t{0}); rows.step();) window.add(rows.number(0));
  }
  for (const ipam::AllocationId id : source.ids) window.add(id.value());
  for (const ipam::HostTerm& term : source.terms)
    former_->visit({former_term(term.key, term.value), window.from, window.to, window.is_descending,
                    query.has_ended ? 0 : query.at.value()},
                   [&window](std::uint64_t id) { return window.add(id); });
  if (!networks.empty()) add_networks(query, networks, window);
  return true;
}

// Most rows of a busy pool had ended by then. They are scattered over `allocations`, so they are
// skipped without reading that table.
void PastHosts::add_networks(const ipam::HostsQuery& query,
                             const std::vector<ipam::NetworkId>& networks, Window& window) {
  const auto select = [&](std::string_view sql) {
    return connection_.prepare(window.ordered(sql));
  };
  sqlite::Statement own = select(
      "SELECT id, end_revision<=?4 FROM allocations INDEXED BY allocations_by_network "
      "LEFT JOIN allocation_ends USING(id) WHERE network_id=?3");
  sqlite::Statement moved = select(
      "SELECT id, 0 FROM moved_allocations INDEXED BY moved_allocations_by_network "
      "WHERE network_id=?3");
  const std::uint64_t ended_by = query.has_ended ? 0 : query.at.value();
  std::optional<sqlite::Statement> ended;
  if (former_ && !query.has_ended)
    ended = select(
        "SELECT id FROM allocations INDEXED BY ended_allocations_by_network "
        "WHERE status <> 1 AND network_id=?3 AND revision<=?4");
  for (const ipam::NetworkId network : networks) {
    if (ended) ended->start(window.from, window.to, network.value(), ended_by);
    own.start(window.from, window.to, network.value(), ended_by);
    window.add_rows(own, ended ? &*ended : nullptr);
    moved.start(window.from, window.to, network.value());
    window.add_rows(moved, nullptr);
  }
}

}  // namespace state
