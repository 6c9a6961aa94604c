// Counts the idempotency keys that are evicted before the end of their retention period, and
// decides when to log a warning about them. This code does no I/O.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <optional>
#include <vector>

#include "ipam/model/change.hpp"

namespace server {

class KeyEvictions {
 public:
  static constexpr ipam::TimeMs warning_interval_ms = 600'000;

  // Counts the keys that `changes` evict early, and returns true if a warning should be logged.
  // `now` is the replicated time.
  bool note(const std::vector<ipam::Change>& changes, ipam::TimeMs now) {
    const std::uint64_t before = count_;
    for (const ipam::Change& change : changes)
      if (const auto* const removed = std::get_if<ipam::KeyRemoved>(&change))
        count_ += removed->is_early ? 1 : 0;
    if (count_ == before || (warned_at_ && std::abs(now - *warned_at_) < warning_interval_ms))
      return false;
    warned_at_ = now;
    return true;
  }

  std::uint64_t count() const { return count_; }

 private:
  std::uint64_t count_ = 0;
  std::optional<ipam::TimeMs> warned_at_;
};

}  // namespace server
