// States the rule of vacated addresses once, for all operations. It compares the plans before and
// after a write, and accepts neither a warning nor an undo as an excuse.
#include <algorithm>

#include "nat_oracle.hpp"
#include "oracle.hpp"

namespace hosts {
namespace {

constexpr ipam::TimeMs vacating_day_ms = 86'400'000;

// The last day through which an address that a write gives up must be vacated, and why.
struct Due {
  ipam::Day last_day = 0;
  const char* rule = "";
  bool is_of_device = true;  // A gateway or a host may still be there, so no pool ends it.
  bool is_reported = true;   // An expiry has no response.
};

class VacatingJudge {
 public:
  explicit VacatingJudge(const Step& step) : step_(step) {}

  void judge() {
    note_gateways();
    note_pools();
    note_moves();
    note_exposed_hosts();

    for (const auto& [spot, due] : given_up_) check_vacated(spot, due, true);
    for (const ipam::VacatedRange& range : before_.vacated)
      for (const Spot& spot : Plan::spots_between(range.vrf, range.first, range.last))
        if (!is_forgotten(spot) && !is_taken_back(range, spot))

          check_vacated(
              spot, {range.last_day, "vacating ended early", range.cause != ipam::VacatedBy::pool});
    if (!has_steps_) check_nothing_else_vacated();
    check_new_hosts();
    check_chosen_subnets();
  }

 private:
  ipam::Day day_in(ipam::TimeMs ms) const { return ipam::day_of(step_.now + ms); }
  bool is_removed(const ipam::Network& network) const {
    return !after_.networks.contains(network.id);
  }
  // A split or a merge replaces a network, whereas a deletion leaves its addresses to an older one.
  // The address itself may lie in a subnet that stays.
  bool is_replaced_at(const Spot& spot) const {
    const auto is_heir = [&](const auto& entry) {
      return !before_.networks.contains(entry.first) && entry.second.vrf == spot.vrf &&
             entry.second.prefix.contains(spot.address);
    };
    return !has_steps_ && !step_.intent.undoes && std::ranges::any_of(after_.networks, is_heir);
  }
  void give_up(const Spot& spot, const Due& due) {
    if (given_up_[spot].last_day < due.last_day) given_up_[spot] = due;
  }

  void note_gateways() {
    for (const auto& [id, network] : before_.networks) {
      if (!network.gateway()) continue;
      const Spot spot{network.vrf, *network.gateway()};
      const bool has_ended =
          is_removed(network)
              ? is_replaced_at(spot) &&
                    std::ranges::none_of(after_.networks,
                                         [&](auto& entry) {
                                           return !before_.networks.contains(entry.first) &&
                                                  entry.second.gateway() == spot.address;
                                         })
              : after_.networks.at(id).gateway() != spot.address;
      if (has_ended) give_up(spot, {day_in(30 * vacating_day_ms), "former gateway not vacated"});
    }
  }

  void note_pools() {
    for (const auto& [id, pool] : before_.reservations) {
      if (!has_tag(pool.tags, "dhcp")) continue;
      const ipam::Network& network = before_.networks.at(pool.network_id);
      if (is_removed(network) && step_.intent.undoes) continue;
      // No network here has dhcp.lease, or a period of 30 days.
      ipam::TimeMs ms = is_removed(network) ? vacating_day_ms : 30 * vacating_day_ms;
      if (step_.intent.ignores_leases) ms = ipam::TimeMs{1000} * network.quarantine_seconds;
      for (const Spot& spot : before_.spots_of(pool)) {
        const Protection later = after_.protection_of(followed(step_, spot));
        // A transaction may have made the address the gateway first.
        const bool is_router =
            network.gateway() == spot.address || (has_steps_ && later.is_gateway);
        if (!later.is_pooled && !is_router && ms > 0)
          give_up(spot, {day_in(ms), "former pool address not vacated", false});
      }
    }
  }

  bool has_moved(const ipam::Allocation& host) const {
    const auto is_same = [&](const auto& entry) {
      return entry.second.host().first == host.host().first;
    };
    return is_meant(step_.intent.moves, host) || std::ranges::any_of(after_.allocations, is_same);
  }

  // Any other transaction that moves a host is a release and an allocation.
  void note_moves() {
    if (step_.intent.is_transaction) return;
    for (const auto& [id, host] : before_.allocations)
      if (!after_.allocations.contains(id) && has_moved(host))
        for (const Spot& spot : before_.spots_of(host))
          give_up(spot, {day_in(30 * vacating_day_ms), "moved host's address not vacated"});
  }

  // The last of several hosts that end together on one 1:1 address counts as its only host, so
  // such an entry allows vacating, but does not require it.
  void note_exposed_hosts() {
    const std::vector<Exposure> earlier = exposures_in(before_);

    const Due due{day_in(30 * vacating_day_ms), "exposed address not vacated", true,
                  !step_.response.is_null() || !step_.intent.releases.empty()};
    for (const Exposure& one : earlier) {
      if (after_.allocations.contains(one.host->id) || has_moved(*one.host)) continue;
      const auto shares = [&one](const Exposure& other) {
        return other.host != one.host && other.outside == one.outside && !other.entry.has_ports();
      };
      const bool is_certain = one.entry.has_ports() || std::ranges::none_of(earlier, shares);
      std::vector<Spot> spots = before_.spots_of(*one.host);
      allowed_.insert_range(spots);
      allowed_.insert(one.outside);
      if (after_.holder_of(one.outside) == nullptr && before_.holder_of(one.outside) == nullptr &&
          std::ranges::count(earlier, one.outside, &Exposure::outside) == 1)
        spots.push_back(one.outside);
      if (is_certain && !has_steps_)
        for (const Spot& spot : spots) give_up(spot, due);
    }
  }

