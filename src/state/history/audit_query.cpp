#include "state/history/audit_query.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <string>
#include <tuple>
#include <utility>

#include "base/assert.hpp"
#include "ipam/gap.hpp"
#include "ipam/rules/upkeep/age_limit.hpp"
#include "state/tables/rows.hpp"

namespace state {
namespace {

constexpr std::int64_t most = std::numeric_limits<std::int64_t>::max();
constexpr std::size_t read_entry_cost = 4;  // See AuditSearch::charge().

struct IdRange {
  std::int64_t first = 1, end = 1;  // `end` is not part of the range
};

// Returns true if this row of `audit` is about an allocation of one address outside the prefix. The
// index knows only its network, but its details begin like "Released 10.0.0.5 in".
bool names_address_outside(const sqlite::Statement& row, const ipam::Prefix& prefix) {
  if (!row.text(3).starts_with("alloc-")) return false;
  const std::string_view details = row.text(4);
  const std::string_view rest = details.substr(details.find(' ') + 1);
  const auto address = ipam::parse_address(rest.substr(0, rest.find(" in ")));
  return address && !prefix.contains(*address);
}

// The corrections of the clock after an id, newest first.
constexpr std::string_view select_corrections_sql =
    "SELECT id, timestamp, (SELECT timestamp FROM audit AS earlier WHERE earlier.id=audit.id-1), "
    "action, details FROM audit WHERE resource='cluster' AND action <> 'ip_allocated' AND "
    "action IN ('clock_advanced', 'clock_set_back') AND id > ? ORDER BY id DESC";
constexpr std::string_view is_dated_before_sql = "SELECT 1 FROM audit WHERE id=? AND timestamp < ?";

// The entry at the cut is still there, and tells the revision and the time at which the log begins.
IdRange all_entries(sqlite::Connection& connection, ipam::AuditId cut) {
  return {static_cast<std::int64_t>(std::max<std::uint64_t>(cut.value(), 1)),
          connection.integer("SELECT coalesce(max(id), 0) FROM audit") + 1};
}

// The id of the first entry of which `is_before`, a statement that takes the id and `value`, is not
// true. REQUIRES: nor is it of any later one.
template <class Value>
std::int64_t first_entry_not(sqlite::Connection& connection, std::string_view is_before,
                             Value value, IdRange range) {
  auto [low, high] = range;
  sqlite::Statement statement = connection.prepare(is_before);
  while (low < high) {
    const std::int64_t middle = low + (high - low) / 2;
    statement.start(middle, value);
    if (statement.step()) low = middle + 1;
    else high = middle;
    statement.reset();
  }
  return low;
}

// Timestamps rise with the ids, except where the clock was corrected. The corrections divide the
// log into periods. This returns the latest period that contains `time`, because a correction makes
// the dates more accurate. If none contains it, the period that ended last before it is returned.
IdRange period_of(sqlite::Connection& connection, ipam::TimeMs time, IdRange all) {
  sqlite::Statement corrections = connection.prepare(select_corrections_sql);
  corrections.start(all.first);
  IdRange period = all, nearest{all.first, all.first};
  ipam::TimeMs period_end = most, nearest_end = -1;
  while (corrections.step()) {
    period.first = corrections.integer(0);
    if (corrections.integer(1) <= time && time <= period_end) return period;
    if (period_end < time && period_end > nearest_end)
      std::tie(nearest, nearest_end) = std::pair(period, period_end);
    period = {all.first, period.first};
    period_end = corrections.integer(2);
  }
  return time <= period_end || period_end > nearest_end ? period : nearest;
}

// The id of the first entry that is not before `time`. A binary search needs no index.
std::int64_t first_entry_since(sqlite::Connection& connection, ipam::TimeMs time, IdRange all) {
  return first_entry_not(connection, is_dated_before_sql, time, period_of(connection, time, all));
}

// The id after that of the last entry that is old by ipam::AgeLimit(time).
std::int64_t first_retained_entry(sqlite::Connection& connection, ipam::TimeMs time,
                                  IdRange period) {
  ipam::AgeLimit limit(time);
  sqlite::Statement corrections = connection.prepare(select_corrections_sql);
  for (corrections.start(period.first); corrections.step();) {
    if (corrections.integer(1) < limit.date()) {
      period.first = corrections.integer(0);
      break;
    }
    period.end = corrections.integer(0);
    limit.pass(corrections.text(3), corrections.text(4));
  }
  return first_entry_not(connection, is_dated_before_sql, limit.date(), period);
}

IdRange wanted_entries(sqlite::Connection& connection, const ipam::AuditQuery& query,
                       ipam::AuditId cut) {
  std::int64_t end = most;
  if (query.before)
    end = static_cast<std::int64_t>(std::min<std::uint64_t>(query.before->value(), most));
  const auto first_since = [&](ipam::TimeMs time) {
    const IdRange all = all_entries(connection, cut);
    return query.discounts_jumps ? first_retained_entry(connection, time, all)
                                 : first_entry_since(connection, time, all);
  };
  if (query.until) end = std::min(end, first_since(*query.until));
  auto begin = static_cast<std::int64_t>(
      std::min<std::uint64_t>(std::max(query.from, cut + 1).value(), most));
  if (query.since) begin = std::max(begin, first_since(*query.since));
  if (query.revision) {
    const auto first_entry = [&](std::string_view is_before) {
      return first_entry_not(connection, is_before, query.revision->value(),
                             all_entries(connection, cut));
    };
    begin = std::max(begin, first_entry("SELECT 1 FROM audit WHERE id=? AND revision < ?"));
    end = std::min(end, first_entry("SELECT 1 FROM audit WHERE id=? AND revision <= ?"));
  }
  return {begin, end};
}

}  // namespace

ipam::Revision last_old_revision(sqlite::Connection& connection, ipam::TimeMs time,
                                 ipam::AuditId cut) {
  sqlite::Statement row = connection.prepare("SELECT revision FROM audit WHERE id=?");
  row.start(first_retained_entry(connection, time, all_entries(connection, cut)) - 1);
  return ipam::Revision(row.step() ? row.number(0) : 0);
}

// The entry that made the allocation: the first one that has it as the newest.
std::optional<ipam::AuditEntry> entry_that_made(sqlite::Connection& connection,
                                                ipam::AllocationId allocation, ipam::AuditId cut) {
  sqlite::Statement row = connection.prepare(fmt::format("{} WHERE id=?", select_audit_sql));
  row.start(first_entry_not(connection, "SELECT 1 FROM audit WHERE id=? AND newest_allocation < ?",
                            std::min<std::uint64_t>(allocation.value(), most),
                            all_entries(connection, cut)));
  if (!row.step()) return std::nullopt;
  ipam::AuditEntry entry = read_audit(row);
  if (entry.action != making_action || entry.resource != ipam::to_string(allocation))
    return std::nullopt;
  return entry;
}

AuditSearch start_search(sqlite::Connection& connection, const ipam::AuditQuery& query,
                         ipam::AuditId cut) {
  const IdRange wanted = wanted_entries(connection, query, cut);
  const auto end = std::clamp<std::int64_t>(wanted.end, 1, all_entries(connection, cut).end);
  return {static_cast<std::uint64_t>(wanted.first), static_cast<std::uint64_t>(end)};
}

std::vector<ipam::AuditEntry> read_entries(sqlite::Connection& connection, AuditSearch& search,
                                           const ipam::AuditQuery& query) {
  sqlite::Statement row = connection.prepare(fmt::format("{} WHERE id=?", select_audit_sql));
  const std::optional<ipam::Prefix> prefix = query.places ? query.places->prefix : std::nullopt;
  std::vector<ipam::AuditEntry> entries;
  while (entries.size() < query.limit) {
    const std::uint64_t id = search.next();
    if (id == 0) break;
    search.charge(read_entry_cost);
    row.start(id);
    if (row.step() && (!prefix || search.is_paused() || !names_address_outside(row, *prefix)))
      entries.push_back(read_audit(row));
  }
  return entries;
}

std::vector<ipam::AuditEntry> query_audit(sqlite::Connection& connection,
                                          const ipam::AuditQuery& query, ipam::AuditId cut) {
  std::string sql(select_audit_sql);
  sql += " WHERE id >= ?1 AND id < ?2";
  // Only the filters that are there, so that SQLite sees that it can use the index on resource.
  if (query.resource) sql += " AND resource = ?3 AND action <> 'ip_allocated'";
  if (query.actor) sql += " AND user = ?4";
  if (query.action) sql += " AND action = ?5";
  ASSERT(!query.is_oldest_first || !query.resource);
  sql += query.is_oldest_first ? " ORDER BY id LIMIT ?6" : " ORDER BY id DESC LIMIT ?6";
  const auto [begin, end] = wanted_entries(connection, query, cut);
  sqlite::Statement rows = connection.prepare(sql);
  rows.start(begin, end, query.resource, query.actor, query.action,
             std::min<std::uint64_t>(query.limit, most));
  std::vector<ipam::AuditEntry> entries;
  while (rows.step()) entries.push_back(read_audit(rows));
  // The oldest of its resource.
  const auto allocation = query.resource ? ipam::parse_allocation_id(*query.resource)
                                         : std::nullopt;
  if (!allocation || entries.size() >= query.limit) return entries;
  if (auto made = entry_that_made(connection, *allocation, cut)) {
    const auto id = static_cast<std::int64_t>(made->id.value());
    if (id >= begin && id < end && query.actor.value_or(made->user) == made->user &&
        query.action.value_or(made->action) == made->action)
      entries.push_back(*std::move(made));
  }
  return entries;
}

ipam::KnownRevision query_revision(sqlite::Connection& connection, const ipam::RevisionQuery& query,
                                   ipam::AuditId cut) {
  const IdRange all = all_entries(connection, cut);
  const auto* const time = std::get_if<ipam::TimeMs>(&query.at);
  const std::int64_t next =
      time ? first_entry_since(connection, *time + 1, all)
           : first_entry_not(connection, "SELECT 1 FROM audit WHERE id=? AND revision <= ?",
                             std::get<ipam::Revision>(query.at).value(), all);
  ipam::KnownRevision known;
  sqlite::Statement row =
      connection.prepare("SELECT revision, timestamp, action FROM audit WHERE id=?");
  row.start(next - 1);
  if (next > all.first && row.step()) {
    known.revision = ipam::Revision(row.number(0));
    known.time = row.integer(1);
    known.is_in_gap = row.text(2) == ipam::gap_begin_action;
  }
  if (!time) known.revision = std::get<ipam::Revision>(query.at);
  return known;
}

}  // namespace state
