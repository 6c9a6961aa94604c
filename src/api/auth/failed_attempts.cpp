#include "api/auth/failed_attempts.hpp"

#include "api/core/problems.hpp"

namespace api {

bool FailedAttempts::are_too_many(const std::string& source, std::int64_t now,
                                  std::uint64_t in_flight) {
  forget(now);
  const auto it = counts_.find(source);
  if (it != counts_.end()) return it->second + in_flight >= attempts_max;
  return (counts_.size() >= attempt_addresses_max ? of_others_ : 0) + in_flight >= attempts_max;
}

void FailedAttempts::note(const std::string& source, std::int64_t now) {
  forget(now);
  ++count_of(source);
}

// All at once, at the end of a window: nothing to keep per address but its count.
void FailedAttempts::forget(std::int64_t now) {
  const std::int64_t window = now / (std::int64_t{attempts_window_seconds} * 1000);
  if (window == window_) return;
  window_ = window;
  counts_.clear();
  of_others_ = 0;
}

std::uint64_t& FailedAttempts::count_of(const std::string& source) {
  const auto it = counts_.find(source);
  if (it != counts_.end()) return it->second;
  if (counts_.size() >= attempt_addresses_max) return of_others_;
  return counts_[source];
}

}  // namespace api
