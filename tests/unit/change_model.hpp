// A simple model that reports what each revision changed, using a plain list of all object
// versions. The tests of state.db compare their results with this model, and the API tests use it
// in place of state.db.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "ipam/model/change.hpp"
#include "ipam/model/history.hpp"

namespace unit {

class ChangeModel {
 public:
  void take(ipam::Revision revision, const std::vector<ipam::Change>& changes) {
    revision_ = revision;
    for (const ipam::Change& change : changes)
      std::visit([this](const auto& one) { note(one); }, change);
  }

  std::vector<ipam::ObjectId> ask(const ipam::SupersededQuery& query) const {
    std::vector<ipam::ObjectId> ids;
    for (auto it = versions_.upper_bound(query.after);
         it != versions_.end() && ids.size() < query.limit; ++it)
      if (it->second.contains(query.revision) && find(it->first, query.revision - 1))
        ids.push_back(it->first);
    return ids;
  }

  ipam::ObjectChanges ask(const ipam::ChangesQuery& query) const {
    ipam::ObjectChanges answer;
    const auto follow = [&](const std::optional<ipam::ObjectId>& id) {
      if (!id || !query.with_latest_ids) return;
      ipam::ObjectId& latest = answer.latest_ids[*id] = *id;
      while (restored_.contains(latest)) latest = restored_.at(latest);
    };
    for (const auto& [id, revision] : query.objects) {
      const auto before = find(id, revision - 1), after = find(id, revision);
      answer.changes.push_back(
          {before, after, vrf_of(before, revision - 1), vrf_of(after, revision)});
      follow(id);
      if (before) follow(ipam::container_of(*before));
      if (after) follow(ipam::container_of(*after));
    }
    return answer;
  }

 private:
  using Version = std::optional<ipam::PlanObject>;
  using Kind = ipam::ObjectKind;

  Version find(const ipam::ObjectId& id, ipam::Revision at) const {
    const auto all = versions_.find(id);
    if (all == versions_.end()) return std::nullopt;
    const auto later = all->second.upper_bound(at);
    return later == all->second.begin() ? std::nullopt : std::prev(later)->second;
  }
  ipam::VrfId vrf_of(const Version& object, ipam::Revision at) const {
    const auto container = object ? ipam::container_of(*object) : std::nullopt;
    if (!container) return {};
    return container->kind == Kind::vrf ? ipam::VrfId(container->number)
                                        : vrf_of(find(*container, at), at);
  }

  void put(const ipam::PlanObject& object) {
    versions_[ipam::object_id_of(object)][revision_] = object;
  }
  void remove(Kind kind, auto id) { versions_[{kind, id.value()}][revision_].reset(); }
  void note(const ipam::VrfPut& change) { put(change.vrf); }
  void note(const ipam::NetworkPut& change) { put(change.network); }
  void note(const ipam::AllocationPut& change) { put(change.allocation); }
  void note(const ipam::ReservationPut& change) { put(change.reservation); }
  template <class Record>
  void note(const ipam::RecordPut<Record>& change) { put(change.record); }
  void note(const ipam::VrfDeleted& change) { remove(Kind::vrf, change.id); }
  void note(const ipam::NetworkDeleted& change) { remove(Kind::network, change.id); }
  void note(const ipam::ReservationDeleted& change) { remove(Kind::reservation, change.id); }
  template <class Record>
  void note(const ipam::RecordDeleted<Record>& change) {
    remove(ipam::object_kind<Record>(), change.id);
  }
  void note(const ipam::AuditAppended& change) {
    const ipam::AuditEntry& entry = change.entry;
    if (entry.action != ipam::restored_action) return;
    restored_[ipam::parse_object_id(entry.resource).value()] =
        ipam::parse_object_id(entry.details.substr(entry.details.rfind(' ') + 1)).value();
  }
  void note(const auto&) {}

  ipam::Revision revision_;
  std::map<ipam::ObjectId, std::map<ipam::Revision, Version>> versions_;
  std::map<ipam::ObjectId, ipam::ObjectId> restored_;
};

}  // namespace unit
