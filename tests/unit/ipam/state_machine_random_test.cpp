// Random commands against a plan that is too simple to be wrong.
#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "base/random.hpp"
#include "ipam/state_machine.hpp"
#include "naive_plan.hpp"
#include "reshape_steps.hpp"
#include "stored_changes.hpp"
#include "tests/unit/observation_commands.hpp"
#include "tests/unit/rounds.hpp"

namespace {

using namespace ipam;
using namespace stored_changes;

bool equal(const NetworkStats& a, const NetworkStats& b) {
  return a.total == b.total && a.allocated == b.allocated && a.available == b.available &&
         a.reserved == b.reserved && a.quarantined == b.quarantined &&
         a.first_available == b.first_available &&
         a.last_allocated == b.last_allocated && a.threshold_reached == b.threshold_reached;
}

// Prefixes of 1 to 256 addresses, so close to one another that they nest in every way.
Prefix random_prefix(base::Random& random) {
  Prefix prefix;
  const bool is_ipv4 = random.chance(60);
  prefix.base = is_ipv4 ? *parse_address("10.0.0.0") : *parse_address("2001:db8::");
  prefix.base.value += random.below(512);
  prefix.length = bits_of(prefix.base.family) - static_cast<int>(random.below(9));
  prefix.base.value &= prefix.mask();
  return prefix;
}

class Comparison {
 public:
  explicit Comparison(std::uint64_t seed) : random_(seed) {}

  void step() {
    const auto gateways = naive_.gateways;
    now_ += static_cast<TimeMs>(500 * random_.below(5));  // often just when a lease ends
    if (random_.below(300) == 0) now_ += 86'400'000;  // Observations age by one day.
    if (day_of(now_) != naive_.today) {
      apply(StepClock{0});
      naive_.begin_day();
    }
    if (random_.chance(10)) observe();
    const std::uint64_t choice = random_.below(100);
    if (random_.chance(13))
      reshape();
    else if (random_.chance(2))
      change_vrf();
    else if (random_.chance(3))
      toggle_pool();
    else if (random_.chance(2))
      release_all();
    else if (choice < 3)
      change_vrfs();
    else if (choice < 15)
      create();
    else if (choice < 20)
      delete_network();
    else if (choice < 24)
      move_gateway();
    else if (choice < 27)
      reserve();
    else if (choice < 29)
      change_reservation();
    else if (choice < 31)
      try_reserving();
    else if (choice < 60)
      allocate();
    else if (choice < 65)
      allocate_given();
    else if (choice < 82)
      release();
    else if (choice < 90)
      change();
    else
      expire();
    adopt_reserved_gateways(machine_, naive_, gateways, [this](auto body) { return apply(body); });
    forget_former_gateways(machine_, naive_, gateways, [this](auto body) { return apply(body); });
  }

  // How many were split, merged, grew and shrank.
  const ReshapeCounts& reshaped() const { return reshaped_; }
  // Allocations that went into a new network, and addresses that went back from a deleted one.
  std::uint64_t moved() const { return std::min(moved_, moved_back_); }

  void check_all() {
    REQUIRE(machine_.network_count() == naive_.networks.size());
    REQUIRE(machine_.allocation_count() == naive_.allocations.size());
    for (const auto& [id, place] : naive_.networks) check_network(id, place);
    for (const auto& [id, allocation] : naive_.allocations) {
      REQUIRE(machine_.allocation(id));
      REQUIRE(*machine_.allocation(id) == allocation);
    }
    std::optional<TimeMs> next;
    for (const auto& [id, allocation] : naive_.allocations)
      if (allocation.expires_at && (!next || *allocation.expires_at < *next))
        next = allocation.expires_at;
    for (const auto& [address, waiting] : naive_.waiting)
      if (!next || waiting.until < *next) next = waiting.until;
    REQUIRE(machine_.next_expiry() == next);
    REQUIRE(machine_.reservation_count() == naive_.reservations.size());
    for (const auto& [id, reservation] : naive_.reservations) {
      REQUIRE(machine_.reservation(id) != nullptr);
      REQUIRE(*machine_.reservation(id) == reservation);
    }
    REQUIRE(stored_.observations == naive_.observations);
    REQUIRE(machine_.observation_count() == naive_.observations.size());
    for (const auto& [key, observation] : naive_.observations)
      REQUIRE(machine_.observation(key.second, key.first) == observation);
    for (int i = 0; i < 20; ++i) check_address(random_prefix(random_).base);
    for (const VrfId vrf : naive_.vrfs) check_nesting(vrf, random_prefix(random_));
  }

