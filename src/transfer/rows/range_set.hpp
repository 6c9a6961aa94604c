// A set of addresses of both families, stored as ranges. This code does no I/O.
#pragma once

#include <map>
#include <vector>

#include "transfer/rows/values.hpp"

namespace transfer {

class RangeSet {
 public:
  RangeSet() = default;
  explicit RangeSet(const std::vector<Range>& ranges);

  // Adds the range, and returns the parts of it that were not in the set yet.
  std::vector<Range> add(const Range& range);
  void remove(const Range& range);
  void remove(const RangeSet& other);

  // parts_inside() returns the parts of the range that are in the set, and parts_outside() returns
  // the other parts. Both results are in ascending order.
  std::vector<Range> parts_inside(const Range& range) const;
  std::vector<Range> parts_outside(const Range& range) const;
  bool overlaps(const Range& range) const;
  bool contains(const ipam::Address& address) const { return overlaps({address, address}); }
  bool empty() const { return ranges_.empty(); }
  std::vector<Range> ranges() const;

 private:
  using Ranges = std::map<ipam::Address, ipam::Address>;

  // Returns the first stored range that ends at or after the address.
  Ranges::const_iterator first_reaching(const ipam::Address& address) const;

  // Maps the first address of each range to its last address. The ranges do not overlap.
  Ranges ranges_;
};

}  // namespace transfer
