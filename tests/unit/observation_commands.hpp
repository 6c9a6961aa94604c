// Generates random commands for observations. The model test, the state.db tests and the simulation
// use them.
#pragma once

#include "base/random.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "ipam/model/command.hpp"

namespace unit {

// Returns a random command for observations in this network. Most sightings are at the start of the
// network, where allocation looks first. Their dates are close to today or close to the 30-day
// limit.
inline ipam::CommandBody random_observation_command(base::Random& random,
                                                    const ipam::Network& network,
                                                    ipam::TimeMs now) {
  if (random.chance(10)) return ipam::ForgetObservations{network.vrf, network.prefix};
  ipam::Observe command{network.vrf};
  for (std::uint64_t left = 1 + random.below(8); left > 0; --left) {
    ipam::Sighting& sighting = command.sightings.emplace_back();
    sighting.address = network.prefix.base;
    sighting.address.value += random.below(random.chance(70) ? 12 : 256);
    const std::uint64_t age = random.chance(50) ? random.below(3) : random.between(29, 33);
    const ipam::Day tomorrow = ipam::day_of(now) + 1;
    sighting.day = age < tomorrow ? tomorrow - static_cast<ipam::Day>(age) : 0;
    sighting.mac = random.below(4);
    if (random.chance(30)) sighting.hostname = "seen";
  }
  return command;
}

// Turns a third of the reports into leases for two addresses, whose clients therefore change often.
inline ipam::CommandBody with_leases(ipam::CommandBody body) {
  auto* const report = std::get_if<ipam::Observe>(&body);
  if (report == nullptr || report->sightings.size() % 3 != 0) return body;
  for (ipam::Sighting& sighting : report->sightings) {
    sighting.address.value = (sighting.address.value & ~ipam::U128{0xfe}) | 2U;
    sighting.evidence = ipam::Evidence::lease;
    if (sighting.mac == 3) sighting.duid = "00:04:" + ipam::mac_text(1 + (sighting.day % 2));
  }
  return body;
}

}  // namespace unit
