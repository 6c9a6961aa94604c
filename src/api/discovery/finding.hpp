// Compares what was observed at one address with the address plan. Pure.
#pragma once

#include <array>
#include <optional>
#include <string_view>

#include "api/core/json_writer.hpp"
#include "ipam/model/observation.hpp"
#include "ipam/state_machine.hpp"

namespace api {

// An address has the first of these statuses that applies, except that a conflict takes precedence
// over `reserved`. Statuses are computed when they are read and are never stored.
enum class FindingStatus : std::uint8_t {
  unseen,
  reserved,
  conflict,
  unknown,
  mismatch,
  stale,
  ok,
};
inline constexpr std::array<std::string_view, 7> finding_status_names = {
    "unseen", "reserved", "conflict", "unknown", "mismatch", "stale", "ok"};

// What the observations and the address plan say about one address.
struct Finding {
  ipam::Address address;
  std::optional<ipam::Observation> observation = {};
  std::optional<ipam::AllocationId> allocation_id = {};
  ipam::MacNumber planned_mac = 0;  // 0 if the allocation has none
  bool is_reserved = false;         // It is the gateway or lies in a reservation.
};

// Returns the MAC address of the allocation, or 0.
ipam::MacNumber planned_mac_of(const ipam::Allocation& allocation);

// REQUIRES: `network` is the most specific network that contains the address.
Finding find_at(const ipam::StateMachine& state, const ipam::Network& network,
                const ipam::Address& address, std::optional<ipam::Observation> observation);

// `newest` is the latest day on which any address of the network was seen.
// REQUIRES: the address was observed or is allocated.
FindingStatus status_of(const Finding& finding, ipam::Day newest);

// Writes one field of an open object, which is null if `mac` is 0.
void write_mac(JsonWriter& json, std::string_view name, ipam::MacNumber mac);
void write_finding(JsonWriter& json, const Finding& finding, FindingStatus status);

// Finds the latest day on which an address of one network was seen, in bounded steps.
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

}  // namespace api
