// Checks that the statistics of each network add up and agree with the lists.
#include <boost/json/serialize.hpp>

#include "oracle.hpp"

namespace hosts {
namespace {

// Returns a count from the statistics. The API sends counts above 2^53 as strings.
ipam::U128 count_in(const json::value& statistics, const char* name) {
  const json::value& value = statistics.at(name);
  if (!value.is_string()) return value.to_number<std::uint64_t>();
  ipam::U128 count = 0;
  for (const char digit : value.get_string())
    count = count * 10 + static_cast<unsigned>(digit - '0');
  return count;
}

ipam::U128 allocated_in(const Plan& plan, const ipam::Network& network) {
  ipam::U128 count = 0;
  for (const auto& [id, allocation] : plan.allocations)
    if (allocation.network_id == network.id)
      count += allocation.last.value - allocation.first.value + 1;
  // According to the API reference, the statistics of ::/0 never count the unspecified address
  // (::).
  const ipam::Address unspecified{ipam::Family::ipv6, 0};
  for (const auto& [id, allocation] : plan.allocations)
    if (allocation.network_id == network.id && network.prefix.length == 0 &&
        allocation.first == unspecified)
      --count;
  return count;
}

// Returns the number of the network's usable addresses that lie in its subnets.
ipam::U128 delegated_in(const Plan& plan, const ipam::Network& network) {
  std::map<ipam::Prefix, ipam::Address> subnets;  // A subnet comes before those inside it.
  for (const auto& [id, other] : plan.networks)
    if (id != network.id && other.vrf == network.vrf && network.prefix.contains(other.prefix))
      subnets[other.prefix] = other.prefix.last();
  const ipam::UsableRange usable = ipam::usable_range(network.prefix, network.is_pool());
  ipam::U128 count = 0;
  std::optional<ipam::Address> counted_to;
  for (const auto& [prefix, end] : subnets) {
    if (counted_to && end <= *counted_to) continue;
    counted_to = end;
    const ipam::Address first = std::max(prefix.base, usable.first);
    const ipam::Address last = std::min(end, usable.last);
    if (first <= last) count += last.value - first.value + 1;
  }
  return count;
}

// Returns true if the counts add up to the total. It subtracts instead of adding, because a count
// that has wrapped around would still give the right sum.
bool adds_up(const Plan& plan, const ipam::Network& network, const json::value& statistics) {
  const ipam::U128 total = count_in(statistics, "total_ips");
  const ipam::U128 allocated = count_in(statistics, "allocated_ips");
  const ipam::U128 available = count_in(statistics, "available_ips");
  const ipam::U128 reserved = count_in(statistics, "reserved_ips");
  const ipam::U128 delegated = count_in(statistics, "delegated_ips");
  return allocated == allocated_in(plan, network) && delegated == delegated_in(plan, network) &&
         allocated <= total && available <= total - allocated &&
         reserved == total - allocated - available && delegated <= reserved &&
         count_in(statistics, "quarantined_ips") <= reserved - delegated;
}

}  // namespace

void check_statistics(const Plan& plan, const json::value& statistics) {
  if (statistics.as_array().size() != plan.networks.size())
    throw Violation("statistics do not add up", "a network is missing");
  for (const json::value& one : statistics.as_array()) {
    for (const char* const name : {"utilization_percent", "used_percent"})
      if (const auto percent = one.at(name).to_number<double>(); percent < 0 || percent > 100)
        throw Violation("utilization outside 0 to 100", json::serialize(one));
    const auto id = ipam::parse_network_id(std::string(one.at("network_id").as_string()));
    if (!adds_up(plan, plan.networks.at(id.value()), one))
      throw Violation("statistics do not add up", json::serialize(one));
  }
}

}  // namespace hosts
