// Compares the protections of each address before and after a write. A protection may end or become
// shorter only if the request declared that, or if it cannot stay and a warning names the address.
// AddressOracle checks the allocations themselves, and the quarantines that a write must start.
// check_vacating() checks what follows when a gateway or a pool ends, for which no warning
// suffices.
#include <algorithm>

#include "oracle.hpp"

namespace hosts {
namespace {

// Returns a number that grows with the protection of this kind, summed over all VRFs.
std::uint64_t strength(const Plan& plan, const ipam::Address& address, Kind kind) {
  std::uint64_t sum = 0;
  for (const auto& [vrf, unused] : plan.vrfs) {
    const Protection one = plan.protection_of({vrf, address});
    if (kind == Kind::gateway) sum += one.is_gateway;
    if (kind == Kind::reservation) sum += one.is_reserved;
    if (kind == Kind::pool) sum += one.is_pooled;
    if (kind == Kind::period) sum += one.period_seconds;
  }
  return sum;
}

// Returns true if the undone write reserved a gateway that its network has given up since.
bool is_obsolete_gateway(const Step& step, const Spot& spot) {
  const ipam::Reservation* const range = step.before.reservation_of(spot);
  if (range == nullptr || step.intent.undoes->before->reservations.contains(range->id))
    return false;
  return std::ranges::any_of(step.before.networks, [&](const auto& entry) {
    return entry.second.vrf == spot.vrf && entry.second.gateway() != spot.address &&
           range->reason.starts_with("Gateway of " + ipam::to_string(entry.second.prefix) + " ");
  });
}

bool has_same_id(const auto* one, const auto* other) {
  return one != nullptr && other != nullptr && one->id == other->id;
}

// Returns true if the undone write moved a reservation here from a network in another VRF.
bool came_from_other_vrf(const Step& step, const Spot& spot) {
  const Plan& past = *step.intent.undoes->before;
  const ipam::Reservation* const range = step.intent.undoes->after->reservation_of(spot);
  const ipam::Reservation* const old = range ? lookup(past.reservations, range->id) : nullptr;
  return old != nullptr && old->network_id != range->network_id &&
         past.networks.at(old->network_id).vrf != spot.vrf &&
         has_same_id(range, step.before.reservation_of(spot));
}

// Returns true if the undone write created a reservation here, where there was none. strength()
// misses that if the write also freed the same address in another VRF.
bool created_reservation(const Step& step, const Spot& spot) {
  const Plan& past = *step.intent.undoes->before;
  const ipam::Reservation* const range = step.intent.undoes->after->reservation_of(spot);
  return range != nullptr && !past.reservations.contains(range->id) &&
         past.reservation_of(spot) == nullptr;
}

// Returns true if the undone write moved a network here from another VRF and gave it this gateway.
bool got_gateway_with_move(const Step& step, const Spot& spot) {
  const ipam::NetworkId home = step.before.network_of(spot)->id;
  const ipam::Network* const old = lookup(step.intent.undoes->before->networks, home);
  const ipam::Network* const edited = lookup(step.intent.undoes->after->networks, home);
  return old != nullptr && edited != nullptr && old->vrf != edited->vrf &&
         old->gateway() != spot.address && edited->gateway() == spot.address;
}

// Returns true if the undone write made this address a gateway, which a subnet may have hidden.
bool recorded_router(const Step& step, const Spot& spot) {
  return !step.intent.undoes->before->protection_of(spot).has_router &&
         step.intent.undoes->after->protection_of(spot).has_router;
}

bool was_requested(const Step& step, const Spot& spot, Kind kind) {
  // An undo is a request to end what the undone write added.
  if (const auto& undone = step.intent.undoes) {
    if (kind == Kind::gateway && is_obsolete_gateway(step, spot)) return true;
    if (kind == Kind::gateway && got_gateway_with_move(step, spot)) return true;
    if (kind == Kind::gateway && recorded_router(step, spot)) return true;
    if (kind == Kind::reservation && came_from_other_vrf(step, spot)) return true;
    if (kind == Kind::reservation && created_reservation(step, spot)) return true;
    if (kind == Kind::pool && was_requested(step, spot, Kind::reservation)) return true;
    if (kind == Kind::period) {
      const ipam::NetworkId home = step.before.network_of(spot)->id;
      const ipam::Network* const old = lookup(undone->before->networks, home);
      const ipam::Network* const edited = lookup(undone->after->networks, home);
      if (old && edited && old->quarantine_seconds < edited->quarantine_seconds) return true;
    }
    return strength(*undone->after, spot.address, kind) >
           strength(*undone->before, spot.address, kind);
  }
  const ipam::Reservation* const range = step.before.reservation_of(spot);
  const bool is_reserved_gateway = kind == Kind::gateway && range && replaces_a_gateway(*range);
  return std::ranges::any_of(step.intent.frees, [&](const Freeing& freeing) {
    return (freeing.kind == kind || (is_reserved_gateway && freeing.kind == Kind::reservation)) &&
           freeing.covers(step.before, spot);
  });
}

// A release says that its host is gone. It says nothing about another device at the same address.
bool may_forget(const Step& step, const Spot& spot, const Protection& before) {
  if (const auto& forgotten = step.intent.forgets)
    return !step.intent.forgets_vacated && forgotten->first == spot.vrf &&
           forgotten->second.contains(spot.address);
  return before.holder != nullptr && is_meant(step.intent.releases, *before.holder) &&
         !shows_other_device(*before.seen, *before.holder, step.now);
}

// AddressOracle decides whether a new holder was allowed to take the address.
bool has_lost_quarantine(const Step& step, const Protection& before, const Protection& after) {
  return before.quarantine.ends_at > std::max(step.now, after.quarantine.ends_at) &&
         after.holder == nullptr;
}

// A reservation can protect a router, but a pool would give the router's address to a client.
bool protects_router(const Protection& protection) {
  return protection.is_gateway || (protection.is_reserved && !protection.is_pooled) ||
         (protection.has_router && !protection.is_usable);
}

// Returns the gateways that lie in a subnet which does not protect them.
std::set<std::pair<ipam::NetworkId, ipam::Address>> exposed_gateways(const Plan& plan) {
  std::set<std::pair<ipam::NetworkId, ipam::Address>> exposed;
  for (const auto& [id, network] : plan.networks)
    if (const auto gateway = network.gateway())
      if (!protects_router(plan.protection_of({network.vrf, *gateway})))
        exposed.emplace(id, *gateway);
  return exposed;
}

// Compares one address before and after the step.
class Comparison {
 public:
  Comparison(const Step& step, const Spot& spot) : step_(step), spot_(spot) {}

