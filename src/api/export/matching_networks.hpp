// Finds the networks that have a row in a filtered export, so that the export can skip the others.
// This code does no I/O and runs on the io thread.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "api/filter/candidates.hpp"
#include "ipam/pinned_view.hpp"

namespace api {

class MatchingNetworks {
 public:
  // Only the networks in `vrfs` can match, unless that list is empty.
  // REQUIRES: the filter is resolved.
  MatchingNetworks(Filter filter, const std::vector<ipam::VrfId>& vrfs);

  // Performs one short step of the search, and returns true if the search has ended.
  bool search(const ipam::PinnedView& plan);
  // Returns the lowest network id at or above `from` that may have a matching row. The row can be
  // the network itself or an object in it. Returns ipam::number_max if no such network is left.
  // REQUIRES: the search has ended.
  ipam::NetworkId next(const ipam::StateMachine& state, ipam::NetworkId from) const;

 private:
  template <class Object>
  bool search_table(const ipam::PinnedView& plan, Candidates& candidates);

  Filter filter_;
  Candidates in_vrfs_;
  // The candidates of each table, searched in the order of ipam::Table.
  std::vector<Candidates> by_table_;
  std::size_t table_ = 0;
  std::uint64_t position_ = 1;
  std::size_t visits_ = 0;
  // The networks found so far. It is nullopt if no index narrows the search enough.
  std::optional<std::set<ipam::NetworkId>> found_;
};

}  // namespace api
