#include "api/catalog/catalog_view.hpp"

#include <utility>

#include "api/catalog/catalog_json.hpp"
#include "ipam/index/catalog.hpp"

namespace api {
namespace {

// Counting the entries of an index is much cheaper than looking objects up.
constexpr std::uint64_t counted_ids_per_visit = 256;

}  // namespace

ipam::Vlan vlan_as_seen(const ipam::StateMachine& plan, const Caller& caller, ipam::Vlan vlan,
                        const ipam::VlanPlace& place) {
  if (!vlan.is_implicit) return vlan;
  if (caller.is_limited()) vlan.name.clear();
  bool is_oldest = true;
  const ipam::TermIndex& terms = plan.catalog().terms(ipam::Table::networks);
  terms.visit(ipam::Term::link(place), 0, [&](std::uint64_t id) {
    const ipam::Network* const network = caller.network(plan, ipam::NetworkId(id));
    if (network == nullptr) return true;
    const ipam::Metadata& metadata = metadata_of(*network);
    if (std::exchange(is_oldest, false) && !vlan.group.empty() &&
        ipam::find_value(metadata, ipam::vlan_group_key) == nullptr)
      vlan.metadata.emplace(ipam::site_key, vlan.group);
    if (!caller.is_limited()) return false;
    if (const std::string* const name = ipam::find_value(metadata, ipam::vlan_name_key))
      vlan.name = *name;
    return vlan.name.empty();
  });
  return vlan;
}

std::optional<std::string> CatalogView::show(const ipam::Vlan& vlan, const ipam::Vlan* now) {
  if (!vlan.is_implicit && !filter_.admits(vlan)) return std::nullopt;
  VlanUse use{plan_};
  if (now != nullptr) {
    const ipam::TermIndex& terms = plan_.catalog().terms(ipam::Table::networks);
    const ipam::Term link = ipam::Term::link(now->place());
    terms.visit(link, 0, [&](std::uint64_t id) {
      ++visits_;
      const ipam::Network* const network = caller_.network(plan_, ipam::NetworkId(id));
      if (network != nullptr && ++use.count <= vlan_networks_max) use.networks.push_back(network);
      return caller_.is_limited() || use.count < vlan_networks_max;
    });
    if (!caller_.is_limited()) use.count = terms.count(link);
  }
  if (caller_.is_limited() && use.count == 0) return std::nullopt;

  const ipam::Vlan shown = now != nullptr ? vlan_as_seen(plan_, caller_, vlan, now->place()) : vlan;
  if (!filter_.admits(shown)) return std::nullopt;
  std::string text;
  JsonWriter json(text);
  write_vlan(json, shown, &use);
  return text;
}

std::optional<std::string> CatalogView::show(const ipam::Label& label, const ipam::Label* now) {
  if (!filter_.admits(label)) return std::nullopt;
  const ipam::Catalog& catalog = plan_.catalog();
  std::uint64_t count = 0;
  if (now != nullptr && caller_.is_limited()) {
    const ipam::Term term = ipam::Term::label(now->kind, now->name);
    catalog.terms(ipam::Table::networks).visit(term, 0, [&](std::uint64_t id) {
      ++visits_;
      if (caller_.network(plan_, ipam::NetworkId(id)) != nullptr) ++count;
      return true;
    });
  } else if (now != nullptr && has_use_counts_) {
    count = catalog.use_count(now->kind, now->name);
    visits_ += count / counted_ids_per_visit;
  }
  if (caller_.is_limited() && count == 0) return std::nullopt;
  std::string text;
  JsonWriter json(text);
  write_label(json, label, has_use_counts_ ? std::optional(count) : std::nullopt);
  return text;
}

}  // namespace api
