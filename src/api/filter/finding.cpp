#include "api/filter/finding.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "api/core/mac_vendors.hpp"
#include "api/core/problems.hpp"
#include "api/core/text.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "ipam/model/addresses/sighting_rules.hpp"

namespace api {
namespace {

constexpr std::size_t same_mac_hosts_max = 3;
// A virtual router has one MAC address in many VRFs, and a row must stay cheap.
constexpr std::size_t same_mac_visits_max = 64;

void write_hosts_with_mac(JsonWriter& json, const Finding& finding, const ipam::Observation& seen,
                          const ipam::StateMachine& state) {
  std::size_t visits = 0;
  std::size_t count = 0;
  const auto add = [&](std::uint64_t id) {
    const auto host = finding.allocation_id == ipam::AllocationId(id)
                          ? std::nullopt
                          : state.allocation(ipam::AllocationId(id));
    if (host && ipam::planned_mac_of(*host) == seen.mac &&
        state.network(host->network_id)->vrf == seen.vrf) {
      json.begin_object();
      json.id("id", host->id);
      json.address("ip", host->first);
      json.text("hostname", host->hostname);
      json.end_object();
      ++count;
    }
    return count < same_mac_hosts_max && ++visits < same_mac_visits_max;
  };
  if (const auto term = ipam::Term::metadata(ipam::mac_key, ipam::mac_text(seen.mac)))
    state.catalog().terms(ipam::Table::allocations).visit(*term, 0, add);
}

void write_device(JsonWriter& json, const Finding& finding, const DeviceSources& sources) {
  const std::optional<ipam::Observation>& seen = finding.observation;
  const ipam::MacNumber mac = seen ? seen->mac : 0;
  if (seen && !seen->client.duid.empty()) json.text("duid", seen->client.duid);
  if (sources.vendors != nullptr) {
    const std::string_view vendor = mac != 0 ? sources.vendors->find(mac) : std::string_view();
    if (vendor.empty())
      json.null("vendor");
    else
      json.text("vendor", vendor);
  }
  json.boolean("mac_is_local", is_local_mac(mac));
  json.key("same_mac");
  json.begin_array();
  if (seen && mac != 0) write_hosts_with_mac(json, finding, *seen, sources.state);
  json.end_array();
}

}  // namespace

std::expected<FindingStatuses, http::Response> read_finding_statuses(const Query& query) {
  FindingStatuses wanted;
  const std::string* const statuses = query.find("status");
  if (statuses == nullptr) wanted.set();
  for (std::size_t begin = 0; statuses != nullptr && begin <= statuses->size();) {
    const std::size_t end = std::min(statuses->find(',', begin), statuses->size());
    const std::string_view name = std::string_view(*statuses).substr(begin, end - begin);
    const auto* const known = std::ranges::find(finding_status_names, name);
    if (known == finding_status_names.end())
      return std::unexpected(invalid_parameter(
          fmt::format("status must be one or more of {}, separated by commas, not {}",
                      fmt::join(finding_status_names, ", "), quoted(name))));
    wanted.set(static_cast<std::size_t>(known - finding_status_names.begin()));
    begin = end + 1;
  }
  return wanted;
}

Finding find_at(const ipam::StateMachine& state, const ipam::Network& network,
                const ipam::Address& address, std::optional<ipam::Observation> observation) {
  Finding finding{address, std::move(observation)};
  if (const auto allocation = state.allocation_of(address, network.vrf)) {
    finding.allocation_id = allocation->id;
    finding.planned_mac = ipam::planned_mac_of(*allocation);
    finding.planned_hostname = allocation->hostname;
    if (finding.planned_hostname.empty() && allocation->extras)
      finding.planned_hostname = allocation->extras->name;
  } else {
    const ipam::Reservation* const range = state.reservation_of(address, network.vrf);
    finding.is_reserved = network.gateway() == address || range != nullptr;
    // A client that had to leave is an ordinary one again if a pool has taken its address back.
    std::optional<ipam::Observation>& seen = finding.observation;
    if (seen && is_leaving(*seen) && range != nullptr && is_dhcp_pool(*range))
      seen->released_on = 0;
  }
  return finding;
}

FindingStatus status_of(const Finding& finding, ipam::Day newest) {
  if (!finding.observation) return FindingStatus::unseen;
  const ipam::Observation& seen = *finding.observation;
  const ipam::PlannedUse planned{finding.allocation_id.has_value(), finding.planned_mac,
                                 finding.is_reserved};
  return ipam::dated_status(ipam::undated_status(seen, planned), planned.is_allocated,
                            seen.last_seen, newest);
}

void write_mac(JsonWriter& json, std::string_view name, ipam::MacNumber mac) {
  if (mac != 0) json.text(name, ipam::mac_text(mac));
  else json.null(name);
}

void write_finding(JsonWriter& json, const Finding& finding, FindingStatus status,
                   const DeviceSources& sources) {
  json.begin_object();
  write_finding_fields(json, finding, status, sources);
  json.end_object();
}

void write_finding_fields(JsonWriter& json, const Finding& finding, FindingStatus status,
                          const DeviceSources& sources) {
  const std::optional<ipam::Observation>& seen = finding.observation;
  json.address("ip", finding.address);
  json.text("status", to_string(status));
  write_mac(json, "mac", seen ? seen->mac : 0);
  write_mac(json, "other_mac", seen ? seen->other_mac : 0);
  if (seen && !seen->hostname.empty()) json.text("hostname", seen->hostname);
  else json.null("hostname");
  if (seen) {
    json.text("first_seen", ipam::date_text(seen->first_seen));
    json.text("last_seen", ipam::date_text(seen->last_seen));
  } else {
    json.null("first_seen");
    json.null("last_seen");
  }
  if (finding.allocation_id) json.id("allocation_id", *finding.allocation_id);
  else json.null("allocation_id");
  write_mac(json, "planned_mac", finding.planned_mac);
  if (!finding.planned_hostname.empty()) json.text("planned_hostname", finding.planned_hostname);
  else json.null("planned_hostname");
  if (seen && seen->released_on != 0 && !finding.allocation_id)
    json.text("released_on", ipam::date_text(seen->released_on));
  else
    json.null("released_on");
  write_device(json, finding, sources);
}

std::vector<ipam::Address> addresses_with_findings(const ipam::StateMachine& state,
                                                   const ipam::Network& network,
                                                   const ipam::AddressRange& range, bool has_unseen,
                                                   std::size_t count_max) {
  std::vector<ipam::Address> found;
  std::size_t found_max = count_max;
  const auto collect = [&](const ipam::Address& address) {
    if (address <= range.last) found.push_back(address);
    return address <= range.last && found.size() < found_max;
  };
  state.visit_observations(network.vrf, range.first,
                           [&](const ipam::Observation& seen) { return collect(seen.address); });
  if (!has_unseen) return found;
  found_max += found.size();
  state.visit_allocations_in(network.id, range.first, [&](const ipam::Allocation& allocation) {
    return collect(allocation.first);
  });
  std::sort(found.begin(), found.end());
  found.erase(std::unique(found.begin(), found.end()), found.end());
  found.resize(std::min(found.size(), count_max));
  return found;
}

bool NewestDay::advance(const ipam::StateMachine& state, const ipam::Network& network,
                        std::size_t visits_max) {
  if (std::exchange(is_known_, true)) return true;
  const ipam::Day today = ipam::day_of(state.counters().now);
  next_ = std::max(next_, network.prefix.base.value);
  // Skip the observations in subnets. Each pass stops when it reaches a subnet, and the next pass
  // begins after that subnet.
  for (bool has_skipped = true; std::exchange(has_skipped, false);) {
    const ipam::Address from{network.prefix.base.family, next_};
    state.visit_observations(network.vrf, from, [&](const ipam::Observation& seen) {
      if (!network.prefix.contains(seen.address)) return false;
      if (visits_max-- == 0) {
        next_ = seen.address.value;
        is_known_ = false;
        return false;
      }
      // A network with only partial scans gets day 1. Its findings are then listed, but none of its
      // hosts is stale or silent.
      const ipam::Day scanned = std::max<ipam::Day>(seen.last_scanned(), 1);
      if (scanned <= day_) return true;
      const ipam::Network* const owner = state.network_of(seen.address, network.vrf);
      if (owner == &network) {
        day_ = scanned;
        // Stop at an observation from today, because none can be newer.
        return day_ < today;
      }
      has_skipped = owner->prefix.last() < network.prefix.last();
      next_ = owner->prefix.last().value + 1;
      return false;
    });
  }
  return is_known_;
}

std::optional<ipam::Day> NetworkScans::newest_day(const ipam::Network& network) {
  const ipam::Network* const current = state_->network(network.id);
  if (current == nullptr) return std::nullopt;
  auto known = newest_days_.find(network.id);
  if (known == newest_days_.end()) {
    NewestDay newest;
    newest.advance(*state_, *current, SIZE_MAX);
    // The result for an unscanned network without subnets is not cached, because finding it takes
    // only one lookup.
    if (newest.day() == 0 && state_->network_count_within(current->vrf, current->prefix) == 1)
      return std::nullopt;
    known = newest_days_.emplace(network.id, newest.day()).first;
  }
  return known->second != 0 ? std::optional(known->second) : std::nullopt;
}

std::optional<std::pair<Finding, FindingStatus>> NetworkScans::finding_of(
    const ipam::Allocation& allocation) {
  const ipam::Network* const network = state_->network(allocation.network_id);
  const auto newest = network != nullptr ? newest_day(*network) : std::nullopt;
  if (!newest) return std::nullopt;
  Finding finding = find_at(*state_, *network, allocation.first,
                            state_->observation(allocation.first, network->vrf));
  if (finding.allocation_id != allocation.id) return std::nullopt;
  FindingStatus status = status_of(finding, *newest);
  if (allocation.first != allocation.last && is_unanswered(status))
    state_->visit_observations(network->vrf, allocation.first, [&](const ipam::Observation& seen) {
      if (allocation.last < seen.address) return false;
      if (finding.observation && seen.last_seen <= finding.observation->last_seen) return true;
      finding.address = seen.address;
      finding.observation = seen;
      status = status_of(finding, *newest);
      return is_unanswered(status);
    });
  return std::pair(std::move(finding), status);
}

bool NetworkScans::was_scanned_after(const ipam::Allocation& allocation) {
  const ipam::Network* const network = state_->network(allocation.network_id);
  if (network == nullptr) return false;
  // A merge or a resize can join scanned and unscanned addresses, so earlier scans do not count.
  // Dissolving a subnet does that too, but changes only its allocations.
  const ipam::TimeMs since =
      std::max(ipam::last_change_of(allocation), ipam::last_growth_of(*network));
  return ipam::day_of(since) < newest_day(*network).value_or(0);
}

}  // namespace api