  void check_loading() {
    StateMachine loaded = loaded_from(stored_, machine_.counters(), random_);
    REQUIRE(loaded.digest() == machine_.digest());
    for (const auto& [id, place] : naive_.networks)
      REQUIRE(equal(loaded.stats(id), machine_.stats(id)));
    REQUIRE(loaded.next_expiry() == machine_.next_expiry());
    // The rest of the run is decided by the loaded one beside the first.
    twin_ = std::move(loaded);
  }

 private:
  Outcome apply(CommandBody body) {
    Command command;
    command.body = std::move(body);
    const auto decoded = decode_command(*encode(command, command_version_latest));
    REQUIRE(decoded);
    ++revision_;
    const Counters counters_before = machine_.counters();
    const std::uint64_t digest_before = machine_.digest();
    const Outcome previewed = machine_.preview(Revision(revision_), now_, command);
    REQUIRE(machine_.digest() == digest_before);
    REQUIRE(machine_.counters() == counters_before);
    const Applied applied = machine_.apply(Revision(revision_), now_, command);
    REQUIRE(applied == twin_.apply(Revision(revision_), now_, decoded->command));
    REQUIRE(previewed == applied.outcome);
    if (std::holds_alternative<Error>(applied.outcome)) REQUIRE(applied.changes.empty());
    stored_.follow(applied.changes);
    naive_.today = day_of(now_);
    naive_.time = now_;
    return applied.outcome;
  }

  NetworkId some_network() { return naive_.some_network(random_); }

  VrfId some_vrf() { return VrfId(random_.between(1, 3)); }

  // Two VRFs beside the default one come and go.
  void change_vrfs() {
    const bool has_blue = machine_.vrf(VrfReference("blue")) != nullptr;
    if (random_.chance(60)) {
      const Outcome outcome = apply(CreateVrf{"blue", ""});
      REQUIRE(error_of(outcome) ==
              (has_blue ? std::optional(ErrorCode::vrf_exists) : std::nullopt));
      if (!has_blue) naive_.vrfs.insert(std::get<VrfView>(outcome).id);
      return;
    }
    if (has_blue && random_.chance(50)) {  // another may then have the name
      const VrfId id = machine_.vrf(VrfReference("blue"))->id;
      apply(UpdateVrf{VrfReference("blue"), to_string(id).substr(4) + "-renamed", "d"});
      return;
    }
    const VrfId id = some_vrf();
    const Outcome outcome = apply(DeleteVrf{id});
    const bool is_used =
        std::any_of(naive_.networks.begin(), naive_.networks.end(),
                    [&](const auto& network) { return network.second.vrf == id; });
    if (naive_.vrfs.count(id) == 0)
      REQUIRE(error_of(outcome) == ErrorCode::vrf_not_found);
    else if (id == vrf_default)
      REQUIRE(error_of(outcome) == ErrorCode::vrf_is_default);
    else if (is_used)
      REQUIRE(error_of(outcome) == ErrorCode::vrf_has_networks);
    else
      REQUIRE(naive_.vrfs.erase(id) == 1);
    std::erase_if(naive_.observations,
                  [&](const auto& entry) { return !naive_.vrfs.contains(entry.first.first); });
  }

