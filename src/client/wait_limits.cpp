#include "client/wait_limits.hpp"

#include <poll.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>

namespace client {

IoResult<> WaitLimits::wait(int descriptor, short events, Clock::time_point until) const {
  // Limits one call of poll(2), whose timeout in milliseconds must fit in an int.
  constexpr std::chrono::hours poll_time_max{1};
  while (true) {
    const auto now = Clock::now();
    if (now >= deadline) return io_failure(std::string(deadline_passed));
    const auto end = std::clamp<Clock::time_point>(std::min(until, deadline), now,
                                                   now + poll_time_max);
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(end - now);
    std::array<pollfd, 2> polled{{{descriptor, events, 0}, {interrupt, POLLIN, 0}}};
    const int ready = ::poll(polled.data(), polled.size(), static_cast<int>(left.count()));
    if (ready < 0 && errno != EINTR) return io_failure(std::strerror(errno));
    if (polled[1].revents != 0) {
      const WaitLimits uninterrupted{.deadline = deadline};
      if (grace.count() > 0 && descriptor >= 0 &&
          uninterrupted.wait(descriptor, events, std::min(until, Clock::now() + grace)).has_value())
        return {};
      return io_failure("interrupted by a signal");
    }
    if (ready > 0) return {};
    if (ready == 0 && Clock::now() >= until) return io_timeout();
  }
}

}  // namespace client
