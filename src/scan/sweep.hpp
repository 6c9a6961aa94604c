// The schedule and the results of one scan: two paced passes, of which the second probes only the
// silent addresses. Pure; the caller supplies the time, sends the probes and passes the replies in.
#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "scan/targets.hpp"

namespace scan {

using Time = std::chrono::microseconds;  // since the start of the scan

// All rates are probes per second.
inline constexpr int rate_default = 200;
inline constexpr int rate_max = 2000;
// Each of these probes occupies a kernel neighbor entry for several seconds.
inline constexpr int attached_echo_rate_max = 100;
// The pause can be short, because replies to the first pass count until the scan ends.
inline constexpr Time pause_between_passes = std::chrono::milliseconds(100);
// Wi-Fi clients that save power can take most of a second to reply.
inline constexpr Time final_wait = std::chrono::seconds(1);
// After a delay, the scan catches up by at most this much, so that it never sends a long burst.
inline constexpr Time catch_up_max = std::chrono::milliseconds(10);
inline constexpr Time send_retry_pause = std::chrono::milliseconds(20);
inline constexpr Time send_retry_time_max = std::chrono::seconds(10);
// This bounds the memory that a flood of forged replies can take.
inline constexpr std::size_t macs_per_address_max = 64;

struct Progress {
  int pass = 1;
  std::size_t position = 0;  // the number of addresses that this pass has dealt with
  std::size_t total = 0;
  std::size_t answered = 0;
};

class Sweep {
 public:
  // REQUIRES: the targets are in ascending order, and the rate is positive.
  Sweep(std::vector<Target> targets, int rate);

  struct Step {
    const Target* probe = nullptr;  // Send this probe, and then call sent() or retry().
    Time wait_until = {};           // If there is no probe, receive replies until this time.
    bool is_done = false;
  };
  Step next(Time now);
  void sent(Time now);
  // Schedules the same probe again. Returns false if it has been failing for too long.
  bool retry(Time now);

  // Both ignore an address that has not been probed with that protocol on that interface.
  void on_arp_reply(const ArpReply& reply, int interface_index);
  void on_echo_reply(Ipv4 sender);

  Progress progress() const { return {pass_, position_, targets_.size(), answers_.size()}; }
  // Has one entry for each distinct MAC address of an IP address, in ascending order.
  std::vector<Host> hosts() const;

 private:
  const Target* find_probed(Ipv4 ip) const;

  std::vector<Target> targets_;
  const int rate_;
  int pass_ = 1;
  std::size_t position_ = 0;
  Time due_ = {};
  Time last_sent_ = {};
  std::optional<Time> failing_since_;
  std::map<Ipv4, std::set<Mac>> answers_;
};

}  // namespace scan
