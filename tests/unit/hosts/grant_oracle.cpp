// Checks the guarantees of delegation: a caller changes only what its grants cover, with the role
// that they give, and cannot make them cover more. The oracle compares the address plan before and
// after a request, so it does not depend on which route or command made a change.
#include <algorithm>

#include "oracle.hpp"
#include "rights.hpp"

namespace hosts {
namespace {

ipam::Prefix host_prefix(const ipam::Address& address) {
  return {address, ipam::bits_of(address.family)};
}

ipam::Metadata service_entries(const ipam::Allocation* allocation) {
  ipam::Metadata entries;
  if (allocation != nullptr)
    for (const auto& [key, value] : ipam::metadata_of(*allocation))
      if (key.starts_with("dns.") || key.starts_with("dhcp.")) entries[key] = value;
  return entries;
}

bool is_set_apart_in(const Plan& plan, const Spot& spot) {
  const ipam::Network* const home = plan.network_of(spot);
  return home != nullptr &&
         (!is_usable_in(*home, spot.address) || home->gateway() == spot.address ||
          plan.reservation_of(spot) != nullptr);
}

bool is_withheld_in(const Plan& plan, const Spot& spot) {
  const ipam::Network* const home = plan.network_of(spot);
  return is_set_apart_in(plan, spot) ||
         (home != nullptr && home->status() != ipam::NetworkStatus::active);
}

bool has_label_named(const Plan& plan, ipam::LabelKind kind, const std::string& name) {
  return std::ranges::any_of(plan.labels, [&](const auto& entry) {
    return entry.second.kind == kind && entry.second.name == name;
  });
}

// Calls `visit` with both versions of each object that differs. An absent version is nullptr.
template <class Map>
void for_each_difference(const Map& before, const Map& after, const auto& visit) {
  for (const auto& [id, object] : before)
    if (const auto* const later = lookup(after, id); later == nullptr || *later != object)
      visit(&object, later);
  for (const auto& [id, object] : after)
    if (!before.contains(id)) visit(lookup(before, id), &object);
}

// Checks one step against the caller's grants. It first determines the permission that each change
// requires, which is called a demand. It then looks for grants that meet these demands.
class GrantJudge {
 public:
  GrantJudge(const Step& step, std::vector<Right> rights, const std::vector<Spot>& quarantined)
      : step_(step),
        before_(step.before),
        after_(step.after),
        rights_(std::move(rights)),
        quarantined_(quarantined) {}

  void judge() {
    check_catalog();
    const auto each = [this](const auto& before, const auto& after) {
      for_each_difference(before, after,
                          [this](const auto* old, const auto* now) { this->changed(old, now); });
    };
    each(before_.networks, after_.networks);
    each(before_.reservations, after_.reservations);
    each(before_.allocations, after_.allocations);
    if (changes_networks_)
      for (const Spot& spot : borders()) follow_ownership(spot);
    follow_observations();
    check_demands();
  }

 private:
  using Test = std::function<bool(const Right&)>;
  struct Demand {
    const char* rule;
    std::string subject;
    Test is_met_by;
  };

  void demand(const char* rule, std::string subject, Test is_met_by) {
    demands_.push_back({rule, std::move(subject), std::move(is_met_by)});
  }

  void check_demands() const {
    for (const Demand& one : demands_)
      if (std::ranges::none_of(rights_, one.is_met_by))
        throw Violation(one.rule, one.subject + " by " + step_.caller.actor);
    // The operations of a transaction, an import or a bulk change can use different grants.
    if (has_several_operations()) return;
    if (demands_.empty() || !(changes_networks_ || step_.intent.undoes)) return;
    const auto meets_all = [this](const Right& right) {
      return std::ranges::all_of(demands_, [&](const Demand& one) { return one.is_met_by(right); });
    };
    if (std::ranges::none_of(rights_, meets_all))
      throw Violation("one operation used several grants", step_.caller.actor);
  }

