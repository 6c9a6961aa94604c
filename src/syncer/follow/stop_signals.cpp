#include "syncer/follow/stop_signals.hpp"

#include <sys/eventfd.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <cstdint>
#include <system_error>

#include "base/assert.hpp"

namespace syncer {

namespace {

// The descriptor that the signal handler writes to. It is global because a handler can reach only
// global state.
std::atomic<int> stop_descriptor{-1};

void note_stop_signal(int /*number*/) {
  const int saved_errno = errno;
  const std::uint64_t one = 1;
  [[maybe_unused]] const ssize_t written = ::write(stop_descriptor.load(), &one, sizeof one);
  errno = saved_errno;
}

}  // namespace

StopSignals::StopSignals() : descriptor_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {
  if (!descriptor_.is_open()) throw std::system_error(errno, std::generic_category(), "eventfd");
  const int earlier = stop_descriptor.exchange(descriptor_.get());
  ASSERT(earlier < 0);
  struct sigaction action {};
  action.sa_handler = note_stop_signal;
  action.sa_flags = SA_RESTART;
  ::sigaction(SIGTERM, &action, &earlier_terminate_);
  ::sigaction(SIGINT, &action, &earlier_interrupt_);
}

StopSignals::~StopSignals() {
  ::sigaction(SIGTERM, &earlier_terminate_, nullptr);
  ::sigaction(SIGINT, &earlier_interrupt_, nullptr);
  stop_descriptor = -1;
}

}  // namespace syncer
