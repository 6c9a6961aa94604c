#include "netbox/catalog/label_counts.hpp"

#include <fmt/format.h>

#include <bitset>

#include "base/assert.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "netbox/catalog/catalog_display.hpp"
#include "netbox/core/references.hpp"
#include "netbox/core/vrf_fields.hpp"

namespace netbox {
namespace {

// Visits the VLANs that are grouped under this name, which is the name of a site or a VLAN group.
void visit_vlans_at(const ipam::Catalog& catalog, const std::string& group, const auto& visit) {
  const auto& vlans = catalog.vlans_by_place();
  for (auto it = vlans.lower_bound({group, 0}); it != vlans.end() && it->first.group == group; ++it)
    visit(*it->second);
}

}  // namespace

void LabelCounter::add_counts(const ipam::Label& label, json::object& object) {
  const ipam::Term term = ipam::Term::label(label.kind, label.name);
  if (label.kind == ipam::LabelKind::tag) {
    object["tagged_items"] = caller_.is_limited()
                                 ? networks_with(term)
                                 : state_.catalog().use_count(label.kind, label.name);
    return;
  }
  object["vlan_count"] = vlans_with(label);
  if (label.kind == ipam::LabelKind::vlan_group)
    object["utilization"] = fmt::format("{:.2f}", utilization_of(label));
  else
    object["prefix_count"] = networks_with(term);
  // Generated clients also require the counts of the objects that ipam does not have.
  if (label.kind == ipam::LabelKind::role) object["asn_count"] = 0;
  if (label.kind == ipam::LabelKind::site || label.kind == ipam::LabelKind::tenant)
    for (const char* name : {"circuit_count", "device_count", "rack_count", "virtualmachine_count"})
      object[name] = 0;
  if (label.kind != ipam::LabelKind::tenant) return;
  object["ipaddress_count"] = addresses_with(term);
  object["site_count"] = sites_with(term);
  object["vrf_count"] = vrfs_with(label);
  object["cluster_count"] = 0;
}

std::uint64_t LabelCounter::networks_with(ipam::Term term) {
  visits_ += caller_.vrfs.size();
  return state_.catalog().network_count(term, caller_.vrfs);
}

// Counts the VLANs that use the label. The term index does not list implicit VLANs under their site
// or group, so those are found by their group name.
std::uint64_t LabelCounter::vlans_with(const ipam::Label& label) {
  const ipam::Catalog& catalog = state_.catalog();
  const bool is_group = label.kind == ipam::LabelKind::vlan_group;
  const bool has_places = is_group || label.kind == ipam::LabelKind::site;
  std::uint64_t count = 0;
  const auto count_if_listed = [&](const ipam::Vlan& vlan) {
    ++visits_;
    if (!has_places) {
      if (may_see(state_, caller_, vlan)) ++count;
      return;
    }
    const auto seen = vlan_seen_by(state_, caller_, vlan);
    if (!seen) return;
    const std::string name = is_group ? vlan_group_name(*seen)
                                      : stored_value(seen->metadata, {ipam::to_string(label.kind)});
    if (name == label.name) ++count;
  };
  const ipam::Term term = ipam::Term::label(label.kind, label.name);
  if (!has_places && !caller_.is_limited()) return catalog.terms(ipam::Table::vlans).count(term);
  if (has_places) visit_vlans_at(catalog, label.name, count_if_listed);
  catalog.terms(ipam::Table::vlans).visit(term, 0, [&](std::uint64_t id) {
    const ipam::Vlan& vlan = *catalog.vlan(ipam::VlanId(id));
    if (!has_places || vlan.group != label.name) count_if_listed(vlan);
    return true;
  });
  return count;
}

std::uint64_t LabelCounter::addresses_with(ipam::Term term) {
  const ipam::TermIndex& index = state_.catalog().terms(ipam::Table::allocations);
  std::uint64_t checked = 0;
  std::uint64_t count = 0;
  index.visit(term, 0, [&](std::uint64_t id) {
    if (find_address(state_, caller_, id)) ++count;
    return ++checked < counted_addresses_max;
  });
  visits_ += checked;
  return caller_.is_limited() ? count : count + index.count(term) - checked;
}

std::uint64_t LabelCounter::sites_with(ipam::Term term) {
  std::uint64_t count = 0;
  state_.catalog().label_references().visit(term, 0, [&](std::uint64_t id) {
    ++visits_;
    const auto user = state_.catalog().labels().find(ipam::LabelId(id));
    if (user && user->kind == ipam::LabelKind::site && may_see(state_, caller_, *user)) ++count;
    return true;
  });
  return count;
}

std::uint64_t LabelCounter::vrfs_with(const ipam::Label& tenant) {
  std::uint64_t count = 0;
  state_.for_each_vrf([&](const ipam::Vrf& vrf) {
    ++visits_;
    if (vrf.id != ipam::vrf_default && caller_.may_see(vrf.id) &&
        is_in_description(vrf, "tenant", tenant.name))
      ++count;
  });
  return count;
}

// Returns the percentage of the group's VID ranges that is in use. These are the VIDs that
// `available-vlans` does not offer.
double LabelCounter::utilization_of(const ipam::Label& group) {
  std::bitset<ipam::vid_max + 1> in_ranges;
  for (const ipam::VidRange& range : stored_vid_ranges(group.metadata))
    for (std::uint32_t vid = range.first; vid <= range.last; ++vid) in_ranges.set(vid);
  if (in_ranges.none()) return 0;
  std::uint64_t used = 0;
  visit_vlans_at(state_.catalog(), group.name, [&](const ipam::Vlan& vlan) {
    if (in_ranges.test(vlan.vid) && may_see(state_, caller_, vlan)) ++used;
  });
  ASSERT(used <= in_ranges.count());
  return 100 * static_cast<double>(used) / static_cast<double>(in_ranges.count());
}

}  // namespace netbox