  void observe() {
    const Network* const network = machine_.network(some_network());
    if (network == nullptr) return;
    const VrfId vrf = network->vrf;
    const CommandBody body = unit::random_observation_command(random_, *network, now_);
    const auto report = std::get<ObservationReport>(apply(body));
    if (const auto* const forget = std::get_if<ForgetObservations>(&body))
      REQUIRE(report.forgotten == naive_.forget(vrf, forget->within.base, forget->within.last()));
    else
      REQUIRE(report == naive_.observe(vrf, std::get<Observe>(body).sightings));
  }

  void create() {
    const Place place{random_.chance(60) ? vrf_default : some_vrf(), random_prefix(random_)};
    CAPTURE(to_string(place.prefix));
    const bool exists = naive_.has(place);
    const bool is_cut = naive_.cuts(place);
    const auto seconds = static_cast<std::uint32_t>(random_.chance(50) ? random_.below(20) : 0);
    NetworkExtras extras;
    if (random_.chance(30)) extras.gateway = some_address(place.prefix);
    if (random_.chance(30)) extras.threshold_percent = 40;
    extras.is_pool = random_.chance(20);
    CreateNetwork create{place.prefix, "", {}, seconds, place.vrf, extras};
    create.nesting = Nesting::forced;
    const Outcome outcome = apply(create);
    if (naive_.vrfs.count(place.vrf) == 0) {
      REQUIRE(error_of(outcome) == ErrorCode::vrf_not_found);
    } else if (exists) {
      REQUIRE(error_of(outcome) == ErrorCode::network_exists);
    } else if (is_cut) {
      const auto error = error_of(outcome);
      REQUIRE((error == ErrorCode::child_holds_allocations ||
               error == ErrorCode::address_reserved));
    } else {
      const NetworkView& made = std::get<NetworkView>(outcome);
      REQUIRE(made.moved_allocations == naive_.take_over(made.id, place, Revision(revision_)));
      moved_ += made.moved_allocations;
      naive_.wait_ms[made.id] = seconds == 0 && naive_.parent_of(place)
                                    ? naive_.wait_ms.at(*naive_.parent_of(place))
                                    : TimeMs{1000} * seconds;
      naive_.networks[made.id] = place;
      if (extras.gateway) naive_.gateways[made.id] = *extras.gateway;
      if (extras.is_pool) naive_.pools.insert(made.id);
    }
  }

  Address some_address(const Prefix& prefix) {
    Address address = prefix.base;
    address.value += random_.below(static_cast<std::uint64_t>(prefix.last().value -
                                                              prefix.base.value) + 1);
    return address;
  }

  void move_gateway() {
    const NetworkId id = some_network();
    if (!naive_.networks.contains(id)) return;
    UpdateNetwork update{.id = id};
    update.gateway.emplace();
    if (random_.chance(70)) *update.gateway = some_address(naive_.networks.at(id).prefix);
    REQUIRE(std::get<NetworkView>(apply(update)).gateway() == *update.gateway);
    naive_.gateways.erase(id);
    if (*update.gateway) naive_.gateways[id] = **update.gateway;
  }

  void toggle_pool() {
    const NetworkId id = some_network();
    if (!naive_.networks.contains(id)) return;
    UpdateNetwork update{.id = id};
    update.is_pool = !naive_.pools.contains(id);
    REQUIRE(std::get<NetworkView>(apply(update)).is_pool() == *update.is_pool);
    if (naive_.pools.erase(id) == 0) naive_.pools.insert(id);
  }