  // An undo that restores a host ends the vacating that the undone write caused.
  bool is_taken_back(const ipam::VacatedRange& range, const Spot& spot) const {
    const auto& undone = step_.intent.undoes;
    const ipam::VacatedRange* const then = undone ? undone->after->vacated_at(spot, 0) : nullptr;
    if (then == nullptr || then->last_day != range.last_day) return false;
    const auto is_restored = [this](const ipam::Allocation* host) {
      return host != nullptr && !before_.allocations.contains(host->id);
    };
    const auto names_spot = [&](const Exposure& one) {
      return one.outside == spot && is_restored(one.host);
    };
    if (range.cause == ipam::VacatedBy::move) return is_restored(after_.holder_of(spot));
    return range.cause == ipam::VacatedBy::nat &&
           (is_restored(after_.holder_of(spot)) ||
            std::ranges::any_of(exposures_in(after_), names_spot));
  }

  bool is_forgotten(const Spot& spot) const {
    const auto& forgets = step_.intent.forgets;
    return step_.intent.forgets_vacated && forgets && forgets->first == spot.vrf &&
           forgets->second.contains(spot.address);
  }

  // An address that two networks share in one write may follow either of them.
  std::set<Spot> places_of(const Spot& spot) const {
    std::set<Spot> places{followed(step_, spot)};
    for (const auto& [id, network] : before_.networks) {
      const ipam::Network* const later = lookup(after_.networks, id);
      const bool may_carry = has_steps_ || (step_.intent.undoes && network.vrf == spot.vrf);
      if (may_carry && later != nullptr && later->prefix.contains(spot.address))
        places.insert({later->vrf, spot.address});
    }
    return places;
  }

  // A pool may have come and gone within a transaction, and then leaves its own range.
  void check_vacated(const Spot& spot, const Due& due, bool is_new = false) const {
    if (due.last_day < day_in(0)) return;
    for (const Spot& later : places_of(spot)) {
      const bool is_covered = after_.protection_of(later).is_pooled &&
                              (!before_.protection_of(spot).is_pooled || has_steps_ ||
                               later != spot || step_.intent.undoes);
      if ((is_covered && !due.is_of_device) || !after_.vrfs.contains(later.vrf)) return;
      const ipam::VacatedRange* const range = after_.vacated_at(later, step_.now);
      if (range == nullptr || range->last_day < due.last_day) continue;
      if (due.is_of_device && range->cause == ipam::VacatedBy::pool) continue;
      if (is_new && due.is_reported && !step_.warnings.says_how_to_forget(spot.address))
        throw Violation("vacating not reported", describe(spot));
      return;
    }
    throw Violation(due.rule, describe(spot));
  }

  void check_nothing_else_vacated() const {
    for (const ipam::VacatedRange& range : after_.vacated)
      for (const Spot& spot : Plan::spots_between(range.vrf, range.first, range.last)) {
        if (is_forgotten(spot)) throw Violation("vacating not ended", describe(spot));
        ipam::Day explained = 0;
        for (const auto& [vrf, unused] : before_.vrfs) {
          const Spot origin{vrf, spot.address};
          if (const auto* const old = before_.vacated_at(origin, 0))
            explained = std::max(explained, old->last_day);
          if (const Due* const due = lookup(given_up_, origin))
            explained = std::max(explained, due->last_day);
        }
        // Plan::spots_of() leaves out most of a huge range.
        const bool is_huge = range.last.value - range.first.value >= 31;
        if (explained < range.last_day && !is_huge && !allowed_.contains(spot))
          throw Violation("vacated without a cause", describe(spot));
      }
  }

  const ipam::VacatedRange* vacated_throughout(const Spot& spot) const {
    const bool is_still = after_.vacated_at(spot, step_.now) != nullptr;
    const bool has_arrived = has_steps_ && before_.networks != after_.networks;
    return is_still && !has_arrived ? before_.vacated_at(spot, step_.now) : nullptr;
  }

  void check_new_hosts() const {
    if (step_.intent.undoes || step_.intent.is_import) return;
    for (const auto& [id, host] : after_.allocations) {
      if (before_.allocations.contains(id)) continue;
      const Claim& claim = *step_.intent.claim_of(host);
      for (const Spot& spot : after_.spots_of(host)) {
        const ipam::VacatedRange* const range = vacated_throughout(spot);
        if (range == nullptr || claim.overrides.quarantine) continue;
        if (range->cause == ipam::VacatedBy::nat && claim.strategy == ipam::Strategy::sticky)
          continue;
        if (!claim.address || range->cause == ipam::VacatedBy::pool)
          throw Violation("vacated address allocated", describe(spot));
      }
    }
  }

  void check_chosen_subnets() const {
    if (!step_.intent.chooses_subnets) return;
    for (const auto& [id, network] : after_.networks) {
      if (before_.networks.contains(id)) continue;
      const ipam::Network* const parent = before_.network_of({network.vrf, network.prefix.base});
      for (const Spot& spot :
           Plan::spots_between(network.vrf, network.prefix.base, network.prefix.last()))
        if (vacated_throughout(spot) != nullptr && is_usable_in(*parent, spot.address))
          throw Violation("vacated address carved", describe(spot));
    }
  }

  const Step& step_;
  const Plan& before_ = step_.before;
  const Plan& after_ = step_.after;
  // Such a write can create something and give it up again, which the plans do not show.
  const bool has_steps_ = step_.intent.is_transaction;
  std::map<Spot, Due> given_up_;
  std::set<Spot> allowed_;
};

}  // namespace

void check_vacating(const Step& step) { VacatingJudge(step).judge(); }

}  // namespace hosts
