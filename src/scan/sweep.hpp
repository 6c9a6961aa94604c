// The schedule and the results of one scan. A scan makes two rate-limited passes, and the second
// pass probes only the addresses that have not replied. This code does no I/O. The caller supplies
// the time, sends the probes and passes in the replies.
#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "scan/targets.hpp"

namespace scan {

using Time = std::chrono::microseconds;  // The time since the start of the scan.

// All rates are probes per second.
inline constexpr int rate_default = 200;
inline constexpr int rate_max = 2000;
// The rate limit for echo requests to directly attached networks. Each such request occupies an
// entry in the kernel's neighbor table for several seconds.
inline constexpr int attached_echo_rate_max = 100;
// The pause between the first and the second pass. It can be short, because late replies to the
// first pass are accepted until the scan ends.
inline constexpr Time pause_between_passes = std::chrono::milliseconds(100);
// The scan waits this long after its last probe, because Wi-Fi clients that save power can take
// most of a second to reply.
inline constexpr Time final_wait = std::chrono::seconds(1);
// The maximum delay that the scan makes up for by sending probes faster. This limit prevents a long
// burst of probes after the process was held up.
inline constexpr Time catch_up_max = std::chrono::milliseconds(10);
inline constexpr Time send_retry_pause = std::chrono::milliseconds(20);
inline constexpr Time send_retry_time_max = std::chrono::seconds(10);
// At most this many MAC addresses are recorded for one IP address, which bounds the memory that a
// flood of forged replies can take.
inline constexpr std::size_t macs_per_address_max = 64;
// The same kind of limit applies to the hosts that answer Method::group_echo.
inline constexpr std::size_t group_replies_max = 65'536;

struct Progress {
  int pass = 1;
  std::size_t position = 0;  // The number of addresses that the current pass has handled.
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
  // Schedules the current probe again after it could not be sent. Returns false if sending has been
  // failing for send_retry_time_max.
  bool retry(Time now);

  // These two functions record a reply. A reply is ignored unless its sender was probed with the
  // same protocol and, for a neighbor, on the same interface.
  void on_neighbor_reply(const NeighborReply& reply, int interface_index);
  void on_echo_reply(const Address& sender);
  // Records a reply to Method::group_echo, which may come from any address.
  void on_group_reply(const Address& sender);

  Progress progress() const { return {pass_, position_, targets_.size(), answers_.size()}; }
  // Returns the hosts that replied, in ascending order. An IP address has one entry for each
  // distinct MAC address.
  std::vector<Host> hosts() const;

 private:
  const Target* find_probed(const Address& ip) const;

  std::vector<Target> targets_;
  const int rate_;
  int pass_ = 1;
  std::size_t position_ = 0;
  Time due_ = {};
  Time last_sent_ = {};
  std::optional<Time> failing_since_;
  std::map<Address, std::set<Mac>> answers_;
};

}  // namespace scan
