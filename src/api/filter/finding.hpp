// Compares what was observed at one address with the address plan. This code does no I/O.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/core/json_writer.hpp"
#include "api/core/query.hpp"
#include "ipam/index/observations/finding_status.hpp"
#include "ipam/state_machine.hpp"

namespace api {

class MacVendors;
using ipam::FindingStatus;
using ipam::FindingStatuses;

inline constexpr std::array<std::string_view, ipam::finding_status_count> finding_status_names = {
    "unseen", "reserved", "conflict", "unknown", "mismatch", "stale", "ok"};
inline std::string_view to_string(FindingStatus status) {
  return finding_status_names.at(static_cast<std::size_t>(status));
}
inline bool is_unanswered(FindingStatus status) {
  return status == FindingStatus::unseen || status == FindingStatus::stale;
}

// Reads the parameter `status`, which selects all statuses by default. On failure, returns the HTTP
// error response.
std::expected<FindingStatuses, http::Response> read_finding_statuses(const Query& query);

// What the observations and the address plan say about one address.
struct Finding {
  ipam::Address address;
  std::optional<ipam::Observation> observation = {};
  std::optional<ipam::AllocationId> allocation_id = {};
  ipam::MacNumber planned_mac = 0;  // the allocation's MAC address, or 0 if it has none
  bool is_reserved = false;         // The address is the gateway or lies in a reservation.
  std::string planned_hostname = {};  // the allocation's hostname, or else its display name
};

// REQUIRES: `network` is the most specific network that contains the address.
Finding find_at(const ipam::StateMachine& state, const ipam::Network& network,
                const ipam::Address& address, std::optional<ipam::Observation> observation);

// Returns the status of a finding. `newest` is the latest day on which a complete scan saw any
// address of the network.
// REQUIRES: the address was observed or is allocated.
FindingStatus status_of(const Finding& finding, ipam::Day newest);

// Writes a MAC address as a field of an open JSON object. Writes null if `mac` is 0.
void write_mac(JsonWriter& json, std::string_view name, ipam::MacNumber mac);
// What a response can tell about an observed device. `vendors` is null if the node has no lists.
struct DeviceSources {
  const ipam::StateMachine& state;
  const MacVendors* vendors;
};
void write_finding(JsonWriter& json, const Finding& finding, FindingStatus status,
                   const DeviceSources& sources);
// Like write_finding(), but writes the fields into a JSON object that is already open.
void write_finding_fields(JsonWriter& json, const Finding& finding, FindingStatus status,
                          const DeviceSources& sources);

// Returns the observed addresses in the range, up to the lowest `count_max`. If `has_unseen` is
// true, the result also includes the first address of each allocation in the network.
std::vector<ipam::Address> addresses_with_findings(const ipam::StateMachine& state,
                                                   const ipam::Network& network,
                                                   const ipam::AddressRange& range, bool has_unseen,
                                                   std::size_t count_max);

// Finds the latest day on which a complete scan saw an address of one network, in bounded steps.
class NewestDay {
 public:
  // Examines at most `visits_max` more observations. Returns true once the day is known.
  bool advance(const ipam::StateMachine& state, const ipam::Network& network,
               std::size_t visits_max);
  ipam::Day day() const { return day_; }

 private:
  ipam::Day day_ = 0;
  ipam::U128 next_ = 0;
  bool is_known_ = false;
};

// Compares allocations of many networks with the current observations. A network without any
// observation is not being scanned, so nothing is known about its hosts.
class NetworkScans {
 public:
  // REQUIRES: the state machine outlives this object.
  explicit NetworkScans(const ipam::StateMachine& state) : state_(&state) {}

  const ipam::StateMachine& state() const { return *state_; }

  // Returns the day of the network's newest complete scan, if the network has any observation.
  std::optional<ipam::Day> newest_day(const ipam::Network& network);
  // Returns the finding at the first address of an active allocation in a scanned network. If
  // that address of a block is unseen or stale, an address that answered later takes its place.
  std::optional<std::pair<Finding, FindingStatus>> finding_of(const ipam::Allocation& allocation);
  // Returns true if the network was certainly scanned after the allocation was made. Observations
  // have only a day, so a scan on the same day may have come first.
  bool was_scanned_after(const ipam::Allocation& allocation);

 private:
  const ipam::StateMachine* state_;
  std::map<ipam::NetworkId, ipam::Day> newest_days_;
};

}  // namespace api
