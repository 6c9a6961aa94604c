#include "netbox/core/references.hpp"

#include <fmt/format.h>

#include "api/catalog/catalog_view.hpp"
#include "base/assert.hpp"

namespace netbox {
namespace {

std::string_view nested_label_path(ipam::LabelKind kind) {
  switch (kind) {
    case ipam::LabelKind::site: return "dcim/sites";
    case ipam::LabelKind::tenant: return "tenancy/tenants";
    case ipam::LabelKind::role: return "ipam/roles";
    case ipam::LabelKind::vlan_group: return "ipam/vlan-groups";
    case ipam::LabelKind::tag: return "extras/tags";
  }
  UNREACHABLE();
}

bool is_on_visible_network(const ipam::StateMachine& state, const api::Caller& caller,
                           ipam::Term term) {
  bool is_found = false;
  state.catalog().visit_networks(term, caller.vrfs, [&](ipam::NetworkId id) {
    is_found = caller.network(state, id) != nullptr;
    return !is_found;
  });
  return is_found;
}

// Returns true if an allocation that the caller may see has the term. Only the oldest allocations
// are checked, because millions can have the same tag.
bool is_on_visible_address(const ipam::StateMachine& state, const api::Caller& caller,
                           ipam::Term term) {
  bool is_found = false;
  std::size_t visits = 0;
  state.catalog().terms(ipam::Table::allocations).visit(term, 0, [&](std::uint64_t id) {
    const auto allocation = state.allocation(ipam::AllocationId(id));
    is_found = allocation && caller.network(state, allocation->network_id) != nullptr;
    return !is_found && ++visits < api::list_visits_max;
  });
  return is_found;
}

std::optional<ipam::Label> label_if_visible(const ipam::StateMachine& state,
                                            const api::Caller& caller,
                                            std::optional<ipam::Label> label) {
  if (label && !may_see(state, caller, *label)) label.reset();
  return label;
}

}  // namespace

bool may_see(const ipam::StateMachine& state, const api::Caller& caller, const ipam::Label& label) {
  if (!caller.is_limited()) return true;
  const ipam::Term term = ipam::Term::label(label.kind, label.name);
  return is_on_visible_network(state, caller, term) ||
         (ipam::uses_labels(ipam::Table::allocations, label.kind) &&
          is_on_visible_address(state, caller, term));
}

bool may_see(const ipam::StateMachine& state, const api::Caller& caller, const ipam::Vlan& vlan) {
  return !caller.is_limited() ||
         is_on_visible_network(state, caller, ipam::Term::link(vlan.place())) ||
         api::is_spare_vlan_of(state, caller, vlan);
}

std::optional<ipam::Label> find_label(const ipam::StateMachine& state, const api::Caller& caller,
                                      ipam::LabelKind kind, std::uint64_t id) {
  return label_if_visible(state, caller, state.catalog().labels().find_in_netbox_api(kind, id));
}

std::optional<ipam::Label> find_label(const ipam::StateMachine& state, const api::Caller& caller,
                                      ipam::LabelKind kind, std::string_view name) {
  return label_if_visible(state, caller, state.catalog().labels().find_name(kind, name));
}

std::optional<ipam::Label> find_label_by_slug(const ipam::StateMachine& state,
                                              const api::Caller& caller, ipam::LabelKind kind,
                                              std::string_view slug) {
  return label_if_visible(state, caller, state.catalog().labels().find_slug(kind, slug));
}

const ipam::Vlan* find_vlan(const ipam::StateMachine& state, const api::Caller& caller,
                            std::uint64_t id) {
  const ipam::Vlan* const vlan = state.catalog().vlan(ipam::VlanId(id));
  return vlan != nullptr && may_see(state, caller, *vlan) ? vlan : nullptr;
}

json::value nested_label(const ipam::StateMachine& state, std::string_view base_url,
                         ipam::LabelKind kind, std::string_view name) {
  const bool is_tag = kind == ipam::LabelKind::tag;
  auto label = state.catalog().labels().find_name(kind, name);
  if (!label && is_tag) label = ipam::Label{.id = {}, .kind = kind, .slug = ipam::slug_of(name)};
  if (!label) return nullptr;
  const std::uint64_t id = label->id_in_netbox_api();
  json::object object{{"id", id},
                      {"url", fmt::format("{}/api/{}/{}/", base_url, nested_label_path(kind), id)},
                      {"display", name},
                      {"name", name},
                      {"slug", label->slug}};
  if (is_tag) {
    const std::string* const color = ipam::find_value(label->metadata, "color");
    object["color"] = color != nullptr ? *color : "9e9e9e";
  } else {
    object["description"] = label->description;
  }
  return object;
}

json::value nested_vlan(std::string_view base_url, const ipam::Vlan* vlan) {
  if (vlan == nullptr) return nullptr;
  return json::object{{"id", vlan->id.value()},
                      {"url", fmt::format("{}/api/ipam/vlans/{}/", base_url, vlan->id.value())},
                      {"display", fmt::format("{} ({})", vlan->name, vlan->vid)},
                      {"vid", vlan->vid},
                      {"name", vlan->name},
                      {"description", vlan->description}};
}

}  // namespace netbox