  void check_catalog() const {
    const auto refuse = [this](const char* rule, const std::string& subject) {
      throw Violation(rule, subject + " by " + step_.caller.actor);
    };
    if (before_.vrfs != after_.vrfs) refuse("delegate changed the catalog", "a VRF");
    if (before_.custom_fields != after_.custom_fields)
      refuse("delegate changed the catalog", "a custom field");
    const auto check_record = [&](const auto* old, const auto* now) {
      for (const auto* const record : {old, now})
        if (record != nullptr && !record->is_implicit)
          refuse("delegate changed the catalog", ipam::to_string(record->id));
    };
    for_each_difference(before_.vlans, after_.vlans, check_record);
    for_each_difference(before_.labels, after_.labels, check_record);
    // Check the name of each implicit VLAN. The VLAN can take its name from one network, but the
    // name also affects the VLAN's other networks.
    for (const auto& [id, network] : before_.networks) {
      const ipam::Network* const later = lookup(after_.networks, id);
      const ipam::Vlan* const had = before_.vlan_of(network);
      const ipam::Vlan* const has = later != nullptr ? after_.vlan_of(*later) : nullptr;
      if (had == nullptr || has == nullptr || had->name == has->name) continue;
      const ipam::Network& user = network;
      const auto edits = [&](const Right& one) {
        return one.edits() && one.reaches(before_, user);
      };
      if (std::ranges::none_of(rights_, edits))
        refuse("VLAN of an uncovered network renamed", ipam::to_string(id));
    }
  }

  void changed(const ipam::Network* old, const ipam::Network* now) {
    const std::string subject = ipam::to_string((old != nullptr ? old : now)->id);
    demand("uncovered network changed", subject, [=, this](const Right& right) {
      return right.edits() && std::ranges::all_of(std::array{old, now}, [&](const auto* one) {
               return one == nullptr ||
                      (right.reaches(before_, *one) && right.reaches(after_, *one));
             });
    });
    if (old != nullptr && now != nullptr && old->vrf != now->vrf)
      demand("network moved with a scoped grant", subject, [=](const Right& right) {
        return right.edits() && !right.is_scoped() && right.reads(old->vrf) &&
               right.reads(now->vrf);
      });
    if (now != nullptr) follow_vlan(*now);
  }

  bool has_several_operations() const {
    return step_.intent.is_transaction || step_.intent.skips_what_is_foreign;
  }

  // A caller with a scoped grant may not put a network into another site's VLAN, unless the team
  // already had a network in that VLAN.
  void follow_vlan(const ipam::Network& network) {
    const ipam::Vlan* const vlan = after_.vlan_of(network);
    if (vlan == nullptr) return;
    const std::string* const own_site = ipam::find_value(vlan->metadata, "site");
    const std::string site = own_site != nullptr ? *own_site : vlan->group;
    if (!has_label_named(before_, ipam::LabelKind::site, site) ||
        !has_label_named(after_, ipam::LabelKind::site, site) ||
        site == ownership_of(after_, network.vrf, network.prefix).site)
      return;
    for (const auto& entry : before_.networks) {
      const ipam::Vlan* const had = before_.vlan_of(entry.second);
      const auto edits = [&](const Right& one) {
        return one.edits() && one.reaches(before_, entry.second);
      };
      if (had != nullptr && had->place() == vlan->place() && std::ranges::any_of(rights_, edits))
        return;
    }
    // In a request with several operations, a grant for a CIDR is enough, because a later operation
    // may have changed the network's site.
    demand("network joined a VLAN of another site", ipam::to_string(network.id),
           [this](const Right& right) {
             return right.edits() &&
                    (has_several_operations() ? !right.has_owner() : !right.is_scoped());
           });
  }

  void follow_labels(const ipam::Allocation* old, const ipam::Allocation& now) {
    using enum ipam::LabelKind;
    for (const ipam::LabelKind kind : {site, tenant, vlan_group}) {
      const std::string* const name = ipam::find_value(ipam::metadata_of(now), to_string(kind));
      if (name == nullptr || name->empty() || has_label_named(before_, kind, *name)) continue;
      // In a request with several operations, any editor grant is enough, because an earlier
      // operation may have created the label in another network.
      demand("allocator created a label", *name,
             has_several_operations() ? Test(&Right::edits) : in_home(old, &now, true));
    }
  }

