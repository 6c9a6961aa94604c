// The conditions that end a blocking wait before its own timeout.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "client/io_error.hpp"

namespace client {

inline constexpr std::string_view deadline_passed = "the deadline for the request has passed";

struct WaitLimits {
  using Clock = std::chrono::steady_clock;

  Clock::time_point deadline = Clock::time_point::max();
  // A file descriptor that interrupts every wait for as long as it is readable, or -1 for none.
  int interrupt = -1;
  // After an interrupt, each wait for a descriptor may still take this long, so that a request in
  // flight can finish.
  std::chrono::milliseconds grace{0};

  // Waits until `descriptor` is ready for the poll(2) `events`. The error is a timeout if the wait
  // lasted until `until`. If `descriptor` is -1, the function just sleeps.
  IoResult<> wait(int descriptor, short events, Clock::time_point until) const;
  // Returns false if the deadline or an interrupt ended the sleep.
  bool sleep_until(Clock::time_point until) const { return has_timed_out(wait(-1, 0, until)); }
  bool are_reached() const { return !sleep_until(Clock::now()); }
};

}  // namespace client