  // With all networks in it, where nothing is there.
  void change_vrf() {
    const NetworkId id = some_network();
    if (!naive_.networks.contains(id)) return;
    const Place place = naive_.networks.at(id);
    const Place there{some_vrf(), place.prefix};
    UpdateNetwork update{.id = id};
    update.vrf = there.vrf;
    const bool is_taken = std::ranges::any_of(naive_.networks, [&](const auto& other) {
      return other.second.vrf == there.vrf && there.prefix.contains(other.second.prefix);
    });
    const auto parent = naive_.parent_of(there);
    const Outcome outcome = apply(update);
    if (there.vrf == place.vrf) {
      REQUIRE_FALSE(error_of(outcome));
    } else if (!naive_.vrfs.contains(there.vrf)) {
      REQUIRE(error_of(outcome) == ErrorCode::vrf_not_found);
    } else if (is_taken) {
      REQUIRE(error_of(outcome) == (naive_.has(there) ? ErrorCode::network_exists
                                                      : ErrorCode::network_in_the_way));
    } else if (parent && naive_.holds_some_of(*parent, there.prefix)) {
      REQUIRE(error_of(outcome));
    } else if (parent && naive_.gateways.contains(*parent)) {
      REQUIRE(error_of(outcome) == ErrorCode::network_in_the_way);
    } else {
      REQUIRE(std::get<NetworkView>(outcome).vrf == there.vrf);
      for (auto& [other, moved] : naive_.networks)
        if (moved.vrf == place.vrf && place.prefix.contains(moved.prefix)) moved.vrf = there.vrf;
      naive_.move_observations(place, there.vrf);
    }
  }

  void release_all() {
    const NetworkId id = some_network();
    const Outcome outcome = apply(ReleaseNetwork{id});
    if (!naive_.networks.contains(id)) {
      REQUIRE(error_of(outcome) == ErrorCode::network_not_found);
      return;
    }
    std::map<Address, Allocation> held;
    for (const auto& [other, allocation] : naive_.allocations)
      if (allocation.network_id == id) held[allocation.first] = allocation;
    REQUIRE(std::get<ReleaseReport>(outcome) == ReleaseReport{id, held.size(), 0});
    for (const auto& [first, allocation] : held) {
      naive_.end(allocation, machine_.counters().now, Revision(revision_));
      naive_.allocations.erase(allocation.id);
    }
  }

  void delete_network() {
    const NetworkId id = some_network();
    const bool to_parent = random_.chance(50);
    const Outcome outcome = apply(DeleteNetwork{id, to_parent});
    const auto parent = naive_.networks.contains(id) ? naive_.parent_of(naive_.networks.at(id))
                                                     : std::nullopt;
    if (naive_.networks.count(id) == 0) {
      REQUIRE(error_of(outcome) == ErrorCode::network_not_found);
    } else if (to_parent && parent) {
      REQUIRE_FALSE(error_of(outcome));
      moved_back_ += naive_.held_in(id).size();
      if (!naive_.held_in(id).empty()) naive_.keep_wait(id, *parent);
      naive_.move(id, Revision(revision_), [&](const Address&) { return parent; });
    } else if (!naive_.held_in(id).empty()) {
      REQUIRE(error_of(outcome) == ErrorCode::network_has_allocations);
    } else {
      REQUIRE_FALSE(error_of(outcome));
      naive_.networks.erase(id);
      naive_.pools.erase(id);
      const auto is_of = [&](const auto& entry) { return entry.first.first == id; };
      for (const auto& [key, waits] : std::map(naive_.waiting))
        if (key.first == id && parent)
          naive_.waiting[{*parent, key.second}] = {*parent, waits.until, waits.after};
      std::erase_if(naive_.waiting, is_of);
      std::erase_if(naive_.last_held, is_of);
      naive_.gateways.erase(id);
      std::erase_if(naive_.reservations,
                    [&](const auto& entry) { return entry.second.network_id == id; });
    }
  }

  // A range in or around a network.
  CreateReservation random_reservation(NetworkId id) {
    CreateReservation command{.network_id = id, .first = {}, .last = {}, .reason = "r"};
    command.first = command.last = naive_.networks.contains(id)
                                       ? some_address(naive_.networks.at(id).prefix)
                                       : *parse_address("10.0.0.1");
    command.last.value += random_.below(random_.chance(80) ? 6 : 60);
    return command;
  }

  std::optional<ErrorCode> refusal_of(const CreateReservation& command) const {
    const NetworkId id = command.network_id;
    if (!naive_.networks.contains(id)) return ErrorCode::network_not_found;
    if (!naive_.networks.at(id).prefix.contains(command.last) ||
        naive_.is_delegated(id, command.first, command.last))
      return ErrorCode::address_not_usable;
    for (Address a = command.first; a <= command.last; ++a.value)
      if (naive_.is_reserved(id, a)) return ErrorCode::reservation_overlaps;
    return std::nullopt;
  }

