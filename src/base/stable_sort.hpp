// A stable sort for vectors. It replaces std::stable_sort, which in libstdc++ 12 calls a deprecated
// function that clang rejects.
#pragma once

#include <algorithm>
#include <cstddef>
#include <numeric>
#include <utility>
#include <vector>

namespace base {

template <typename T, typename Less>
void stable_sort(std::vector<T>& all, Less less) {
  std::vector<std::size_t> order(all.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::sort(order.begin(), order.end(), [&](std::size_t one, std::size_t other) {
    if (less(all[one], all[other])) return true;
    return one < other && !less(all[other], all[one]);
  });
  std::vector<T> sorted;
  sorted.reserve(all.size());
  for (const std::size_t i : order) sorted.push_back(std::move(all[i]));
  all = std::move(sorted);
}

}  // namespace base
