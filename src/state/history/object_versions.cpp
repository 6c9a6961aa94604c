#include "state/history/object_versions.hpp"

#include <fmt/format.h>

#include "ipam/model/released_text.hpp"

namespace state {
namespace {

// Returns the current id of an object. An undo restores a deleted object under a new id, and
// records the new id in the last audit entry about the old id. This function follows those entries.
ipam::ObjectId latest_id(sqlite::Statement& last_entry, ipam::ObjectId id) {
  while (true) {
    const std::string resource = ipam::to_string(id);
    last_entry.start(resource);
    std::optional<ipam::ObjectId> next;
    if (last_entry.step()) next = ipam::restored_id(read_audit(last_entry));
    last_entry.reset();
    if (!next || next->kind != id.kind || next->number <= id.number) return id;
    id = *next;
  }
}

}  // namespace

std::optional<ipam::PlanObject> ObjectVersions::find(const ipam::ObjectId& id, ipam::Revision at) {
  std::optional<ipam::PlanObject> found;
  ipam::with_kind(id.kind, [&]<class Record>() {
    if (Versions<Record>* const versions = of<Record>())
      if (auto record = versions->find(id.number, at)) found = *std::move(record);
  });
  return found;
}

ipam::VrfId ObjectVersions::vrf_of(const std::optional<ipam::PlanObject>& object,
                                   ipam::Revision at) {
  const auto container = object ? ipam::container_of(*object) : std::nullopt;
  if (!container) return {};
  if (container->kind == ipam::ObjectKind::vrf) return ipam::VrfId(container->number);
  const auto network = networks.find(container->number, at);
  return network ? network->vrf : ipam::VrfId();
}

ipam::ObjectChanges ObjectVersions::query(const ipam::ChangesQuery& query) {
  ipam::ObjectChanges answer;
  answer.oldest = oldest;
  answer.oldest_of_reservations =
      catalog ? std::max(oldest, catalog->history_begins()) : ipam::revision_max;
  sqlite::Statement last_entry = connection.prepare(
      fmt::format("{} WHERE resource = ? AND action <> 'ip_allocated' ORDER BY id DESC LIMIT 1",
                  select_audit_sql));
  const auto follow = [&](const std::optional<ipam::ObjectId>& id) {
    if (id && query.with_latest_ids && !answer.latest_ids.contains(*id))
      answer.latest_ids.emplace(*id, latest_id(last_entry, *id));
  };
  for (const auto& [id, revision] : query.objects) {
    ipam::ObjectChange& change = answer.changes.emplace_back();
    change.before = find(id, revision - 1);
    change.after = find(id, revision);
    change.vrf_before = vrf_of(change.before, revision - 1);
    change.vrf_after = vrf_of(change.after, revision);
    follow(id);
    if (change.before) follow(ipam::container_of(*change.before));
    if (change.after) follow(ipam::container_of(*change.after));
  }
  return answer;
}

std::vector<ipam::ObjectId> ObjectVersions::query(const ipam::SupersededQuery& query) {
  std::vector<ipam::ObjectId> ids;
  ipam::PlanKinds::for_each([&]<class Record>() {
    constexpr ipam::ObjectKind kind = ipam::object_kind<Record>();
    if (kind < query.after.kind || ids.size() >= query.limit || of<Record>() == nullptr) return;
    sqlite::Statement rows = connection.prepare(
        fmt::format("SELECT id FROM old_{0} INDEXED BY old_{0}_by_until WHERE until = ? AND id > ? "
                    "ORDER BY id LIMIT ?",
                    Versioned<Record>::table));
    const std::uint64_t after = kind == query.after.kind ? query.after.number : 0;
    rows.start(query.revision.value(), after, std::uint64_t{query.limit - ids.size()});
    while (rows.step()) ids.push_back({kind, rows.number(0)});
  });
  return ids;
}

}  // namespace state
