// Reads the parts of Kea's configuration that the synchronization depends on. Pure.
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

// Returns the list of subnets in a file for Kea, which may have comments. Returns nullopt if the
// text is anything else, or if it includes another file.
std::optional<boost::json::array> parse_kea_subnets(std::string_view text);

// Kea also accepts a subnet with host bits, such as 10.0.0.1/24.
std::optional<ipam::Prefix> parse_kea_prefix(std::string_view text);

// Returns whether an entry of "option-data" names the routers.
bool names_routers(const boost::json::value& option);

struct KeaSettings {
  std::string socket = {};  // The name of the Unix control socket. It may be empty or relative.
  std::chrono::milliseconds heartbeat{10'000};  // This is Kea's default.
  bool is_top_level = false;  // The synchronized file is the global "subnet4" list.
};

// Returns the defaults if the configuration cannot be read, because Kea's checker reports that.
// `is_file` recognizes the synchronized file, which is not read.
KeaSettings read_kea_settings(const std::string& configuration_file,
                              const std::function<bool(std::string_view)>& is_file,
                              const ReadFile& read_file);

}  // namespace syncer::dhcp
