#include "api/export/matching_networks.hpp"

#include <algorithm>
#include <utility>

#include "api/core/steps/step_work.hpp"
#include "base/assert.hpp"

namespace api {
namespace {

// If an index yields more candidates than this, the export walks through all networks instead.
constexpr std::size_t export_candidates_max = 50'000;

}  // namespace

MatchingNetworks::MatchingNetworks(Filter filter, const std::vector<ipam::VrfId>& vrfs)
    : filter_(std::move(filter)), in_vrfs_(ipam::Table::networks, {}, vrfs) {
  using enum ipam::Table;
  for (const ipam::Table table : {networks, allocations, reservations})
    by_table_.emplace_back(table, filter_);
  if (std::ranges::all_of(by_table_, &Candidates::is_selective)) found_.emplace();
}

bool MatchingNetworks::search(const ipam::PinnedView& plan) {
  if (!found_ || table_ == by_table_.size()) return true;
  Candidates& candidates = by_table_[table_];
  const ipam::Table table = ipam::tables.at(table_);
  const bool is_at_end =
      table == ipam::Table::networks      ? search_table<ipam::Network>(plan, candidates)
      : table == ipam::Table::allocations ? search_table<ipam::Allocation>(plan, candidates)
                                          : search_table<ipam::Reservation>(plan, candidates);
  if (visits_ > export_candidates_max) found_.reset();
  if (!is_at_end) return false;
  ++table_;
  position_ = 1;
  return table_ == by_table_.size();
}

template <class Object>
bool MatchingNetworks::search_table(const ipam::PinnedView& plan, Candidates& candidates) {
  candidates.gather(plan.current(), plan.current());
  if (candidates.is_gathering()) return false;
  const std::size_t earlier = visits_;
  bool is_at_end = true;
  candidates.visit<Object>(plan.current(), plan, position_, [&](const Object& object) {
    position_ = object.id.value();
    is_at_end =
        !is_step_over(visits_++ - earlier, list_visits_max) && !candidates.ends_step(position_);
    if (!is_at_end || !filter_.admits_in(plan, object)) return is_at_end;
    if constexpr (requires { object.network_id; })
      found_->insert(object.network_id);
    else
      found_->insert(object.id);
    return true;
  });
  return is_at_end;
}

ipam::NetworkId MatchingNetworks::next(const ipam::StateMachine& state,
                                       ipam::NetworkId from) const {
  if (!found_) return ipam::NetworkId(in_vrfs_.next(state, from.value()));
  ASSERT(table_ == by_table_.size());
  const auto it = found_->lower_bound(from);
  return it != found_->end() ? *it : ipam::NetworkId(ipam::number_max);
}

}  // namespace api
