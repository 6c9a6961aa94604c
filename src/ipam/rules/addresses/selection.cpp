#include "ipam/rules/addresses/selection.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "base/try.hpp"
#include "ipam/model/versions.hpp"
#include "ipam/rules/access/covered_networks.hpp"
#include "ipam/rules/access/grant_check.hpp"

namespace ipam {
namespace {

// The maximum number of networks that command versions before selection_runs_in_order read from the
// term index. If more networks have the filter's rarest term, those versions walk all networks in
// address order.
constexpr std::uint64_t indexed_candidates_max = 10'000;
// The maximum number of distinct requests for which a transaction remembers where the search ended.
constexpr std::size_t earlier_choices_max = 64;
// The maximum number of subnets that are examined only to explain an error.
constexpr std::size_t explained_subnets_max = 1000;

constexpr NetworkRank first_rank{{{Family::ipv4, 0}, 0}, VrfId()};

// Returns the VID if this entry of a selector is a `vlan` condition that is compared as a number.
// Otherwise it returns nullopt.
std::optional<std::uint32_t> selected_vid(const Metadata::value_type& entry,
                                          CommandVersion version) {
  if (!rules_of(version).selection_runs_in_order || entry.first != vlan_key) return std::nullopt;
  return parse_vid(entry.second);
}

// Alternative terms for one condition of a selector. A matching network has at least one term from
// each TermChoice.
using TermChoice = std::vector<Term>;

std::vector<TermChoice> terms_of(const NetworkSelector& selector, CommandVersion version) {
  std::vector<TermChoice> terms;
  for (const auto& entry : selector.metadata) {
    if (const auto vid = selected_vid(entry, version))
      terms.push_back({*Term::metadata(vlan_key, std::to_string(*vid)), Term::padded_vid(*vid)});
    else if (const auto term = Term::metadata(entry.first, entry.second))
      terms.push_back({*term});
  }
  for (const std::string& tag : selector.tags) terms.push_back({Term::tag(tag)});
  return terms;
}

std::optional<Term> rare_term(const TermIndex& index, const std::vector<TermChoice>& terms) {
  std::optional<Term> rarest;
  std::uint64_t lowest = indexed_candidates_max;
  for (const TermChoice& choice : terms) {
    const std::uint64_t count = index.count(choice.front(), lowest);
    if (count > lowest) continue;
    rarest = choice.front();
    lowest = count;
  }
  return rarest;
}

class NetworkChoice {
 public:
  NetworkChoice(Decision& decision, const NetworkSelector& selector, VrfId vrf, Role role,
                const std::function<bool(const NetworkState&)>& has_room)
      : decision_(decision), selector_(selector), vrf_(vrf), role_(role), has_room_(has_room) {}

  // Searches with the algorithm of the command versions before selection_runs_in_order.
  void search_by_rarest_term() {
    const AddressPlan& plan = decision_.plan;
    const TermIndex& index = plan.catalog().terms(Table::networks);
    if (const auto term = rare_term(index, terms_)) {
      index.visit(*term, 0, [&](std::uint64_t id) {
        consider(*plan.network(NetworkId(id)));
        return true;
      });
      return;
    }
    const auto visit = [this](const NetworkState& state) { return consider(state); };
    for (const auto& [id, vrf] : plan.vrfs()) {
      if (!admits(id)) continue;
      vrf.tree.visit_within(selector_.within.value_or(first_rank.first), visit);
      if (!selector_.within) vrf.tree.visit_within({{Family::ipv6, 0}, 0}, visit);
    }
  }

  // Considers the networks from the rank `from` up to, but not including, `end`.
  void search(NetworkRank from, const std::optional<NetworkRank>& end) {
    end_ = end;
    if (selector_.within) from = std::max(from, NetworkRank{*selector_.within, VrfId()});
    const auto search_in = [&](VrfId vrf) {
      if (!admits(vrf) || decision_.plan.vrf(vrf) == nullptr) return;
      if (terms_.empty())
        walk_tree(vrf, from);
      else
        walk_terms(vrf, from);
    };
    const std::vector<VrfId>& own = decision_.vrfs;
    if (vrf_) {
      search_in(vrf_);
    } else if (!terms_.empty() && !searches_each_vrf()) {
      walk_terms(VrfId(), from);
    } else if (!own.empty()) {
      for (const VrfId vrf : own) search_in(vrf);
    } else {
      for (const auto& entry : decision_.plan.vrfs()) search_in(entry.first);
    }
  }

  const NetworkState* best() const { return best_; }
  // Returns a network that matches but in which the caller lacks the role, or nullptr.
  const Network* uncovered() const { return uncovered_; }
  // Returns the number of matching networks that the search has seen. This is the total only if no
  // network was chosen.
  std::uint64_t matches() const { return matches_; }