  void reserve() {
    const CreateReservation command = random_reservation(some_network());
    CAPTURE(to_string(command.first));
    CAPTURE(to_string(command.last));
    const auto refusal = refusal_of(command);
    const Outcome outcome = apply(command);
    REQUIRE(error_of(outcome) == refusal);
    if (refusal) return;
    const Reservation& made = std::get<Reservation>(outcome);
    REQUIRE(made.first == command.first);
    REQUIRE(made.last == command.last);
    REQUIRE(made.created_at == machine_.counters().now);
    naive_.reservations[made.id] = made;
  }

  void change_reservation() {
    if (naive_.reservations.empty()) return;
    const auto it = std::next(naive_.reservations.begin(),
                              static_cast<long>(random_.below(naive_.reservations.size())));
    Reservation& there = it->second;
    NetworkId network;
    if (random_.chance(50)) network = there.network_id;
    if (random_.chance(10)) network = NetworkId(there.network_id.value() + 1);
    const bool is_other = network && network != there.network_id;
    if (random_.chance(30)) {
      UpdateReservation update{.id = there.id, .network_id = network};
      update.reason = "reason " + std::to_string(random_.below(3));
      const Outcome outcome = apply(update);
      REQUIRE(error_of(outcome).has_value() == is_other);
      if (is_other) return;
      if (there.reason != *update.reason) naive_.change(there, Revision(revision_));
      there.reason = *update.reason;
      REQUIRE(std::get<Reservation>(outcome) == there);
      return;
    }
    const Outcome outcome = apply(DeleteReservation{there.id, network});
    if (!is_other) {
      REQUIRE_FALSE(error_of(outcome));
      naive_.reservations.erase(it);
    } else {
      const bool exists = naive_.networks.contains(network);
      REQUIRE(error_of(outcome) ==
              (exists ? ErrorCode::reservation_not_found : ErrorCode::network_not_found));
    }
  }

  // One that is deleted in the transaction that makes it, or whose transaction fails.
  void try_reserving() {
    const CreateReservation command = random_reservation(some_network());
    const auto refusal = refusal_of(command);
    const bool fails = random_.chance(50);
    Transaction transaction{{{command, {}}}};
    if (fails)
      transaction.operations.push_back({Release{AllocationId(0)}, {}});
    else
      transaction.operations.push_back(
          {DeleteReservation{ReservationId(1), {}},
           {{OperationField::id, 0, ResultField::id},
            {OperationField::network_id, 0, ResultField::network_id}}});
    const Outcome outcome = apply(transaction);
    if (refusal)
      REQUIRE(error_of(outcome) == refusal);
    else if (fails)
      REQUIRE(error_of(outcome) == ErrorCode::allocation_not_found);
    else
      REQUIRE(std::get<Outcomes>(outcome).of_operations.size() == 2);
  }

  void allocate() {
    const NetworkId id = some_network();
    Allocate command;
    command.network = id;
    command.count = random_.chance(70) ? 1 : random_.between(1, 40);
    if (random_.chance(30)) command.ttl_seconds = random_.between(1, 60);
    const bool exists = naive_.networks.count(id) != 0;
    if (exists && random_.chance(50)) {
      command.network = naive_.networks.at(id).prefix;
      command.vrf = naive_.networks.at(id).vrf;
    }
    AllocateOptions options;
    options.strategy = Strategy::sticky;
    options.owner = "owner-" + std::to_string(random_.below(3));
    const bool is_sticky = command.count == 1 && random_.chance(30);
    if (is_sticky) command.options = options;
    CAPTURE(to_string(id));
    CAPTURE(command.count);
    const Outcome outcome = apply(command);
    if (!exists) {
      REQUIRE(error_of(outcome) == ErrorCode::network_not_found);
      return;
    }
    auto first = is_sticky ? naive_.sticky(id, options.owner) : std::nullopt;
    if (!first) first = naive_.first_fit(id, command.count);
    if (!first) {
      REQUIRE(error_of(outcome) == ErrorCode::network_full);
      return;
    }
    REQUIRE(std::holds_alternative<Allocation>(outcome));
    const Allocation& allocation = std::get<Allocation>(outcome);
    REQUIRE((allocation.first.value == *first));
    REQUIRE((allocation.last.value == *first + (command.count - 1)));
    REQUIRE(allocation.expires_at.has_value() == command.ttl_seconds.has_value());
    REQUIRE(naive_.allocations.emplace(allocation.id, allocation).second);
    naive_.waiting.erase(std::pair(id, allocation.first));  // where it was the owner's own
  }

