// Counts the observed addresses that differ from the address plan, in bounded steps. The summary
// route and the metrics use it. Each step reads the current state. This code does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "ipam/index/observations/finding_index.hpp"
#include "ipam/state_machine.hpp"

namespace api {

inline constexpr std::size_t census_networks_max = 100;  // bounds the size of a summary

struct FindingCounts {
  std::uint64_t total = 0;
  std::uint64_t unknown = 0;
  std::uint64_t conflict = 0;
  std::uint64_t mismatch = 0;
  std::uint64_t stale = 0;
};

struct NetworkFindings {
  ipam::NetworkId id;
  FindingCounts counts = {};

  // Sorts networks with conflicts first, followed by the networks with the most unknown and
  // mismatched hosts.
  bool operator<(const NetworkFindings& other) const;
};

class Census {
 public:
  // Counts the findings in `vrfs`, which must be in ascending order. An empty list selects all
  // VRFs.
  explicit Census(std::vector<ipam::VrfId> vrfs = {}) : vrfs_(std::move(vrfs)) {}

  // Stops after the stretch in which the work reaches `visits_max` (see ipam::FindingIndex).
  // Returns true when it has finished.
  bool advance(const ipam::StateMachine& state, std::size_t visits_max);

  // These are complete once advance() has returned true.
  const FindingCounts& counts() const { return counts_; }
  const std::set<NetworkFindings>& networks() const { return networks_; }

 private:
  // A network that is still being counted. The day of its newest observation is not final yet.
  struct OpenNetwork {
    NetworkFindings findings;
    ipam::Prefix prefix;
    ipam::Day newest = 0;
    // The number of allocated addresses by the day on which they were last seen, and by status.
    std::map<std::pair<ipam::Day, ipam::FindingStatus>, std::uint64_t> hosts = {};
  };

  bool select_vrf(const ipam::StateMachine& state);
  void count(const ipam::Stretch& stretch);
  void close_network();

  std::vector<ipam::VrfId> vrfs_;
  ipam::VrfId vrf_ = ipam::vrf_default;
  ipam::Address next_;
  std::vector<OpenNetwork> open_;  // Each network in this list contains the next.
  FindingCounts counts_;
  std::set<NetworkFindings> networks_;
};

}  // namespace api
