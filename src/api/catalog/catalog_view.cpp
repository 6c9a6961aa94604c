#include "api/catalog/catalog_view.hpp"

#include <utility>

#include "api/catalog/catalog_json.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "ipam/rules/access/vlan_owner.hpp"

namespace api {
namespace {

// Counting this many index entries is charged as one visit, because counting is much cheaper than
// looking up an object.
constexpr std::uint64_t counted_ids_per_visit = 256;

}  // namespace

bool is_spare_vlan_of(const ipam::StateMachine& plan, const Caller& caller,
                      const ipam::Vlan& vlan) {
  return caller.has_grants &&
         ipam::is_spare_vlan(plan.catalog(), caller.permissions(plan), vlan.place());
}

ipam::Vlan vlan_as_seen(const ipam::StateMachine& plan, const Caller& caller, ipam::Vlan vlan,
                        const ipam::VlanPlace& place) {
  if (!vlan.is_implicit) return vlan;
  if (caller.is_limited()) vlan.name.clear();
  const ipam::Term link = ipam::Term::link(place);
  plan.catalog().visit_networks(link, caller.vrfs, [&](ipam::NetworkId id) {
    const ipam::Network* const oldest = caller.network(plan, id);
    if (oldest != nullptr && !vlan.group.empty() &&
        ipam::find_value(metadata_of(*oldest), ipam::vlan_group_key) == nullptr)
      vlan.metadata.emplace(ipam::site_key, vlan.group);
    return oldest == nullptr;
  });
  if (!caller.is_limited()) return vlan;
  const ipam::Term named =
      caller.vrfs.size() > ipam::searched_vrfs_max ? link : ipam::Term::named_link(place);
  plan.catalog().visit_networks(named, caller.vrfs, [&](ipam::NetworkId id) {
    if (const ipam::Network* const network = caller.network(plan, id))
      if (const std::string* name = ipam::find_value(metadata_of(*network), ipam::vlan_name_key))
        vlan.name = *name;
    return vlan.name.empty();
  });
  return vlan;
}

std::optional<std::string> CatalogView::show(const ipam::Vlan& vlan, const ipam::Vlan* now) {
  if (!vlan.is_implicit && !filter_.needs_surroundings() && !filter_.admits(vlan))
    return std::nullopt;
  VlanUse use{plan_};
  if (now != nullptr) {
    const ipam::Term link = ipam::Term::link(now->place());
    plan_.catalog().visit_networks(link, caller_.vrfs, [&](ipam::NetworkId id) {
      ++visits_;
      const ipam::Network* const network = caller_.network(plan_, id);
      if (network != nullptr) use.networks.push_back(network);
      return use.networks.size() < vlan_networks_max;
    });
    if (!use.networks.empty()) use.count = plan_.catalog().network_count(link, caller_.vrfs);
  }
  if (caller_.is_limited() && use.count == 0 &&
      (now == nullptr || !is_spare_vlan_of(plan_, caller_, *now)))
    return std::nullopt;

  const ipam::Vlan shown = now != nullptr ? vlan_as_seen(plan_, caller_, vlan, now->place()) : vlan;
  const Subject subject{.object = &shown, .linked = use.networks, .network_count = use.count};
  if (!filter_.admits(subject)) return std::nullopt;
  std::string text;
  JsonWriter json(text);
  write_vlan(json, shown, &use);
  return text;
}

std::optional<std::string> CatalogView::show(const ipam::Label& label, const ipam::Label* now) {
  const bool needs_counts =
      filter_.has(object_fields::network_count) || filter_.has(object_fields::use_count);
  if (!needs_counts && !filter_.admits(label)) return std::nullopt;
  const ipam::Catalog& catalog = plan_.catalog();
  std::uint64_t count = 0;
  if (now != nullptr && caller_.is_limited()) {
    count = catalog.network_count(ipam::Term::label(now->kind, now->name), caller_.vrfs);
    visits_ += caller_.vrfs.size() + count / counted_ids_per_visit;
  } else if (now != nullptr && has_use_counts_) {
    count = catalog.use_count(now->kind, now->name);
    visits_ += count / counted_ids_per_visit;
  }
  if (caller_.is_limited() && count == 0) return std::nullopt;
  if (needs_counts) {
    const ipam::Term term = ipam::Term::label(label.kind, now != nullptr ? now->name : label.name);
    const Subject counted{.object = &label,
                          .network_count = catalog.network_count(term, caller_.vrfs),
                          .use_count = count};
    if (!filter_.admits(counted)) return std::nullopt;
  }
  std::string text;
  JsonWriter json(text);
  write_label(json, label, has_use_counts_ ? std::optional(count) : std::nullopt);
  return text;
}

}  // namespace api
