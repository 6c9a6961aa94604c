// Checks the settings of Kea that ipam depends on. One table lists them with their remedies. This
// code does no I/O.
#pragma once

#include <boost/json/value.hpp>
#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "syncer/dhcp/kea_config.hpp"

namespace syncer::dhcp {

// What a setting is needed for.
enum class Purpose : std::uint8_t {
  serving,
  controlling,
  reloading,
  changing_subnets,
  changing_ids,
};

// The error describes the bad settings for one purpose, with their remedies. `server` is a value of
// "Dhcp4" or "Dhcp6". For `serving`, pass that of the running Kea. Otherwise pass the one on disk,
// which a reload applies together with the change.
std::expected<void, std::string> check_settings(Purpose purpose, const boost::json::value& server,
                                                const KeaSettings& settings);

struct RivalReservation {
  std::string name;
  std::string problem;  // The rest of a sentence about the reservation, and the remedy.
};
// Returns the global reservations that have the identifier of a host in the file, or an address in
// one of its subnets. Only subnets that use global reservations count.
std::vector<RivalReservation> rival_reservations(std::string_view file,
                                                 const boost::json::value& configured);

// Returns whether Kea loads both hooks that let it take changes without a reload.
bool has_command_hooks(const boost::json::value& server);

// Returns whether the output of `kea-dhcp4 -v` names a version before 2.3.1. Those versions never
// end a partnership because of rejected leases.
bool predates_rejection_limit(std::string_view version);

}  // namespace syncer::dhcp
