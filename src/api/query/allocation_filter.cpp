#include "api/query/allocation_filter.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "api/core/field_parsers.hpp"
#include "api/core/handlers.hpp"
#include "api/core/problems.hpp"
#include "api/core/text.hpp"

namespace api {

namespace {

constexpr std::pair<std::string_view, ipam::AllocationStatus> status_names[] = {
    {"allocated", ipam::AllocationStatus::allocated},
    {"released", ipam::AllocationStatus::released},
    {"expired", ipam::AllocationStatus::expired}};

}  // namespace

base::Result<AllocationFilter, http::Response> AllocationFilter::read(const Query& query) {
  AllocationFilter filter;
  for (const std::string& text : query.all("network_id")) {
    const auto id = ipam::parse_network_id(text);
    if (!id) return base::fail(network_not_found(text));
    filter.network_ids.push_back(*id);
  }
  for (const std::string& text : query.all("ip")) {
    const auto address = ipam::parse_address(text);
    if (!address)
      return base::fail(
          invalid_parameter("ip must be an IPv4 or IPv6 address, not " + quoted(text)));
    filter.ips.push_back(*address);
  }
  if (filter.network_ids.size() == 1) filter.network_id = filter.network_ids.front();
  if (filter.ips.size() == 1) filter.ip = filter.ips.front();
  if (const std::string* text = query.find("from")) {
    filter.from = ipam::parse_address(*text);
    if (!filter.from || !filter.network_id)
      return base::fail(invalid_parameter(
          "the from parameter requires network_id and must be an address of that network, "
          "not " + quoted(*text)));
  }
  for (const std::string& text : query.all("within")) {
    const auto prefix = parse_cidr(text);
    if (!prefix) return base::fail(invalid_cidr(prefix.error()));
    filter.within.push_back(*prefix);
  }
  for (const std::string& text : query.all("status")) {
    const auto* const known = std::find_if(std::begin(status_names), std::end(status_names),
                                           [&](const auto& one) { return one.first == text; });
    if (known == std::end(status_names))
      return base::fail(
          invalid_parameter("status must be allocated, released or expired, not " + quoted(text)));
    filter.statuses.push_back(known->second);
  }
  auto attributes = Filter::read(query.pairs(), {"network_id", "within", "status"});
  if (!attributes) return base::fail(attributes.error());
  filter.attributes = *std::move(attributes);
  for (const std::string& text : query.all("q")) filter.texts.emplace_back(text);
  return filter;
}

bool AllocationFilter::admits(const ipam::Allocation& allocation,
                              const ipam::Network* network) const {
  const auto holds = [&](const ipam::Address& one) {
    return allocation.first <= one && one <= allocation.last;
  };
  const auto lies_in = [&](const ipam::Prefix& one) {
    return one.contains(allocation.first) && one.contains(allocation.last);
  };
  return among(network_ids, allocation.network_id) && any(ips, holds) &&
         (!from || *from <= allocation.first) && any(within, lies_in) &&
         among(statuses, allocation.status) && attributes.admits(allocation, network) &&
         any(texts, [&](const TextMatch& text) { return text.in(allocation); });
}

bool AllocationFilter::admits_all() const {
  return network_ids.empty() && ips.empty() && within.empty() && attributes.is_empty() &&
         statuses.empty() && texts.empty();
}

}  // namespace api