  // By address, also where it waits.
  void allocate_given() {
    const NetworkId id = some_network();
    if (!naive_.networks.contains(id)) return;
    const Address first = some_address(naive_.networks.at(id).prefix);
    Allocate command;
    command.network = id;
    command.count = random_.between(1, 4);
    AllocateOptions options;
    options.ip = first;
    options.force = random_.chance(50);
    command.options = options;
    std::set<U128> free = naive_.free_in(id);
    free.merge(naive_.free_in(id, true));  // the gateway: who names it gets it
    const bool is_usable = [&] {
      const Address last{first.family, first.value + (command.count - 1)};
      return naive_.is_usable(id, first) && naive_.is_usable(id, last);
    }();
    bool is_free = true, is_possible = true, is_reserved = false;
    for (std::uint64_t i = 0; i < command.count; ++i) {
      const Address one{first.family, first.value + i};
      is_free = is_free && free.contains(one.value);
      is_reserved = is_reserved || naive_.is_reserved(id, one);
      const bool is_beside = naive_.networks.at(id).prefix.contains(one) &&
                             !naive_.is_usable(id, one) && !naive_.is_delegated(id, one, one) &&
                             !naive_.held_in(id).contains(one.value);
      is_possible = is_possible && (free.contains(one.value) || is_beside ||
                                    naive_.waiting.contains({id, one}));
    }
    CAPTURE(to_string(first));
    const Outcome outcome = apply(command);
    if ((is_free && !is_reserved) || (is_possible && options.force)) {
      const Allocation& allocation = std::get<Allocation>(outcome);
      REQUIRE(allocation.first == first);
      naive_.allocations.emplace(allocation.id, allocation);
      for (Address a = first; a <= allocation.last; ++a.value)
        naive_.waiting.erase(std::pair(id, a));
    } else if (is_possible && is_usable) {
      REQUIRE(error_of(outcome) ==
              (is_free ? ErrorCode::address_reserved : ErrorCode::address_in_quarantine));
    } else {
      const auto error = error_of(outcome);
      REQUIRE((error == ErrorCode::address_in_use || error == ErrorCode::address_not_usable));
    }
  }

  void release() {
    const std::uint64_t next = machine_.counters().next_allocation;
    AllocationId id(random_.below(next + 3));
    if (!naive_.allocations.empty() && random_.chance(90))
      id = std::next(naive_.allocations.begin(),
                     static_cast<long>(random_.below(naive_.allocations.size())))->first;
    const Outcome outcome = apply(Release{id});
    const TimeMs now = machine_.counters().now;
    if (naive_.allocations.contains(id))
      naive_.end(naive_.allocations.at(id), now, Revision(revision_));
    if (naive_.allocations.erase(id) == 1)
      REQUIRE_FALSE(error_of(outcome));
    else if (id.value() == 0 || id.value() >= next)
      REQUIRE(error_of(outcome) == ErrorCode::allocation_not_found);
    else
      REQUIRE(error_of(outcome) == ErrorCode::already_released);
  }

