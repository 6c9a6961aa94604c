#include "ipam/rules/networks/nesting.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <string>
#include <vector>

#include "base/try.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/rules/addresses/selection.hpp"
#include "ipam/rules/networks/tenants.hpp"

namespace ipam {
namespace {

std::size_t pool_count_in(const NetworkState& state, const Prefix& prefix) {
  if (!state.withheld) return 0;
  const auto& reservations = state.withheld->reservations;
  return static_cast<std::size_t>(std::count_if(
      reservations.lower_bound(prefix.base.value), reservations.upper_bound(prefix.last().value),
      [](const auto& entry) { return is_dhcp_pool(*entry.second); }));
}

bool has_hosts_or_pools(const NetworkState& state) {
  return has_hosts_or_pools_in(state, state.network.prefix);
}

// A supernet with a stray gateway or VLAN is not in use once it has subnets.
bool is_live_network(const NetworkState& state) {
  return state.network.status() != NetworkStatus::container &&
         (has_hosts_or_pools(state) || (state.children_count == 0 && is_lan(state)));
}

// Returns the VID without leading zeros, or an empty string if the network has none.
std::string vid_text_of(const Network& network) {
  const std::string* const text = find_value(metadata_of(network), vlan_key);
  if (text == nullptr) return "";
  const auto vid = parse_vid(*text);
  return vid ? std::to_string(*vid) : *text;
}

// The outer network of a pair, with what it has apart from its own fields.
struct OuterSide {
  const Network& network;
  bool is_lan = false;
  std::string_view tenant = {};  // It may be inherited.
};

OuterSide outer_side_of(const AddressPlan& plan, const Network& network,
                        const NetworkState* state) {
  if (network.status() == NetworkStatus::container) return {network};
  std::string_view tenant = tenant_in(metadata_of(network));
  const NetworkState* const parent =
      tenant.empty() ? plan.parent_of(network.vrf, network.prefix) : nullptr;
  if (parent != nullptr) tenant = effective_tenant(plan, parent->network);
  const bool has_pool = state != nullptr && pool_count_in(*state, state->network.prefix) > 0;
  return {network, network.gateway() || !vid_text_of(network).empty() || has_pool, tenant};
}

struct Contradiction {
  bool in_tenant = false;
  bool in_gateway = false;
  bool in_vid = false;

  explicit operator bool() const { return in_tenant || in_gateway || in_vid; }
};

Contradiction contradiction_of(const OuterSide& outer, const Network& inner) {
  const std::string_view tenant = tenant_in(metadata_of(inner));
  Contradiction found{.in_tenant =
                          !tenant.empty() && !outer.tenant.empty() && tenant != outer.tenant};
  if (!outer.is_lan) return found;
  const std::string vid = vid_text_of(inner);
  found.in_gateway = inner.gateway() && inner.gateway() != outer.network.gateway();
  found.in_vid = !vid.empty() && vid != vid_text_of(outer.network);
  return found;
}

// Returns the first network inside `outer` that contradicts it and that `counts` accepts.
const NetworkState* contradicted_inside(const AddressPlan& plan, const OuterSide& outer,
                                        const auto& counts) {
  if (!outer.is_lan && outer.tenant.empty()) return nullptr;
  const NetworkState* found = nullptr;
  // A container's space is meant for others, so the outer tenant does not reach into it.
  const OuterSide without_tenant{outer.network, outer.is_lan};
  const Network* container = nullptr;
  const auto visit = [&](const NetworkState& inner) {
    if (container != nullptr && !container->prefix.contains(inner.network.prefix))
      container = nullptr;
    if (container == nullptr && inner.network.status() == NetworkStatus::container)
      container = &inner.network;
    if (counts(inner) &&
        contradiction_of(container != nullptr ? without_tenant : outer, inner.network) &&
        is_live_network(inner))
      found = &inner;
    return found == nullptr;
  };
  plan.vrf(outer.network.vrf)->tree.visit_within(outer.network.prefix, visit);
  return found;
}

// Returns a string such as "10.0.0.0/24 of tenant Acme (gateway 10.0.0.1, no VLAN)". A caller who
// is limited to VRFs must not learn the name of a VLAN.
std::string with_differences(const Network& network, std::string_view tenant,
                             const Contradiction& contradiction) {
  std::vector<std::string> values;
  if (const auto gateway = network.gateway(); contradiction.in_gateway)
    values.push_back(gateway ? "gateway " + to_string(*gateway) : "no gateway");
  if (const std::string vid = vid_text_of(network); contradiction.in_vid)
    values.push_back(vid.empty() ? "no VLAN" : fmt::format("VLAN {:.20}", vid));
  std::string text = to_string(network.prefix);
  if (contradiction.in_tenant)
    text += fmt::format("{} of tenant {:.100}",
                        tenant_in(metadata_of(network)).empty() ? " in a network" : "", tenant);
  return values.empty() ? text : fmt::format("{} ({})", text, fmt::join(values, ", "));
}

// Compares one changed network with its parent, and with the networks that it newly covers.
class NestingCheck {
 public:
  NestingCheck(AddressPlan& plan, const Network& network, const NetworkState* before)
      : plan_(plan),
        network_(network),
        before_(before),
        parent_(plan.parent_of(network.vrf, network.prefix)) {
    if (parent_ == nullptr) return;
    const auto& hosts = parent_->allocations;
    const U128 last = network.prefix.last().value;
    for (auto host = hosts.lower_bound(network.prefix.base.value);
         host != hosts.end() && PackedAllocation(*host).first_value() <= last; ++host)
      ++passing_hosts_;
    passing_pools_ = pool_count_in(*parent_, network.prefix);
  }