  void check() const {
    if (before_.is_gateway) check_gateway();
    // A reservation cannot stay if its network is deleted.
    const bool has_network = home_ != nullptr && step_.after.networks.contains(home_->id);
    if (before_.is_reserved && !after_.is_reserved && !after_.is_gateway)
      demand_request(Kind::reservation, "reservation ended", has_network || !may_drop_ranges());
    if (before_.is_pooled && !after_.is_pooled && (has_network || !may_drop_ranges()))
      demand_request(Kind::pool, "pool ended", true);
    if (step_.intent.pool_start && before_.is_reserved && !before_.is_pooled && after_.is_pooled)
      demand_warning("file gave a reservation to DHCP");
    check_quarantine();
    if (later_ != spot_) check_former_vrf();
    if (has_lost_host() && is_meant(step_.intent.doubtful_releases, *before_.holder))
      demand_warning("host released that a scan may have missed");
    if (before_.is_observed(step_.now) && step_.after.vrfs.contains(later_.vrf))
      check_observation();
  }

 private:
  // Returns true for the address's network, and for its subnets without a gateway of their own.
  bool uses_gateway(ipam::NetworkId id) const {
    const ipam::Network& network = step_.before.networks.at(id);
    return id == home_->id || (network.vrf == home_->vrf && !network.gateway() &&
                               home_->prefix.contains(network.prefix));
  }

