#include "transfer/rows/range_set.hpp"

#include <algorithm>
#include <iterator>

#include "base/assert.hpp"

namespace transfer {

RangeSet::RangeSet(const std::vector<Range>& ranges) {
  for (const Range& range : ranges) add(range);
}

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

void RangeSet::remove(const Range& range) {
  ASSERT(range.first.family == range.last.family && range.first <= range.last);
  while (overlaps(range)) {
    const auto [first, last] = *first_reaching(range.first);
    ranges_.erase(first);
    if (first < range.first) ranges_[first] = {first.family, range.first.value - 1};
    if (range.last < last) ranges_[{last.family, range.last.value + 1}] = last;
  }
}

void RangeSet::remove(const RangeSet& other) {
  for (const Range& range : ranges())
    for (const Range& part : other.parts_inside(range)) remove(part);
}

std::vector<Range> RangeSet::parts_inside(const Range& range) const {
  return RangeSet(parts_outside(range)).parts_outside(range);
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

bool RangeSet::overlaps(const Range& range) const {
  const auto found = first_reaching(range.first);
  return found != ranges_.end() && found->first <= range.last;
}

std::vector<Range> RangeSet::ranges() const {
  std::vector<Range> all;
  all.reserve(ranges_.size());
  for (const auto& [first, last] : ranges_) all.push_back({first, last});
  return all;
}

RangeSet::Ranges::const_iterator RangeSet::first_reaching(const ipam::Address& address) const {
  const auto after = ranges_.upper_bound(address);
  return after != ranges_.begin() && std::prev(after)->second >= address ? std::prev(after) : after;
}

}  // namespace transfer
