// A few networks of an earlier revision with their VRFs, and the networks around and within them.
// It is read from memory and from the versions that were replaced since, so it does not cost as
// much as the complete plan of past_plan.hpp. Pure; lives on the io thread.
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
  bool has_relatives = false;  // The networks around and within those of `ids` are wanted as well.
  std::set<ipam::VrfId> whole_vrfs = {};
};

// The functions mean the same as those of PlanAt, but the plan may have only the wanted networks.
class NearbyPlan {
 public:
  // Without an argument, all networks are wanted.
  explicit NearbyPlan(std::optional<WantedNetworks> wanted = std::nullopt)
      : wanted_(std::move(wanted)) {}

  const ipam::StateMachine* state(const ListReader::View& view, ipam::Revision at);
  ListReader::Step step();
  bool take(const ipam::HistoryAnswer& answer);

 private:
  // These two return false if they have a question for state.db.
  bool find_networks(const ipam::StateMachine& now, ipam::Revision at);
  bool find_vrfs(const ipam::StateMachine& now, ipam::Revision at);
  // Returns false if there are too many.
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