  // Returns a test for whether a right covers the network of an address range. Either the old or
  // the new network may be covered, because a transaction can change the range before or after it
  // changes the networks.
  template <class Range>
  Test in_home(const Range* old, const Range* now, bool needs_editor) const {
    const Spot spot = old != nullptr ? Spot{before_.vrf_of(*old), old->first}
                                     : Spot{after_.vrf_of(*now), now->first};
    const bool has_steps = step_.intent.is_transaction;
    const ipam::Network* const first =
        old != nullptr || has_steps ? before_.network_of(spot) : nullptr;
    const ipam::Network* const last = now != nullptr ? &after_.networks.at(now->network_id)
                                      : has_steps    ? after_.network_of(spot)
                                                     : nullptr;
    return [=, this](const Right& right) {
      return (needs_editor ? right.edits() : right.allocates()) &&
             ((first != nullptr && right.reaches(before_, *first)) ||
              (last != nullptr && right.reaches(after_, *last)));
    };
  }

  template <class Range>
  void follow_move(const Range* old, const Range* now) {
    if (old == nullptr || now == nullptr || old->network_id == now->network_id) return;
    demand("range moved into an uncovered network", ipam::to_string(now->id),
           [=, this](const Right& right) {
             return right.edits() && right.reaches(after_, after_.networks.at(now->network_id));
           });
  }

  void changed(const ipam::Reservation* old, const ipam::Reservation* now) {
    // Reserving a gateway is an operation of its own, which any of the grants may cover.
    if (old == nullptr && replaces_a_gateway(*now) &&
        std::ranges::any_of(rights_, in_home(old, now, true)))
      return;
    demand("uncovered reservation changed", ipam::to_string((old != nullptr ? old : now)->id),
           in_home(old, now, true));
    follow_move(old, now);
  }

  void changed(const ipam::Allocation* old, const ipam::Allocation* now) {
    const std::string subject = ipam::to_string((old != nullptr ? old : now)->id);
    demand("uncovered allocation changed", subject, in_home(old, now, false));
    follow_move(old, now);
    const auto is_set_apart = [this](const Spot& spot) {
      return is_set_apart_in(before_, spot) && is_set_apart_in(after_, spot);
    };
    if (old != nullptr && std::ranges::any_of(before_.spots_of(*old), is_set_apart))
      demand("allocator changed a protected allocation", subject, in_home(old, now, true));
    if (now == nullptr) return;
    follow_labels(old, *now);
    if (service_entries(old) != service_entries(now))
      demand("allocator changed DNS or DHCP metadata", subject, in_home(old, now, true));
    const auto is_withheld = [this](const Spot& spot) { return !was_free(spot); };
    if (old == nullptr && std::ranges::any_of(after_.spots_of(*now), is_withheld))
      demand("allocator took an address that was not free", subject, in_home(old, now, true));
  }

  // Returns true if the request undoes the release that put the address into quarantine.
  bool returns_to_holder(const Spot& spot) const {
    const auto& undone = step_.intent.undoes;
    if (!undone) return false;
    const ipam::AllocationId holder = before_.protection_of(spot).quarantine.allocation_id;
    return undone->before->allocations.contains(holder) &&
           !undone->after->allocations.contains(holder);
  }

  // Returns true if the address was free before the request. An observed address counts as free,
  // because an allocator may record the host that was seen there.
  bool was_free(const Spot& spot) const {
    if (is_withheld_in(before_, spot) && is_withheld_in(after_, spot)) return false;
    if (std::ranges::contains(quarantined_, spot) && !returns_to_holder(spot)) return false;
    const ipam::VacatedRange* const vacated = before_.vacated_at(spot, step_.now);
    if (vacated != nullptr && vacated->cause == ipam::VacatedBy::pool && !step_.intent.undoes &&
        !step_.intent.is_import)
      return false;
    // An address that this same request releases is not free if it goes into quarantine.
    return std::ranges::none_of(before_.allocations, [&](const auto& entry) {
      const ipam::Allocation& holder = entry.second;
      const ipam::Network& home = before_.networks.at(holder.network_id);
      return home.vrf == spot.vrf && holder.first <= spot.address && spot.address <= holder.last &&
             home.quarantine_seconds > 0 &&
             holder.expires_at.value_or(ipam::time_ms_max) > step_.now;
    });
  }

