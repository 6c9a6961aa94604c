// Code that is shared by the fault injectors for the Raft core (faults.hpp) and for complete nodes
// (node/node_faults.hpp). `Kind` is the injector's enum of faults, and `Nodes` is its cluster.
// Do not change the order in which these functions draw random numbers, even unused ones. The seeds
// in killing_seeds.txt and in the tests depend on that order.
#pragma once

#include <cstdint>
#include <numeric>
#include <vector>

#include "base/assert.hpp"
#include "base/random.hpp"
#include "network.hpp"

namespace simulation {

template <class Kind>
struct PlannedFault {
  Time at = 0;
  Kind kind{};
  Time duration = 0;
  // The seed for this fault's own random choices, which therefore stay the same if other faults are
  // skipped.
  std::uint64_t salt = 0;
};

template <class Kind>
struct FaultMix {
  std::size_t kind_count = 0;
  std::vector<Kind> in_every_plan;
  // The upper bound for the time between two faults. Each plan draws its own maximum up to this
  // value.
  std::uint64_t gap_seconds_max = 0;
  // The percentage of faults that last at most about a second.
  unsigned brief_percent = 0;
  Time duration_max = 0;
};

// Generates a random schedule of faults. Each seed gives the kinds of faults different weights, so
// that some kinds occur often and others never.
template <class Kind>
std::vector<PlannedFault<Kind>> draw_fault_plan(std::uint64_t seed, const FaultMix<Kind>& mix,
                                                Time until) {
  ASSERT(!mix.in_every_plan.empty() && mix.duration_max > second);
  base::Random random(seed);
  std::vector<std::uint64_t> weights(mix.kind_count);
  for (auto& weight : weights) weight = random.chance(35) ? 0 : 1 + random.below(6);
  for (const Kind kind : mix.in_every_plan) weights.at(static_cast<std::size_t>(kind)) += 2;
  const std::uint64_t total = std::accumulate(weights.begin(), weights.end(), std::uint64_t{0});
  const Time gap_max = (1 + random.below(mix.gap_seconds_max)) * second;
  std::vector<PlannedFault<Kind>> plan;
  for (Time at = 2 * second; at < until; at += 10 * millisecond + random.below(gap_max)) {
    std::uint64_t pick = random.below(total);
    std::size_t kind = 0;
    while (pick >= weights[kind]) pick -= weights[kind++];
    const Time duration = random.chance(mix.brief_percent)
                              ? 10 * millisecond + random.below(second)
                              : second + random.below(mix.duration_max - second);
    plan.push_back({at, static_cast<Kind>(kind), duration, random.next()});
  }
  return plan;
}

// Chooses a running node, with a preference for the leader. Returns no id if all nodes are down.
template <class Nodes>
raft::NodeId choose_victim(Nodes& cluster, base::Random& random) {
  const auto* const leader = cluster.leader();
  if (leader != nullptr && random.chance(40)) return leader->id();
  const auto running = cluster.running();
  if (running.empty()) return {};
  return running[random.below(running.size())];
}

struct Partition {
  raft::NodeId center;
  // Assigns the nodes to the two sides of the partition. Bit N is the side of node N.
  std::uint64_t sides = 0;
  // If set, `center` can still reach this one node when it is isolated.
  raft::NodeId spoke = {};
};

// Cuts the network links for a partition of the given kind.
// REQUIRES: `kind` is isolate, split, one_way or bridge.
template <class Kind, class Nodes>
void cut_links(Kind kind, const Partition& partition, Nodes& cluster, Network& network,
               base::Random& random) {
  ASSERT(kind == Kind::isolate || kind == Kind::split || kind == Kind::one_way ||
         kind == Kind::bridge);
  const auto side = [&](raft::NodeId id) { return partition.sides >> id.value() & 1; };
  for (std::size_t i = 0; i < cluster.size(); ++i) {
    for (std::size_t j = 0; j < cluster.size(); ++j) {
      const raft::NodeId a = cluster.id_at(i);
      const raft::NodeId b = cluster.id_at(j);
      const bool links_center = a == partition.center || b == partition.center;
      const bool links_spoke = a == partition.spoke || b == partition.spoke;
      const bool is_chosen = random.chance(30);
      if (kind == Kind::isolate && links_center && !links_spoke) network.cut_both(a, b);
      if (kind == Kind::split && side(a) != side(b)) network.cut_both(a, b);
      if (kind == Kind::one_way && (is_chosen || a == partition.center)) network.cut(a, b);
      if (kind == Kind::bridge && side(a) != side(b) && !links_center) network.cut_both(a, b);
    }
  }
}

// Makes all links lose, duplicate and delay messages.
inline void degrade_links(LinkQuality& quality, Time added_delay_max, base::Random& random) {
  quality.loss_permille = static_cast<unsigned>(random.below(300));
  quality.duplicate_permille = static_cast<unsigned>(random.below(200));
  quality.delay_max = 10 * millisecond + random.below(added_delay_max);
}

}  // namespace simulation
