#include "ipam/rules/networks/copied_values.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <span>
#include <string_view>

#include "base/ascii.hpp"
#include "ipam/model/catalog/named_vlan.hpp"
#include "ipam/rules/access/vlan_access.hpp"
#include "ipam/rules/catalog/vlan_naming.hpp"
#include "ipam/rules/fields/inheritance.hpp"

namespace ipam {
namespace {

bool mentions_address_in(const Prefix& prefix, std::string_view text) {
  const std::string_view digits =
      prefix.base.family == Family::ipv4 ? "0123456789." : "0123456789abcdefABCDEF:";
  for (std::size_t start = text.find_first_of(digits); start != std::string_view::npos;) {
    const std::size_t end = text.find_first_not_of(digits, start);
    std::string_view word = text.substr(start, end - start);
    if (word.ends_with('.')) word.remove_suffix(1);
    if (const auto address = parse_address(word); address && prefix.contains(*address)) return true;
    start = text.find_first_of(digits, end);
  }
  return false;
}

bool names_site_or_tenant(std::string_view key) { return key == site_key || key == tenant_key; }

bool names_vlan(std::string_view key) {
  return key == vlan_key || key == vlan_group_key || key == vlan_name_key;
}

// A name that came from a network of another VRF must not reach the copy.
std::string vlan_name_of_model(AddressPlan& plan, const Network& network, const VlanPlace& place) {
  const Vlan* const vlan = plan.catalog().vlan(place);
  if (vlan == nullptr) return "";
  if (!has_inherited_name(*vlan)) return vlan->name;
  const auto is_same = [vlan](std::string_view name) { return name == vlan->name; };
  return find_naming_network(plan, place, {&network.vrf, 1}, is_same) != nullptr ? vlan->name : "";
}

std::string shortened_set(const std::set<std::string>& names) {
  return shortened_list({names.begin(), names.end()});
}

}  // namespace

std::string shortened_list(const std::vector<std::string>& names) {
  constexpr std::size_t names_max = 8;
  const auto shown = std::span(names).first(std::min(names.size(), names_max));
  std::string list = fmt::format("{}", fmt::join(shown, ", "));
  if (names.size() > names_max) list += fmt::format(" and {} more", names.size() - names_max);
  return list;
}

bool CopiedValues::takes(const std::string& key, const std::string& value) {
  if (names_site_or_tenant(key)) return takes_all_;
  const Catalog& catalog = decision_.plan.catalog();
  if (!takes_all_ && key != role_key && !key.starts_with("dhcp.") && !key.starts_with("dns.") &&
      !key.starts_with("capacity.") && catalog.custom_field(ObjectKind::network, key) == nullptr &&
      catalog.custom_field(ObjectKind::reservation, key) == nullptr) {
    omitted_keys_.insert(key);
    return false;
  }
  review_text(key, value);
  return true;
}

void CopiedValues::add_to_network(const ModelPart& part, VrfId vrf, const Prefix& copy,
                                  Metadata& metadata) {
  const Metadata inherited = inherited_values(decision_.plan, vrf, copy);
  const bool is_subnet = part.network.id != layout_.model().id;
  const bool keeps_overrides = is_subnet && decision_.rules.copies_keep_inner_overrides;
  for (const auto& [key, value] : metadata_of(part.network)) {
    if (metadata.contains(key) || names_vlan(key)) continue;
    const std::string* const now = find_value(inherited, key);
    const std::string* const before = find_value(part.inherited, key);
    const bool is_override = before == nullptr || *before != value;
    if (now != nullptr && *now == value) {
      metadata.emplace(key, value);
    } else if (now == nullptr || (is_override && keeps_overrides) ||
               (before != nullptr && *before == *now)) {
      // Even the outermost network keeps an override if it inherits the same value as its model.
      if (takes(key, value)) metadata.emplace(key, value);
    } else if (is_override) {
      replaced_keys_.insert(key);
    }
  }
  if (is_subnet) review_text("description", part.network.description);
}

void CopiedValues::add_all(const Network& part, bool has_own_vlan, Metadata& metadata) {
  for (const auto& [key, value] : metadata_of(part))
    if (!metadata.contains(key) && !(has_own_vlan && names_vlan(key)) && takes(key, value))
      metadata.emplace(key, value);
  if (part.id != layout_.model().id) review_text("description", part.description);
}

void CopiedValues::review_text(std::string_view name, const std::string& text) {
  const bool is_domain =
      !takes_all_ && (name == "dns.domain" || name == "dhcp.domain") && !text.empty();
  if (is_domain || mentions_address_in(layout_.model().prefix, text))
    doubtful_entries_.insert(fmt::format("{}={:.60}", name, text));
}

bool CopiedValues::may_repeat(const VlanPlace& place, const std::string& name,
                              const VlanPlace& target, Family family) const {
  const Catalog& catalog = decision_.plan.catalog();
  if (layout_.site.empty() && (!decision_.rules.models_need_no_site || !place.group.empty()))
    return false;
  if (vlan_owner_name(catalog, place, LabelKind::site) != layout_.site) return false;
  const Vlan* const existing = catalog.vlan(target);
  if (existing != nullptr && !existing->name.empty() &&
      !base::equal_ignoring_case(existing->name, name))
    return false;
  const auto has_family = [family](const Network& one) { return one.prefix.base.family == family; };
  return find_network_of(decision_.plan, target, has_family) == nullptr;
}

void CopiedValues::add_vlan(const Network& part, Metadata& metadata) {
  const auto place = vlan_place_of(metadata_of(part));
  if (!place) return;
  const std::string* const site = find_value(metadata, site_key);
  const VlanPlace target{site != nullptr ? *site : "", place->vid};
  const std::string name = vlan_name_of_model(decision_.plan, part, *place);
  const auto [known, is_new] = repeated_vlans_.try_emplace(*place, false);
  if (is_new && !target.group.empty() && target.group != layout_.site)
    known->second = may_repeat(*place, name, target, part.prefix.base.family);
  if (!known->second || find_value(metadata, vlan_group_key) != nullptr) {
    lost_vlans_.insert(*place);
    return;
  }
  metadata.emplace(vlan_key, std::to_string(target.vid));
  // Naming it through its network needs no grant for VLANs, and an undo takes the name back.
  const Vlan* const existing = decision_.plan.catalog().vlan(target);
  if (!name.empty() && (existing == nullptr || !is_permanent(*existing) || existing->name == name))
    metadata.emplace(vlan_name_key, name);
}

Metadata CopiedValues::of_reservation(const Reservation& reservation, bool is_resized) {
  review_text("reason", reservation.reason);
  Metadata metadata;
  for (const auto& [key, value] : reservation.metadata)
    if (key == "prefix_length" ? !is_resized : takes(key, value)) metadata.emplace(key, value);
  return metadata;
}

void CopiedValues::warn() const {
  if (!lost_vlans_.empty()) {
    std::vector<std::string> names;
    names.reserve(lost_vlans_.size());
    for (const VlanPlace& place : lost_vlans_) names.push_back(to_string(place));
    decision_.warn(fmt::format(
        "The copy has no VLAN where the model has {}. Only a VLAN of the model's site is repeated, "
        "and only in another site where its number is free. Give the copy a site of its own, or "
        "set a VLAN where one is needed.",
        shortened_list(names)));
  }
  std::vector<std::string> sentences;
  if (!omitted_keys_.empty())
    sentences.push_back(
        fmt::format("This metadata was not copied: {}.", shortened_set(omitted_keys_)));
  if (!replaced_keys_.empty())
    sentences.push_back(fmt::format("The new parent's values replace the model's: {}.",
                                    shortened_set(replaced_keys_)));
  if (!doubtful_entries_.empty())
    sentences.push_back(fmt::format("Check these copied values, which may fit only the model: {}.",
                                    shortened_set(doubtful_entries_)));
  if (!sentences.empty()) decision_.warn(fmt::format("{}", fmt::join(sentences, " ")));
}

}  // namespace ipam
