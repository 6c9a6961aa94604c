#include "netbox/core/filter_names.hpp"

#include <fmt/format.h>

#include <map>
#include <utility>

#include "api/core/render.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "ipam/model/imports/netbox_id.hpp"
#include "netbox/core/references.hpp"
#include "netbox/core/vrf_fields.hpp"

namespace netbox {
namespace {

// Returns the value's text if it should name a VRF but names none of the caller's, or else nullptr.
const std::string* unknown_vrf_name(const api::FilterValue& value, const ipam::StateMachine& state,
                                    const api::Caller& caller) {
  const auto* const given = std::get_if<api::VrfName>(&value);
  if (given == nullptr) return nullptr;
  const ipam::Vrf* const vrf = state.vrf(ipam::VrfReference(given->name));
  const bool is_known = vrf != nullptr && (vrf->id == ipam::vrf_default || caller.may_see(vrf->id));
  return is_known ? nullptr : &given->name;
}

// These two return a text such as "no VRF has the ID 7" if the value refers to nothing, or else "".
std::string missing_vrf(const api::Condition& condition, const api::FilterValue& value,
                        const ipam::StateMachine& state, const api::Caller& caller) {
  if (const std::string* const name = unknown_vrf_name(value, state, caller))
    return "no VRF has the name or route distinguisher " + api::quoted(*name);
  if (const auto* const named = std::get_if<api::VrfName>(&value))
    if (named->is_netbox_vrf_1 && ipam::is_netbox_vrf_1_retired(state))
      return "no VRF has the ID 1";
  const auto* const number = std::get_if<std::uint64_t>(&value);
  if (number == nullptr || condition.field != api::object_fields::vrf_id ||
      condition.comparison != api::Comparison::equal)
    return {};
  const ipam::VrfId id(*number);
  if (id == ipam::vrf_default || (state.vrf(id) != nullptr && caller.may_see(id))) return {};
  return fmt::format("no VRF has the ID {}", *number);
}

std::string missing_catalog_record(const api::FilterValue& value, const ipam::StateMachine& state,
                                   const api::Caller& caller) {
  // A VRF-limited caller must not learn which labels and VLANs other teams have.
  if (caller.is_limited()) return {};
  if (const auto* const id = std::get_if<ipam::VlanId>(&value))
    if (state.catalog().vlan(*id) == nullptr)
      return fmt::format("no VLAN has the ID {}", id->value());
  const auto* const label = std::get_if<api::LabelReference>(&value);
  if (label == nullptr) return {};
  if (const auto* const id = std::get_if<std::uint64_t>(&label->id_or_slug)) {
    if (find_label(state, caller, label->kind, *id)) return {};
    return fmt::format("no {} has the ID {}", ipam::noun_of(label->kind), *id);
  }
  const auto& slug = std::get<std::string>(label->id_or_slug);
  const ipam::LabelTable& labels = state.catalog().labels();
  if (labels.find_slug(label->kind, slug) || labels.find_name(label->kind, slug)) return {};
  return fmt::format("no {} has the slug {}", ipam::noun_of(label->kind), api::quoted(slug));
}

}  // namespace

void resolve_distinguishers(api::Filter& filter, const ipam::StateMachine& state,
                            const api::Caller& caller) {
  std::map<std::string, std::vector<api::FilterValue>> ids;
  for (const api::Condition& condition : filter.conditions())
    for (const api::FilterValue& value : condition.any_of)
      if (const auto* const name = unknown_vrf_name(value, state, caller)) ids.try_emplace(*name);
  if (ids.empty()) return;
  state.for_each_vrf([&](const ipam::Vrf& vrf) {
    if (!caller.may_see(vrf.id)) return;
    for (const std::string& distinguisher : values_in_description(vrf, "rd"))
      if (const auto wanted = ids.find(distinguisher); wanted != ids.end())
        wanted->second.emplace_back(vrf.id.value());
  });
  api::Filter resolved;
  for (api::Condition condition : filter.conditions()) {
    std::vector<api::FilterValue> values;
    for (const api::FilterValue& value : condition.any_of) {
      const std::string* const name = unknown_vrf_name(value, state, caller);
      if (name == nullptr || ids[*name].empty())
        values.push_back(value);
      else
        values.append_range(ids[*name]);
    }
    condition.any_of = std::move(values);
    resolved.add(std::move(condition));
  }
  filter = std::move(resolved);
}

void resolve_prefix_ids(api::Filter& filter, const ipam::StateMachine& state,
                        const api::Caller& caller) {
  const std::vector<ipam::NetworkId> ids = filter.network_ids();
  if (ids.empty()) return;
  // The first two conditions narrow the walk, and the third pairs each prefix with its own VRF.
  api::Condition vrfs{.field = api::object_fields::vrf_id};
  api::Condition blocks{api::object_fields::addresses, {}, api::Comparison::within};
  api::Condition pairs;
  for (const ipam::NetworkId id : ids) {
    const ipam::Network* const network = caller.network(state, id);
    if (network == nullptr) continue;
    vrfs.any_of.emplace_back(network->vrf.value());
    blocks.any_of.emplace_back(api::WantedAddresses(network->prefix));
    pairs.any_of.emplace_back(
        api::Predicate([vrf = network->vrf, prefix = network->prefix](const api::Subject& one) {
          return one.network->vrf == vrf && prefix.contains(one.network->prefix);
        }));
  }
  if (vrfs.any_of.empty()) vrfs.any_of.emplace_back(api::Nothing());
  filter = filter.without(api::object_fields::network_id);
  for (const api::Condition* const one : {&vrfs, &blocks, &pairs})
    if (!one->any_of.empty()) filter.add(*one);
}

api::Refusable<> check_filter_names(const api::Filter& filter, const ipam::StateMachine& state,
                                    const api::Caller& caller) {
  for (const api::Condition& condition : filter.conditions())
    for (const api::FilterValue& value : condition.any_of) {
      std::string missing = missing_vrf(condition, value, state, caller);
      if (missing.empty()) missing = missing_catalog_record(value, state, caller);
      if (!missing.empty())
        return std::unexpected(api::invalid_parameter(missing + ": correct the filter"));
    }
  for (const ipam::NetworkId id : filter.network_ids())
    if (caller.network(state, id) == nullptr)
      return std::unexpected(api::invalid_parameter(
          fmt::format("no prefix has the ID {}: correct the filter", id.value())));
  return {};
}

}  // namespace netbox
