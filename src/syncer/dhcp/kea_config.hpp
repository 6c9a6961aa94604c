// Reads the parts of Kea's configuration that the synchronization depends on. This code does no
// I/O.
#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "ipam/model/address.hpp"
#include "syncer/dhcp/kea_base.hpp"

namespace syncer::dhcp {

// Parses a Kea file that consists of one list of subnets. The file may have comments. Returns
// nullopt if the text is not such a list, or if it includes another file.
std::optional<boost::json::array> parse_kea_subnets(std::string_view text);

// Parses the prefix of a subnet. Like Kea, it accepts host bits, as in 10.0.0.1/24.
std::optional<ipam::Prefix> parse_kea_prefix(std::string_view text);

// Returns whether an entry of "option-data" is the DHCP option "routers".
bool names_routers(const boost::json::value& option);

struct KeaSettings {
  std::string socket = {};  // The name of the Unix control socket. It may be empty or relative.
  // The heartbeat interval of a high-availability pair. The initial value is Kea's default.
  std::chrono::milliseconds heartbeat{10'000};
  // True if Kea includes the generated file as its global "subnet4" list, and not inside a shared
  // network.
  bool is_top_level = false;
};

// Reads the settings from Kea's main configuration. Returns the defaults if the configuration is
// unreadable, because Kea's checker reports that error. `is_file` must return true for the path of
// the file that ipam generates. That file is skipped.
KeaSettings read_kea_settings(const std::string& configuration_file,
                              const std::function<bool(std::string_view)>& is_file,
                              const ReadFile& read_file);

}  // namespace syncer::dhcp
