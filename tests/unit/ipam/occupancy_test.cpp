// Compares the occupancy map of a network with queries for individual addresses.
#include <doctest/doctest.h>

#include <algorithm>

#include "base/random.hpp"
#include "ipam/index/occupancy.hpp"
#include "ipam/state_machine.hpp"

namespace {

using namespace ipam;

constexpr U128 lowest = 0x0a000000;  // 10.0.0.0
constexpr U128 size = 1024;

Address at(U128 offset) { return {Family::ipv4, lowest + offset}; }

// Fills 10.0.0.0/22 with random children, allocations, reservations, quarantines and a gateway.
StateMachine random_plan(std::uint64_t seed) {
  StateMachine machine;
  base::Random random(seed);
  std::uint64_t revision = 0;
  const auto apply = [&](CommandBody body) {
    return machine.apply(Revision(++revision), 1000, {.body = std::move(body)}).outcome;
  };
  CreateNetwork network{*parse_prefix("10.0.0.0/22"), "", {}};
  network.quarantine_seconds = 60;
  NetworkExtras extras;
  if (random.below(2) == 1) extras.gateway = at(1 + random.below(size - 2));
  network.extras = extras;
  apply(network);
  for (int i = 0; i < 150; ++i) {
    const U128 first = random.below(size);
    const U128 last = std::min<U128>(first + random.below(20), size - 1);
    AllocateOptions options;
    options.ip = at(first);
    switch (random.below(4)) {
      case 0: {
        const int length = 26 + static_cast<int>(random.below(7));
        const Prefix whole{at(first), length};
        apply(CreateNetwork{{{Family::ipv4, (lowest + first) & whole.mask()}, length}, "", {}});
        break;
      }
      case 1:
        apply(CreateReservation{.network_id = NetworkId(1),
                                .first = at(first),
                                .last = at(last),
                                .reason = ""});
        break;
      default:
        apply(Allocate{.network = NetworkId(1), .hostname = "", .description = "", .tags = {},
                       .ttl_seconds = {}, .options = options});
    }
    if (random.below(3) == 0) apply(Release{AllocationId(1 + random.below(60))});
  }
  return machine;
}

char naive_state(const StateMachine& machine, const Address& address) {
  const Network* const network = machine.network_of(address);
  if (network->id != NetworkId(1)) return 'd';
  if (address == at(0) || address == at(size - 1)) return '-';
  if (machine.is_free(address)) return '.';
  if (machine.allocation_of(address, vrf_default)) return 'a';
  if (machine.quarantine_of(address)) return 'q';
  if (network->extras && network->extras->gateway == address) return 'g';
  return machine.reservation_of(address) ? 'r' : '-';
}

}  // namespace

TEST_CASE("a map says of each address what questions about it say") {
  std::string all;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    INFO("seed " << seed);
    const StateMachine machine = random_plan(seed);
    std::string expected;
    for (U128 i = 0; i < size; ++i) expected += naive_state(machine, at(i));
    CHECK(machine.states_of_addresses(NetworkId(1), lowest, lowest + size - 1) == expected);
    all += expected;
  }
  for (const char state : {'a', 'd', 'g', 'r', 'q', '.', '-'})
    CHECK_MESSAGE(all.find(state) != std::string::npos, "none is " << state);
}

TEST_CASE("the parts of a map add up what its addresses are, whatever their size") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    INFO("seed " << seed);
    const StateMachine machine = random_plan(seed);
    base::Random random(seed);
    const U128 first = random.below(size / 2);
    const U128 last = size - 1 - random.below(size / 4);
    const U128 part_size = 1 + random.below(200);
    const std::string states =
        machine.states_of_addresses(NetworkId(1), lowest + first, lowest + last);
    std::vector<PartUse> expected((states.size() - 1) / static_cast<std::size_t>(part_size) + 1);
    for (std::size_t i = 0; i < states.size(); ++i) {
      PartUse& part = expected[i / static_cast<std::size_t>(part_size)];
      part.allocated += states[i] == 'a';
      part.delegated += states[i] == 'd';
      part.kept_back += states[i] == 'g' || states[i] == 'r' || states[i] == 'q';
    }
    CHECK(machine.uses_of_parts(NetworkId(1), lowest + first, lowest + last, part_size) ==
          expected);
  }
}