  void change() {
    if (naive_.allocations.empty()) return;
    Allocation& held = std::next(naive_.allocations.begin(),
                                 static_cast<long>(random_.below(naive_.allocations.size())))
                           ->second;
    const std::uint64_t fence = held.fence() + (random_.chance(10) ? 1 : 0);
    Allocation expected = held;
    Outcome outcome;
    const bool renews = random_.chance(50);
    if (renews) {
      const std::uint64_t seconds = random_.between(1, 60);
      outcome = apply(RenewLease{held.id, seconds, fence});
      const TimeMs now = machine_.counters().now;
      if (held.expires_at) expected.expires_at = now + static_cast<TimeMs>(seconds) * 1000;
    } else {
      UpdateAllocation update{.id = held.id, .fence = fence};
      update.hostname = "h" + std::to_string(random_.below(3));
      outcome = apply(update);
      expected.hostname = *update.hostname;
    }
    if (fence != held.fence()) {
      REQUIRE(error_of(outcome) == ErrorCode::stale_fence);
      return;
    }
    if (renews && held.expires_at)
      expected.revision = Revision(revision_);
    else if (expected != held)
      naive_.change(expected, Revision(revision_));
    REQUIRE(std::get<Allocation>(outcome) == expected);
    held = expected;
  }

  // Networks that change their size, first in a transaction that fails afterwards, sometimes.
  void reshape() {
    const auto apply_it = [this](const CommandBody& body) {
      const Operation refused{DeleteNetwork{NetworkId(1'000'000)}, {}};
      if (random_.chance(30)) REQUIRE(error_of(apply(Transaction{{{body, {}}, refused}})));
      return apply(body);
    };
    ReshapeSteps steps(naive_, random_, reshaped_);
    steps.step(apply_it, revision_, random_prefix(random_));
  }

  void expire() {
    REQUIRE_FALSE(error_of(apply(ExpireLeases{})));
    // The one whose lease was the last to end is what its owner gave back last.
    std::map<std::pair<TimeMs, AllocationId>, Allocation> due;
    for (const auto& [id, allocation] : naive_.allocations)
      if (allocation.expires_at && *allocation.expires_at <= now_)
        due[{*allocation.expires_at, id}] = allocation;
    for (const auto& [key, allocation] : due) {
      naive_.end(allocation, now_, Revision(revision_), true);
      naive_.allocations.erase(allocation.id);
    }
    std::erase_if(naive_.waiting, [&](const auto& entry) { return entry.second.until <= now_; });
  }

  void check_network(NetworkId id, const Place& place) {
    const auto& [vrf, prefix] = place;
    CAPTURE(to_string(prefix));
    const std::set<U128> held = naive_.held_in(id);
    const std::set<U128> free = naive_.free_in(id);
    const NetworkStats stats = machine_.stats(id);
    const bool is_pool = naive_.pools.contains(id);
    REQUIRE((stats.total == usable_range(prefix, is_pool).count + naive_.beside(id)));
    REQUIRE((stats.allocated == held.size()));
    REQUIRE((stats.available == free.size()));
    REQUIRE((stats.reserved >= naive_.free_in(id, true).size() + stats.quarantined));
    REQUIRE((stats.quarantined == naive_.waiting_in(id)));
    REQUIRE((stats.total == stats.allocated + stats.available + stats.reserved));
    std::vector<Address> unobserved;
    for (const U128 value : free)
      if (!naive_.was_seen(id, value)) unobserved.push_back({prefix.base.family, value});
    REQUIRE(machine_.free_addresses(id, free.size()) == unobserved);
    REQUIRE(stats.first_available.has_value() == !unobserved.empty());
    if (!unobserved.empty()) REQUIRE(stats.first_available == unobserved.front());
    REQUIRE(stats.last_allocated.has_value() == !held.empty());
    if (!held.empty()) REQUIRE((stats.last_allocated->value == *held.rbegin()));
    REQUIRE(machine_.network(prefix, vrf) == machine_.network(id));
    const NetworkContext context = machine_.context(*machine_.network(id));
    REQUIRE(context.parent_id == naive_.parent_of(place));
    const auto is_child = [&](const auto& other) { return naive_.parent_of(other.second) == id; };
    REQUIRE(context.children_count ==
            static_cast<std::uint64_t>(
                std::count_if(naive_.networks.begin(), naive_.networks.end(), is_child)));
  }

