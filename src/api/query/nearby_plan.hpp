// Reconstructs a few networks as they were at an earlier revision, together with their VRFs,
// parents and subnets. Unchanged networks come from memory, and changed ones from state.db. This is
// cheaper than loading the complete address plan with past_plan.hpp. This code does no I/O and runs
// on the io thread.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "api/query/past_plan.hpp"
#include "ipam/index/superseded.hpp"

namespace api {

// If the wanted prefixes contain more networks than this, the complete plan is read.
inline constexpr std::size_t nearby_networks_max = 5000;

struct WantedNetworks {
  std::set<ipam::NetworkId> ids = {};
  // If true, the parents and subnets of the networks in `ids` are wanted too.
  bool has_relatives = false;
  std::set<ipam::VrfId> whole_vrfs = {};
};

// This class has the same interface as PlanAt, but its plan may lack the networks that are not in
// WantedNetworks.
class NearbyPlan {
 public:
  // Without an argument, all networks are wanted.
  explicit NearbyPlan(std::optional<WantedNetworks> wanted = std::nullopt)
      : wanted_(std::move(wanted)) {}

  const ipam::StateMachine* state(const ListReader::View& view, ipam::Revision at);
  ListReader::Step step();
  bool take(const ipam::HistoryAnswer& answer);

 private:
  // These two functions return false if they must wait for a query of state.db.
  bool find_networks(const ipam::StateMachine& now, ipam::Revision at);
  bool find_vrfs(const ipam::StateMachine& now, ipam::Revision at);
  // Loads the wanted networks that have not changed since `at`. Returns false if there are too
  // many.
  bool load_unchanged(const ipam::StateMachine& now, ipam::Revision at);
  void load(const ipam::Network& network);

  std::optional<WantedNetworks> wanted_;  // The ids are removed as they are looked up.
  PlanAt complete_;
  std::vector<ipam::Network> networks_;
  std::map<ipam::VrfId, std::optional<ipam::Vrf>> vrfs_;
  std::vector<ipam::NetworkPlace> blocks_;
  std::unique_ptr<ipam::StateMachine> plan_;
  std::optional<ipam::HistoryQuery> question_;
};

}  // namespace api
