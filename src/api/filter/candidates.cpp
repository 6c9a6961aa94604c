#include "api/filter/candidates.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "api/filter/sieve.hpp"
#include "ipam/index/superseded.hpp"

namespace api {
namespace {

// The maximum number of networks, allocations and reservations that one step visits. Such a step
// takes about a millisecond.
constexpr std::size_t gather_visits_max = 4000;
constexpr std::uint64_t ids_per_gathered_block = 64;
// If the bitmap of gathered ids exceeds this many blocks (about 12 MB), the gathering is abandoned
// and the walk visits every id.
constexpr std::size_t gathered_blocks_max = 200'000;
// The sieve examines complete blocks. If another index narrows the walk, the sieve is used only
// once that index has yielded this many ids within the size of a block.
constexpr std::size_t dense_ids_min = 64;
// A wider average spacing of ids usually comes from one gap, such as that of a restore.
constexpr std::uint64_t id_spacing_max = 16;

// Estimates the id that an allocation would have if none had ever ended. A block has only active
// allocations, so it covers more ids as the installation ages.
std::uint64_t compacted_id(const ipam::StateMachine& state, std::uint64_t id) {
  const std::uint64_t active = std::max<std::uint64_t>(state.allocation_count(), 1);
  const std::uint64_t spacing = state.counters().next_allocation / active;
  return id / std::clamp<std::uint64_t>(spacing, 1, id_spacing_max);
}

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
      is_found = is_found || std::ranges::contains(terms, one.hash(), &ipam::Term::hash);
  });
  return is_found;
}

// Returns true if an old version of the network has one of the terms. Old versions are kept while a
// PinnedView is open.
bool had_one_of(const ipam::StateMachine& state, ipam::NetworkId id,
                const std::vector<ipam::Term>& terms) {
  const auto& versions = state.superseded()->versions<ipam::NetworkVersion>().by_id;
  for (auto it = versions.lower_bound({id, 0}); it != versions.end() && it->second.id == id; ++it)
    if (has_one_of(it->second, terms)) return true;
  return false;
}

// Appends the index terms that find the objects with this value. Returns false if the index cannot
// be used for the condition.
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
    // Search for the longest indexed prefix of the text. The index has only the owner prefixes that
    // end at a segment boundary.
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

// Returns the prefixes in an address condition. Every matching object overlaps at least one of
// them. The result is empty for other conditions.
std::vector<ipam::Prefix> overlapped_prefixes(const Condition& condition) {
  std::vector<ipam::Prefix> prefixes;
  if (condition.field == object_fields::addresses)
    for (const FilterValue& value : condition.any_of)
      prefixes.push_back(std::get<WantedAddresses>(value).prefix);
  return prefixes;
}

// Returns the index terms for a hostname condition. Every matching allocation has at least one of
// them. The result is empty if the index cannot be used. For example, wildcard names from the
// NetBox API are not stored as hostnames.
std::vector<ipam::Term> hostname_terms(const Condition& condition) {
  if (condition.comparison != Comparison::same_host) return {};
  std::vector<ipam::Term> terms;
  for (const FilterValue& value : condition.any_of) {
    const auto* const name = std::get_if<std::string>(&value);
    if (name == nullptr || name->empty() || name->starts_with('*')) return {};
    terms.push_back(ipam::HostnameLookup::term_of(*name));
  }
  return terms;
}

// Returns the VRFs that both the caller and the filter allow, or nothing if they allow all.
std::vector<ipam::VrfId> wanted_vrfs(const Filter& filter, std::span<const ipam::VrfId> allowed) {
  std::vector<ipam::VrfId> vrfs(allowed.begin(), allowed.end());
  for (const Condition& one : filter.conditions()) {
    if (one.field != object_fields::vrf_id || one.comparison != Comparison::equal || one.is_negated)
      continue;
    vrfs.clear();
    // A VRF that does not exist or is not allowed becomes the id 0, which matches no network.
    for (const FilterValue& value : one.any_of) {
      const auto* const number = std::get_if<std::uint64_t>(&value);
      const ipam::VrfId id(number != nullptr ? *number : 0);
      const bool is_allowed = allowed.empty() || std::ranges::binary_search(allowed, id);
      vrfs.push_back(is_allowed ? id : ipam::VrfId());
    }
  }
  return vrfs;
}

// Gathering such VRFs would visit more allocations than the walk could then skip.
bool hold_most_allocations(const ipam::StateMachine& state, std::span<const ipam::VrfId> vrfs) {
  std::size_t count = 0;
  for (const ipam::VrfId vrf : vrfs) count += state.allocation_count_in(vrf);
  return count > state.allocation_count() / 2;
}

}  // namespace

