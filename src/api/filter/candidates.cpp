#include "api/filter/candidates.hpp"

#include <algorithm>
#include <bit>

#include "ipam/index/superseded.hpp"

namespace api {
namespace {

// The networks and their contents that one step gathers, which takes about a millisecond.
constexpr std::size_t gather_visits_max = 4000;
constexpr std::uint64_t ids_per_gathered_block = 64;
// Beyond this (about 12 MB), the gathering stops and the walk visits every id.
constexpr std::size_t gathered_blocks_max = 200'000;

template <class Stored>
std::uint64_t next_superseded(const ipam::StateMachine& state, std::uint64_t from) {
  const auto& versions = state.superseded()->versions<Stored>().by_id;
  const auto it = versions.lower_bound({decltype(Stored::id)(from), 0});
  return it != versions.end() ? it->second.id.value() : ipam::number_max;
}

bool has_one_of(const ipam::Network& network, const std::vector<ipam::Term>& terms) {
  bool is_found = false;
  ipam::for_each_term_of(network, [&](ipam::Term term) {
    for (const ipam::Term one : {term, term.in_vrf(network.vrf)})
      is_found = is_found || std::ranges::find(terms, one.hash(), &ipam::Term::hash) != terms.end();
  });
  return is_found;
}

// Whether the network has one of the terms in a version that an open view sees.
bool had_one_of(const ipam::StateMachine& state, ipam::NetworkId id,
                const std::vector<ipam::Term>& terms) {
  const auto& versions = state.superseded()->versions<ipam::NetworkVersion>().by_id;
  for (auto it = versions.lower_bound({id, 0}); it != versions.end() && it->second.id == id; ++it)
    if (has_one_of(it->second, terms)) return true;
  return false;
}

// Appends the terms of the objects that match this value. Returns false if no index finds them.
bool add_terms(const Condition& condition, const FilterValue& value,
               std::vector<ipam::Term>& terms) {
  if (condition.field == object_fields::vlan) {
    const auto* const place = std::get_if<ipam::VlanPlace>(&value);
    if (place != nullptr) terms.push_back(ipam::Term::link(*place));
    return place != nullptr || std::holds_alternative<Nothing>(value);
  }
  if (std::holds_alternative<Nothing>(value)) return true;
  const auto* const vid = std::get_if<std::uint64_t>(&value);
  if (condition.field == object_fields::vid && condition.comparison == Comparison::equal &&
      vid != nullptr && *vid <= ipam::vid_max) {
    terms.push_back(*ipam::Term::metadata(ipam::vlan_key, std::to_string(*vid)));
    terms.push_back(ipam::Term::padded_vid(static_cast<std::uint32_t>(*vid)));
    return true;
  }
  const auto* const text = std::get_if<std::string>(&value);
  if (text == nullptr || text->empty()) return false;
  const bool is_exact = condition.comparison == Comparison::equal ||
                        condition.comparison == Comparison::same_mac ||
                        condition.comparison == Comparison::same_vid;
  std::optional<ipam::Term> term;
  if (condition.field == object_fields::owner && condition.comparison == Comparison::starts) {
    // A prefix is found by its complete segments.
    const std::vector<ipam::Term> prefixes = ipam::Term::owner_prefixes(*text);
    if (!prefixes.empty()) term = prefixes.back();
  } else if (!is_exact) {
    return false;
  } else if (condition.field == object_fields::owner) {
    term = ipam::Term::owner(*text);
  } else if (condition.field == object_fields::tags) {
    term = ipam::Term::tag(*text);
  } else if (condition.field == object_fields::metadata ||
             condition.field == object_fields::inherited) {
    term = ipam::Term::metadata(condition.key, *text);
  }
  if (!term) return false;
  terms.push_back(*term);
  if (condition.comparison == Comparison::same_vid)
    if (const auto own = ipam::parse_vid(*text)) terms.push_back(ipam::Term::padded_vid(*own));
  return true;
}

// Returns the terms of the networks in the VRFs that the caller and the filter allow, or nothing if
// these are not few.
std::vector<ipam::Term> vrf_terms(const Filter& filter, std::span<const ipam::VrfId> allowed) {
  std::vector<ipam::VrfId> vrfs(allowed.begin(), allowed.end());
  for (const Condition& one : filter.conditions()) {
    if (one.field != object_fields::vrf_id || one.comparison != Comparison::equal || one.is_negated)
      continue;
    vrfs.clear();
    // No network has the VRF 0, which stands for one that does not exist.
    for (const FilterValue& value : one.any_of) {
      const auto* const number = std::get_if<std::uint64_t>(&value);
      const ipam::VrfId id(number != nullptr ? *number : 0);
      const bool is_allowed = allowed.empty() || std::ranges::binary_search(allowed, id);
      vrfs.push_back(is_allowed ? id : ipam::VrfId());
    }
  }
  std::vector<ipam::Term> terms;
  if (vrfs.size() <= ipam::searched_vrfs_max)
    for (const ipam::VrfId vrf : vrfs) terms.push_back(ipam::Term::any_network().in_vrf(vrf));
  return terms;
}

}  // namespace

Candidates::Candidates(ipam::Table table, const Filter& filter, std::span<const ipam::VrfId> vrfs)
    : table_(table) {
  const bool is_in_network = table != ipam::Table::networks;
  constexpr Group::Stage gathering = Group::Stage::gathering;
  for (const Condition& condition : filter.conditions()) {
    std::vector<ipam::Term> terms;
    const auto is_indexed = [&](const FilterValue& one) {
      return add_terms(condition, one, terms);
    };
    if (condition.is_negated || !std::ranges::all_of(condition.any_of, is_indexed)) continue;
    has_owner_ = has_owner_ || condition.field == object_fields::owner;
    if (is_in_network && condition.field == object_fields::inherited)
      groups_.push_back({terms, terms, {}, gathering});
    else if (is_in_network && object_fields::reads_network(condition.field))
      groups_.push_back({{}, terms, {}, gathering});
    else
      groups_.push_back({terms});
  }
  // Gathering a network would visit more allocations than most owners have.
  const std::vector<ipam::NetworkId> networks = filter.network_ids();
  if (is_in_network && !networks.empty() && !has_owner_)
    groups_.push_back({{}, {}, networks, gathering});
  const std::vector<ipam::Term> in_vrfs = vrf_terms(filter, vrfs);
  if (in_vrfs.empty()) return;
  // Gathering a whole VRF would only slow down the gathering for a narrower condition.
  if (!is_in_network)
    groups_.push_back({in_vrfs});
  else if (groups_.empty())
    groups_.push_back({{}, in_vrfs, {}, gathering});
}

void Candidates::gather(const ipam::StateMachine& state, const ipam::StateMachine& networks) {
  const auto open = std::ranges::count(groups_, Group::Stage::gathering, &Group::stage);
  for (Group& group : groups_)
    if (group.stage == Group::Stage::gathering)
      gather_group(group, state, networks, gather_visits_max / static_cast<std::size_t>(open));
}

void Candidates::gather_group(Group& group, const ipam::StateMachine& state,
                              const ipam::StateMachine& networks, std::size_t visits) const {
  const ipam::TermIndex& index = networks.catalog().terms(ipam::Table::networks);
  bool is_paused = false;
  const auto add = [&](const auto& object) {
    group.address = object.first.value;
    is_paused = visits == 0;
    if (is_paused) return false;
    --visits;
    const std::uint64_t id = object.id.value();
    group.blocks[id / ids_per_gathered_block] |= std::uint64_t{1} << id % ids_per_gathered_block;
    return true;
  };
  while (visits > 0) {
    --visits;
    std::uint64_t wanted = index.next(group.network_terms, group.network);
    for (const ipam::NetworkId id : group.network_ids)
      if (id.value() >= group.network) wanted = std::min(wanted, id.value());
    const ipam::NetworkId id(
        std::min(wanted, next_superseded<ipam::NetworkVersion>(state, group.network)));
    if (id.value() == ipam::number_max) {
      group.stage = Group::Stage::complete;
      return;
    }
    if (id.value() != group.network) group.address = 0;
    group.network = id.value();
    if (id.value() == wanted || had_one_of(state, id, group.network_terms)) {
      if (table_ == ipam::Table::allocations) state.visit_allocations_in(id, group.address, add);
      else state.visit_reservations_in(id, group.address, add);
    }
    if (is_paused) break;
    ++group.network;
    group.address = 0;
  }
  if (group.blocks.size() > gathered_blocks_max) group = {.stage = Group::Stage::abandoned};
}

std::uint64_t Candidates::next_gathered(const Group& group, std::uint64_t from) {
  const std::uint64_t first = from / ids_per_gathered_block;
  for (auto it = group.blocks.lower_bound(first); it != group.blocks.end(); ++it) {
    const std::uint64_t skipped = it->first == first ? from % ids_per_gathered_block : 0;
    if (const std::uint64_t bits = it->second >> skipped << skipped)
      return it->first * ids_per_gathered_block + static_cast<unsigned>(std::countr_zero(bits));
  }
  return ipam::number_max;
}

std::uint64_t Candidates::next(const ipam::StateMachine& state, std::uint64_t from) const {
  std::uint64_t id = from;
  for (const Group& group : groups_)
    if (group.stage == Group::Stage::complete && id < ipam::number_max)
      id = std::min(state.catalog().terms(table_).next(group.own_terms, id),
                    next_gathered(group, id));
  if (id == from) return id;
  if (table_ == ipam::Table::networks)
    return std::min(id, next_superseded<ipam::NetworkVersion>(state, from));
  return std::min(id, table_ == ipam::Table::allocations
                          ? next_superseded<ipam::Allocation>(state, from)
                          : next_superseded<ipam::Reservation>(state, from));
}

}  // namespace api
