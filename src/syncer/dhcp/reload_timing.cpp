#include "syncer/dhcp/reload_timing.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>

#include "client/json.hpp"

namespace syncer::dhcp {
namespace {

// In these high-availability states, a server does what its role requires.
constexpr std::array<std::string_view, 7> working_states = {
    "hot-standby",  "load-balancing",         "passive-backup",        "backup",
    "partner-down", "partner-in-maintenance", "communication-recovery"};
constexpr std::array<std::string_view, 4> rejoining_states = {"waiting", "syncing", "ready",
                                                              "in-maintenance"};

}  // namespace

// All high-availability relationships of the server are examined, because a reload interrupts all
// of them.
std::optional<PairStatus> pair_status_in(const boost::json::value& status) {
  using client::member;
  std::optional<PairStatus> pair;
  for (const auto& relationship : client::elements_of(member(status, "high-availability"))) {
    const boost::json::value& local = member(member(relationship, "ha-servers"), "local");
    const boost::json::value& remote = member(member(relationship, "ha-servers"), "remote");
    if (!remote.is_object()) continue;
    if (!pair) pair = PairStatus{.is_primary = true};
    if (client::view_of(member(local, "role")) != "primary") pair->is_primary = false;
    // Kea names the normal state after the high-availability mode, such as "hot-standby".
    const std::string_view normal = client::view_of(member(relationship, "ha-mode"));
    const std::string_view own = client::view_of(member(local, "state"));
    std::string_view partner = client::view_of(member(remote, "last-state"));
    if (partner.empty() || member(remote, "communication-interrupted") == boost::json::value(true))
      partner = "unavailable";
    if (own != normal || partner != normal)
      pair->problem = fmt::format(
          "this server is in the state {} and its partner is {}, and both must be in the state {}",
          own, partner, normal);
  }
  return pair;
}

std::optional<Outage> outage_in(const boost::json::value& status) {
  using client::member;
  const boost::json::value& sockets = member(status, "sockets");
  const std::string_view opening = client::view_of(member(sockets, "status"));
  if (opening == "retrying") return Outage{"Kea is still trying to open an interface", true};
  // Versions before 2.2 do not report their sockets.
  if (!opening.empty() && opening != "ready")
    return Outage{fmt::format("Kea could not open all of its interfaces ({}). Check the links and "
                              "\"interfaces-config\", and set \"service-sockets-max-retries\"",
                              client::text_of(sockets.get_object(), "errors"))};
  for (const auto& pair : client::elements_of(member(status, "high-availability"))) {
    const std::string_view state =
        client::view_of(member(member(member(pair, "ha-servers"), "local"), "state"));
    if (std::ranges::contains(rejoining_states, state))
      return Outage{"Kea serves no clients until it has rejoined its high-availability pair", true};
    if (!std::ranges::contains(working_states, state))
      return Outage{fmt::format("Kea's high-availability state is '{}', so failover may not work. "
                                "Correct the cause that Kea's log names, and restart both members",
                                state)};
  }
  if (member(member(status, "dhcp-state"), "globally-disabled") == boost::json::value(true))
    return Outage{"Kea's DHCP service is disabled", true};
  return std::nullopt;
}

std::optional<Postponement> ReloadTiming::postponement(const Situation& situation, Time now) {
  const auto& pair = situation.pair;
  if (pair && !pair->problem.empty()) {
    // Restart the wait for the primary server once the pair has recovered. Otherwise both members
    // would reload at the moment of recovery.
    if (normal_since_) has_seen_interruption_ = true;
    normal_since_.reset();
    return Postponement{pair->problem};
  }
  if (!normal_since_) normal_since_ = now;
  const Time interval = situation.interval.value_or(pair ? Time(pair_reload_interval) : Time(0));
  // Postpone the reload until the minimum interval has passed. A negative `since` means that the
  // system clock was set back, and must not block the reload.
  if (const auto since = situation.since_reload; since && *since >= Time(0) && *since < interval) {
    // Start the wait for the primary server only when the reload interval ends, unless the primary
    // has already reloaded. The intervals of both servers may end at the same moment.
    if (!has_seen_interruption_) normal_since_ = now;
    return Postponement{
        fmt::format("reloads are at least {} seconds apart (--reload-interval)",
                    std::chrono::duration_cast<std::chrono::seconds>(interval).count())};
  }
  // A member that is not the primary waits for two heartbeats, which is long enough to notice a
  // reload of the primary.
  if (pair && !pair->is_primary &&
      now < *normal_since_ + 2 * situation.heartbeat + std::chrono::seconds(1))
    return Postponement{"the primary server reloads first", true};
  return std::nullopt;
}

}  // namespace syncer::dhcp
