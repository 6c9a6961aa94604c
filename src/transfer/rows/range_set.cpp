#include "transfer/rows/range_set.hpp"

#include <algorithm>
#include <iterator>

#include "base/assert.hpp"

namespace transfer {

std::vector<Range> RangeSet::add(const Range& range) {
  std::vector<Range> new_parts = parts_outside(range);
  Range joined = range;
  auto other = first_reaching(range.first);
  for (; other != ranges_.end() && other->first <= range.last; other = ranges_.erase(other))
    joined = {std::min(joined.first, other->first), std::max(joined.last, other->second)};
  ASSERT(other == ranges_.end() || joined.last < other->first);
  ranges_.emplace_hint(other, joined.first, joined.last);
  return new_parts;
}

std::vector<Range> RangeSet::parts_inside(const Range& range) const {
  RangeSet outside;
  for (const Range& part : parts_outside(range)) outside.add(part);
  return outside.parts_outside(range);
}

std::vector<Range> RangeSet::parts_outside(const Range& range) const {
  ASSERT(range.first.family == range.last.family && range.first <= range.last);
  std::vector<Range> parts;
  ipam::Address next = range.first;
  for (auto other = first_reaching(next); other != ranges_.end() && other->first <= range.last;
       ++other) {
    if (next < other->first) parts.push_back({next, {next.family, other->first.value - 1}});
    if (range.last <= other->second) return parts;
    next.value = other->second.value + 1;
  }
  parts.push_back({next, range.last});
  return parts;
}

bool RangeSet::contains(const ipam::Address& address) const {
  const auto found = first_reaching(address);
  return found != ranges_.end() && found->first <= address;
}

RangeSet::Ranges::const_iterator RangeSet::first_reaching(const ipam::Address& address) const {
  const auto after = ranges_.upper_bound(address);
  return after != ranges_.begin() && std::prev(after)->second >= address ? std::prev(after) : after;
}

}  // namespace transfer
