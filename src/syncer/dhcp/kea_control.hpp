// Reads and changes a running Kea through its control socket. Every call blocks.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <vector>

#include "syncer/dhcp/kea_commands.hpp"
#include "syncer/dhcp/processes.hpp"
#include "syncer/dhcp/reload_timing.hpp"
#include "syncer/dhcp/subnet_interfaces.hpp"

namespace syncer::dhcp {

struct KeaStatus {
  std::optional<PairStatus> pair = {};
  std::optional<Outage> outage = {};
  // An interface that Kea has given up on and that works again, or an empty string.
  std::string recovered_interface = {};
  std::optional<std::uint64_t> pid = {};
};

std::expected<KeaStatus, KeaError> read_kea_status(const std::string& socket,
                                                   const KeaFamily& family);

// Returns the value of "Dhcp4" or "Dhcp6" in the response to config-get.
std::expected<boost::json::value, KeaError> read_kea_configuration(const std::string& socket,
                                                                   const KeaFamily& family);

// Returns the interfaces of this machine, without the loopback interface.
Interfaces read_interfaces();

struct ReloadNeeded {
  std::string reason;
  bool lacks_hooks = false;
};

// Returns the commands that change Kea from `served` to `wanted`, if Kea can apply all of them.
// `is_top_level` is false if the file is included in a shared network.
std::expected<std::vector<KeaCommand>, ReloadNeeded> commands_for_kea(
    const std::string& socket, const boost::json::array& served, const boost::json::array& wanted,
    bool is_top_level);

}  // namespace syncer::dhcp
