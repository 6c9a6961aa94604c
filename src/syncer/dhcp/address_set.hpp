// Defines a set of IPv4 addresses that is stored as ranges. This code does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "transfer/rows/values.hpp"

namespace syncer::dhcp {

class AddressSet {
 public:
  void add(const transfer::Range& range) {
    remove(range);
    if (is_valid(range)) firsts_[number_of(range.last)] = number_of(range.first);
  }

  void remove(const transfer::Range& range) {
    const std::uint32_t first = number_of(range.first);
    const std::uint32_t last = number_of(range.last);
    while (overlaps(range)) {
      const auto next = firsts_.lower_bound(first);
      const auto [old_last, old_first] = *next;
      firsts_.erase(next);
      if (old_first < first) firsts_[first - 1] = old_first;
      if (old_last > last) firsts_[old_last] = last + 1;
    }
  }

  void remove(const AddressSet& other) {
    if (empty()) return;
    const std::uint32_t highest = firsts_.rbegin()->first;
    for (auto next = other.firsts_.lower_bound(firsts_.begin()->second);
         next != other.firsts_.end() && next->second <= highest; ++next)
      remove(range_of(next->second, next->first));
  }

  bool overlaps(const transfer::Range& range) const {
    const auto next = firsts_.lower_bound(number_of(range.first));
    return is_valid(range) && next != firsts_.end() && next->second <= number_of(range.last);
  }

  std::vector<transfer::Range> ranges() const {
    std::vector<transfer::Range> all;
    all.reserve(firsts_.size());
    for (const auto& [last, first] : firsts_) all.push_back(range_of(first, last));
    return all;
  }

  bool empty() const { return firsts_.empty(); }
  // Returns the lowest and the highest address. REQUIRES: the set is not empty.
  transfer::Range bounds() const {
    return range_of(firsts_.begin()->second, firsts_.rbegin()->first);
  }

  static AddressSet all() {
    AddressSet set;
    set.add(range_of(0, UINT32_MAX));
    return set;
  }

 private:
  static bool is_valid(const transfer::Range& range) {
    return range.last.family == ipam::Family::ipv4 && range.first <= range.last;
  }
  static std::uint32_t number_of(const ipam::Address& address) {
    return static_cast<std::uint32_t>(address.value);
  }
  static transfer::Range range_of(std::uint32_t first, std::uint32_t last) {
    return {{ipam::Family::ipv4, first}, {ipam::Family::ipv4, last}};
  }

  std::map<std::uint32_t, std::uint32_t> firsts_;  // Maps the end of each range to its start.
};

}  // namespace syncer::dhcp
