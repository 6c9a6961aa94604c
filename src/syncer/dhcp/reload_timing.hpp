// Decides when Kea may be reloaded. A reloaded member of a high-availability pair answers no client
// until it has synchronized with its partner, so a pair is reloaded rarely and in turn. Pure.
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
  std::string problem = {};  // It is empty if both members are in their normal state.
};

// Reads the arguments of the response to status-get. Returns nullopt for a server without a
// partner, which includes a backup server and the mode passive-backup.
std::optional<PairStatus> pair_status_in(const boost::json::value& status);

struct Postponement {
  std::string reason;
  bool awaits_turn = false;  // Only the head start of the primary delays the reload.
};

class ReloadTiming {
 public:
  using Time = std::chrono::milliseconds;
  struct Situation {
    std::optional<PairStatus> pair = {};
    Time heartbeat{0};
    std::optional<Time> interval = {};      // The value of --reload-interval.
    std::optional<Time> since_reload = {};  // It is unset if no earlier reload is known.
  };

  // Is called repeatedly while a reload is wanted. Returns nullopt if it may happen now.
  std::optional<Postponement> postponement(const Situation& situation, Time now);
  // Is called when no reload is wanted any more, or when the state of Kea is unknown.
  void reset() { *this = {}; }

 private:
  std::optional<Time> normal_since_;  // The head start of the primary counts from this time.
  // The pair left its normal state while a reload was wanted, as it does when the primary reloads.
  bool has_seen_interruption_ = false;
};

}  // namespace syncer::dhcp