Candidates::Candidates(ipam::Table table, const Filter& filter, std::span<const ipam::VrfId> vrfs,
                       const Clue* clue)
    : table_(table) {
  const bool is_in_network = table != ipam::Table::networks;
  constexpr Group::Stage gathering = Group::Stage::gathering;
  std::vector<Clue> clues;
  if (clue != nullptr && table == ipam::Table::allocations) clues.push_back(*clue);
  for (const Condition& condition : filter.conditions())
    if (!use_indexes(condition) && table == ipam::Table::allocations)
      clues.push_back(Clue::of_condition(condition));
  if (Clue all = Clue::all_of(std::move(clues)); !all.is_empty())
    sieve_ = std::make_shared<Sieve>(std::move(all));
  // Gather the objects of the filter's networks, unless the filter also names an owner or a
  // hostname. The owner and hostname indexes usually yield fewer allocations.
  std::vector<ipam::NetworkId> networks = filter.network_ids();
  std::ranges::sort(networks);
  if (is_in_network && !networks.empty() && !has_owner_or_hostname())
    groups_.push_back({{}, {}, networks, gathering});
  const std::vector<ipam::VrfId> wanted = wanted_vrfs(filter, vrfs);
  if (wanted.empty() || wanted.size() > ipam::searched_vrfs_max) return;
  std::vector<ipam::Term> in_vrfs;
  in_vrfs.reserve(wanted.size());
  for (const ipam::VrfId vrf : wanted) in_vrfs.push_back(ipam::Term::any_network().in_vrf(vrf));
  // Gather all objects of the VRFs only if there is no narrower condition. This work would slow
  // down the gathering for a narrower condition.
  if (!is_in_network)
    groups_.push_back({in_vrfs});
  else if (!is_selective())
    groups_.push_back({.network_terms = in_vrfs, .stage = gathering, .vrfs = wanted});
}

bool Candidates::use_indexes(const Condition& condition) {
  const bool is_in_network = table_ != ipam::Table::networks;
  constexpr Group::Stage gathering = Group::Stage::gathering;
  if (!condition.is_required()) return false;
  if (auto prefixes = overlapped_prefixes(condition); !prefixes.empty())
    groups_.push_back({.stage = gathering, .prefixes = std::move(prefixes)});
  if (auto names = hostname_terms(condition); !names.empty()) {
    // Only allocations have hostnames. For other tables, an empty group is added, which matches
    // no id.
    if (table_ == ipam::Table::allocations) hostnames_ = std::move(names);
    else groups_.emplace_back();
    return true;
  }
  std::vector<ipam::Term> terms;
  const auto is_indexed = [&](const FilterValue& one) {
    return add_terms(condition, one, terms);
  };
  if (!std::ranges::all_of(condition.any_of, is_indexed)) return false;
  has_owner_ = has_owner_ || condition.field == object_fields::owner;
  if (is_in_network && condition.field == object_fields::inherited)
    groups_.push_back({terms, terms, {}, gathering});
  else if (is_in_network && object_fields::reads_network(condition.field))
    groups_.push_back({{}, terms, {}, gathering});
  else
    groups_.push_back({terms});
  return true;
}

void Candidates::gather(const ipam::StateMachine& state, const ipam::StateMachine& networks) {
  if (sieve_) sieve_->begin_step(networks);
  index_hostnames(state);
  for (Group& group : groups_) {
    if (!group.prefixes.empty()) locate_prefixes(group, state);
    if (table_ == ipam::Table::allocations && hold_most_allocations(state, group.vrfs))
      group = {.stage = Group::Stage::abandoned};
  }
  const auto open = std::ranges::count(groups_, Group::Stage::gathering, &Group::stage);
  for (Group& group : groups_)
    if (group.stage == Group::Stage::gathering)
      gather_group(group, state, networks, gather_visits_max / static_cast<std::size_t>(open));
}

bool Candidates::is_gathering() const {
  return is_indexing_hostnames() ||
         std::ranges::contains(groups_, Group::Stage::gathering, &Group::stage);
}

void Candidates::index_hostnames(const ipam::StateMachine& state) {
  if (hostnames_.empty()) return;
  ipam::HostnameLookup& lookup = state.catalog().hostnames();
  std::size_t visits = 0;
  state.visit_allocations(lookup.end(), [&](const ipam::Allocation& allocation) {
    lookup.extend(allocation);
    return ++visits < gather_visits_max;
  });
  has_all_hostnames_ = visits < gather_visits_max;
  if (has_all_hostnames_) lookup.finish();
}

