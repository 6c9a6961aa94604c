#include "api/filter/sparse_hosts.hpp"

#include <algorithm>
#include <vector>

#include "api/filter/clue.hpp"

namespace api {
namespace {

constexpr std::size_t sparse_hosts_max = 100'000;  // They take about 6 MB.
constexpr std::size_t wasted_visits_min = 900;
constexpr std::size_t wasted_visits_per_step = 32;
// A match justifies this many visits. Every page collects the candidates again, which pays off only
// if matches are rare.
constexpr std::size_t visits_per_paged_match = 100;
constexpr std::size_t visits_per_match = 10;

}  // namespace

SparseHosts::SparseHosts(const Filter& filter, std::span<const ipam::VrfId> vrfs,
                         const Clue* clue) {
  // Gathering the hosts of a place would take as long as the walk, so places become clues.
  Filter rest;
  for (const Condition& one : filter.conditions())
    if (one.field != object_fields::vrf_id && one.field != object_fields::network_id &&
        one.field != object_fields::addresses)
      rest.add(one);
  if (!Candidates(ipam::Table::allocations, rest, {}, clue).has_sieve()) return;
  std::vector<Clue> clues(1, Clue::of_places(filter.conditions()));
  if (!vrfs.empty())
    clues.push_back(Clue::of_network(
        [allowed = std::vector(vrfs.begin(), vrfs.end())](const ipam::Network& network) {
          return std::ranges::binary_search(allowed, network.vrf);
        }));
  if (clue != nullptr) clues.push_back(*clue);
  const Clue all = Clue::all_of(std::move(clues));
  candidates_ = Candidates(ipam::Table::allocations, rest, {}, &all);
}

template <class Plan>
bool SparseHosts::collect(const Plan& plan, const ipam::StateMachine& state,
                          const ipam::StateMachine& networks) {
  if (is_complete_ || !candidates_.has_sieve()) return false;
  if (wasted_visits_ >= wasted_visits_min)
    steps_due_ = std::exchange(wasted_visits_, 0) / wasted_visits_per_step;
  if (steps_due_ == 0) return false;
  --steps_due_;
  candidates_.gather(state, networks);
  std::size_t visits = 0;
  bool is_paused = false;
  candidates_.visit<ipam::Allocation>(state, plan, position_, [&](const ipam::Allocation& host) {
    position_ = host.id.value();
    is_paused = visits++ == list_visits_max || candidates_.ends_step(position_);
    if (!is_paused) places_.emplace(host.network_id, host.first.value);
    return !is_paused;
  });
  is_complete_ = !is_paused;
  if (places_.size() > sparse_hosts_max) *this = SparseHosts();
  return true;
}

template <class Plan>
void SparseHosts::visit(const Plan& plan, ipam::NetworkId network, ipam::U128 from,
                        const Visit& take) {
  if (!is_complete_)
    return plan.visit_allocations_in(network, from, [&](const ipam::Allocation& host) {
      ++wasted_visits_;
      return take(host);
    });
  bool goes_on = true;
  for (auto it = places_.lower_bound({network, from});
       goes_on && it != places_.end() && it->first == network; ++it)
    plan.visit_allocations_in(network, it->second, [&](const ipam::Allocation& host) {
      if (host.first.value == it->second) goes_on = take(host);
      return false;
    });
}

void SparseHosts::note_match(bool fills_page) {
  wasted_visits_ -=
      std::min(wasted_visits_, fills_page ? visits_per_paged_match : visits_per_match);
}

template bool SparseHosts::collect(const ipam::PinnedView&, const ipam::StateMachine&,
                                   const ipam::StateMachine&);
template bool SparseHosts::collect(const ipam::StateMachine&, const ipam::StateMachine&,
                                   const ipam::StateMachine&);
template void SparseHosts::visit(const ipam::PinnedView&, ipam::NetworkId, ipam::U128,
                                 const Visit&);
template void SparseHosts::visit(const ipam::StateMachine&, ipam::NetworkId, ipam::U128,
                                 const Visit&);

}  // namespace api
