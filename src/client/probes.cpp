#include "client/probes.hpp"

#include <poll.h>
#include <sys/eventfd.h>

#include <atomic>
#include <optional>
#include <system_error>
#include <thread>
#include <utility>

#include "base/assert.hpp"
#include "base/file_descriptor.hpp"
#include "client/request.hpp"

namespace client {

namespace {

enum class ProbeState : unsigned char { pending, failed, unready, ready };

ProbeState probe_health(HttpConnection& node) {
  const auto response = node.perform(api_request(http::Method::get, "/health"));
  if (!response) return ProbeState::failed;
  // The probe has no token, so a proxy in front of a ready node may refuse it.
  if (response->status < 500) return ProbeState::ready;
  return response->status == 503 ? ProbeState::unready : ProbeState::failed;
}

class ProbeRace {
 public:
  explicit ProbeRace(std::vector<HttpConnection> nodes)
      : nodes_(std::move(nodes)), states_(nodes_.size()) {}
  ProbeRace(const ProbeRace&) = delete;
  ProbeRace& operator=(const ProbeRace&) = delete;
  ~ProbeRace() {
    ::eventfd_write(canceled_.get(), 1);
    for (std::thread& thread : threads_) thread.join();
  }

  // Returns when a node is ready, all probes have ended, or the limits are reached.
  void run(const WaitLimits& limits) {
    if (changed_.get() < 0 || canceled_.get() < 0) return;
    std::size_t started = 0;
    WaitLimits::Clock::time_point next_start;
    while (!first(ProbeState::ready) && first(ProbeState::pending) && !limits.are_reached()) {
      const auto now = WaitLimits::Clock::now();
      if (started < nodes_.size() && (started == 0 || now >= next_start || has_lost(started - 1))) {
        start(started++, limits.deadline);
        next_start = started < nodes_.size() ? now + probe_head_start : limits.deadline;
      }
      eventfd_t count = 0;
      if (limits.wait(changed_.get(), POLLIN, next_start).has_value())
        ::eventfd_read(changed_.get(), &count);
    }
  }

  std::optional<std::size_t> first(ProbeState state) const {
    for (std::size_t node = 0; node < states_.size(); ++node)
      if (states_[node] == state) return node;
    return std::nullopt;
  }

 private:
  bool has_lost(std::size_t node) const {
    return states_[node] == ProbeState::failed || states_[node] == ProbeState::unready;
  }

  void start(std::size_t node, WaitLimits::Clock::time_point deadline) {
    nodes_[node].limit_waits({.deadline = deadline, .interrupt = canceled_.get()});
    nodes_[node].set_dialing({.limits_lookup = true});
    try {
      threads_.emplace_back([this, node] { finish(node, probe_health(nodes_[node])); });
    } catch (const std::system_error&) {
      finish(node, ProbeState::failed);
    }
  }

  void finish(std::size_t node, ProbeState state) {
    states_[node] = state;
    ::eventfd_write(changed_.get(), 1);
  }

  std::vector<HttpConnection> nodes_;  // After start(), only its thread uses a connection.
  std::vector<std::atomic<ProbeState>> states_;
  const base::FileDescriptor changed_{::eventfd(0, EFD_CLOEXEC)};
  const base::FileDescriptor canceled_{::eventfd(0, EFD_CLOEXEC)};
  std::vector<std::thread> threads_;
};

}  // namespace

std::size_t race_probes(std::vector<HttpConnection> nodes, const WaitLimits& limits) {
  ASSERT(limits.deadline != WaitLimits::Clock::time_point::max());
  ProbeRace race(std::move(nodes));
  race.run(limits);
  return race.first(ProbeState::ready).value_or(race.first(ProbeState::unready).value_or(0));
}

}  // namespace client
