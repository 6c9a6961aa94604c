#include "ipam/rules/imports/new_records.hpp"

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "ipam/rules/access/scope.hpp"
#include "ipam/rules/limits.hpp"

namespace ipam {
namespace {

// Returns the sites, tenants and VLANs that the object is or refers to.
std::vector<Catalog::Name> catalog_names_of(const PlanObject& object) {
  std::vector<Catalog::Name> names;
  const auto add_labels = [&names](const Metadata& metadata) {
    for (const auto& [kind, key] :
         {std::pair(LabelKind::site, site_key), std::pair(LabelKind::tenant, tenant_key)})
      if (const std::string* const name = find_value(metadata, key); name && !name->empty())
        names.emplace_back(LabelName{kind, *name});
  };
  if (const auto* const network = std::get_if<Network>(&object)) {
    add_labels(metadata_of(*network));
    if (const auto place = vlan_place_of(metadata_of(*network))) names.emplace_back(*place);
  } else if (const auto* const host = std::get_if<Allocation>(&object)) {
    add_labels(metadata_of(*host));
  } else if (const auto* const range = std::get_if<Reservation>(&object)) {
    add_labels(range->metadata);
  } else if (const auto* const vlan = std::get_if<Vlan>(&object)) {
    add_labels(vlan->metadata);
    names.emplace_back(vlan->place());
  } else if (const auto* const label = std::get_if<Label>(&object)) {
    add_labels(label->metadata);
    names.emplace_back(LabelName{label->kind, label->name});
  }
  return names;
}

Term term_of_catalog_name(const Catalog::Name& name) {
  const auto* const label = std::get_if<LabelName>(&name);
  return label != nullptr ? Term::label(label->kind, label->name)
                          : Term::link(std::get<VlanPlace>(name));
}

void count_new_name(NewNames& all, const std::string& name) {
  if (++all.count <= NewNames::names_max) all.names.push_back(name);
}

}  // namespace

NewRecords::NewRecords(Decision& decision, const Import& command, ObjectOf* object_of)
    : decision_(decision),
      command_(command),
      object_of_(object_of),
      before_(with_provisional_ids(decision.counters, decision.plan.catalog())) {
  if (!decision.rules.imports_name_new_records) return;
  // Only an update can take the last use of a name away.
  if (command.on_conflict != OnConflict::update && decision.vrfs.empty()) return;
  for (const Operation& row : command.rows) {
    if (!check_limits(row.body, decision.version) ||
        !check_scope(decision.plan, decision.vrfs, row.body, decision.version))
      continue;
    if (const auto held = object_of(decision.plan, row.body))
      for (Catalog::Name& name : catalog_names_of(*held)) former_.insert(std::move(name));
  }
}

void NewRecords::add_to(ImportReport& report) const {
  if (!decision_.rules.imports_name_new_records) return;
  decision_.finish_operation();  // This creates the implicit records of the last row.
  if (decision_.vrfs.empty())
    add_created(report);
  else
    add_new_in_vrfs(report);
}

void NewRecords::add(const Catalog::Name& name, ImportReport& report) const {
  if (former_.contains(name)) return;
  const auto* const label = std::get_if<LabelName>(&name);
  if (label == nullptr)
    count_new_name(report.new_vlans, to_string(std::get<VlanPlace>(name)));
  else if (label->kind == LabelKind::site)
    count_new_name(report.new_sites, label->name);
  else if (label->kind == LabelKind::tenant)
    count_new_name(report.new_tenants, label->name);
}

// Ids are never reused, so the new records are those from the former counters on.
void NewRecords::add_created(ImportReport& report) const {
  const Catalog& catalog = decision_.plan.catalog();
  catalog.labels().visit(LabelId(before_.next_label), [&](const Label& label) {
    add(LabelName{label.kind, label.name}, report);
    return true;
  });
  const auto& vlans = catalog.vlans();
  for (auto it = vlans.lower_bound(VlanId(before_.next_vlan)); it != vlans.end(); ++it)
    add(it->second.place(), report);
}

void NewRecords::add_new_in_vrfs(ImportReport& report) const {
  std::vector<Catalog::Name> names;  // in the order of the rows
  std::map<Catalog::Name, std::set<NetworkId>> written_networks;
  for (const Operation& row : command_.rows) {
    if (!check_limits(row.body, decision_.version)) continue;
    const auto object = object_of_(decision_.plan, row.body);
    if (!object || revision_of(*object) != decision_.revision ||
        !check_scope(decision_.plan, decision_.vrfs, row.body, decision_.version))
      continue;
    for (const Catalog::Name& name : catalog_names_of(*object)) {
      const auto [entry, is_first] = written_networks.try_emplace(name);
      if (is_first) names.push_back(name);
      if (const auto* const network = std::get_if<Network>(&*object))
        entry->second.insert(network->id);
    }
  }
  const Catalog& catalog = decision_.plan.catalog();
  for (const Catalog::Name& name : names)
    if (catalog.network_count(term_of_catalog_name(name), decision_.vrfs) ==
        written_networks.at(name).size())
      add(name, report);
}

}  // namespace ipam
