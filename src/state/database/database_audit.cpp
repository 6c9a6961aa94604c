// The part of Database that searches the audit log by message or by place, such as an address, a
// network or a VRF. It also deletes and indexes old audit entries in the background.
#include <fmt/format.h>

#include <algorithm>

#include "state/database/database.hpp"
#include "state/history/audit_query.hpp"
#include "state/tables/rows.hpp"

namespace state {
namespace {

// One search compares the text of at most this many entries, which takes a few milliseconds.
constexpr std::uint64_t compared_entries_max = 5000;

void find_network(sqlite::Connection& connection, AuditPlaces& places, ipam::NetworkId id,
                  NewestIds& found) {
  sqlite::Statement cidrs = connection.prepare(
      "SELECT cidr FROM networks WHERE id=?1 UNION SELECT cidr FROM old_networks WHERE id=?1");
  for (cidrs.start(id.value()); cidrs.step();)
    if (const auto prefix = ipam::parse_prefix(cidrs.text(0)))
      places.find(AuditKey::of_network(id, *prefix), found);
  // Also search by the network's id. This finds the audit entries about the network itself even
  // after its rows in `old_networks` have been deleted, and those that are indexed by region.
  const ipam::AuditQuery own{.limit = found.limit(),
                             .before = ipam::AuditId(found.end()),
                             .from = ipam::AuditId(found.begin()),
                             .resource = ipam::to_string(id)};
  for (const ipam::AuditEntry& entry : query_audit(connection, own, {}))
    found.add(entry.id.value());
}

// Converts the query to index keys. The result has one set of keys for each condition, and
// one set for the query's VRFs.
std::vector<std::vector<AuditKey>> sets_of_places(const ipam::AuditPlacesQuery& wanted) {
  std::vector<std::vector<AuditKey>> sets;
  for (const ipam::AuditCondition& condition : wanted.conditions) {
    sets.emplace_back();
    for (const std::string& value : condition.any_of)
      sets.back().push_back(AuditKey::of_value(condition.field, value));
  }
  if (!wanted.vrfs.empty()) sets.emplace_back();
  for (const ipam::VrfId vrf : wanted.vrfs) sets.back().push_back(AuditKey::of_vrf(vrf));
  return sets;
}

}  // namespace

void Database::find_address(const ipam::AuditPlacesQuery& wanted, NewestIds& found) {
  const ipam::Address& address = wanted.prefix.value().base;
  for (const std::uint64_t cover : covers_of(address))
    audit_.value().places().find(AuditKey::of_cover(cover), found);
  sqlite::Statement newest = connection_.prepare("SELECT newest_allocation FROM audit WHERE id=?");
  newest.start(found.end() - 1);
  if (!newest.step()) return;
  const ipam::AddressQuery holders{.address = address,
                                   .limit = found.limit(),
                                   .before = ipam::AllocationId(newest.number(0) + 1),
                                   .held_by = wanted.held_by};
  newest.reset();
  for (const ipam::Allocation& holder : holders_of(holders)) {
    const auto made = entry_that_made(connection_, holder.id, counters_.audit_cut.id);
    if (!made || made->id.value() < found.begin()) break;
    found.add(made->id.value());
  }
}

// Adds the ids of the audit entries that may match `wanted` to `found`, using the index. Returns
// false if the index cannot narrow the search.
bool Database::find_places(const ipam::AuditPlacesQuery& wanted, NewestIds& found) {
  AuditPlaces& places = audit_.value().places();
  places.flush();
  places.find(AuditKey(), found);
  if (wanted.prefix && wanted.prefix->base == wanted.prefix->last()) {
    find_address(wanted, found);
    return true;
  }
  if (wanted.network) {
    find_network(connection_, places, wanted.network, found);
    return true;
  }
  if (const auto around = wanted.prefix ? places.networks_around(*wanted.prefix) : std::nullopt) {
    for (const AuditKey& place : *around) places.find(place, found);
    return true;
  }
  if (!wanted.conditions.empty()) {
    places.find_in_all(sets_of_places(wanted), found);
    return true;
  }
  for (const ipam::VrfId vrf : wanted.vrfs) places.find(AuditKey::of_vrf(vrf), found);
  return !wanted.vrfs.empty();
}

std::vector<ipam::AuditEntry> Database::query_places(const ipam::AuditQuery& query) {
  const ipam::AuditPlacesQuery& wanted = query.places.value();
  const std::uint64_t begin = std::max(query.from, counters_.audit_cut.id + 1).value();
  std::uint64_t end = std::min(query.before.value_or(ipam::AuditId(ipam::number_max)).value(),
                               counters_.next_audit);
  if (audit_ && std::max(begin, audit_->indexed_from()) < end) {
    const bool is_wide = wanted.prefix && wanted.prefix->base != wanted.prefix->last();
    NewestIds found(std::max(begin, audit_->indexed_from()), end,
                    is_wide && !query.address_text.empty() ? compared_entries_max : query.limit);
    if (find_places(wanted, found)) {
      if (!found.ids().empty()) return read_entries(connection_, found.ids(), query);
      end = found.begin();
    }
  }
  std::set<std::uint64_t> all;
  while (end > begin && all.size() < compared_entries_max) all.insert(all.begin(), --end);
  return read_entries(connection_, all, query);
}

std::vector<ipam::AuditEntry> Database::query_messages(const ipam::AuditQuery& query) {
  const std::uint64_t begin = std::max(query.from, counters_.audit_cut.id + 1).value();
  const std::uint64_t end = std::min(query.before.value_or(ipam::AuditId(ipam::number_max)).value(),
                                     counters_.next_audit);
  if (!messages_ || begin >= end) return {};
  return read_entries(connection_, messages_->search(query, begin, end), query);
}

std::vector<ipam::AuditEntry> Database::query_entries(const ipam::AuditQuery& query) {
  std::vector<ipam::AuditEntry> entries;
  if (!query.message_text.empty()) entries = query_messages(query);
  else if (query.places) entries = query_places(query);
  else entries = query_audit(connection_, query, counters_.audit_cut.id);
  if (messages_) messages_->attach(entries, query);
  return entries;
}

bool Database::forget_audit(std::size_t rows_max) {
  if (!audit_ || !counters_.audit_cut.id) return false;
  flush();
  begin();
  const bool has_more = audit_->delete_cut_entries(rows_max);
  if (messages_) messages_->forget_deleted();
  return has_more;
}

void Database::index_older_entries(std::size_t count) {
  flush();
  begin();
  ObjectVersions versions = object_versions();
  audit_.value().index_older_entries(versions, count);
}

}  // namespace state
