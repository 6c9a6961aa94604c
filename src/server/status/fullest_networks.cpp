#include "server/status/fullest_networks.hpp"

#include <utility>

#include "api/capacity/host_network.hpp"

namespace server {

double used_part(const ipam::NetworkStats& stats) {
  return stats.total == 0 ? 0
                          : static_cast<double>(stats.used()) / static_cast<double>(stats.total);
}

const std::vector<ipam::NetworkId>& FullestNetworks::look(const ipam::StateMachine& plan) {
  std::size_t looked = 0;
  bool more = false;
  plan.visit_networks(next_, [&](const ipam::Network& network) {
    if (looked++ == per_look_max_) {
      next_ = network.id;
      more = true;
      return false;
    }
    consider(plan, network);
    return true;
  });
  if (!more) finish_round();
  return fullest_;
}

void FullestNetworks::consider(const ipam::StateMachine& plan, const ipam::Network& network) {
  const api::Capacity capacity = api::capacity_of(plan, network.id);
  const bool is_running_out = capacity.is_running_out();
  if (is_running_out) ++running_out_in_round_;
  if (const auto urgency = capacity.urgency()) urgent_round_.add(*urgency, network.id);
  const ipam::NetworkStats stats = plan.stats(network.id);
  if (stats.used() == 0 && !is_running_out) return;
  const bool holds_hosts = api::is_for_hosts(network, stats) && !api::is_link(network.prefix);
  round_.add({is_running_out, stats.threshold_reached, holds_hosts, used_part(stats)}, network.id);
}

void FullestNetworks::finish_round() {
  fullest_ = round_.take();
  most_urgent_ = urgent_round_.take();
  running_out_count_ = std::exchange(running_out_in_round_, 0);
  next_ = ipam::NetworkId();
}

}  // namespace server
