// Decides SaveRecords, which saves provisional VLANs and labels (see implied_records.hpp).
#include <utility>
#include <vector>

#include "ipam/rules/decision.hpp"

namespace ipam {
namespace {

// Saves provisional labels and VLANs. A saved record must not depend on any provisional record,
// because nodes may number and name provisional records differently. If a provisional record
// conflicts with the record being saved, it is removed and is created again afterwards.
class RecordSaver {
 public:
  explicit RecordSaver(Decision& decision)
      : decision_(decision), plan_(decision.plan), counters_(decision.counters) {}

  void save(const LabelName& name) {
    const LabelTable& labels = plan_.catalog().labels();
    const auto existing = labels.find_name(name.kind, name.name);
    const bool is_saved = existing && existing->id.value() < counters_.next_label;
    if (is_saved || plan_.catalog().use_count(name.kind, name.name, 0) == 0) return;
    if (existing) plan_.remove_record(existing->id);
    Label label{.id = LabelId(counters_.next_label), .kind = name.kind, .name = name.name};
    label.is_implicit = true;
    if (labels.find(label.id)) displace(label.id);
    label.slug = slug_for(label);
    ++counters_.next_label;
    plan_.add_record(label);
    decision_.changes.emplace_back(LabelPut{std::move(label)});
  }

  void save(const VlanPlace& place) {
    const Catalog& catalog = plan_.catalog();
    const Vlan* const existing = catalog.vlan(place);
    const NetworkId oldest(catalog.terms(Table::networks).first(Term::link(place)));
    if (!oldest || (existing != nullptr && existing->id.value() < counters_.next_vlan)) return;
    if (existing != nullptr) plan_.remove_record(existing->id);
    Vlan vlan{.id = VlanId(counters_.next_vlan++), .group = place.group, .vid = place.vid};
    vlan.is_implicit = true;
    if (const auto* name = find_value(metadata_of(plan_.network(oldest)->network), vlan_name_key))
      vlan.name = *name;
    if (catalog.vlan(vlan.id) != nullptr) plan_.touch(plan_.remove_record(vlan.id).place());
    plan_.add_record(vlan);
    decision_.changes.emplace_back(VlanPut{std::move(vlan)});
  }

 private:
  void displace(LabelId id) {
    Label removed = plan_.remove_record(id);
    plan_.touch(LabelName{removed.kind, std::move(removed.name)});
  }

  std::string slug_for(const Label& label) {
    const LabelTable& labels = plan_.catalog().labels();
    const auto is_provisional = [this](const Label& other) {
      return other.id.value() >= counters_.next_label;
    };
    std::string slug = first_slug(label.kind, label.name, label.id, [&](const std::string& one) {
      const auto other = labels.find_slug(label.kind, one);
      return !other || is_provisional(*other);
    });
    if (const auto other = labels.find_slug(label.kind, slug)) displace(other->id);
    return slug;
  }

  Decision& decision_;
  AddressPlan& plan_;
  Counters& counters_;
};

}  // namespace

Outcome Decision::decide(const SaveRecords& command) {
  RecordSaver saver(*this);
  for (const auto& [kind, name] : command.labels) saver.save(LabelName{kind, name});
  for (const auto& [group, vid] : command.vlans) saver.save(VlanPlace{group, vid});
  ImpliedRecords(plan, counters, Revision(), nullptr).update();
  return std::monostate();
}

}  // namespace ipam