  void check_gateway() const {
    const ipam::Reservation* const range = step_.before.reservation_of(spot_);
    const bool is_automatic = range != nullptr && replaces_a_gateway(*range);
    if (is_automatic && later_ != spot_ && protects_router(step_.after.protection_of(spot_)))
      return;
    if (!protects_router(after_))
      demand_request(Kind::gateway, "gateway freed",
                     has_same_id(home_, later_home_) && !after_.is_pooled);
    const auto stays = [this](const auto& entry) {
      return uses_gateway(entry.second.network_id) && step_.after.allocations.contains(entry.first);
    };
    const auto pool_stays = [this](const auto& entry) {
      return uses_gateway(entry.second.network_id) && has_tag(entry.second.tags, "dhcp") &&
             step_.after.reservations.contains(entry.first);
    };
    if (!protects_router(after_) && home_->gateway() == spot_.address &&
        !step_.after.networks.contains(home_->id) &&
        (std::ranges::any_of(step_.before.allocations, stays) ||
         std::ranges::any_of(step_.before.reservations, pool_stays)))
      demand_warning("gateway freed while its hosts stay");
    // If no router is recorded any more, the address becomes free with the reservation around it.
    if (!after_.has_router) demand_request(Kind::gateway, "gateway forgotten", false);
    if (is_automatic && !step_.intent.undoes && !step_.after.reservation_of(spot_))
      check_hosts_of_router(*range);
  }

  // A subnet or another VRF cannot keep the gateway for the hosts outside it.
  void check_hosts_of_router(const ipam::Reservation& range) const {
    const std::string text = range.reason.substr(std::string_view("Gateway of ").size());
    const ipam::Prefix served = *ipam::parse_prefix(text.substr(0, text.find(' ')));
    for (const auto& entry : step_.after.allocations) {
      const ipam::Allocation& host = entry.second;
      const auto keeps_gateway = [&](const auto& one) {
        return one.second.vrf == spot_.vrf && one.second.gateway() == spot_.address &&
               one.second.prefix.contains(host.first);
      };
      if (step_.after.vrf_of(host) != spot_.vrf || !served.contains(host.first) ||
          std::ranges::any_of(step_.after.networks, keeps_gateway))
        continue;
      if (step_.after.network_of(spot_) != nullptr)
        demand_request(Kind::gateway, "gateway left its hosts", false);
      else if (!home_->prefix.contains(host.first))
        demand_warning("gateway lost its last network");
    }
  }

  // A parent that stays in the former VRF can allocate the address again, unless it is a container.
  void check_former_vrf() const {
    const ipam::Network* const parent = step_.after.network_of(spot_);
    if (parent == nullptr || parent->status() == ipam::NetworkStatus::container) return;
    if (before_.is_observed(step_.now) && after_.seen != nullptr)
      demand_warning("observation left its VRF");
    // An undo is a request to take back what the undone write brought along.
    const auto& undone = step_.intent.undoes;
    const Protection brought = undone ? undone->after->protection_of(spot_) : Protection();
    if (has_same_id(before_.holder, after_.holder) && brought.holder == nullptr)
      demand_warning("host left its VRF");
    if (before_.is_reserved && after_.is_reserved && !brought.is_reserved)
      demand_warning("reservation left its VRF");
    if (before_.quarantine.ends_at > step_.now) demand_warning("quarantine left its VRF");
  }

  // Returns true if an undo returns hosts from this address's network to another one. The period
  // that came with them was not the purpose of the undone write.
  bool returns_neighbors() const {
    const auto leaves = [this](const auto& entry) {
      const ipam::Allocation* const later = lookup(step_.after.allocations, entry.first);
      return entry.second.network_id == home_->id && later && later->network_id != home_->id;
    };
    return step_.intent.undoes && std::ranges::any_of(step_.before.allocations, leaves);
  }

