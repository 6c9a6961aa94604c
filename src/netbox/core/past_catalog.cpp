#include "netbox/core/past_catalog.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <utility>

#include "ipam/index/catalog/catalog.hpp"

namespace netbox {
namespace {

// The labels and VLANs that the objects of an outcome refer to. Each map value is nullopt until its
// record has been found.
struct NamedRecords {
  std::map<std::pair<ipam::LabelKind, std::string>, std::optional<ipam::Label>> labels;
  std::map<ipam::VlanPlace, std::optional<ipam::Vlan>> vlans;

  void add(const ipam::Outcome& outcome) {
    using Kind = ipam::LabelKind;
    if (const auto* several = std::get_if<ipam::Outcomes>(&outcome)) {
      for (const ipam::Outcome& one : several->of_operations) add(one);
    } else if (const auto* network = std::get_if<ipam::NetworkView>(&outcome)) {
      add_labels(*network, {Kind::site, Kind::tenant, Kind::role});
      if (const auto place = ipam::vlan_place_of(ipam::metadata_of(*network)))
        vlans.try_emplace(*place);
    } else if (const auto* allocation = std::get_if<ipam::Allocation>(&outcome)) {
      add_labels(*allocation, {Kind::tenant});
    } else if (const auto* range = std::get_if<ipam::Reservation>(&outcome)) {
      add_labels(*range, {Kind::tenant, Kind::role});
    }
  }

  void add_labels(const auto& object, std::initializer_list<ipam::LabelKind> kinds) {
    for (const std::string& tag : object.tags) labels.try_emplace({ipam::LabelKind::tag, tag});
    for (const ipam::LabelKind kind : kinds)
      if (const auto* name = ipam::find_value(ipam::metadata_of(object), ipam::to_string(kind)))
        labels.try_emplace({kind, *name});
  }

  // These two functions copy records from the current catalog if they have not changed since the
  // revision `at`. They return false if some records are still missing.
  bool take_unchanged_labels(const ipam::Catalog& catalog, ipam::Revision at) {
    for (auto& [key, found] : labels) {
      auto label = catalog.labels().find_name(key.first, key.second);
      if (label && label->revision <= at) found = std::move(label);
    }
    return std::ranges::all_of(labels, [](const auto& one) { return one.second.has_value(); });
  }
  bool take_unchanged_vlans(const ipam::Catalog& catalog, ipam::Revision at) {
    for (auto& [place, found] : vlans) {
      const ipam::Vlan* const vlan = catalog.vlan(place);
      if (vlan != nullptr && vlan->revision <= at) found = *vlan;
    }
    return std::ranges::all_of(vlans, [](const auto& one) { return one.second.has_value(); });
  }

  void keep_if_named(const ipam::Label& label) {
    if (const auto it = labels.find({label.kind, label.name}); it != labels.end())
      it->second = label;
  }
  void keep_if_named(const ipam::Vlan& vlan) {
    if (const auto it = vlans.find(vlan.place()); it != vlans.end()) it->second = vlan;
  }

  void load_into(ipam::StateMachine& records) const {
    for (const auto& [key, label] : labels)
      if (label) records.load_label(*label);
    for (const auto& [place, vlan] : vlans)
      if (vlan) records.load_vlan(*vlan);
  }
};

}  // namespace

api::Task<std::unique_ptr<const ipam::StateMachine>> catalog_for_replay(
    api::Steps& steps, ipam::Revision at, const ipam::Outcome& outcome) {
  NamedRecords named;
  named.add(outcome);
  const bool has_labels = named.take_unchanged_labels(steps.state().catalog(), at);
  const bool has_vlans = named.take_unchanged_vlans(steps.state().catalog(), at);
  co_await steps.yield();  // Waits until the log entry of the retry has been completely applied.
  const auto keep = [&named](const auto& record) { named.keep_if_named(record); };
  bool has_history = true;
  if (!has_labels) has_history = co_await api::visit_at<ipam::Label>(steps, at, keep);
  if (!has_vlans && has_history) has_history = co_await api::visit_at<ipam::Vlan>(steps, at, keep);
  if (!has_history) co_return nullptr;
  auto records = std::make_unique<ipam::StateMachine>();
  records->load_counters(steps.state().counters());
  named.load_into(*records);
  const auto load = [&records](const ipam::CustomField& field) { records->load_record(field); };
  co_await api::visit_at<ipam::CustomField>(steps, at, load);
  co_return std::move(records);
}

}  // namespace netbox
