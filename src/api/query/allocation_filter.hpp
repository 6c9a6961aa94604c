// The filters of GET /allocations. Pure.
#pragma once

#include <optional>
#include <string>

#include "api/core/query.hpp"
#include "api/query/matching.hpp"
#include "ipam/model/model.hpp"

namespace api {

struct AllocationFilter {
  // One of the values of each, and all tags; what is empty admits everything.
  std::vector<ipam::NetworkId> network_ids;
  std::vector<ipam::Address> ips;      // holds it
  std::vector<ipam::Prefix> within;    // all of it lies in there
  std::vector<std::string> hostnames;  // in whatever case
  std::vector<std::string> owners;
  std::vector<std::string> tags;
  std::vector<ipam::AllocationStatus> statuses;
  std::vector<TextMatch> texts;
  // Where exactly one is given: then the list need not look at all allocations.
  std::optional<ipam::NetworkId> network_id;
  std::optional<ipam::Address> ip;
  std::optional<ipam::Address> from;  // begins there or above; with network_id alone

  // The error is the answer.
  static base::Result<AllocationFilter, http::Response> read(const Query& query);

  bool admits(const ipam::Allocation& allocation) const;
  bool admits_all() const;
};

}  // namespace api