  // Returns sample addresses, one for each range in which the site, the tenant and the caller's
  // role do not change.
  std::set<Spot> borders() const {
    std::set<Spot> spots;
    const auto add = [&spots](ipam::VrfId vrf, const ipam::Prefix& prefix) {
      spots.insert({vrf, prefix.base});
      const ipam::Address last = prefix.last();
      if (last != ipam::Prefix{{last.family, 0}, 0}.last())
        spots.insert({vrf, {last.family, last.value + 1}});
    };
    for (const Plan* const plan : {&before_, &after_})
      for (const auto& [id, network] : plan->networks) add(network.vrf, network.prefix);
    for (const Right& right : rights_)
      for (const ipam::VrfId vrf : right.vrfs)
        if (right.within) add(vrf, *right.within);
    return spots;
  }

  // Returns the caller's rank at an address: 2 for an editor, 1 for an allocator, and otherwise 0.
  int rank_at(const Plan& plan, const Spot& spot) const {
    int rank = 0;
    for (const Right& right : rights_)
      if (right.allocates() && right.reaches(plan, spot.vrf, host_prefix(spot.address)))
        rank = std::max(rank, right.edits() ? 2 : 1);
    return rank;
  }

  void follow_ownership(const Spot& spot) {
    const ipam::Prefix host = host_prefix(spot.address);
    if (ownership_of(before_, spot.vrf, host) == ownership_of(after_, spot.vrf, host)) return;
    if (rank_at(after_, spot) > rank_at(before_, spot))
      throw Violation("coverage grew", describe(spot) + " for " + step_.caller.actor);
    // Changing a site or tenant needs an editor grant that is not itself limited to a site or
    // tenant. This rule also stops such callers from changing what the grants of others cover.
    demand("site or tenant changed", describe(spot), [=, this](const Right& right) {
      return right.edits() && !right.has_owner() && right.reaches(before_, spot.vrf, host);
    });
  }

  void follow_observations() {
    const char* const rule = "uncovered observation changed";
    const auto edits_at = [this](ipam::VrfId vrf, const ipam::Prefix& prefix) -> Test {
      return
          [=, this](const Right& one) { return one.edits() && one.reaches(before_, vrf, prefix); };
    };
    for (const Spot& spot : step_.recorded)
      demand(rule, describe(spot), edits_at(spot.vrf, before_.network_of(spot)->prefix));
    if (!step_.intent.forgets) return;
    const auto& [vrf, within] = *step_.intent.forgets;
    demand(rule, ipam::to_string(within), edits_at(vrf, within));
    for (const auto& [id, network] : before_.networks)
      if (network.vrf == vrf && within.contains(network.prefix))
        demand(rule, ipam::to_string(id), edits_at(vrf, network.prefix));
  }

  const Step& step_;
  const Plan& before_;
  const Plan& after_;
  const std::vector<Right> rights_;
  const std::vector<Spot>& quarantined_;
  const bool changes_networks_ = before_.networks != after_.networks;
  std::vector<Demand> demands_;
};

void check_grant_records(const Step& step) {
  if (step.before.grants != step.after.grants && !step.intent.edits_grants)
    throw Violation("grant changed by another request", step.caller.actor);
  for (const auto& [id, grant] : step.after.grants)
    for (const ipam::LabelId used : {grant.site, grant.tenant}) {
      const ipam::Label* const label = lookup(step.after.labels, used);
      if (used && (label == nullptr || label->is_implicit))
        throw Violation("grant lost its label", ipam::to_string(id));
    }
}

}  // namespace

void check_grants(const Step& step, const AddressOracle& addresses) {
  check_grant_records(step);
  if (!is_delegate(step.caller, step.before)) return;
  std::vector<Right> rights = rights_of(step.caller, step.before);
  const auto is_admin = [](const Right& right) { return right.role == ipam::Role::admin; };
  if ((step.before.tokens != step.after.tokens || step.before.grants != step.after.grants) &&
      std::ranges::none_of(rights, is_admin))
    throw Violation("delegate changed a token or a grant", step.caller.actor);
  const auto edits_everything = [](const Right& right) {
    return right.edits() && right.vrfs.empty() && !right.is_scoped();
  };
  if (std::ranges::any_of(rights, edits_everything)) return;
  const std::vector<Spot> quarantined = addresses.quarantined(step.now);
  GrantJudge(step, std::move(rights), quarantined).judge();
}

}  // namespace hosts
