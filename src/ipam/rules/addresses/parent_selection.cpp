// Implements select_parent() of selection.hpp.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/rules/access/grant_check.hpp"
#include "ipam/rules/addresses/full_networks.hpp"
#include "ipam/rules/addresses/selection.hpp"
#include "ipam/rules/networks/tenants.hpp"

namespace ipam {

bool is_lan(const NetworkState& state) {
  const Network& network = state.network;
  const auto is_pool = [](const auto& entry) { return is_dhcp_pool(*entry.second); };
  const std::string* const vlan = find_value(metadata_of(network), vlan_key);
  return network.status() != NetworkStatus::container &&
         (network.gateway() || (vlan != nullptr && !vlan->empty()) ||
          (state.withheld && std::ranges::any_of(state.withheld->reservations, is_pool)));
}

namespace {

bool is_in_use(const Decision& decision, const NetworkState& state) {
  return is_lan(state) || (decision.rules.lans_are_never_divided && !state.allocations.empty() &&
                           state.network.status() != NetworkStatus::container);
}

// Tells the blocks that a filter matches from LANs, and from the subnets that were created in them.
class ParentRanking {
 public:
  ParentRanking(Decision& decision, const CarveNetworks& command)
      : decision_(decision), selector_(*command.where), tenant_(tenant_in(command.metadata)) {}

  ParentRank rank(const NetworkState& match) {
    const Network& outer = outermost(match.network);
    const bool is_nested = &outer != &match.network;
    const bool is_leaf =
        match.network.status() != NetworkStatus::container && match.children_count == 0;
    if (is_nested && (is_leaf || has_other_tenant(match.network, outer))) return ParentRank::never;
    if (decision_.rules.lans_are_never_divided && is_in_use(decision_, match))
      return ParentRank::never;
    if (decision_.rules.choices_spare_lans) {
      if (is_lan(match)) return is_leaf ? ParentRank::never : ParentRank::last_resort;
      const bool spares_hosts =
          is_leaf || (decision_.rules.choices_spare_hosts &&
                      match.network.status() != NetworkStatus::container);
      if ((spares_hosts && !match.allocations.empty()) ||
          (is_leaf && matches_container_beside(match.network)))
        return ParentRank::last_resort;
    }
    return is_nested ? ParentRank::nested : ParentRank::outermost;
  }

 private:
  using Space = std::pair<VrfId, Family>;

  // Returns the outermost match that the caller may use around this one, which may be itself.
  const Network& outermost(const Network& match) {
    if (last_ != nullptr && last_->vrf == match.vrf && last_->prefix.contains(match.prefix))
      return *last_;
    last_ = &match;
    tree_of(match).for_each_containing(match.prefix, [this](const NetworkState& around) {
      if (around.network.prefix.length < last_->prefix.length &&
          is_selected(selector_, around.network, decision_.version) &&
          has_role_in(decision_, Role::editor, around.network))
        last_ = &around.network;
    });
    return *last_;
  }

  bool has_other_tenant(const Network& match, const Network& outer) const {
    const std::string_view tenant = nearest_tenant(match);
    return tenant != tenant_ && tenant != nearest_tenant(outer);
  }

  // A container of another VRF or family is no substitute for the network.
  bool matches_container_beside(const Network& network) {
    const auto space_of = [](const Network& one) { return Space(one.vrf, one.prefix.base.family); };
    const auto is_container = [&](const NetworkState& match) {
      return match.network.status() == NetworkStatus::container &&
             space_of(match.network) == space_of(network);
    };
    const auto [known, is_new] = has_container_.try_emplace(space_of(network));
    if (is_new) known->second = has_match(decision_, selector_, Role::editor, is_container);
    return known->second;
  }

  const PrefixTree<NetworkState>& tree_of(const Network& network) const {
    return decision_.plan.vrf(network.vrf)->tree;
  }

  std::string_view nearest_tenant(const Network& network) const {
    std::string_view tenant;
    tree_of(network).for_each_containing(network.prefix, [&tenant](const NetworkState& around) {
      if (const auto own = tenant_in(metadata_of(around.network)); !own.empty()) tenant = own;
    });
    return tenant;
  }

