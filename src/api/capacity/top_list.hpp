// Keeps the best few of many networks. This code does no I/O.
#pragma once

#include <algorithm>
#include <utility>
#include <vector>

namespace api {

// The greatest rank comes first, and items of equal rank keep their order.
template <class Rank, class Item>
class TopList {
 public:
  // REQUIRES: the limit is at least 1.
  explicit TopList(std::size_t limit) : limit_(limit) {}

  bool has_room_for(const Rank& rank) const {
    return ranks_.size() < limit_ || ranks_.back() < rank;
  }
  void add(const Rank& rank, Item item) {
    if (!has_room_for(rank)) return;
    const auto place =
        std::ranges::partition_point(ranks_, [&rank](const Rank& other) { return other >= rank; });
    items_.insert(items_.begin() + (place - ranks_.begin()), std::move(item));
    ranks_.insert(place, rank);
    if (ranks_.size() <= limit_) return;
    ranks_.pop_back();
    items_.pop_back();
  }
  // Returns the items, and leaves the list empty.
  std::vector<Item> take() {
    ranks_.clear();
    return std::exchange(items_, {});
  }

 private:
  std::size_t limit_;
  std::vector<Rank> ranks_;
  std::vector<Item> items_;
};

}  // namespace api
