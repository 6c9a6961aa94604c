#include "api/history/undo_surroundings.hpp"

#include <algorithm>
#include <utility>

#include "api/core/steps/steps.hpp"
#include "ipam/model/released_text.hpp"

namespace api {

void UndoSurroundings::want(const ipam::ObjectId& id) {
  if (wanted_.insert(id).second) unread_.push_back(id);
}

void UndoSurroundings::note_place(const ipam::StateMachine& state, const ipam::Allocation& released,
                                  ipam::NetworkId network_now) {
  const ipam::Network* const network = state.network(network_now);
  if (network == nullptr) return;
  if (network->revision >= write_) want({ipam::ObjectKind::network, released.network_id.value()});
  const auto note_reservation = [&](const ipam::Reservation& reservation) {
    if (reservation.first > released.last) return false;
    if (reservation.revision >= write_)
      want({ipam::ObjectKind::reservation, reservation.id.value()});
    return true;
  };
  if (const ipam::Reservation* const around = state.reservation_of(released.first, network->vrf))
    note_reservation(*around);
  state.visit_reservations_in(network_now, released.first.value, note_reservation);
}

// A host at the first or last address of the earlier network is in the way only if it came after
// the resize. If an undo has restored that host since, only history shows that it is older.
void UndoSurroundings::note_ends(const ipam::StateMachine& state, const ipam::Network& before,
                                 ipam::VrfId vrf_now) {
  for (const ipam::Address& end : {before.prefix.base, before.prefix.last()})
    if (const auto host = state.allocation_of(end, vrf_now); host && host->revision > write_)
      ends_.push_back({.address = end, .limit = 1, .at = write_ - 1,
                       .networks = {.only_of = std::set{before.id}}});
}

void UndoSurroundings::note_label(const ipam::Catalog& catalog, ipam::LabelKind kind,
                                  const std::string& name) {
  const auto label = catalog.labels().find_name(kind, name);
  if (label && label->revision < write_) return;
  names_.insert({kind, name});
  if (label) want({ipam::ObjectKind::label, label->id.value()});
}

void UndoSurroundings::note_names(const ipam::Catalog& catalog, const ipam::PlanObject& before) {
  const auto note_object = [&](const auto& object) {
    if constexpr (requires { object.tags; }) {
      for (const std::string& tag : object.tags) note_label(catalog, ipam::LabelKind::tag, tag);
      for (const ipam::LabelKind kind : ipam::label_kinds)
        if (const std::string* const name = ipam::find_value(metadata_of(object), to_string(kind)))
          note_label(catalog, kind, *name);
    }
  };
  std::visit(note_object, before);
  if (const auto* const vlan = std::get_if<ipam::Vlan>(&before))
    if (!vlan->group.empty() && !vlan->is_grouped_by_site())
      note_label(catalog, ipam::LabelKind::vlan_group, vlan->group);
  const auto* const network = std::get_if<ipam::Network>(&before);
  const auto place = network != nullptr ? ipam::vlan_place_of(metadata_of(*network)) : std::nullopt;
  if (!place) return;
  const ipam::Vlan* const vlan = catalog.vlan(*place);
  if (vlan == nullptr || vlan->revision >= write_) {
    places_.insert(*place);
  } else if (wanted_.insert({ipam::ObjectKind::vlan, vlan->id.value()}).second) {
    // The VLAN is recorded even though it is unchanged, because another write may renumber it
    // before the undo is applied.
    objects_.emplace_back(*vlan);
  }
}

void UndoSurroundings::note(const ipam::StateMachine& state, const ipam::PlanObject& before,
                            const std::optional<ipam::PlanObject>& after,
                            const std::map<ipam::ObjectId, ipam::ObjectId>& latest_ids) {
  note_names(state.catalog(), before);
  const auto* const earlier = std::get_if<ipam::Network>(&before);
  const auto* const left = after ? std::get_if<ipam::Network>(&*after) : nullptr;
  if (earlier != nullptr && left != nullptr && left->prefix != earlier->prefix) {
    const ipam::ObjectId vrf{ipam::ObjectKind::vrf, left->vrf.value()};
    note_ends(state, *earlier, ipam::VrfId(latest_ids.at(vrf).number));
  }
  const auto* const allocation = std::get_if<ipam::Allocation>(&before);
  if (allocation == nullptr || after) return;
  const ipam::ObjectId network{ipam::ObjectKind::network, allocation->network_id.value()};
  note_place(state, *allocation, ipam::NetworkId(latest_ids.at(network).number));
}

std::optional<ipam::HistoryQuery> UndoSurroundings::next_query() const {
  const ipam::Revision before = write_ - 1;
  if (!places_.empty())
    return ipam::AtQuery<ipam::Vlan>{.at = before, .from = next_vlan_, .only_superseded = true};
  if (!names_.empty())
    return ipam::AtQuery<ipam::Label>{.at = before, .from = next_label_, .only_superseded = true};
  if (!ends_.empty()) return ends_.back();
  if (unread_.empty()) return std::nullopt;
  ipam::ChangesQuery query{.with_latest_ids = true};
  const std::size_t count = std::min(unread_.size(), list_objects_max);
  for (std::size_t i = unread_.size() - count; i < unread_.size(); ++i)
    query.objects.emplace_back(unread_[i], write_);
  return query;
}

void UndoSurroundings::take(const ipam::HistoryAnswer& answer) {
  if (const auto* const vlans = std::get_if<ipam::PieceAt<ipam::Vlan>>(&answer)) {
    for (const ipam::Vlan& vlan : vlans->objects)
      if (places_.erase(vlan.place()) > 0) want({ipam::ObjectKind::vlan, vlan.id.value()});
    next_vlan_ = vlans->next;
    if (next_vlan_.value() == ipam::number_max) places_.clear();
  } else if (const auto* const labels = std::get_if<ipam::PieceAt<ipam::Label>>(&answer)) {
    for (const ipam::Label& label : labels->objects)
      if (names_.erase({label.kind, label.name}) > 0)
        want({ipam::ObjectKind::label, label.id.value()});
    next_label_ = labels->next;
    if (next_label_.value() == ipam::number_max) names_.clear();
  } else if (const auto* const hosts = std::get_if<std::vector<ipam::Allocation>>(&answer)) {
    ends_.pop_back();
    for (const ipam::Allocation& host : *hosts)
      if (host.status == ipam::AllocationStatus::allocated)
        want({ipam::ObjectKind::allocation, host.id.value()});
  } else {
    const auto& found = std::get<ipam::ObjectChanges>(answer);
    unread_.resize(unread_.size() - found.changes.size());
    for (const ipam::ObjectChange& change : found.changes) {
      if (!change.before) continue;
      const std::uint64_t number = found.latest_ids.at(ipam::object_id_of(*change.before)).number;
      std::visit([number](auto& one) { one.id = decltype(one.id)(number); },
                 objects_.emplace_back(*change.before));
    }
  }
}

bool UndoSurroundings::find_ended_labels(const ipam::Catalog& catalog,
                                         const std::set<ipam::ObjectId>& changed) {
  for (std::size_t i = 0; i < objects_.size(); ++i) {
    const auto* const label = std::get_if<ipam::Label>(&objects_[i]);
    if (label != nullptr && !changed.contains(ipam::object_id_of(objects_[i])) &&
        !catalog.labels().find(label->id) && !catalog.labels().find_name(label->kind, label->name))
      ended_labels_.emplace(i, label->name);
  }
  return !ended_labels_.empty();
}

void UndoSurroundings::follow_label(const ipam::AuditEntry& entry) {
  const auto id = ipam::parse_label_id(entry.resource);
  if (!id) return;
  for (auto& [index, name] : ended_labels_) {
    auto& label = std::get<ipam::Label>(objects_[index]);
    auto next = ipam::next_label_name(entry, label, name);
    if (!next) continue;
    name = *std::move(next);
    label.id = *id;
  }
}

std::vector<ipam::PlanObject> UndoSurroundings::take_objects() {
  return std::exchange(objects_, {});
}

}  // namespace api