  Checked refusal() {
    if (parent_ != nullptr && (before_ == nullptr || takes_over()) && is_live_network(*parent_)) {
      const OuterSide outer = outer_side_of(plan_, parent_->network, parent_);
      if (contradiction_of(outer, network_))
        return std::unexpected(refused(outer, network_, *parent_));
    }
    const NetworkState* const inner =
        contradicted_inside(plan_, as_outer_, [this](const NetworkState& one) {
          plan_.note_steps(1);
          return is_newly_covered(one.network);
        });
    if (inner == nullptr) return {};
    return std::unexpected(refused(as_outer_, inner->network, *inner));
  }

  // Returns an empty string if the nesting is ordinary.
  std::string warning() {
    std::vector<std::string> effects;
    const bool is_in_lan = parent_ != nullptr && (before_ == nullptr || takes_over()) &&
                           is_lan(*parent_) && is_live_network(*parent_);
    if (is_in_lan) effects.push_back("lies inside the LAN " + to_string(parent_->network.prefix));
    if (takes_over())
      effects.push_back(fmt::format("takes over {} from {}", passing_contents(),
                                    is_in_lan ? "it" : to_string(parent_->network.prefix)));
    if (std::string subnets = new_subnets(); !subnets.empty())
      effects.push_back(std::move(subnets));
    if (effects.empty()) return "";
    return fmt::format("{} {}.{}{}", to_string(network_.prefix), fmt::join(effects, ", and "),
                       missing_gateway(), hosts_at_edges());
  }

 private:
  static constexpr std::size_t named_subnets_max = 5;  // This keeps the response's header short.

  bool takes_over() const { return passing_hosts_ + passing_pools_ > 0; }

  bool is_newly_covered(const Network& inner) const {
    return before_ == nullptr || !before_->network.prefix.contains(inner.prefix);
  }

  std::string passing_contents() const {
    std::vector<std::string> parts;
    if (passing_hosts_ > 0)
      parts.push_back(fmt::format("{} host{}", passing_hosts_, passing_hosts_ == 1 ? "" : "s"));
    if (passing_pools_ > 0)
      parts.push_back(
          fmt::format("{} DHCP pool{}", passing_pools_, passing_pools_ == 1 ? "" : "s"));
    return fmt::format("{}", fmt::join(parts, " and "));
  }

  // `other` is the existing one of the two. released_text.cpp recognizes the last advice.
  Error refused(const OuterSide& outer, const Network& inner, const NetworkState& other) const {
    const Contradiction contradiction = contradiction_of(outer, inner);
    const std::string outer_text = with_differences(outer.network, outer.tenant, contradiction);
    const std::string inner_text =
        with_differences(inner, tenant_in(metadata_of(inner)), contradiction);
    const bool is_inside = &other == parent_;
    std::string_view use = has_hosts_or_pools(other) ? "has a DHCP pool" : "is a LAN";
    if (!other.allocations.empty()) use = "has hosts";
    std::string text =
        fmt::format("nothing was changed, because {} would {} {}, which {}",
                    is_inside ? inner_text : outer_text, is_inside ? "lie inside" : "cover",
                    is_inside ? outer_text : inner_text, use);
    if (takes_over())
      text += fmt::format(", and take over {} from {}", passing_contents(),
                          is_inside ? "it" : to_string(parent_->network.prefix));
    std::string_view value = contradiction.in_gateway ? "gateway" : "VLAN";
    if (contradiction.in_tenant) value = "tenant";
    return {ErrorCode::network_in_the_way,
            fmt::format("{}. Correct the CIDR or the {}{}; to nest them anyway, set force: true",
                        text, value, further_advice(other))};
  }