  void check_nesting(VrfId vrf, const Prefix& prefix) {
    std::set<NetworkId> within, around, expected_within, expected_around;
    machine_.visit_networks_within(vrf, prefix, [&](const Network& n) {
      within.insert(n.id);
      return true;
    });
    machine_.for_each_network_containing(vrf, prefix,
                                         [&](const Network& n) { around.insert(n.id); });
    for (const auto& [id, place] : naive_.networks) {
      if (place.vrf != vrf) continue;
      if (prefix.contains(place.prefix)) expected_within.insert(id);
      if (place.prefix.contains(prefix)) expected_around.insert(id);
    }
    REQUIRE(within == expected_within);
    REQUIRE(around == expected_around);
  }

  void check_address(const Address& address) {
    CAPTURE(to_string(address));
    for (const VrfId vrf : naive_.vrfs) {
      const Network* network = machine_.network_of(address, vrf);
      const auto expected = naive_.most_specific(vrf, address);
      REQUIRE((network != nullptr) == expected.has_value());
      if (!expected) continue;
      REQUIRE(network->id == *expected);
      REQUIRE((machine_.reservation_of(address, vrf) != nullptr) ==
              naive_.is_reserved(*expected, address));
      const auto holds = [&](const auto& each) {
        const Allocation& held = each.second;
        return held.network_id == *expected && held.first <= address && address <= held.last;
      };
      REQUIRE(machine_.allocation_of(address, vrf).has_value() ==
              std::any_of(naive_.allocations.begin(), naive_.allocations.end(), holds));
    }
    std::vector<AllocationId> holders, expected_holders;
    for (const Allocation& allocation : machine_.allocations_holding(address))
      holders.push_back(allocation.id);
    for (const auto& [id, allocation] : naive_.allocations)
      if (allocation.first <= address && address <= allocation.last)
        expected_holders.push_back(id);
    std::sort(holders.begin(), holders.end());
    REQUIRE(holders == expected_holders);
  }

  base::Random random_;
  NaivePlan naive_;
  StateMachine machine_;
  StateMachine twin_;
  Stored stored_;
  std::uint64_t revision_ = 0;
  TimeMs now_ = 1'700'000'000'000;
  ReshapeCounts reshaped_ = {};
  std::uint64_t moved_ = 0, moved_back_ = 0;
};

}  // namespace

TEST_CASE("random commands are decided as a naive model decides them, by every machine alike") {
  ReshapeCounts reshaped = {};
  std::uint64_t moved = 0;
  for (std::uint64_t seed = 1; seed <= unit::rounds(40u); ++seed) {
    CAPTURE(seed);
    Comparison comparison(seed);
    for (int round = 0; round < 1500; ++round) {
      CAPTURE(round);
      comparison.step();
      if (round % 25 == 0) comparison.check_all();
      if (round % 250 == 249) comparison.check_loading();
    }
    for (std::size_t i = 0; i < reshaped.size(); ++i) reshaped[i] += comparison.reshaped()[i];
    moved += comparison.moved();
  }
  CHECK(moved > unit::rounds(100u));
  for (const int count : reshaped) CHECK(count > unit::rounds(100));
}

TEST_CASE("two machines that applied the same commands have the same digest, others have not") {
  const auto run = [](std::uint64_t seed, int commands) {
    base::Random random(seed);
    StateMachine machine;
    for (int i = 1; i <= commands; ++i) {
      Command command;
      if (i % 10 == 1)
        command.body = CreateNetwork{random_prefix(random), "", {}};
      else
        command.body = Allocate{NetworkId(random.between(1, 3)), 1, "", "", {}, {}};
      machine.apply(Revision(static_cast<std::uint64_t>(i)), i, command);
    }
    return machine.digest();
  };
  CHECK(run(1, 500) == run(1, 500));
  CHECK(run(1, 500) != run(1, 499));
  CHECK(run(1, 500) != run(2, 500));
}
