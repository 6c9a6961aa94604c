#include "state/history/object_versions.hpp"

#include <fmt/format.h>

#include <map>
#include <utility>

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
    if (last_entry.step())
      if (const auto entry = read_audit(last_entry); entry.action == ipam::restored_action)
        next = ipam::successor_id(entry);
    last_entry.reset();
    if (!next || next->kind != id.kind || next->number <= id.number) return id;
    id = *next;
  }
}

// Reads the changes of one query. Many of them share a network, which is decoded only once.
class ChangeReader {
 public:
  explicit ChangeReader(ObjectVersions& versions) : versions_(versions) {}

  ipam::ObjectChange read(const ipam::ObjectId& id, ipam::Revision revision) {
    ipam::ObjectChange change;
    change.after = find(id, revision);
    change.vrf_after = vrf_of(change.after, revision);
    const auto* const host = change.after ? std::get_if<ipam::Allocation>(&*change.after) : nullptr;
    if (host == nullptr) change.before = find(id, revision - 1);
    else change.before = versions_.allocations.as_of(*host, revision - 1);
    change.vrf_before = vrf_of(change.before, revision - 1);
    return change;
  }

 private:
  std::optional<ipam::PlanObject> find(const ipam::ObjectId& id, ipam::Revision at) {
    if (id.kind == ipam::ObjectKind::network) return network_at(id.number, at);
    return versions_.find(id, at);
  }

  // A version is valid from its own revision up to any revision at which it was found.
  const std::optional<ipam::Network>& network_at(std::uint64_t id, ipam::Revision at) {
    auto& [network, found_at] = networks_[id];
    if (!network || at < network->revision || at > found_at) {
      network = versions_.networks.find(id, at);
      found_at = at;
    }
    return network;
  }

  ipam::VrfId vrf_of(const std::optional<ipam::PlanObject>& object, ipam::Revision at) {
    const auto container = object ? ipam::container_of(*object) : std::nullopt;
    if (!container) return {};
    if (container->kind == ipam::ObjectKind::vrf) return ipam::VrfId(container->number);
    const std::optional<ipam::Network>& network = network_at(container->number, at);
    return network ? network->vrf : ipam::VrfId();
  }

  ObjectVersions& versions_;
  std::map<std::uint64_t, std::pair<std::optional<ipam::Network>, ipam::Revision>> networks_;
};

}  // namespace

std::optional<ipam::PlanObject> ObjectVersions::find(const ipam::ObjectId& id, ipam::Revision at) {
  std::optional<ipam::PlanObject> found;
  ipam::with_kind(id.kind, [&]<class Record>() {
    if (Versions<Record>* const versions = of<Record>())
      if (auto record = versions->find(id.number, at)) found = *std::move(record);
  });
  return found;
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
  ChangeReader reader(*this);
  answer.changes.reserve(query.objects.size());
  for (const auto& [id, revision] : query.objects) {
    const ipam::ObjectChange& change = answer.changes.emplace_back(reader.read(id, revision));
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
    constexpr std::string_view ends =
        "UNION SELECT id FROM allocation_ends INDEXED BY allocation_ends_by_revision "
        "WHERE end_revision = ?1 AND id > ?2";
    sqlite::Statement rows = connection.prepare(fmt::format(
        "SELECT id FROM old_{0} INDEXED BY old_{0}_by_until WHERE until = ?1 AND id > ?2 {1} "
        "ORDER BY id LIMIT ?3",
        Versioned<Record>::table, kind == ipam::ObjectKind::allocation ? ends : ""));
    const std::uint64_t after = kind == query.after.kind ? query.after.number : 0;
    rows.start(query.revision.value(), after, std::uint64_t{query.limit - ids.size()});
    while (rows.step()) ids.push_back({kind, rows.number(0)});
  });
  return ids;
}

}  // namespace state