  std::string further_advice(const NetworkState& other) const {
    if (&other == parent_)
      return has_hosts_or_pools(other) ? ""
                                       : fmt::format(", or give {} the status container",
                                                     to_string(other.network.prefix));
    std::string advice;
    if (!takes_over() && (before_ == nullptr || !has_hosts_or_pools(*before_)))
      advice = ", or also set the status container";
    if (before_ != nullptr && can_be_merged(before_->network, other.network))
      advice += fmt::format(", or join the two with `ipam network merge {} {}`",
                            to_string(before_->network.id), to_string(other.network.id));
    return advice;
  }

  bool can_be_merged(const Network& grown, const Network& covered) const {
    const int half = network_.prefix.length + 1;
    const std::string_view tenant = tenant_in(metadata_of(covered));
    return grown.prefix.length == half && covered.prefix.length == half &&
           grown.status() == covered.status() &&
           (tenant.empty() || tenant == tenant_in(metadata_of(grown)));
  }

  // A block may cover other networks, but a LAN or a network with hosts rarely should.
  std::string new_subnets() {
    const bool has_hosts = passing_hosts_ > 0 || (before_ && !before_->allocations.empty());
    if (network_.status() == NetworkStatus::container || !(as_outer_.is_lan || has_hosts))
      return "";
    std::vector<std::string> names;
    std::size_t count = 0;
    plan_.vrf(network_.vrf)->tree.for_each_child_of(network_.prefix, [&](const NetworkState& one) {
      plan_.note_steps(1);
      if (is_newly_covered(one.network) && ++count <= named_subnets_max)
        names.push_back(to_string(one.network.prefix));
    });
    if (count == 0) return "";
    const std::size_t more = count - names.size();
    return fmt::format("makes {}{} its subnet{}, although it {}", fmt::join(names, ", "),
                       more > 0 ? fmt::format(" and {} more", more) : "", count == 1 ? "" : "s",
                       has_hosts ? "has hosts" : "is a LAN");
  }

  std::string missing_gateway() const {
    const bool is_lost = takes_over() && parent_->network.gateway() && !network_.gateway();
    return is_lost ? " It has no gateway." : "";
  }

  std::string hosts_at_edges() const {
    if (passing_hosts_ == 0) return "";
    const UsableRange usable = usable_range(network_.prefix, network_.is_pool());
    std::string text;
    for (const Address& edge : {network_.prefix.base, network_.prefix.last()})
      if ((edge < usable.first || usable.last < edge) &&
          parent_->first_allocation_in(edge.value, edge.value))
        text += fmt::format(" The host {} has its {} address.", to_string(edge),
                            edge < usable.first ? "network" : "broadcast");
    return text;
  }

  AddressPlan& plan_;
  const Network& network_;
  const NetworkState* const before_;
  const NetworkState* const parent_;
  const OuterSide as_outer_ = outer_side_of(plan_, network_, before_);
  std::size_t passing_hosts_ = 0;
  std::size_t passing_pools_ = 0;
};

}  // namespace

Checked check_nesting(Decision& decision, const Network& network, const NetworkState* before,
                      Nesting nesting) {
  // An import has warnings of its own (rules/imports/divided_lans.hpp).
  if (!decision.rules.nesting_is_decided || decision.is_importing) return {};
  NestingCheck check(decision.plan, network, before);
  if (nesting == Nesting::checked) TRY_VOID(check.refusal());
  if (std::string text = check.warning(); !text.empty())
    decision.warn({std::move(text), nested_network_reason});
  return {};
}

const Network* contradicted_lan_in(const AddressPlan& plan, const Network& network) {
  const NetworkState* const found =
      contradicted_inside(plan, outer_side_of(plan, network, nullptr),
                          [](const NetworkState& one) { return is_lan(one); });
  return found != nullptr ? &found->network : nullptr;
}

void inherit_labels_of_hosts(const NetworkState& parent, const Prefix& subnet, Metadata& metadata) {
  // The warning LOSES_LABEL covers a subnet whose metadata has no room.
  if (metadata.size() + 2 > metadata_entries_max || !has_hosts_or_pools_in(parent, subnet)) return;
  for (const std::string_view key : {site_key, tenant_key})
    if (const std::string* const value = find_value(metadata_of(parent.network), key))
      metadata.emplace(key, *value);
}

void drop_declined_labels(const Network& parent, Metadata& metadata) {
  for (const std::string_view key : {site_key, tenant_key})
    if (const std::string* const own = find_value(metadata, key);
        own != nullptr && own->empty() && find_value(metadata_of(parent), key) != nullptr)
      metadata.erase(std::string(key));
}

bool has_hosts_or_pools_in(const NetworkState& parent, const Prefix& prefix) {
  return parent.first_allocation_in(prefix.base.value, prefix.last().value) ||
         pool_count_in(parent, prefix) > 0;
}

}  // namespace ipam
