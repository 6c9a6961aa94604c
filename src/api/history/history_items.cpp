#include "api/history/history_items.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "api/catalog/catalog_json.hpp"
#include "api/core/records/record_json.hpp"
#include "api/core/render.hpp"
#include "api/history/host_links.hpp"
#include "api/history/object_changes.hpp"
#include "ipam/gap.hpp"
#include "ipam/model/records/audit_actions.hpp"
#include "ipam/model/released_text.hpp"
#include "ipam/rules/addresses/twins.hpp"

namespace api {
namespace {

// Returns the id of the object if it is a network, or the id of its network if it is an allocation
// or a reservation.
std::optional<ipam::ObjectId> network_around(const std::optional<ipam::PlanObject>& object) {
  if (!object) return std::nullopt;
  if (std::holds_alternative<ipam::Network>(*object)) return ipam::object_id_of(*object);
  return ipam::container_of(*object);
}

Task<> read_history_networks(Steps& steps, const std::vector<HistoryEntry*>& entries) {
  // Each network is requested only once per revision, because the entries of one write usually
  // share a network.
  std::map<std::pair<ipam::ObjectId, ipam::Revision>, std::size_t> positions;
  ipam::ChangesQuery query;
  for (const HistoryEntry* const entry : entries)
    for (const auto& id :
         {network_around(entry->change.before), network_around(entry->change.after)})
      if (id && positions.try_emplace({*id, entry->audit.revision}, positions.size()).second)
        query.objects.emplace_back(*id, entry->audit.revision);
  if (query.objects.empty()) co_return;
  const auto answer = co_await steps.ask<ipam::ObjectChanges>(query);
  for (HistoryEntry* const entry : entries) {
    const auto take = [&](std::optional<ipam::PlanObject> ipam::ObjectChange::*side,
                          std::optional<ipam::Network>& network) {
      const auto id = network_around(entry->change.*side);
      if (!id) return;
      const auto& found = answer.changes.at(positions.at({*id, entry->audit.revision})).*side;
      if (found) network = std::get<ipam::Network>(*found);
    };
    take(&ipam::ObjectChange::before, entry->network_before);
    take(&ipam::ObjectChange::after, entry->network_after);
    if (entry->audit.revision <= answer.oldest) entry->is_known = false;
  }
}

// Reads each entry's object as it was before and after the write. Entries that already have these
// versions are skipped.
Task<> read_history_versions(Steps& steps, const HistoryRequest& wanted,
                             std::vector<HistoryEntry*> entries) {
  ASSERT(entries.size() <= list_objects_max);
  std::erase_if(entries, [](const HistoryEntry* entry) { return entry->has_versions; });
  if (entries.empty()) co_return;
  ipam::ChangesQuery query;
  for (const HistoryEntry* const entry : entries)
    if (entry->id) query.objects.emplace_back(*entry->id, entry->audit.revision);
  auto answer = co_await steps.ask<ipam::ObjectChanges>(query);
  auto next_change = answer.changes.begin();
  for (HistoryEntry* const entry : entries) {
    if (entry->id) entry->change = std::move(*next_change++);
    add_default_vrf(entry->change);
    entry->is_known = has_both_versions(entry->audit, entry->change, answer);
    entry->has_versions = true;
  }
  if (wanted.with_objects || !wanted.filter.labels.is_empty())
    co_await read_history_networks(steps, entries);
}

void write_history_object(JsonWriter& json, const ipam::PlanObject& object) {
  const auto write = [&]<class Record>(const Record& record) {
    if constexpr (std::is_same_v<Record, ipam::Network>) {
      write_network_record(json, record);
    } else if constexpr (std::is_same_v<Record, ipam::Allocation>) {
      write_allocation(json, record);
    } else if constexpr (std::is_same_v<Record, ipam::Reservation>) {
      write_reservation(json, record);
    } else if constexpr (std::is_same_v<Record, ipam::Vlan>) {
      write_vlan(json, record);
    } else if constexpr (std::is_same_v<Record, ipam::Vrf>) {
      json.begin_object();
      json.id("id", record.id);
      write_table_fields(json, record);
      json.moment("created_at", record.created_at);
      json.moment("updated_at", record.updated_at);
      json.count("revision", record.revision.value());
      json.end_object();
    } else {
      write_record(json, record);
    }
  };
  std::visit(write, object);
}

void write_history_objects(JsonWriter& json, const HistoryEntry& entry, const Caller& caller) {
  for (const bool is_after : {false, true}) {
    const auto& object = is_after ? entry.change.after : entry.change.before;
    json.key(is_after ? "after" : "before");
    if (entry.is_known && object)
      write_history_object(json, *object);
    else
      json.null();
  }
  // Show the network as it was after the write, if the caller may see that version. Otherwise show
  // the earlier version. One write can both end an allocation and move its network to another VRF.
  const bool shows_after = entry.network_after && caller.may_see(entry.network_after->vrf);
  const auto& network = shows_after ? entry.network_after : entry.network_before;
  json.key("network");
  if (entry.is_known && network)
    write_network_record(json, *network);
  else
    json.null();
}

// Writes the number of entries for each action. Returns true if any of the actions can be undone.
bool write_history_counts(JsonWriter& json, const std::map<std::string, std::uint64_t>& counts) {
  std::uint64_t total = 0;
  bool has_undoable = false;
  json.key("actions");
  json.begin_object();
  for (const auto& [action, count] : counts) {
    json.text_key(action);
    json.raw(std::to_string(count));
    total += count;
    has_undoable = has_undoable || is_undoable_action(action);
  }
  json.end_object();
  json.count("count", total);
  return has_undoable;
}

// A VRF-limited caller gets `details` only for alerts and allocations. Those of other actions may
// name another VRF.
bool may_read_details(const Caller& caller, const HistoryEntry& entry) {
  const std::string& action = entry.audit.action;
  if (!caller.is_limited() || ipam::is_discovery_action(action) || action == ipam::gap_end_action)
    return true;
  if (entry.id && entry.id->kind == ipam::ObjectKind::allocation)
    return entry.successor || !ipam::successor_id(entry.audit);
  if (!is_threshold_action(action) || !entry.change.after) return false;
  const auto* const network = std::get_if<ipam::Network>(&*entry.change.after);
  return network != nullptr && caller.may_see(network->vrf);
}

void write_host_link(JsonWriter& json, const HostLink& link) {
  json.begin_object();
  json.id("resource", link.id);
  if (!link.name.empty()) json.text("name", link.name);
  json.text("cause", link.is_move ? "move" : "undo");
  json.end_object();
}

// Returns the other addresses of a dual-stack host, of whose allocations at most one is active.
std::vector<ipam::AllocationId> twins_of_host(const ipam::StateMachine& state, const Caller& caller,
                                              const std::set<ipam::AllocationId>& allocations) {
  std::vector<ipam::AllocationId> twins;
  for (const ipam::AllocationId id : allocations) {
    const auto host = state.allocation(id);
    if (!host || caller.network(state, host->network_id) == nullptr) continue;
    const ipam::WholeHost whole = state.twins().whole_host(*host);
    for (const ipam::Allocation& one : whole.allocations)
      if (one.id != id && !whole.is_ambiguous()) twins.push_back(one.id);
  }
  return twins;
}

// A deleted VRF has no name any more.
void write_history_vrf(JsonWriter& json, const ipam::StateMachine& state, const Caller& caller,
                       const ipam::ObjectChange& change) {
  for (const ipam::VrfId id : {change.vrf_after, change.vrf_before}) {
    const ipam::Vrf* const vrf = id && caller.may_see(id) ? state.vrf(id) : nullptr;
    if (vrf == nullptr) continue;
    json.text("vrf", vrf->name);
    return;
  }
}

void write_history_item(JsonWriter& json, const ipam::StateMachine& state, const HistoryItem& item,
                        const HistoryRequest& wanted) {
  const HistoryEntry& entry = item.entry;
  const ipam::AuditEntry& audit = entry.audit;
  json.begin_object();
  json.text("event_id", event_id_of(audit));
  if (!item.cursor.empty()) json.text("cursor", item.cursor);
  json.count("revision", audit.revision.value());
  json.moment("timestamp", audit.timestamp);
  json.text("user", audit.user);
  json.text("action", audit.action);
  json.text("resource", audit.resource);
  if (entry.id) json.text("kind", to_string(entry.id->kind));
  if (const auto& object = entry.change.after ? entry.change.after : entry.change.before) {
    json.text("name", ipam::display_name(*object));
    if (const auto* const host = std::get_if<ipam::Allocation>(&*object)) {
      if (!host->hostname.empty()) json.text("hostname", host->hostname);
      write_host_origin(json, *host);
    }
  }
  write_history_vrf(json, state, wanted.filter.caller, entry.change);
  if (may_read_details(wanted.filter.caller, entry)) json.text("details", audit.details);
  if (!audit.message.empty()) json.text("message", audit.message);
  if (entry.predecessor) {
    json.key("predecessor");
    write_host_link(json, *entry.predecessor);
  }
  if (entry.successor) {
    json.key("successor");
    write_host_link(json, *entry.successor);
  }
  if (item.moves > 0) json.count("moves", item.moves);
  json.key("changes");
  if (!entry.is_known)
    json.null();
  else if (is_threshold_action(audit.action) || audit.action == ipam::restored_action)
    write_changed_fields(json, {});
  else
    write_changed_fields(json, entry.change);
  const bool is_undoable = item.counts.empty() ? is_undoable_action(audit.action)
                                               : write_history_counts(json, item.counts);
  json.boolean("undoable", entry.is_known && is_undoable);
  if (item.is_undone) json.boolean("undone", true);
  if (wanted.with_objects) write_history_objects(json, entry, wanted.filter.caller);
  json.end_object();
}

}  // namespace

std::string event_id_of(const ipam::AuditEntry& entry) {
  // Use the revision 0 for a gap_begin entry. With its real revision, the event ID would usually
  // equal that of the first write that was lost in the restore.
  const bool is_reused = entry.action == ipam::gap_begin_action;
  return fmt::format("rev-{}-audit-{}", is_reused ? 0 : entry.revision.value(), entry.id.value());
}

Task<Refusable<>> resolve_filter(Steps& steps, HistoryFilter& filter) {
  if (filter.is_of_host) {
    const ipam::AllocationId start(filter.object.value().number);
    filter.host = co_await allocations_of_host(steps, filter.caller, start);
    for (const ipam::AllocationId twin : twins_of_host(steps.state(), filter.caller, filter.host)) {
      auto more = co_await allocations_of_host(steps, filter.caller, twin);
      filter.host.merge(more);
    }
  }
  co_return filter.resolve(steps.state());
}

Task<ipam::AuditId> find_entry_since(Steps& steps, ipam::TimeMs since) {
  const ipam::AuditId next(steps.state().counters().next_audit);
  const ipam::AuditQuery query{.limit = 1, .since = since, .is_oldest_first = true};
  const auto entries = co_await steps.ask<std::vector<ipam::AuditEntry>>(query);
  co_return entries.empty() ? next : entries.front().id;
}

Task<std::vector<HistoryEntry>> read_for_filter(Steps& steps, const HistoryRequest& wanted,
                                                std::vector<ipam::AuditEntry> entries) {
  std::vector<HistoryEntry> read;
  // Reserving prevents a reallocation, which would invalidate the pointers in `undecided`.
  read.reserve(entries.size());
  std::vector<HistoryEntry*> undecided;
  for (ipam::AuditEntry& audit : entries) {
    const auto id = ipam::parse_object_id(audit.resource);
    HistoryEntry& entry = read.emplace_back(HistoryEntry{std::move(audit), id});
    if (wanted.filter.may_match(entry) && wanted.filter.needs_versions(entry))
      undecided.push_back(&entry);
  }
  auto reading = read_history_versions(steps, wanted, std::move(undecided));
  co_await reading;
  co_return read;
}

Task<std::string> render_history(Steps& steps, const HistoryRequest& wanted,
                                 std::vector<HistoryItem> items) {
  std::string body;
  JsonWriter json(body);
  json.begin_array();
  for (std::size_t begin = 0; begin < items.size(); begin += list_objects_max) {
    const std::size_t end = std::min(items.size(), begin + list_objects_max);
    if (begin > 0) co_await steps.yield();
    std::vector<HistoryEntry*> entries;
    for (std::size_t i = begin; i < end; ++i) entries.push_back(&items[i].entry);
    co_await read_links(steps, wanted.filter.caller, entries);
    auto reading = read_history_versions(steps, wanted, std::move(entries));
    co_await reading;
    for (std::size_t i = begin; i < end; ++i)
      write_history_item(json, steps.state(), items[i], wanted);
  }
  json.end_array();
  co_return body;
}

}  // namespace api
