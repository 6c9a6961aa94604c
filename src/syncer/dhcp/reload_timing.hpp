// Decides when Kea may be reloaded. A reloaded member of a high-availability pair answers no client
// until it has synchronized with its partner, so a pair is reloaded rarely and in turn. This code
// does no I/O.
//
// Kea's ha-maintenance-start would shorten the outage a little, but it can leave a pair stuck in
// maintenance.
#pragma once

#include <boost/json/value.hpp>
#include <chrono>
#include <optional>
#include <string>

namespace syncer::dhcp {

inline constexpr std::chrono::seconds pair_reload_interval{300};

struct PairStatus {
  bool is_primary = false;
  std::string problem = {};  // Empty if both members of the pair are in their normal state.
};

// Reads the arguments of the response to status-get. Returns nullopt for a server without a
// partner, which includes a backup server and the mode passive-backup.
std::optional<PairStatus> pair_status_in(const boost::json::value& status);

struct Postponement {
  std::string reason;
  // True if the only reason for the delay is that the primary server reloads first.
  bool awaits_turn = false;
};

class ReloadTiming {
 public:
  using Time = std::chrono::milliseconds;
  struct Situation {
    std::optional<PairStatus> pair = {};
    Time heartbeat{0};
    std::optional<Time> interval = {};  // The value of --reload-interval.
    // The time since the last reload, or unset if no earlier reload is known.
    std::optional<Time> since_reload = {};
  };

  // Returns why the reload must wait, or nullopt if it may happen now. The caller calls this
  // repeatedly while a reload is pending.
  std::optional<Postponement> postponement(const Situation& situation, Time now);
  // The caller calls this when no reload is pending any more, or when the state of Kea is unknown.
  void reset() { *this = {}; }

 private:
  // The time since which the pair has been in its normal state. A member that is not the primary
  // waits from this time on, so that the primary reloads first.
  std::optional<Time> normal_since_;
  // True if the pair left its normal state while a reload was pending, as it does when the primary
  // reloads.
  bool has_seen_interruption_ = false;
};

}  // namespace syncer::dhcp