  void check_quarantine() const {
    if (before_.is_in_use() && after_.is_in_use() &&
        after_.period_seconds < before_.period_seconds) {
      demand_request(Kind::period, "quarantine period shortened",
                     has_same_id(home_, later_home_) || step_.intent.is_generated);
      if (has_same_id(home_, later_home_) && returns_neighbors())
        demand_warning("quarantine period left with other hosts");
    }
    if (step_.intent.undoes && has_lost_host() && after_.period_seconds > 0 &&
        after_.quarantine.ends_at <= step_.now && !may_skip_quarantine(step_, *before_.holder))
      demand_warning("address freed without a quarantine");
    if (!has_lost_quarantine(step_, before_, after_)) return;
    if (later_home_ != nullptr) throw Violation("quarantine shortened", describe(spot_));
    demand_warning("quarantine ended");
  }

  void check_observation() const {
    if ((after_.seen == nullptr || after_.seen->last_seen < before_.seen->last_seen) &&
        !may_forget(step_, spot_, before_))
      throw Violation("observation forgotten", describe(spot_));
    const bool was_withheld =
        before_.holder == nullptr ? !before_.is_pooled : has_lost_host() && after_.seen != nullptr;
    if (was_withheld && step_.after.leasable.contains(later_))
      demand_warning("observed address offered to DHCP clients");
  }

  // Returns true if the write, and not the time, ended the allocation.
  bool has_lost_host() const {
    return before_.holder != nullptr && after_.holder == nullptr &&
           before_.holder->expires_at.value_or(ipam::time_ms_max) > step_.now;
  }
  bool may_drop_ranges() const {
    return later_home_ == nullptr || step_.intent.deleted_networks.contains(home_->id);
  }
  void demand_warning(const char* rule) const {
    if (!step_.warnings.names(spot_.address)) throw Violation(rule, describe(spot_));
  }
  // A warning is no excuse for ending a protection that could have stayed.
  void demand_request(Kind kind, const char* rule, bool could_stay) const {
    if (was_requested(step_, spot_, kind)) return;
    if (could_stay) throw Violation(rule, describe(spot_));
    demand_warning(rule);
  }

  const Step& step_;
  const Spot spot_;
  const Spot later_ = followed(step_, spot_);
  const Protection before_ = step_.before.protection_of(spot_);
  const Protection after_ = step_.after.protection_of(later_);
  const ipam::Network* const home_ = step_.before.network_of(spot_);
  const ipam::Network* const later_home_ = step_.after.network_of(later_);
};

// Returns true if the request was aimed at the automatic reservation of this gateway.
bool frees_reserved_gateway(const Step& step, const Spot& spot) {
  const ipam::Reservation* const range = step.before.reservation_of(spot);
  if (range == nullptr || !replaces_a_gateway(*range)) return false;
  if (step.intent.undoes)
    return step.before.networks == step.after.networks && was_requested(step, spot, Kind::gateway);
  return !step.intent.deleted_networks.contains(range->network_id) &&
         was_requested(step, spot, Kind::reservation);
}

}  // namespace

void check_protections(const Step& step) {
  for (const Spot& spot : step.before.protected_spots()) Comparison(step, spot).check();
  for (const auto& [id, gateway] : exposed_gateways(step.after))
    if (!exposed_gateways(step.before).contains({id, gateway}) && !step.warnings.names(gateway) &&
        !frees_reserved_gateway(step, {step.after.networks.at(id).vrf, gateway}))
      throw Violation("gateway is free in a subnet", ipam::to_string(gateway));
  if (const auto& router = step.intent.router)
    if (!protects_router(step.after.protection_of(*router)) &&
        !step.warnings.names(router->address))
      throw Violation("router of a file is not protected", describe(*router));
  for (const auto& [id, range] : step.after.reservations)
    if (range.first == step.intent.pool_start && !step.before.reservations.contains(id) &&
        !has_tag(range.tags, "dhcp"))
      throw Violation("DHCP range is no pool", ipam::to_string(id));
}

}  // namespace hosts
