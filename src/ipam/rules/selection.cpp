#include "ipam/rules/selection.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "ipam/rules/access/grant_check.hpp"

namespace ipam {
namespace {

// If more networks than this have the rarest term, a walk in address order is usually shorter.
constexpr std::uint64_t indexed_candidates_max = 10'000;

// Before this version, a selector compares `vlan` as a string, so "20" does not select "020".
constexpr CommandVersion selects_by_vid = 4;

// Returns the VID if this entry of a selector is compared as a number.
std::optional<std::uint32_t> selected_vid(const Metadata::value_type& entry,
                                          CommandVersion version) {
  if (version < selects_by_vid || entry.first != vlan_key) return std::nullopt;
  return parse_vid(entry.second);
}

std::optional<Term> rare_term(const TermIndex& index, const NetworkSelector& selector,
                              CommandVersion version) {
  std::optional<Term> rarest;
  std::uint64_t lowest = indexed_candidates_max;
  const auto consider = [&](const std::optional<Term>& term) {
    const std::uint64_t count = term ? index.count(*term, lowest) : UINT64_MAX;
    if (count > lowest) return;
    rarest = term;
    lowest = count;
  };
  for (const auto& entry : selector.metadata) {
    const auto vid = selected_vid(entry, version);
    if (!vid)
      consider(Term::metadata(entry.first, entry.second));
    else if (index.first(Term::padded_vid(*vid)) == 0)
      consider(Term::metadata(vlan_key, std::to_string(*vid)));
  }
  for (const std::string& tag : selector.tags) consider(Term::tag(tag));
  return rarest;
}

bool is_selected(const NetworkSelector& selector, const Network& network, CommandVersion version) {
  const auto has_entry = [&](const auto& entry) {
    const std::string* const value = find_value(metadata_of(network), entry.first);
    if (value == nullptr) return false;
    const auto vid = selected_vid(entry, version);
    return vid ? parse_vid(*value) == vid : *value == entry.second;
  };
  const auto has_tag = [&](const std::string& tag) {
    return std::ranges::find(network.tags, tag) != network.tags.end();
  };
  return (!selector.within || selector.within->contains(network.prefix)) &&
         (!selector.status || *selector.status == network.status()) &&
         (!selector.description || *selector.description == network.description) &&
         std::ranges::all_of(selector.metadata, has_entry) &&
         std::ranges::all_of(selector.tags, has_tag);
}

class NetworkChoice {
 public:
  NetworkChoice(Decision& decision, const NetworkSelector& selector, VrfId vrf, Role role,
                const std::function<bool(const NetworkState&)>& has_room)
      : decision_(decision), selector_(selector), vrf_(vrf), role_(role), has_room_(has_room) {}

  bool admits(VrfId vrf) const {
    return (!vrf_ || vrf == vrf_) &&
           (decision_.vrfs.empty() || std::ranges::binary_search(decision_.vrfs, vrf));
  }

  // Returns false if no network that comes after this one can be chosen.
  bool consider(const NetworkState& state) {
    const Network& network = state.network;
    decision_.plan.note_steps(1);
    if (best_ != nullptr &&
        std::tie(best_->network.prefix, best_->network.vrf) < std::tie(network.prefix, network.vrf))
      return false;
    if (!admits(network.vrf) || !is_selected(selector_, network, decision_.version)) return true;
    if (!has_role_in(decision_, role_, network)) {
      if (uncovered_ == nullptr || network.id < uncovered_->id) uncovered_ = &network;
      return true;
    }
    ++matches_;
    if (!has_room_(state)) return true;
    best_ = &state;
    return false;
  }

  const NetworkState* best() const { return best_; }
  // Returns the oldest network that matches but in which the caller lacks the role, or nullptr.
  const Network* uncovered() const { return uncovered_; }
  std::uint64_t matches() const { return matches_; }  // all of them, if none was chosen

 private:
  Decision& decision_;
  const NetworkSelector& selector_;
  const VrfId vrf_;
  const Role role_;
  const std::function<bool(const NetworkState&)>& has_room_;
  const NetworkState* best_ = nullptr;
  const Network* uncovered_ = nullptr;
  std::uint64_t matches_ = 0;
};

// Grants follow the site and the tenant of enclosing networks, so users expect a filter to do so.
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
  // The text is stored under an idempotency key, so the earlier versions must keep theirs.
  if (decision.version >= command_version_with_address_rules)
    for (const auto& [key, value] : selector.metadata)
      if (const auto kind = parse_label_kind(key))
        detail += letter_case_hint(decision, *kind, value);
  return {ErrorCode::network_not_found, std::move(detail)};
}

}  // namespace

base::Result<const NetworkState*, Error> select_network(
    Decision& decision, const NetworkSelector& selector, Role role, std::string_view wanted,
    const std::function<bool(const NetworkState&)>& has_room) {
  const AddressPlan& plan = decision.plan;
  const VrfState* const named = selector.vrf ? plan.vrf(*selector.vrf) : nullptr;
  if (selector.vrf && named == nullptr) return base::fail(vrf_not_found(*selector.vrf));
  NetworkChoice choice(decision, selector, named != nullptr ? named->vrf.id : VrfId(), role,
                       has_room);
  const TermIndex& index = plan.catalog().terms(Table::networks);
  if (const auto term = rare_term(index, selector, decision.version)) {
    index.visit(*term, 0, [&](std::uint64_t id) {
      choice.consider(*plan.network(NetworkId(id)));
      return true;
    });
  } else {
    const auto consider = [&](const NetworkState& state) { return choice.consider(state); };
    for (const auto& [id, vrf] : plan.vrfs()) {
      if (!choice.admits(id)) continue;
      vrf.tree.visit_within(selector.within.value_or(Prefix{{Family::ipv4, 0}, 0}), consider);
      if (!selector.within) vrf.tree.visit_within({{Family::ipv6, 0}, 0}, consider);
    }
  }
  if (choice.best() != nullptr) return choice.best();
  if (choice.matches() == 0 && choice.uncovered() != nullptr)
    return base::fail(no_covered_match(decision, selector, role, *choice.uncovered()));
  if (choice.matches() == 0) return base::fail(no_match(decision, selector));
  return base::fail(Error{
      ErrorCode::network_full,
      choice.matches() == 1
          ? fmt::format("the only network that matches the filter has no room for {}", wanted)
          : fmt::format("none of the {} networks that match the filter has room for {}",
                        choice.matches(), wanted)});
}

}  // namespace ipam
