#include "api/query/host_sources.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "api/core/steps/step_work.hpp"
#include "api/filter/candidates.hpp"
#include "api/query/past_plan.hpp"
#include "base/unicode.hpp"
#include "ipam/model/addresses/mac.hpp"

namespace api {
namespace {

// Every query carries the ids of its sources. A value with more allocations fills a page anyway.
constexpr std::size_t source_ids_max = 20'000;

// Returns true if the allocations of a network either all meet the condition or all fail it.
bool is_decided_by_network(const Condition& one) {
  return one.alternatives.empty() && (one.kinds & bit_of_kind(ipam::ObjectKind::allocation)) != 0 &&
         (one.field == object_fields::network_id ||
          (object_fields::reads_network(one.field) && one.field != object_fields::inherited));
}

// Adds the active allocations that may match now. Returns false if no index in memory finds them,
// or if there are too many. REQUIRES: the filter names no networks or addresses.
Task<bool> add_current_hosts(Steps& steps, const Filter& filter, ipam::Revision at,
                             ipam::HostSource& source) {
  Candidates candidates(ipam::Table::allocations, filter);
  if (!candidates.is_selective() && !candidates.has_sieve()) co_return false;
  PlanAt plan;
  for (std::uint64_t id = 1;;) {
    if (filter.needs_network()) plan = co_await plan_at(steps, at);
    candidates.gather(steps.state(), plan ? *plan : steps.state());
    while (!candidates.is_gathering()) {
      id = candidates.next(steps.state(), id);
      if (id >= steps.state().counters().next_allocation) co_return true;
      if (candidates.ends_step(id)) break;
      if (source.ids.size() == source_ids_max) co_return false;
      source.ids.emplace_back(id++);
    }
    co_await steps.yield();
  }
}

// Returns a comparison and a value that find every spelling which state::former_term() treats as
// the same. An allocation whose value was only respelled has not lost it according to state.db.
std::pair<Comparison, std::string> any_spelling_of(std::string_view key, std::string_view value) {
  std::string text = base::fold_case(value);
  // The hostname index ignores trailing dots.
  if (key == ipam::HostTerm::hostname) return {Comparison::same_host, text};
  if (key == ipam::vlan_key) {
    text.erase(0, text.find_first_not_of('0'));
    return {ipam::parse_vid(text) ? Comparison::same_vid : Comparison::ends_folded, text};
  }
  if (key == ipam::mac_key)
    if (const auto mac = ipam::parse_mac(text)) return {Comparison::same_mac, *mac};
  return {Comparison::equal_folded, text};
}

// Adds the allocations that have one of the values themselves. Memory knows those that have it
// now, and state.db those that have lost it. Returns false if one of them has no index for it.
Task<bool> add_own_values(Steps& steps, Condition own, ipam::Revision at,
                          ipam::HostSource& source) {
  if (own.field == object_fields::inherited) own.field = object_fields::metadata;
  std::string_view key = own.key;
  if (own.field == object_fields::hostname)
    key = ipam::HostTerm::hostname;
  else if (own.field == object_fields::owner)
    key = ipam::HostTerm::owner;
  else if (own.field != object_fields::metadata || !ipam::HostTerm::is_metadata_key(key))
    co_return false;
  constexpr Comparison equalities[] = {Comparison::equal, Comparison::equal_folded,
                                       Comparison::same_host, Comparison::same_mac,
                                       Comparison::same_vid};
  if (!std::ranges::contains(equalities, own.comparison)) co_return false;
  for (FilterValue& value : own.any_of) {
    auto* const text = std::get_if<std::string>(&value);
    if (text == nullptr) co_return false;
    const auto [comparison, loose] = any_spelling_of(key, *text);
    // All values of a condition share one comparison.
    if (loose.empty() || (!source.terms.empty() && comparison != own.comparison)) co_return false;
    own.comparison = comparison;
    source.terms.push_back({std::string(key), std::exchange(*text, loose)});
  }
  Filter filter;
  filter.add(std::move(own));
  co_return co_await add_current_hosts(steps, filter, at, source);
}

// Adds the networks of that revision whose allocations can match. Returns false if there are too
// many.
Task<bool> add_networks_at(Steps& steps, Condition condition, ipam::Revision at,
                           ipam::HostSource& source) {
  if (condition.field == object_fields::network_block) condition.field = object_fields::addresses;
  if (condition.field == object_fields::addresses) condition.comparison = Comparison::overlaps;
  condition.kinds = ~0U;
  Filter filter;
  filter.add(std::move(condition));
  Candidates candidates(ipam::Table::networks, filter);
  PlanAt plan;
  for (std::uint64_t next = 1;;) {
    plan = co_await plan_at(steps, at);
    candidates.gather(*plan, *plan);
    std::size_t visits = 0;
    bool is_paused = false;
    candidates.visit<ipam::Network>(*plan, *plan, next, [&](const ipam::Network& network) {
      if (filter.admits(network)) source.networks.push_back(network.id);
      next = network.id.value() + 1;
      is_paused = is_step_over(++visits, list_visits_max);
      return !is_paused;
    });
    if (source.networks.size() > ipam::HostSource::networks_max) co_return false;
    if (!is_paused) co_return true;
    co_await steps.yield();
  }
}

Task<bool> fill_source(Steps& steps, const Condition& one, ipam::Revision at,
                       ipam::HostSource& source) {
  if (!one.is_required()) co_return false;
  if (one.field == object_fields::addresses) {
    for (const FilterValue& value : one.any_of)
      source.ended_in.push_back(std::get<WantedAddresses>(value).prefix);
  } else if (!object_fields::reads_network(one.field) || one.field == object_fields::inherited) {
    const bool is_indexed = co_await add_own_values(steps, one, at, source);
    if (!is_indexed || one.field != object_fields::inherited) co_return is_indexed;
  }
  co_return co_await add_networks_at(steps, one, at, source);
}

// Returns whether the active allocations of the network match, or nullopt if only some of them do.
std::optional<bool> admits_hosts_of(const Filter& filter, const ipam::Network& network) {
  const Subject subject{&network, &network};
  bool is_partial = false;
  for (const Condition& one : filter.conditions()) {
    const FieldValue own = one.field(subject, one.key);
    const auto has = [&](Comparison comparison) {
      return std::ranges::any_of(
          one.any_of, [&](const FilterValue& value) { return compare(own, comparison, value); });
    };
    const bool is_range = one.field == object_fields::addresses;
    if (is_range ? !has(Comparison::overlaps) : !one.admits_value(own)) return false;
    is_partial = is_partial || (is_range && !has(Comparison::within));
  }
  return is_partial ? std::nullopt : std::optional(true);
}

bool can_count_by_network(const Condition& one) {
  if (one.field != object_fields::addresses) return is_decided_by_network(one);
  return one.is_required() && (one.kinds & bit_of_kind(ipam::ObjectKind::allocation)) != 0 &&
         (one.comparison == Comparison::within || one.comparison == Comparison::overlaps);
}

}  // namespace

Task<std::vector<ipam::HostSource>> host_sources(Steps& steps, const Filter& filter,
                                                 const Caller& caller, ipam::Revision at) {
  std::vector<ipam::HostSource> sources;
  if (auto ids = filter.network_ids(); !ids.empty())
    sources.emplace_back().networks = std::move(ids);
  Filter rest;
  for (const Condition& condition : filter.conditions()) {
    ipam::HostSource source;
    const bool is_usable = co_await fill_source(steps, condition, at, source);
    if (is_usable)
      sources.push_back(std::move(source));
    else if (!object_fields::reads_network(condition.field) &&
             condition.field != object_fields::addresses)
      rest.add(condition);
  }
  if (sources.empty() && caller.is_limited()) {
    Condition in_own_vrfs{.field = object_fields::vrf_id};
    for (const ipam::VrfId vrf : caller.vrfs) in_own_vrfs.any_of.emplace_back(vrf.value());
    ipam::HostSource own;
    const bool are_few = co_await add_networks_at(steps, in_own_vrfs, steps.view().applied, own);
    if (are_few) sources.push_back(std::move(own));
  }
  std::ranges::sort(sources, {}, [](const ipam::HostSource& one) {
    return std::pair(one.networks.size(), one.ids.size());
  });
  if (!filter.network_ids().empty()) co_return sources;
  // Whatever else the filter asks for, a match is either still the same or has changed since.
  ipam::HostSource changed{.has_changed = true};
  const bool is_indexed = co_await add_current_hosts(steps, rest, at, changed);
  if (is_indexed) sources.push_back(std::move(changed));
  co_return sources;
}

Task<std::optional<std::uint64_t>> count_hosts_at(Steps& steps, const Filter& filter,
                                                  const Caller& caller, ipam::Revision at) {
  if (!std::ranges::all_of(filter.conditions(), can_count_by_network)) co_return std::nullopt;
  const ipam::HostCountsQuery query{at};
  const auto answer = co_await steps.ask<ipam::HostCountsAt>(query);
  if (!answer.is_known) co_return std::nullopt;
  // Without such a condition, the id is all that is needed of a network.
  PlanAt plan;
  if (caller.is_limited() || !filter.without(object_fields::network_id).is_empty())
    plan = co_await plan_at(steps, at);
  ipam::Network only_id;
  std::uint64_t total = 0;
  for (const auto& [id, count] : answer.counts) {
    if (caller.is_limited() && !(caller.network(steps.state(), id) && caller.network(*plan, id)))
      continue;
    only_id.id = id;
    const ipam::Network* const network = plan ? plan->network(id) : &only_id;
    const auto is_admitted = network != nullptr ? admits_hosts_of(filter, *network) : std::nullopt;
    if (!is_admitted) co_return std::nullopt;
    if (*is_admitted) total += count;
  }
  co_return total;
}

}  // namespace api
