#include "api/discovery/finding.hpp"

#include <algorithm>
#include <utility>

#include "ipam/model/mac.hpp"

namespace api {
namespace {

constexpr ipam::TimeMs utc_day_ms = 86'400'000;

void write_utc_day(JsonWriter& json, std::string_view name, ipam::Day day) {
  const std::string time = ipam::to_rfc3339(ipam::TimeMs{day} * utc_day_ms);
  json.text(name, std::string_view(time).substr(0, time.find('T')));
}

}  // namespace

ipam::MacNumber planned_mac_of(const ipam::Allocation& allocation) {
  const std::optional<std::string> mac = ipam::mac_of(allocation);
  return mac ? ipam::to_number(*mac) : 0;
}

Finding find_at(const ipam::StateMachine& state, const ipam::Network& network,
                const ipam::Address& address, std::optional<ipam::Observation> observation) {
  Finding finding{address, std::move(observation)};
  if (const auto allocation = state.allocation_of(address, network.vrf)) {
    finding.allocation_id = allocation->id;
    finding.planned_mac = planned_mac_of(*allocation);
  } else {
    finding.is_reserved =
        network.gateway() == address || state.reservation_of(address, network.vrf) != nullptr;
  }
  return finding;
}

FindingStatus status_of(const Finding& finding, ipam::Day newest) {
  if (!finding.observation) return FindingStatus::unseen;
  const ipam::Observation& seen = *finding.observation;
  if (ipam::is_conflict(seen)) return FindingStatus::conflict;
  if (!finding.allocation_id)
    return finding.is_reserved ? FindingStatus::reserved : FindingStatus::unknown;
  if (seen.mac != 0 && finding.planned_mac != 0 && seen.mac != finding.planned_mac)
    return FindingStatus::mismatch;
  return ipam::is_recent(seen.last_seen, newest) ? FindingStatus::ok : FindingStatus::stale;
}

void write_mac(JsonWriter& json, std::string_view name, ipam::MacNumber mac) {
  if (mac != 0) json.text(name, ipam::mac_text(mac));
  else json.null(name);
}

void write_finding(JsonWriter& json, const Finding& finding, FindingStatus status) {
  const std::optional<ipam::Observation>& seen = finding.observation;
  json.begin_object();
  json.address("ip", finding.address);
  json.text("status", finding_status_names[static_cast<std::size_t>(status)]);
  write_mac(json, "mac", seen ? seen->mac : 0);
  write_mac(json, "other_mac", seen ? seen->other_mac : 0);
  if (seen && !seen->hostname.empty()) json.text("hostname", seen->hostname);
  else json.null("hostname");
  if (seen) {
    write_utc_day(json, "first_seen", seen->first_seen);
    write_utc_day(json, "last_seen", seen->last_seen);
  } else {
    json.null("first_seen");
    json.null("last_seen");
  }
  if (finding.allocation_id) json.id("allocation_id", *finding.allocation_id);
  else json.null("allocation_id");
  write_mac(json, "planned_mac", finding.planned_mac);
  json.end_object();
}

bool NewestDay::advance(const ipam::StateMachine& state, const ipam::Network& network,
                        std::size_t visits_max) {
  if (std::exchange(is_known_, true)) return true;
  const ipam::Day today = ipam::day_of(state.counters().now);
  const ipam::Address from{network.prefix.base.family, std::max(next_, network.prefix.base.value)};
  state.visit_observations(network.vrf, from, [&](const ipam::Observation& seen) {
    if (!network.prefix.contains(seen.address)) return false;
    if (visits_max-- == 0) {
      next_ = seen.address.value;
      is_known_ = false;
      return false;
    }
    if (seen.last_seen > day_ && state.network_of(seen.address, network.vrf) == &network)
      day_ = seen.last_seen;
    return day_ < today;  // No observation is dated after today.
  });
  return is_known_;
}

}  // namespace api