  // Returns the end of an error that names a subnet of a matching network, if the subnet lacks one
  // of the filter's keys. Otherwise, it returns an empty string.
  std::string unmatched_subnet_hint() const {
    std::string hint;
    std::size_t visits = 0;
    const auto goes_on = [&] { return hint.empty() && visits < explained_subnets_max; };
    const auto visit = [&](const NetworkState& subnet) {
      ++visits;
      for (const auto& entry : selector_.metadata)
        if (hint.empty() && find_value(metadata_of(subnet.network), entry.first) == nullptr)
          hint = fmt::format("; the subnet {0} does not match, because it has no {1} of its own. "
                             "Set its {1}, or name the subnet instead of a filter",
                             to_string(subnet.network.prefix), entry.first);
      return goes_on();
    };
    for (const Network* const parent : parents_) {
      const auto& tree = decision_.plan.vrf(parent->vrf)->tree;
      if (goes_on()) tree.visit_children_of(parent->prefix, parent->prefix.base, visit);
    }
    return hint;
  }

 private:
  bool admits(VrfId vrf) const {
    return (!vrf_ || vrf == vrf_) &&
           (decision_.vrfs.empty() || std::ranges::binary_search(decision_.vrfs, vrf));
  }

  // Returns true if each VRF is searched separately. A single search of all VRFs is cheaper, unless
  // the caller can use only some of the networks.
  bool searches_each_vrf() const {
    if (!decision_.vrfs.empty()) return decision_.vrfs.size() <= searched_vrfs_max;
    return decision_.permissions != nullptr && !decision_.permissions->edits_everything() &&
           decision_.plan.vrfs().size() <= searched_vrfs_max;
  }

  // Returns true if the search can stop at this network, because neither it nor any later network
  // can be chosen.
  bool is_beyond(const Network& network) const {
    return (end_ && rank_of(network) >= *end_) ||
           (best_ != nullptr && rank_of(best_->network) < rank_of(network)) ||
           (selector_.within && selector_.within->last() < network.prefix.base);
  }

  // Returns the rank at which the search in one VRF continues after this network, or nullopt if the
  // search is finished.
  std::optional<NetworkRank> rank_after(const Network& network) {
    if (&network == last_uncovered_) return next_covered_rank(decision_, role_, network);
    return NetworkRank{network.prefix, network.vrf + 1};
  }

  void walk_tree(VrfId vrf, const NetworkRank& first) {
    const PrefixTree<NetworkState>& tree = decision_.plan.vrf(vrf)->tree;
    for (std::optional<NetworkRank> next = first; next;) {
      const NetworkRank from = *std::exchange(next, std::nullopt);
      if (from.first.base.family == Family::ipv4) next = {{{Family::ipv6, 0}, 0}, VrfId()};
      decision_.plan.note_steps(1);
      tree.visit_from(from.first, [&](const NetworkState& state) {
        if (rank_of(state.network) < from) return true;
        const bool goes_on = !is_beyond(state.network) && consider(state);
        if (goes_on && &state.network != last_uncovered_) return true;
        next = goes_on ? rank_after(state.network) : std::nullopt;
        return false;
      });
    }
  }

  // Returns the first network, starting at the rank `from`, that has one of the terms, or nullptr.
  const NetworkState* first_with(const TermChoice& choice, VrfId vrf, const NetworkRank& from) {
    const NetworkState* first = nullptr;
    for (const Term term : choice) {
      const auto& ordered = decision_.plan.networks_in_order(vrf ? term.in_vrf(vrf) : term);
      const auto it = ordered.lower_bound(from);
      if (it != ordered.end() && (first == nullptr || ByNetworkRank()(*it, first))) first = *it;
    }
    return first;
  }

  // Visits the networks that satisfy every TermChoice, by intersecting their sorted lists of
  // networks. Each list in turn advances the position to its next network, until all lists agree on
  // one network. If `vrf` is 0, all VRFs are searched.
  void walk_terms(VrfId vrf, NetworkRank from) {
    std::size_t agreeing = 0;
    for (std::size_t i = 0;; i = (i + 1) % terms_.size()) {
      const NetworkState* const next = first_with(terms_[i], vrf, from);
      if (next == nullptr || is_beyond(next->network)) return;
      decision_.plan.note_steps(1);
      agreeing = rank_of(next->network) == from ? agreeing + 1 : 1;
      from = rank_of(next->network);
      if (agreeing < terms_.size()) continue;
      if (!consider(*next)) return;
      const auto after = vrf ? rank_after(next->network) : NetworkRank{from.first, from.second + 1};
      if (!after) return;
      from = *after;
      agreeing = 0;
    }
  }

