#include "api/query/host_sources.hpp"

#include <algorithm>
#include <utility>

#include "api/filter/candidates.hpp"
#include "api/query/past_plan.hpp"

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

Candidates candidates_for(ipam::Table table, Condition condition) {
  Filter filter;
  filter.add(std::move(condition));
  return {table, filter};
}

// Returns false if there are too many candidates.
template <class Id>
bool list_candidates(const Candidates& candidates, const ipam::StateMachine& state,
                     std::size_t count_max, std::vector<Id>& ids) {
  for (std::uint64_t id = 0; (id = candidates.next(state, id + 1)) < ipam::number_max;) {
    if (ids.size() == count_max) return false;
    ids.emplace_back(id);
  }
  return true;
}

// Adds the allocations that have one of the values themselves. Memory knows those that have it
// now, and state.db those that have lost it. Returns false if one of them has no index for it.
Task<bool> add_own_values(Steps& steps, Condition own, ipam::HostSource& source) {
  if (own.field == object_fields::inherited) own.field = object_fields::metadata;
  std::string_view key = own.key;
  if (own.field == object_fields::hostname)
    key = ipam::HostTerm::hostname;
  else if (own.field == object_fields::owner)
    key = ipam::HostTerm::owner;
  else if (own.field != object_fields::metadata || !ipam::HostTerm::is_metadata_key(key))
    co_return false;
  Candidates candidates = candidates_for(ipam::Table::allocations, own);
  if (own.comparison == Comparison::starts || !candidates.is_selective()) co_return false;
  for (const FilterValue& value : own.any_of)
    if (const auto* const text = std::get_if<std::string>(&value))
      source.terms.push_back({std::string(key), *text});
  while (true) {
    candidates.index_hostnames(steps.state());
    if (!candidates.is_indexing_hostnames()) break;
    co_await steps.yield();
  }
  co_return list_candidates(candidates, steps.state(), source_ids_max, source.ids);
}

// Adds the networks of that revision whose allocations can match. Returns false if no index finds
// them, or if there are too many.
Task<bool> add_networks_at(Steps& steps, Condition condition, ipam::Revision at,
                           ipam::HostSource& source) {
  if (condition.field == object_fields::network_block) condition.field = object_fields::addresses;
  Candidates candidates = candidates_for(ipam::Table::networks, condition);
  if (!candidates.is_selective()) co_return false;
  const PlanAt plan = co_await plan_at(steps, at);
  candidates.gather(*plan, *plan);
  co_return list_candidates(candidates, *plan, ipam::HostSource::networks_max, source.networks);
}

Task<bool> fill_source(Steps& steps, const Condition& one, ipam::Revision at,
                       ipam::HostSource& source) {
  if (!one.is_required()) co_return false;
  if (one.field == object_fields::addresses) {
    for (const FilterValue& value : one.any_of)
      source.ended_in.push_back(std::get<WantedAddresses>(value).prefix);
  } else if (!object_fields::reads_network(one.field) || one.field == object_fields::inherited) {
    const bool is_indexed = co_await add_own_values(steps, one, source);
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
                                                 ipam::Revision at) {
  std::vector<ipam::HostSource> sources;
  if (auto ids = filter.network_ids(); !ids.empty())
    sources.emplace_back().networks = std::move(ids);
  for (const Condition& condition : filter.conditions()) {
    ipam::HostSource source;
    const bool is_usable = co_await fill_source(steps, condition, at, source);
    if (is_usable) sources.push_back(std::move(source));
  }
  std::ranges::sort(sources, {}, [](const ipam::HostSource& one) {
    return std::pair(one.networks.size(), one.ids.size());
  });
  co_return sources;
}

Task<std::optional<std::uint64_t>> count_hosts_at(Steps& steps, const Filter& filter,
                                                  ipam::Revision at) {
  if (!std::ranges::all_of(filter.conditions(), can_count_by_network)) co_return std::nullopt;
  const ipam::HostCountsQuery query{at};
  const auto answer = co_await steps.ask<ipam::HostCountsAt>(query);
  if (!answer.is_known) co_return std::nullopt;
  // Without such a condition, the id is all that is needed of a network.
  PlanAt plan;
  if (!filter.without(object_fields::network_id).is_empty()) plan = co_await plan_at(steps, at);
  ipam::Network only_id;
  std::uint64_t total = 0;
  for (const auto& [id, count] : answer.counts) {
    only_id.id = id;
    const ipam::Network* const network = plan ? plan->network(id) : &only_id;
    const auto is_admitted = network != nullptr ? admits_hosts_of(filter, *network) : std::nullopt;
    if (!is_admitted) co_return std::nullopt;
    if (*is_admitted) total += count;
  }
  co_return total;
}

}  // namespace api
