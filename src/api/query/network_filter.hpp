// Which networks GET /networks lists: its query parameters, and finding them by the prefix trees
// where one of them narrows that down. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "api/core/caller.hpp"
#include "api/core/query.hpp"
#include "api/filter/filter.hpp"
#include "api/filter/matching.hpp"
#include "ipam/state_machine.hpp"

namespace api {

struct NetworkFilter {
  // One of the values of each; what is empty admits everything.
  std::vector<ipam::VrfReference> vrfs;
  std::vector<ipam::Prefix> cidrs;     // exactly this one
  std::vector<ipam::Prefix> within;    // in this one, itself included
  std::vector<ipam::Prefix> contains;  // around this one, itself included
  std::vector<ipam::Family> families;
  std::vector<ipam::NetworkStatus> statuses;
  std::vector<TextMatch> texts;
  Filter attributes;   // It also matches the VRFs. Resolve it before the first match.
  Caller caller = {};  // what it may not see is not there

  // The error is the answer.
  static base::Result<NetworkFilter, http::Response> read(const Query& query);

  bool matches(const ipam::Vrf& vrf) const;
  bool matches(const ipam::Network& network) const;
  // Whether the prefix trees find them, rather than looking at every network.
  bool has_prefix() const { return !cidrs.empty() || !within.empty() || !contains.empty(); }
  // Those that the trees find, by id; nothing where there are more than `max`. REQUIRES:
  // has_prefix().
  std::optional<std::vector<const ipam::Network*>> find(const ipam::StateMachine& state,
                                                        std::size_t max) const;
};

}  // namespace api
