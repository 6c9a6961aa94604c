// Schedules the rounds of `ipam dhcp sync` and formats its metrics. A round exports the address
// plan and installs the result on the DHCP server. This code does no I/O.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "syncer/follow/backoff.hpp"

namespace syncer::dhcp {

// Computes when the next round starts. All times are measured from an arbitrary fixed moment.
class Schedule {
 public:
  using Time = std::chrono::milliseconds;
  // The minimum time between reloads. Kea drops requests while it reloads, so reloads
  // must not follow each other closely.
  static constexpr Time pause = std::chrono::seconds(5);
  // A round also runs at this interval if no event arrives, to detect changes to the local files.
  static constexpr Time interval = std::chrono::seconds(60);

  enum class Round : std::uint8_t {
    undisturbed,  // The file was already correct, or Kea took the change without a reload.
    attempted,    // The DHCP server was checked or reloaded, successfully or not.
    no_export,
  };

  // The seed determines the jitter of retries.
  explicit Schedule(std::uint64_t seed = 0) : backoff_(request_delay_max, seed) {}

  void round_ended(Round round, Time now);
  void plan_changed();
  void stream_lost();
  Time next_round() const { return next_; }

 private:
  Backoff backoff_;
  Time ended_{0};
  Time earliest_{0};
  Time next_{0};
};

struct Gauges {
  bool is_in_sync = false;
  std::size_t hosts = 0;
  std::int64_t last_success_seconds = 0;  // Seconds since 1970, or 0 before the first success.
};
// Returns the metrics in the Prometheus text format. Their names begin with `prefix`.
std::string metrics_text(const Gauges& gauges, std::string_view prefix);
// Returns the time of the last success from the output of metrics_text(), or 0 if it has none.
std::int64_t last_success_in(std::string_view metrics, std::string_view prefix);

}  // namespace syncer::dhcp
