// The filters of NetBox's lists. The route table defines which list accepts which filter. Repeated
// values match any of them, except for `tag`, where all must match. Pure.
#pragma once

#include <vector>

#include "api/query/matching.hpp"
#include "netbox/objects.hpp"

namespace netbox {

// What is empty admits everything.
struct Filter {
  std::vector<std::uint64_t> ids, vrfs, families, mask_lengths;
  std::vector<Interface> addresses, prefixes, parents, within, within_include, contains;
  std::vector<std::string> statuses, roles, tags, dns_names, descriptions, names, slugs;
  std::vector<api::TextMatch> texts;  // `q`
  std::vector<Interface> searched;    // those of them that are addresses

  // `known_statuses`: of what is listed. The error is the answer.
  static base::Result<Filter, http::Response> read(const api::Query& query,
                                                   Choices known_statuses = {});

  bool admits_vrf_id(ipam::VrfId id) const;
  bool admits(const ipam::Network& network) const;
  bool admits(const ipam::Allocation& allocation, const ipam::Network& network) const;
  bool admits(const ipam::Vrf& vrf) const;
  bool admits_tag(const std::string& name) const;
};

}  // namespace netbox
