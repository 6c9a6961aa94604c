// A set of addresses of both families, stored as ranges. This code does no I/O.
#pragma once

#include <map>
#include <vector>

#include "transfer/rows/values.hpp"

namespace transfer {

class RangeSet {
 public:
  // Adds the range, and returns those of its parts that are new.
  std::vector<Range> add(const Range& range);

  // These two functions return the parts of the range that are, or are not, in the set, in
  // ascending order.
  std::vector<Range> parts_inside(const Range& range) const;
  std::vector<Range> parts_outside(const Range& range) const;
  bool contains(const ipam::Address& address) const;

 private:
  using Ranges = std::map<ipam::Address, ipam::Address>;

  // Returns the first stored range that does not end before the address.
  Ranges::const_iterator first_reaching(const ipam::Address& address) const;

  Ranges ranges_;  // The first and last addresses of ranges that do not overlap.
};

}  // namespace transfer
