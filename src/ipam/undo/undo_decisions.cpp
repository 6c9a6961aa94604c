// Decides an Undo command. Every object that moves is first removed from the address plan and then
// put back, because the undone write may have swapped the names or places of several objects.
// Replaying inverse commands would not work, because no single order of those commands is valid for
// every transaction.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "ipam/model/catalog/field_values.hpp"
#include "ipam/model/catalog/named_vlan.hpp"
#include "ipam/rules/addresses/nat_rules.hpp"
#include "ipam/rules/catalog/vlan_naming.hpp"
#include "ipam/rules/fields/definitions.hpp"
#include "ipam/rules/limits.hpp"
#include "ipam/rules/records/record_rules.hpp"
#include "ipam/undo/edited_fields.hpp"
#include "ipam/undo/undoing.hpp"

namespace ipam {
namespace {

std::string sentence_about(const PlanObject& object, std::string_view text) {
  std::string line =
      fmt::format("{} ({}) {}", to_string(object_id_of(object)), display_name(object), text);
  std::ranges::replace(line, '\n', ' ');
  return line;
}

// Returns true if the label is a VLAN group whose only users are networks in the VLANs of a site
// with the same name. A renaming of the group leaves those networks unchanged.
bool only_links_to_site(AddressPlan& plan, const Label& label) {
  if (label.kind != LabelKind::vlan_group) return false;
  const Catalog& catalog = plan.catalog();
  std::uint64_t links = 0;
  catalog.terms(Table::networks).visit(Term::label(label.kind, label.name), 0, [&](auto id) {
    plan.note_steps(1);
    const Vlan* const vlan = catalog.vlan_of(plan.network(NetworkId(id))->network);
    const bool is_link = vlan != nullptr && is_grouped_by_site(plan, *vlan);
    links += is_link ? 1 : 0;
    return is_link;
  });
  return links > 0 && catalog.use_count(label.kind, label.name, links) == links;
}

}  // namespace

bool Undoing::may_use(VrfId vrf) const {
  return decision_.vrfs.empty() || std::ranges::binary_search(decision_.vrfs, vrf);
}

bool Undoing::may_see(const PlanObject& object) const {
  if (decision_.vrfs.empty()) return true;
  const auto container = container_of(object);
  if (!container) return false;
  if (container->kind == ObjectKind::vrf) return may_use(VrfId(container->number));
  return may_use(plan_.network(NetworkId(container->number))->network.vrf);
}

// Returns a grant that names the label, or nullptr. An undo must not delete such a label or make it
// implicit.
const Grant* Undoing::grant_with(LabelId label) const {
  return label ? plan_.grants().first_with_label(label) : nullptr;
}

void Undoing::conflict(std::string_view sentence) {
  if (++conflict_count_ > sentences_max) return;
  conflicts_ += conflicts_.empty() ? "" : "\n";
  conflicts_ += sentence;
}

void Undoing::conflict(const PlanObject& object, std::string_view text) {
  conflict(sentence_about(object, text));
}

void Undoing::warn(const PlanObject& object, std::string_view text) {
  if (report_.warnings.size() < sentences_max)
    report_.warnings.push_back(sentence_about(object, text));
}

// Reverts the step's edit and stores the resulting object in `earlier`. Returns false if the object
// needs no change because the edit only extended a lease.
bool Undoing::revert(Step& step, PlanObject& earlier, PlanObject later) {
  const PlanObject& now = step.now.value();
  Reverted reverted = revert_edit(now, std::move(earlier), std::move(later));
  earlier = std::move(reverted.object);
  if (!reverted.changed_again.empty()) {
    conflict(now, fmt::format("was changed again in revision {} or earlier: {}",
                              revision_of(now).value(), fmt::join(reverted.changed_again, ", ")));
    return true;
  }
  if (!reverted.keeps_lease) return true;
  warn(now,
       "keeps the end of its lease, because its holder relies on it; to shorten the lease, "
       "edit the allocation");
  return earlier != now;
}

// Computes the object's target state. Returns false if the object needs no change.
bool Undoing::choose_target(Step& step) {
  const Reversal& reversal = *step.reversal;
  step.target = reversal.earlier;
  if (!step.target || !decision_.rules.undo_merges_edits) return true;
  std::optional<PlanObject> later = reversal.later;
  follow_references(*step.target, later ? &*later : nullptr);
  const std::size_t conflicts_before = conflict_count_;
  if (later && !revert(step, *step.target, *std::move(later))) return false;
  // Validate the result, because it mixes values from several writes. For example, a gateway from
  // one write may lie outside a smaller CIDR from another write.
  if (conflict_count_ == conflicts_before)
    if (auto checked = check_limits(*step.target, decision_.version); !checked)
      conflict(*step.target,
               "would not be valid together with its later changes: " + checked.error().detail);
  return true;
}

void Undoing::check_preconditions() {
  index_surroundings();
  for (const Reversal& reversal : command_.reversals)
    if (!is_naming(reversal)) listed_.insert(reversal.id);
  for (const Reversal& reversal : command_.reversals) {
    // put_catalog() reverts the names that VLANs got from their networks.
    if (is_naming(reversal)) continue;
    Step step{&reversal, plan_.find(reversal.id), std::nullopt};
    const auto& now = step.now;
    const bool is_visible = now && may_see(*now);
    if (!reversal.if_revision && now) {
      if (is_visible)
        conflict(*now, "has already been restored");
      else if (reversal.earlier)
        conflict(*reversal.earlier, "has already been restored");
    } else if (reversal.if_revision && !is_visible) {
      const bool is_allocation = reversal.id.kind == ObjectKind::allocation;
      if (is_allocation && !now && check_moved_host(reversal, false)) continue;
      conflict(fmt::format("{} has since been {}", to_string(reversal.id),
                           is_allocation ? "released, or has expired" : "deleted"));
    } else if (now && !reversal.later && revision_of(*now) != reversal.if_revision) {
      conflict(*now, fmt::format("was changed again in revision {}", revision_of(*now).value()));
    } else if (choose_target(step)) {
      steps_.at(static_cast<std::size_t>(reversal.id.kind) - 1).push_back(std::move(step));
    }
  }
  const auto is_empty = [](const std::vector<Step>& steps) { return steps.empty(); };
  // Refuse the undo if nothing is left to change, which happens if the write only extended leases.
  // The warnings about those leases become the reasons for the refusal.
  if (conflict_count_ == 0 && std::ranges::all_of(steps_, is_empty))
    for (const std::string& warning : report_.warnings) conflict(warning);
}

void Undoing::record(const Step& step, const PlanObject& object) {
  const ObjectId id = object_id_of(object);
  const UndoAction action = !step.now                ? UndoAction::restored
                            : step.reversal->earlier ? UndoAction::reverted
                                                     : UndoAction::removed;
  report_.objects.push_back({action, id, step.reversal->id.number, display_name(object)});
  if (action != UndoAction::restored) return;
  new_numbers_.emplace(step.reversal->id, id.number);
  decision_.audit(std::string(restored_action), to_string(step.reversal->id),
                  fmt::format("Restored {} as {}", display_name(object), to_string(id)));
}

void Undoing::audit(const Step& step, const PlanObject& object) {
  const ObjectId id = object_id_of(object);
  const bool is_removed = !step.reversal->earlier;
  const std::string_view verb = !step.now ? "Created" : is_removed ? "Deleted" : "Reverted";
  const std::string_view action = !step.now ? "created" : is_removed ? "deleted" : "updated";
  decision_.audit(fmt::format("{}_{}", to_string(id.kind), action), to_string(id),
                  fmt::format("{} {}", verb, display_name(object)));
  record(step, object);
}

std::uint64_t Undoing::number_now(const ObjectId& id) const {
  const auto it = new_numbers_.find(id);
  return it == new_numbers_.end() ? id.number : it->second;
}

void Undoing::put_vrfs() {
  // The write has rewritten the hosts that it knew, and the undo lists those.
  std::map<std::string, std::string> names;
  for (const Step& step : steps_of(ObjectKind::vrf))
    if (step.now && step.target && step.current<Vrf>()->name != step.earlier<Vrf>()->name)
      names.emplace(step.current<Vrf>()->name, step.earlier<Vrf>()->name);
  status_ = rename_nat_vrfs(decision_, names, listed_);
  // Temporarily rename each VRF to its id, so that the real names become free. The temporary names
  // cannot collide, because users cannot give a VRF a name that looks like an id.
  for (const Step& step : steps_of(ObjectKind::vrf)) {
    const Vrf* const now = step.current<Vrf>();
    if (now == nullptr || now->id == vrf_default) continue;
    Vrf nameless = *now;
    nameless.name = to_string(now->id);
    plan_.put_vrf(std::move(nameless));
  }
  for (const Step& step : steps_of(ObjectKind::vrf)) {
    if (step.earlier<Vrf>() == nullptr) continue;
    Vrf vrf = *step.earlier<Vrf>();
    const VrfState* const other = plan_.vrf(VrfReference(vrf.name));
    if (other != nullptr && other->vrf.id.value() != step.reversal->id.number) {
      conflict(vrf, "cannot have its name back, because " + to_string(other->vrf.id) + " has it");
    } else if (!step.now && plan_.vrfs().size() >= vrfs_max) {
      conflict(vrf, fmt::format("cannot be restored, because there are {} VRFs", vrfs_max));
    } else {
      vrf.id = VrfId(step.now ? step.reversal->id.number : decision_.counters.next_vrf++);
      note_change(vrf, step.now ? *step.current<Vrf>() : vrf, decision_.counters.now,
                  decision_.version);
      vrf.revision = decision_.revision;
      plan_.put_vrf(vrf);
      decision_.changes.push_back(VrfPut{vrf});
      audit(step, vrf);
    }
  }
}

void Undoing::remove_vrfs() {
  for (const Step& step : steps_of(ObjectKind::vrf)) {
    const Vrf* const vrf = step.current<Vrf>();
    if (vrf == nullptr || step.reversal->earlier) continue;
    if (plan_.vrf(vrf->id)->tree.size() > 0) {
      conflict(*vrf, "has networks that were added later");
      continue;
    }
    plan_.remove_vrf(vrf->id);
    decision_.changes.push_back(VrfDeleted{vrf->id});
    audit(step, *vrf);
  }
}

// Makes the record's VID or name available. An implicit record that occupies it is removed, unless
// later writes have begun to use that record. In every other case of a collision, the function
// reports a conflict and returns false.
template <>
bool Undoing::make_room_for_record(Vlan& vlan) {
  const Vlan* const other = plan_.catalog().vlan(vlan.place());
  if (other == nullptr) return true;
  if (!other->is_implicit || (decision_.rules.undo_respects_later_records &&
                              (is_permanent(*other) || has_other_networks(vlan.place())))) {
    conflict(vlan, "cannot have its VID back, because " + to_string(other->id) + " has it");
    return false;
  }
  decision_.changes.push_back(VlanDeleted{plan_.remove_record(other->id).id, true});
  return true;
}

template <>
bool Undoing::make_room_for_record(Label& label) {
  if (label.is_implicit && grant_with(label.id) != nullptr) label.is_implicit = false;
  const LabelTable& labels = plan_.catalog().labels();
  auto other = labels.find_name(label.kind, label.name);
  if (other && other->is_implicit &&
      (!decision_.rules.undo_respects_later_records || other->revision <= command_.revision)) {
    decision_.changes.push_back(LabelDeleted{plan_.remove_record(other->id).id, true});
    other.reset();
  }
  if (!other && label.is_implicit && labels.find_slug(label.kind, label.slug))
    label.slug = decision_.implied.free_slug(label.kind, label.name, label.id);
  if (!other) other = labels.find_slug(label.kind, label.slug);
  if (!other && labels.find_in_netbox_api(label.kind, label.netbox_id)) {
    warn(label, fmt::format("gets a new ID in the NetBox API, because another {} has the ID {}",
                            noun_of(label.kind), label.netbox_id));
    label.netbox_id = 0;
  }
  if (other)
    conflict(label, "cannot have its name and slug back, because of " + to_string(other->id));
  return !other;
}

template <>
bool Undoing::make_room_for_record(CustomField& field) {
  auto checked = normalize_definition(field);
  if (checked) checked = check_room_for_field(plan_.catalog(), field);
  if (!checked) conflict(field, "cannot be restored, because " + checked.error().detail);
  return checked.has_value();
}

template <CatalogRecord Record>
void Undoing::put_records() {
  constexpr ObjectKind kind = object_kind<Record>();
  for (const Step& step : steps_of(kind))
    if (const Record* const now = step.current<Record>()) plan_.remove_record(now->id);
  for (const Step& step : steps_of(kind)) {
    const Record* const now = step.current<Record>();
    if (step.earlier<Record>() == nullptr) {
      if (now == nullptr) continue;
      decision_.changes.push_back(RecordDeleted<Record>{now->id, false});
      audit(step, *now);
      continue;
    }
    Record earlier = *step.earlier<Record>();
    if (!make_room_for_record(earlier)) continue;
    // Watchers see only permanent records, so a record that becomes implicit is reported to them as
    // deleted.
    if (decision_.rules.named_vlans_stay && now != nullptr && is_permanent(*now) &&
        !is_permanent(earlier))
      decision_.changes.push_back(RecordDeleted<Record>{now->id, false});
    earlier.id = now != nullptr ? now->id : decision_.implied.next_id<Record>();
    earlier = put_record(decision_, std::move(earlier), now);
    if constexpr (std::is_same_v<Record, Vlan>) plan_.touch(earlier.place());
    if constexpr (std::is_same_v<Record, Label>) plan_.touch(LabelName{earlier.kind, earlier.name});
    audit(step, earlier);
  }
}

// Reports a conflict if later writes have begun to use a VID or a name that the undo removes.
void Undoing::check_records_unused() {
  const Catalog& catalog = plan_.catalog();
  for (const Step& step : steps_of(ObjectKind::vlan)) {
    const Vlan* const vlan = step.current<Vlan>();
    if (vlan == nullptr || catalog.vlan(vlan->place()) != nullptr) continue;
    if (const auto users = networks_of(plan_, vlan->place()); !users.empty())
      conflict(*vlan, "is now used by " + name_of(plan_.network(users.front())->network));
  }
  for (const Step& step : steps_of(ObjectKind::label)) {
    const Label* const label = step.current<Label>();
    if (label != nullptr && !step.target)
      if (const Grant* const grant = grant_with(label->id))
        conflict(*label, "is now used by " + to_string(grant->id));
    if (label == nullptr || catalog.labels().find_name(label->kind, label->name)) continue;
    if (decision_.rules.group_labels_follow_links && step.target &&
        only_links_to_site(plan_, *label))
      plan_.touch(LabelName{label->kind, label->name});
    else if (decision_.implied.is_used({label->kind, label->name}))
      conflict(*label, "is now used by other objects");
  }
}

void Undoing::put_catalog() {
  // Restore the labels first, because the other records refer to them.
  put_records<Label>();
  CatalogKinds::for_each([this]<class Record>() {
    if constexpr (!std::is_same_v<Record, Label>) this->put_records<Record>();
  });
  if (conflict_count_ > 0) return;
  take_back_names(decision_, command_, report_.objects);
  restore_ended_vlans();
  update_vlan_names();
}

Outcome Undoing::run() {
  // Run the phases in order and stop at the first that fails, because each phase relies on the
  // earlier phases.
  for (const auto phase :
       {&Undoing::check_preconditions, &Undoing::check_ranges_keep_vrf, &Undoing::put_vrfs,
        &Undoing::inherit_quarantine_periods, &Undoing::note_pool_peaks, &Undoing::take_out_ranges,
        &Undoing::take_out_networks, &Undoing::put_networks, &Undoing::put_ranges,
        &Undoing::check_nat_entries, &Undoing::remove_vrfs, &Undoing::put_catalog,
        &Undoing::check_records_unused}) {
    (this->*phase)();
    if (!status_) return status_.error();
    if (conflict_count_ == 0) continue;
    if (conflict_count_ > sentences_max)
      conflicts_ += fmt::format("\n{} more conflicts", conflict_count_ - sentences_max);
    return Error{ErrorCode::undo_conflict, conflicts_};
  }
  peaks_.carry(decision_);
  warn_of_lost_peaks();
  warn_of_freed_gateways();
  warn_of_shorter_periods();
  warn_of_later_hosts();
  const std::uint64_t undone = command_.revision.value();
  decision_.audit(std::string(undone_action), fmt::format("revision-{}", undone),
                  fmt::format("Undid revision {}", undone));
  report_.undone = command_.revision;
  report_.revision = decision_.revision;
  return std::move(report_);
}

Outcome Decision::decide(const Undo& command) {
  Attempt attempt(*this);
  Outcome outcome = Undoing(*this, command).run();
  if (std::holds_alternative<Error>(outcome))
    attempt.undo();
  else
    attempt.keep();
  return outcome;
}

}  // namespace ipam
