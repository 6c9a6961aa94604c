#include "api/history/host_links.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "api/history/object_changes.hpp"
#include "ipam/model/released_text.hpp"

namespace api {
namespace {

using AuditEntries = std::vector<ipam::AuditEntry>;

// The index on resources finds a link only from its old allocation. From the new one, the link is
// among the next few entries, because only alerts and implicit records can come between them.
constexpr std::uint64_t link_distance_max = 16;
// An allocation's links are its newest entries: one for its move, and one for each restoration.
constexpr std::uint64_t links_of_allocation_max = 32;

std::optional<HostLink> successor_in(const ipam::AuditEntry& entry) {
  const auto id = ipam::successor_id(entry);
  if (!id || id->kind != ipam::ObjectKind::allocation) return std::nullopt;
  return HostLink{ipam::AllocationId(id->number), entry.action != ipam::restored_action};
}

// Returns the predecessors of the allocations that the entries with these ids have created.
Task<std::map<ipam::AllocationId, HostLink>> find_predecessors(Steps& steps,
                                                               std::vector<ipam::AuditId> made) {
  std::map<ipam::AllocationId, HostLink> found;
  std::ranges::sort(made);
  for (auto next = made.begin(); next != made.end();) {
    ipam::AuditQuery query{.limit = list_objects_max, .from = *next + 1, .is_oldest_first = true};
    ipam::AuditId end = query.from;
    for (; next != made.end() && *next < end + link_distance_max &&
           *next + link_distance_max < query.from + list_objects_max;
         ++next)
      end = *next + 1 + link_distance_max;
    query.before = end;
    const auto entries = co_await steps.ask<AuditEntries>(query);
    for (const ipam::AuditEntry& entry : entries) {
      const auto successor = successor_in(entry);
      const auto former = successor ? ipam::parse_allocation_id(entry.resource) : std::nullopt;
      if (former) found.emplace(successor->id, HostLink{*former, successor->is_move});
    }
  }
  co_return found;
}

ipam::ObjectId id_as_object(ipam::AllocationId id) {
  return {ipam::ObjectKind::allocation, id.value()};
}

Task<bool> may_read_allocation(Steps& steps, const Caller& caller, ipam::AllocationId id) {
  if (!caller.is_limited()) co_return true;
  const ipam::AuditQuery newest{.limit = links_of_allocation_max, .resource = to_string(id)};
  const auto entries = co_await steps.ask<AuditEntries>(newest);
  ipam::ChangesQuery query;
  for (const ipam::AuditEntry& entry : entries)
    query.objects.emplace_back(id_as_object(id), entry.revision);
  const auto answer = co_await steps.ask<ipam::ObjectChanges>(query);
  co_return std::ranges::any_of(answer.changes, [&caller](const ipam::ObjectChange& change) {
    return may_see_change(caller, change);
  });
}

Task<std::vector<ipam::AllocationId>> linked_allocations(Steps& steps, ipam::AllocationId id) {
  std::vector<ipam::AllocationId> linked;
  ipam::AuditQuery query{.limit = links_of_allocation_max, .resource = to_string(id)};
  AuditEntries entries = co_await steps.ask<AuditEntries>(query);
  for (const ipam::AuditEntry& entry : entries)
    if (const auto successor = successor_in(entry)) linked.push_back(successor->id);
  if (entries.size() == query.limit) {
    query.action = "ip_allocated";
    entries = co_await steps.ask<AuditEntries>(query);
  }
  if (entries.empty() || entries.back().action != "ip_allocated") co_return linked;
  auto finding = find_predecessors(steps, std::vector(1, entries.back().id));
  const auto predecessors = co_await finding;
  if (const auto own = predecessors.find(id); own != predecessors.end())
    linked.push_back(own->second.id);
  co_return linked;
}

}  // namespace

Task<> read_links(Steps& steps, const Caller& caller, const std::vector<HistoryEntry*>& entries) {
  std::vector<ipam::AuditId> made;
  for (const HistoryEntry* const entry : entries)
    if (entry->audit.action == "ip_allocated") made.push_back(entry->audit.id);
  auto finding = find_predecessors(steps, std::move(made));
  const auto predecessors = co_await finding;

  ipam::ChangesQuery query;
  std::vector<std::optional<HostLink>*> links;  // in the order of the query
  for (HistoryEntry* const entry : entries) {
    std::optional<HostLink>* link = &entry->successor;
    *link = successor_in(entry->audit);
    if (entry->audit.action == "ip_allocated" && entry->id) {
      link = &entry->predecessor;
      const auto own = predecessors.find(ipam::AllocationId(entry->id->number));
      if (own != predecessors.end()) *link = own->second;
    }
    if (!*link) continue;
    query.objects.emplace_back(id_as_object((*link)->id), entry->audit.revision);
    links.push_back(link);
  }
  if (links.empty()) co_return;
  const auto answer = co_await steps.ask<ipam::ObjectChanges>(query);
  ASSERT(answer.changes.size() == links.size());
  for (std::size_t at = 0; at < links.size(); ++at) {
    const ipam::ObjectChange& change = answer.changes[at];
    if (!may_see_change(caller, change))
      links[at]->reset();
    else if (change.after)
      links[at]->value().name = ipam::display_name(*change.after);
  }
}

Task<std::set<ipam::AllocationId>> allocations_of_host(Steps& steps, const Caller& caller,
                                                       ipam::AllocationId start) {
  std::set<ipam::AllocationId> found;
  found.insert(start);
  const bool is_readable = co_await may_read_allocation(steps, caller, start);
  std::vector<ipam::AllocationId> waiting(is_readable ? 1 : 0, start);
  for (std::size_t at = 0; at < waiting.size(); ++at) {
    const auto linked = co_await linked_allocations(steps, waiting[at]);
    for (const ipam::AllocationId id : linked)
      if (found.size() < host_allocations_max && found.insert(id).second) waiting.push_back(id);
  }
  co_return found;
}

}  // namespace api