  // Checks one network, and makes it the best choice if it qualifies. Returns false if the search
  // can stop because no later network can be chosen.
  bool consider(const NetworkState& state) {
    const Network& network = state.network;
    if (!decision_.rules.selection_runs_in_order || terms_.empty()) decision_.plan.note_steps(1);
    if (best_ != nullptr && rank_of(best_->network) < rank_of(network)) return false;
    if (!admits(network.vrf) || !is_selected(selector_, network, decision_.version)) return true;
    if (!has_role_in(decision_, role_, network)) {
      if (uncovered_ == nullptr || network.id < uncovered_->id) uncovered_ = &network;
      last_uncovered_ = &network;
      return true;
    }
    ++matches_;
    if (!has_room_(state)) {
      if (state.children_count > 0) parents_.push_back(&network);
      return true;
    }
    best_ = &state;
    return false;
  }

  Decision& decision_;
  const NetworkSelector& selector_;
  const VrfId vrf_;
  const Role role_;
  const std::function<bool(const NetworkState&)>& has_room_;
  const std::vector<TermChoice> terms_ = terms_of(selector_, decision_.version);
  std::optional<NetworkRank> end_;
  const NetworkState* best_ = nullptr;
  const Network* uncovered_ = nullptr;
  const Network* last_uncovered_ = nullptr;
  std::uint64_t matches_ = 0;
  std::vector<const Network*> parents_;  // They match and have subnets, but no room.
};

// Searches for a network, starting at the network that an earlier operation chose for the same
// request. The new choice is stored in `earlier`.
void search_after_earlier_choice(NetworkChoice& choice, EarlierChoices& earlier,
                                 EarlierChoice own) {
  const auto same = std::ranges::find_if(earlier, [&own](const EarlierChoice& one) {
    return one.role == own.role && one.room == own.room && one.selector == own.selector;
  });
  if (same != earlier.end()) {
    own.from = same->from;
    earlier.erase(same);
  }
  choice.search(own.from, std::nullopt);
  // If nothing was found, the skipped networks are searched too, because the error message counts
  // all matching networks.
  if (choice.best() == nullptr) return choice.search(first_rank, own.from);
  own.from = rank_of(choice.best()->network);
  // New subnets sort after their parent, and may match the filters of other requests. Move the
  // other searches back so that they resume at the parent or earlier.
  if (own.room.prefix_length != 0)
    for (EarlierChoice& other : earlier) other.from = std::min(other.from, own.from);
  if (earlier.size() == earlier_choices_max) earlier.erase(earlier.begin());
  earlier.push_back(std::move(own));
}

// Returns the error for a filter that matches only networks outside the caller's grants. A grant
// covers a subnet that inherits its site or tenant from an enclosing network, but a filter does not
// match such a subnet. The message points out this difference.
Error no_covered_match(const Decision& decision, const NetworkSelector& selector, Role role,
                       const Network& uncovered) {
  std::string reason = fmt::format(
      "you do not have the role {} in any network that matches the filter, such as {}{}",
      to_string(role), to_string(uncovered.prefix), in_vrf(decision.plan.vrf(uncovered.vrf)->vrf));
  for (const std::string_view key : {site_key, tenant_key})
    if (find_value(selector.metadata, key) != nullptr)
      return grant_refusal(decision, fmt::format("{}. The filter does not match a subnet that only "
                                                 "inherits its {} from an enclosing network",
                                                 reason, key));
  return grant_refusal(decision, reason);
}

Error no_match(const Decision& decision, const NetworkSelector& selector) {
  std::string detail =
      "no network matches the filter; check the spelling and the letter case of its values";
  // Add the hints only from command version 4 on. The message is stored under an idempotency key,
  // so it must not change for earlier versions.
  if (decision.rules.selection_suggests_labels)
    for (const auto& [key, value] : selector.metadata)
      if (const auto kind = parse_label_kind(key))
        detail += letter_case_hint(decision, *kind, value);
  return {ErrorCode::network_not_found, std::move(detail)};
}

// Returns an error if the matches in which the caller has the role lie in several VRFs.
Checked check_one_vrf(Decision& decision, const NetworkSelector& selector, Role role) {
  const auto& vrfs = decision.plan.vrfs();
  const auto was_checked = [&](const EarlierChoice& one) {
    return one.role == role && one.selector == selector;
  };
  if (!decision.rules.selection_needs_one_vrf || selector.vrf || vrfs.size() == 1 ||
      (decision.earlier_choices && std::ranges::any_of(*decision.earlier_choices, was_checked)))
    return {};
  std::vector<const Network*> found;
  const bool searches_each = vrfs.size() <= searched_vrfs_max;
  const std::function<bool(const NetworkState&)> note = [&](const NetworkState& match) {
    if (found.empty() || found.front()->vrf != match.network.vrf) found.push_back(&match.network);
    return searches_each || found.size() > 1;
  };
  const auto search_in = [&](VrfId vrf) {
    NetworkChoice(decision, selector, vrf, role, note).search(first_rank, std::nullopt);
  };
  if (!searches_each) search_in(VrfId());
  for (auto it = vrfs.begin(); searches_each && it != vrfs.end() && found.size() < 2; ++it)
    search_in(it->first);
  if (found.size() < 2) return {};
  const auto named = [&](const Network* network) {
    return fmt::format("{} in {}", to_string(network->prefix), vrfs.at(network->vrf).vrf.name);
  };
  return std::unexpected(
      Error{ErrorCode::invalid_argument,
            fmt::format("nothing was changed, because the filter matches networks of several "
                        "VRFs, such as {} and {}: add vrf to the filter",
                        named(found[0]), named(found[1]))});
}

}  // namespace

bool is_selected(const NetworkSelector& selector, const Network& network, CommandVersion version) {
  const auto has_entry = [&](const auto& entry) {
    const std::string* const value = find_value(metadata_of(network), entry.first);
    if (value == nullptr) return false;
    const auto vid = selected_vid(entry, version);
    return vid ? parse_vid(*value) == vid : *value == entry.second;
  };
  const auto has_tag = [&](const std::string& tag) {
    return std::ranges::contains(network.tags, tag);
  };
  return (!selector.within || selector.within->contains(network.prefix)) &&
         (!selector.status || *selector.status == network.status()) &&
         (!selector.description || *selector.description == network.description) &&
         std::ranges::all_of(selector.metadata, has_entry) &&
         std::ranges::all_of(selector.tags, has_tag);
}

std::expected<const NetworkState*, Error> select_network(
    Decision& decision, const NetworkSelector& selector, Role role, const WantedRoom& room,
    std::string_view wanted, const std::function<bool(const NetworkState&)>& has_room) {
  const VrfState* const named = selector.vrf ? decision.plan.vrf(*selector.vrf) : nullptr;
  if (selector.vrf && named == nullptr) return std::unexpected(vrf_not_found(*selector.vrf));
  TRY_VOID(check_one_vrf(decision, selector, role));
  NetworkChoice choice(decision, selector, named != nullptr ? named->vrf.id : VrfId(), role,
                       has_room);
  if (!decision.rules.selection_runs_in_order)
    choice.search_by_rarest_term();
  else if (decision.earlier_choices == nullptr)
    choice.search(first_rank, std::nullopt);
  else
    search_after_earlier_choice(choice, *decision.earlier_choices,
                                {selector, role, room, first_rank});
  if (choice.best() != nullptr) return choice.best();
  if (choice.matches() == 0 && choice.uncovered() != nullptr)
    return std::unexpected(no_covered_match(decision, selector, role, *choice.uncovered()));
  if (choice.matches() == 0) return std::unexpected(no_match(decision, selector));
  std::string detail =
      choice.matches() == 1
          ? fmt::format("the only network that matches the filter has no room for {}", wanted)
          : fmt::format("none of the {} networks that match the filter has room for {}",
                        choice.matches(), wanted);
  if (decision.rules.selection_names_unmatched_subnets && room.prefix_length == 0)
    detail += choice.unmatched_subnet_hint();
  return std::unexpected(Error{ErrorCode::network_full, std::move(detail)});
}

bool has_match(Decision& decision, const NetworkSelector& selector, Role role,
               const std::function<bool(const NetworkState&)>& accepts) {
  const VrfState* const named = selector.vrf ? decision.plan.vrf(*selector.vrf) : nullptr;
  if (selector.vrf && named == nullptr) return false;
  NetworkChoice choice(decision, selector, named != nullptr ? named->vrf.id : VrfId(), role,
                       accepts);
  choice.search(first_rank, std::nullopt);
  return choice.best() != nullptr;
}

std::vector<const NetworkState*> selected_networks(Decision& decision,
                                                   const NetworkSelector& selector) {
  std::vector<const NetworkState*> all;
  const Permissions* const permissions = std::exchange(decision.permissions, nullptr);
  has_match(decision, selector, Role::viewer, [&all](const NetworkState& state) {
    all.push_back(&state);
    return false;
  });
  decision.permissions = permissions;
  return all;
}

}  // namespace ipam
