#include "ipam/rules/networks/former_networks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace ipam {

std::optional<AddressRange> span_of_allocations(const NetworkState& state) {
  if (state.allocations.empty()) return std::nullopt;
  return AddressRange{(*state.allocations.begin()).first(), (*--state.allocations.end()).last()};
}

void continue_forecasts(Decision& decision, Network& network, std::span<const Network> earlier) {
  if (!decision.rules.forecasts_follow_hosts) return;
  std::set<NetworkId> ids;
  TimeMs since = decision.counters.now;
  for (const Network& one : earlier) {
    ids.insert(one.id);
    if (one.former) ids.insert_range(one.former->ids);
    since = std::min(since, one.former ? one.former->since : one.created_at);
  }
  if (ids.size() <= FormerNetworks::ids_max)
    network.former.set({{ids.begin(), ids.end()}, since});
  else
    warn_of_new_forecast(decision, network.prefix);
}

void warn_of_new_forecast(Decision& decision, const Prefix& prefix) {
  if (!decision.rules.forecasts_follow_hosts) return;
  decision.warn({fmt::format("The forecast for the hosts of {} starts again.", to_string(prefix)),
                 "FORECAST_RESTARTS"});
}

}  // namespace ipam
