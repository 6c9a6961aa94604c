// Decides when Kea may be reloaded. After a reload, a member of a high-availability pair serves no
// clients until it has synchronized with its partner. The members are therefore reloaded rarely and
// one at a time. This code does no I/O.
//
// Kea's command ha-maintenance-start is not used. It would shorten the outage a little, but it can
// leave a pair stuck in maintenance.
#pragma once

#include <boost/json/value.hpp>
#include <chrono>
#include <optional>
#include <string>

namespace syncer::dhcp {

inline constexpr std::chrono::seconds pair_reload_interval{300};

struct PairStatus {
  bool is_primary = false;
  // Describes the abnormal state of the pair, or is empty if both members are in their normal
  // state.
  std::string problem = {};
};

// Extracts the high-availability status from the arguments of Kea's response to status-get. Returns
// nullopt if the server has no partner. A backup server and a server in the mode passive-backup
// count as having no partner.
std::optional<PairStatus> pair_status_in(const boost::json::value& status);

// The reason why a running Kea does not serve the address plan to all of its clients.
struct Outage {
  std::string reason;
  bool is_temporary = false;  // True if Kea normally recovers without help.

  friend bool operator==(const Outage&, const Outage&) = default;
};

// Finds an outage in the arguments of Kea's response to status-get. An unknown state is an outage.
std::optional<Outage> outage_in(const boost::json::value& status);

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
  // Forgets the tracked state. Call this when no reload is pending any more, or when Kea's state is
  // unknown.
  void reset() { *this = {}; }

 private:
  // The time at which the pair entered its normal state. A non-primary server measures its wait
  // from this time, so that the primary server reloads first.
  std::optional<Time> normal_since_;
  // True if the pair left its normal state while a reload was pending, as it does when the primary
  // reloads.
  bool has_seen_interruption_ = false;
};

}  // namespace syncer::dhcp
