#include "api/import/named_vlans.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>

#include "api/import/known_subnets.hpp"
#include "base/unicode.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "ipam/model/catalog/named_vlan.hpp"

namespace api {
namespace {

using VlansByName = std::map<std::string, std::set<ipam::VlanPlace>>;

VlansByName vlans_by_name(const ImportPlan& plan, const ipam::Catalog& catalog,
                          const Caller& caller) {
  VlansByName vlans;
  for (const auto& [id, vlan] : catalog.vlans())
    if (!vlan.name.empty() && !(caller.is_limited() && ipam::has_inherited_name(vlan)))
      vlans[base::fold_case(vlan.name)].insert(vlan.place());
  for (const transfer::Row& row : plan.rows) {
    if (const auto* const vlan = std::get_if<transfer::VlanRow>(&row.object))
      vlans[base::fold_case(vlan->name)].insert({vlan->group, vlan->vid});
    const auto* const network = std::get_if<transfer::NetworkRow>(&row.object);
    if (network == nullptr) continue;
    const std::string* const name = ipam::find_value(network->metadata, ipam::vlan_name_key);
    if (const auto place = ipam::vlan_place_of(network->metadata); place && name != nullptr)
      vlans[base::fold_case(*name)].insert(*place);
  }
  return vlans;
}

// `around` has the site and the VLAN group that the row's network will have.
void link_to_one_of(const std::set<ipam::VlanPlace>& places, ipam::Metadata around,
                    ipam::Metadata& metadata) {
  const std::string vlan_key(ipam::vlan_key);
  around[vlan_key] = std::to_string(ipam::vid_min);
  const std::string own_group = ipam::vlan_place_of(around).value_or(ipam::VlanPlace()).group;
  const auto in_group = [&places](const std::string& group) {
    return std::set(places.lower_bound({group, 0}), places.upper_bound({group, ipam::vid_max}));
  };
  std::set<ipam::VlanPlace> found = in_group(own_group);
  if (found.empty() && ipam::find_value(around, ipam::vlan_group_key) == nullptr)
    found = own_group.empty() && places.size() == 1 ? places : in_group("");
  if (found.size() != 1) return;
  const ipam::VlanPlace& place = *found.begin();
  metadata[vlan_key] = std::to_string(place.vid);
  if (place.group != own_group) metadata[std::string(ipam::vlan_group_key)] = place.group;
}

}  // namespace

void link_named_vlans(ImportPlan& plan, const ipam::StateMachine& state, const Caller& caller,
                      bool updates) {
  std::optional<VlansByName> vlans;
  for (transfer::Row& row : plan.rows) {
    auto* const network = std::get_if<transfer::NetworkRow>(&row.object);
    auto* const host = std::get_if<transfer::AllocationRow>(&row.object);
    if (network == nullptr && (host == nullptr || !row.hints.follows_network)) continue;
    ipam::Metadata& metadata = network != nullptr ? network->metadata : host->metadata;
    const std::string* const name = ipam::find_value(metadata, ipam::vlan_key);
    if (name == nullptr || name->empty() || ipam::parse_vid(*name)) continue;
    if (!vlans) vlans = vlans_by_name(plan, state.catalog(), caller);
    const auto named = vlans->find(base::fold_case(*name));
    if (named == vlans->end()) continue;

    const ipam::Vrf* const vrf = visible_vrf(state, caller, network ? network->vrf : host->vrf);
    const ipam::Network* const stored = vrf == nullptr ? nullptr
                                        : network      ? state.network(network->prefix, vrf->id)
                                                       : state.network_of(host->first, vrf->id);
    ipam::Metadata around = stored != nullptr ? ipam::metadata_of(*stored) : ipam::Metadata();
    const auto held = vrf && host ? state.allocation_of(host->first, vrf->id) : std::nullopt;
    const std::string* const old =
        ipam::find_value(held ? ipam::metadata_of(*held) : around, ipam::vlan_key);
    // An export must arrive as it was, and a row that cannot update must not differ from its
    // object.
    const bool is_exported = !transfer::revision_in(row.object).empty() || row.netbox_id;
    if ((is_exported && stored == nullptr) ||
        (old != nullptr && *old == *name && (is_exported || !updates || host != nullptr)))
      continue;
    for (const auto& [key, value] : metadata) around[key] = value;
    link_to_one_of(named->second, std::move(around), metadata);
  }
}

}  // namespace api
