#include "server/replica/store_waits.hpp"

#include <algorithm>
#include <vector>

namespace server {

void StoreWaits::advance(std::chrono::milliseconds elapsed) {
  now_ += elapsed;
  if (waits_.empty()) return;
  silence_ += elapsed;
  // Collect the overdue callbacks before calling them, because a callback may add another wait.
  std::vector<std::function<void()>> overdue;
  for (auto it = waits_.begin(); it != waits_.end();) {
    const Wait& wait = it->second;
    if (!is_stalled() && (wait.job == Job::lengthy || now_ - wait.since < store_wait_max)) {
      ++it;
      continue;
    }
    overdue.push_back(std::move(it->second.fail));
    it = waits_.erase(it);
  }
  for (const auto& fail : overdue) fail();
}

bool StoreWaits::has_lengthy_job() const {
  return std::ranges::any_of(waits_,
                             [](const auto& one) { return one.second.job == Job::lengthy; });
}

}  // namespace server
