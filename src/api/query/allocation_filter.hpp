// The filters of GET /allocations. Pure.
#pragma once

#include <optional>
#include <string>

#include "api/core/query.hpp"
#include "api/filter/filter.hpp"
#include "api/filter/matching.hpp"
#include "ipam/model/model.hpp"

namespace api {

struct AllocationFilter {
  // One of the values of each; what is empty admits everything.
  std::vector<ipam::NetworkId> network_ids;
  std::vector<ipam::Address> ips;      // holds it
  std::vector<ipam::Prefix> within;    // all of it lies in there
  std::vector<ipam::AllocationStatus> statuses;
  std::vector<TextMatch> texts;
  Filter attributes;  // Resolve it before the first match.
  // Where exactly one is given: then the list need not look at all allocations.
  std::optional<ipam::NetworkId> network_id;
  std::optional<ipam::Address> ip;
  std::optional<ipam::Address> from;  // begins there or above; with network_id alone

  // The error is the answer.
  static base::Result<AllocationFilter, http::Response> read(const Query& query);

  // `network` is that of the allocation, as Filter::admits() needs it.
  bool admits(const ipam::Allocation& allocation, const ipam::Network* network) const;
  bool admits_all() const;
};

}  // namespace api