  Decision& decision_;
  const NetworkSelector& selector_;
  const std::string_view tenant_;
  const Network* last_ = nullptr;  // Consecutive matches usually lie in the same block.
  std::map<Space, bool> has_container_;
};

// Returns true if an earlier operation of the transaction found no room at this rank.
bool is_rank_full(const Decision& decision, const CarveNetworks& command, ParentRank rank) {
  return decision.earlier_choices != nullptr &&
         std::ranges::any_of(*decision.earlier_choices, [&](const EarlierChoice& one) {
           return one.room.rank > rank && one.room.count == command.count &&
                  one.room.prefix_length == command.prefix_length && one.selector == *command.where;
         });
}

void note_chosen_parent(Decision& decision, const NetworkState& parent, ParentRank rank,
                        const std::string& wanted) {
  if (rank == ParentRank::nested)
    decision.warn(fmt::format(
        "No outermost network that matches the filter can provide {}, so the nested network {} "
        "was chosen. Check that it is meant to be divided.",
        wanted, name_in_alert(decision, parent.network)));
  if (rank != ParentRank::last_resort) return;
  decision.warn(fmt::format(
      "No container that matches the filter has room for {}, so {} was chosen, which may be a "
      "LAN. If it is meant to be divided, give it the status container.",
      wanted, name_in_alert(decision, parent.network)));
  // Its first subnet can improve its rank, which the earlier searches do not know.
  if (parent.children_count == 0 && decision.earlier_choices != nullptr)
    decision.earlier_choices->clear();
}

// Collects what an error says about the matches that were not chosen.
struct PassedParents {
  const NetworkState* with_room = nullptr;
  const NetworkState* lan = nullptr;
  const NetworkState* last_tried = nullptr;  // It fills last, so its alert is the one that matters.
  bool are_all_lans = true;
  bool is_any_larger = false;

  void explain(const Decision& decision, std::string& detail) const {
    const bool spares_lans = decision.rules.choices_spare_lans;
    if (spares_lans && are_all_lans && lan != nullptr)
      detail = fmt::format("only LANs match the filter, such as {}, and a network with {}a "
                           "gateway, a VLAN or a DHCP pool is not divided automatically: add a "
                           "container that matches, or name the parent instead of a filter",
                           name_in_alert(decision, lan->network),
                           decision.rules.lans_are_never_divided ? "hosts, " : "");
    else if (with_room != nullptr)
      detail += fmt::format(", except {} such as {}: add a network that matches, or name the "
                            "parent instead of a filter",
                            spares_lans && is_in_use(decision, *with_room) ? "LANs"
                                                                           : "assigned subnets",
                            name_in_alert(decision, with_room->network));
    else if (!is_any_larger)
      detail += ", because a subnet must be smaller than its parent: request a longer prefix, or "
                "add a larger network that matches";
    if (last_tried != nullptr) detail += alert_advice(decision, *last_tried);
  }
};

}  // namespace

std::expected<const NetworkState*, Error> select_parent(
    Decision& decision, const CarveNetworks& command,
    const std::function<bool(const NetworkState&)>& has_room) {
  WantedRoom room{.count = command.count, .prefix_length = command.prefix_length};
  const std::string wanted = fmt::format("{} x /{}", command.count, command.prefix_length);
  if (!decision.rules.subnets_have_holders)
    return select_network(decision, *command.where, Role::editor, room, wanted, has_room);

  const ParentRank worst =
      decision.rules.choices_spare_lans ? ParentRank::last_resort : ParentRank::nested;
  ParentRanking ranking(decision, command);
  PassedParents passed;
  const auto fits = [&](const NetworkState& match) {
    const bool may_divide = ranking.rank(match) <= room.rank;
    if (may_divide && match.network.prefix.length < command.prefix_length &&
        (room.rank == ParentRank::outermost || passed.last_tried == nullptr))
      passed.last_tried = &match;
    if (room.rank == worst) {
      passed.is_any_larger |= match.network.prefix.length < command.prefix_length;
      passed.are_all_lans = passed.are_all_lans && !may_divide && is_in_use(decision, match);
      if (passed.are_all_lans && passed.lan == nullptr) passed.lan = &match;
      if (!may_divide && passed.with_room == nullptr && has_room(match)) passed.with_room = &match;
    }
    return may_divide && has_room(match);
  };
  Error error{ErrorCode::network_full, {}};
  for (const auto rank : {ParentRank::outermost, ParentRank::nested, ParentRank::last_resort}) {
    if (rank > worst || is_rank_full(decision, command, rank)) continue;
    room.rank = rank;
    if (rank != ParentRank::outermost) room.tenant = tenant_in(command.metadata);
    auto chosen = select_network(decision, *command.where, Role::editor, room, wanted, fits);
    if (chosen) note_chosen_parent(decision, **chosen, ranking.rank(**chosen), wanted);
    if (chosen || chosen.error().code != ErrorCode::network_full) return chosen;
    error = chosen.error();
  }
  passed.explain(decision, error.detail);
  return std::unexpected(std::move(error));
}

}  // namespace ipam
