#include "client/liveness.hpp"

#include <linux/sockios.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdint>
#include <cstring>
#include <limits>

#include "base/assert.hpp"

namespace client {

namespace {

constexpr std::chrono::milliseconds liveness_check_interval{100};

struct SendQueue {
  std::size_t bytes = 0;  // These are unsent or unacknowledged.
  std::size_t window_bytes = 0;
  std::chrono::milliseconds silence{0};  // The time since the peer's latest packet.
};

// Returns nullopt if the kernel does not report the window, as before Linux 5.4.
std::optional<SendQueue> read_send_queue(int socket) {
  // glibc's tcp_info ends before tcpi_snd_wnd, and <linux/tcp.h> conflicts with its header.
  constexpr std::size_t window_offset = 228;
  std::array<std::uint32_t, window_offset / sizeof(std::uint32_t) + 1> words{};
  socklen_t size = sizeof words;
  int bytes = 0;
  // In this order, an acknowledgment between the calls cannot make the room appear too large.
  if (::ioctl(socket, SIOCOUTQ, &bytes) != 0 ||
      ::getsockopt(socket, IPPROTO_TCP, TCP_INFO, words.data(), &size) != 0 || size < sizeof words)
    return std::nullopt;
  tcp_info info{};
  std::memcpy(&info, words.data(), std::min(sizeof info, sizeof words));
  return SendQueue{
      static_cast<std::size_t>(bytes), words.back(),
      std::chrono::milliseconds(std::min(info.tcpi_last_ack_recv, info.tcpi_last_data_recv))};
}

// A peer that lacks memory can close its window on data in flight. It is then probed so rarely that
// its silence proves nothing.
bool is_silent_for(const SendQueue& queue, int seconds) {
  return (queue.bytes == 0 || queue.window_bytes > 0) &&
         queue.silence >= std::chrono::seconds(seconds);
}

// Returns the limit that enable_liveness_checks() has stored in the socket.
int silent_seconds_max_of(int socket) {
  int probes = outage_seconds_max - 1;
  socklen_t size = sizeof probes;
  ::getsockopt(socket, IPPROTO_TCP, TCP_KEEPCNT, &probes, &size);
  return probes + 1;
}

}  // namespace

void enable_liveness_checks(int socket, int silent_seconds_max) {
  // If the kernel lacks an option, the timeouts of the request still apply.
  const auto set = [socket](int level, int option, int value) {
    ::setsockopt(socket, level, option, &value, sizeof value);
  };
  set(IPPROTO_TCP, TCP_KEEPIDLE, 1);
  set(IPPROTO_TCP, TCP_KEEPINTVL, 1);
  set(IPPROTO_TCP, TCP_KEEPCNT, silent_seconds_max - 1);
  set(SOL_SOCKET, SO_KEEPALIVE, 1);
  set(IPPROTO_TCP, TCP_NODELAY, 1);  // The short segment that fills a window must not wait.
}

std::optional<std::chrono::milliseconds> measure_outage(int socket) {
  const auto queue = read_send_queue(socket);
  // The margin of a second includes every connection that keepalive has ended.
  if (!queue || !is_silent_for(*queue, unacknowledged_seconds_max - 1)) return std::nullopt;
  return queue->silence;
}

IoResult<> wait_while_alive(int socket, short events, const WaitLimits& limits,
                            WaitLimits::Clock::time_point until) {
  using Clock = WaitLimits::Clock;
  ASSERT(limits.grace.count() == 0);
  while (true) {
    auto waited =
        limits.wait(socket, events, std::min(until, Clock::now() + liveness_check_interval));
    if (!has_timed_out(waited)) return waited;
    const auto queue = read_send_queue(socket);
    if (!queue || queue->bytes == 0) return limits.wait(socket, events, until);
    if (is_silent_for(*queue, silent_seconds_max_of(socket))) {
      // Closing now discards the queue, so that a machine that returns gets no outdated request.
      const linger discard{.l_onoff = 1, .l_linger = 0};
      ::setsockopt(socket, SOL_SOCKET, SO_LINGER, &discard, sizeof discard);
      return io_failure(std::strerror(ETIMEDOUT));
    }
    if (Clock::now() >= until) return waited;
  }
}

IoResult<std::size_t> wait_for_window(int socket, const WaitLimits& limits,
                                      WaitLimits::Clock::time_point until) {
  using Clock = WaitLimits::Clock;
  constexpr std::size_t unlimited = std::numeric_limits<std::size_t>::max();
  const Clock::time_point began = Clock::now();
  while (true) {
    const auto queue = read_send_queue(socket);
    if (!queue) return unlimited;
    if (queue->window_bytes > queue->bytes) return queue->window_bytes - queue->bytes;
    const Clock::time_point now = Clock::now();
    if (now >= until) return io_timeout();
    // No event reports that a window has opened. These pauses lengthen a wait by about an eighth.
    const auto pause = std::clamp<Clock::duration>((now - began) / 8, std::chrono::milliseconds(1),
                                                   liveness_check_interval);
    const auto waited = wait_while_alive(socket, POLLRDHUP, limits, now + pause);
    if (waited) return unlimited;  // The connection has ended, and send(2) will say why.
    if (!has_timed_out(waited)) return std::unexpected(waited.error());
  }
}

}  // namespace client