// Finds the networks that overlap the group's prefixes. This is done in a single step, because
// between steps a network could move to a VRF that was already searched.
void Candidates::locate_prefixes(Group& group, const ipam::StateMachine& state) const {
  const std::vector<ipam::Prefix> prefixes = std::exchange(group.prefixes, {});
  std::size_t lookups = 0;
  const auto has_room = [&] {
    return group.network_ids.size() <= gather_visits_max && lookups <= ipam::vrfs_max;
  };
  const auto add = [&](const ipam::Network& network) {
    group.network_ids.push_back(network.id);
    return has_room();
  };
  state.for_each_vrf([&](const ipam::Vrf& vrf) {
    for (const ipam::Prefix& prefix : prefixes) {
      ++lookups;
      if (!has_room()) return;
      state.for_each_network_containing(vrf.id, prefix, add);
      state.visit_networks_within(vrf.id, prefix, add);
      // Add the allocation or reservation that contains the prefix's first address. The gathering
      // would miss it if it begins before the prefix.
      if (table_ == ipam::Table::allocations) {
        if (const auto held = state.allocation_of(prefix.base, vrf.id))
          add_gathered(group, held->id.value());
      } else if (table_ == ipam::Table::reservations) {
        if (const ipam::Reservation* const reserved = state.reservation_of(prefix.base, vrf.id))
          add_gathered(group, reserved->id.value());
      }
    }
  });
  if (!has_room()) {
    group = {.stage = Group::Stage::abandoned};
  } else if (table_ == ipam::Table::networks) {
    for (const ipam::NetworkId id : group.network_ids) add_gathered(group, id.value());
    group.stage = Group::Stage::complete;
  } else {
    std::ranges::sort(group.network_ids);
    group.address_min = prefixes.front().base.value;
    group.address_max = 0;
    for (const ipam::Prefix& prefix : prefixes) {
      group.address_min = std::min(group.address_min, prefix.base.value);
      group.address_max = std::max(group.address_max, prefix.last().value);
    }
  }
}

void Candidates::gather_group(Group& group, const ipam::StateMachine& state,
                              const ipam::StateMachine& networks, std::size_t visits) const {
  const ipam::TermIndex& index = networks.catalog().terms(ipam::Table::networks);
  bool is_paused = false;
  const auto add = [&](const auto& object) {
    if (object.first.value > group.address_max) return false;
    group.address = object.first.value;
    is_paused = visits == 0;
    if (is_paused) return false;
    --visits;
    add_gathered(group, object.id.value());
    return true;
  };
  while (visits > 0) {
    --visits;
    std::uint64_t wanted = index.next(group.network_terms, group.network);
    const auto named = std::ranges::lower_bound(group.network_ids, ipam::NetworkId(group.network));
    if (named != group.network_ids.end()) wanted = std::min(wanted, named->value());
    const ipam::NetworkId id(
        std::min(wanted, next_superseded<ipam::NetworkVersion>(state, group.network)));
    if (id.value() == ipam::number_max) {
      group.stage = Group::Stage::complete;
      return;
    }
    if (id.value() != group.network) group.address = 0;
    group.network = id.value();
    group.address = std::max(group.address, group.address_min);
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

void Candidates::add_gathered(Group& group, std::uint64_t id) {
  group.blocks[id / ids_per_gathered_block] |= std::uint64_t{1} << id % ids_per_gathered_block;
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

bool Candidates::is_sieve_due(std::uint64_t id) const {
  const bool is_narrowed =
      !hostnames_.empty() || std::ranges::contains(groups_, Group::Stage::complete, &Group::stage);
  if (!is_narrowed || dense_count_ >= dense_ids_min) return true;
  if (id < dense_id_ || id - dense_id_ > ipam::block_rows_max) {
    dense_id_ = id;
    dense_count_ = 0;
  }
  ++dense_count_;
  return false;
}

bool Candidates::ends_step(std::uint64_t id) const { return sieve_ && id >= sieve_->step_end(); }

void Candidates::end_step_at(std::uint64_t end) {
  if (sieve_) sieve_->end_step_at(end);
}

std::uint64_t Candidates::skip_down(const ipam::StateMachine& state, std::uint64_t end) {
  if (!sieve_) return end;
  if (!is_sieve_due(compacted_id(state, end))) sieve_->end_step_at(0);
  const std::uint64_t lowered = sieve_->skip_down(state, end);
  const auto& versions = state.superseded()->versions<ipam::Allocation>().by_id;
  const auto above = versions.lower_bound({ipam::AllocationId(end), 0});
  if (above == versions.begin()) return lowered;
  return std::max(lowered, std::prev(above)->second.id.value() + 1);
}

std::uint64_t Candidates::next(const ipam::StateMachine& state, std::uint64_t from) const {
  std::uint64_t id = hostnames_.empty() ? from : state.catalog().hostnames().next(hostnames_, from);
  for (const Group& group : groups_)
    if (group.stage == Group::Stage::complete && id < ipam::number_max)
      id = std::min(state.catalog().terms(table_).next(group.own_terms, id),
                    next_gathered(group, id));
  if (sieve_ && is_sieve_due(compacted_id(state, id))) id = sieve_->next(state, id);
  if (id == from) return id;
  if (table_ == ipam::Table::networks)
    return std::min(id, next_superseded<ipam::NetworkVersion>(state, from));
  return std::min(id, table_ == ipam::Table::allocations
                          ? next_superseded<ipam::Allocation>(state, from)
                          : next_superseded<ipam::Reservation>(state, from));
}

}  // namespace api
