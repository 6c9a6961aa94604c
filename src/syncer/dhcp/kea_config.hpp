// Reads the parts of Kea's configuration that the synchronization depends on. This code does no
// I/O.
#pragma once

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "ipam/model/address.hpp"
#include "syncer/dhcp/kea_base.hpp"
#include "transfer/export/kea_family.hpp"
#include "transfer/rows/values.hpp"

namespace syncer::dhcp {

using transfer::dhcp::KeaFamily;

// Parses Kea's dialect of JSON, with its includes. A text without a value gives null.
std::expected<boost::json::value, std::string> parse_kea_text(std::string_view text,
                                                              const ReadFile& read_include);

// Parses a Kea file that consists of one list of subnets. The file may have comments. Returns
// nullopt if the text is not such a list, or if it includes another file.
std::optional<boost::json::array> parse_kea_subnets(std::string_view text);

// Parses the prefix of a subnet. Like Kea, it accepts host bits, as in 10.0.0.1/24.
std::optional<ipam::Prefix> parse_kea_prefix(std::string_view text);

// Parses the range of a pool, which Kea writes as "FIRST - LAST" or as a prefix.
std::optional<transfer::Range> parse_kea_pool(std::string_view text);

// Returns whether an entry of "option-data" is the DHCP option "routers".
bool names_routers(const boost::json::value& option);

// Returns whether it has exactly the members that the export writes for a key dhcp.option.CODE.
bool is_coded_option(const boost::json::value& option);

// Returns the member "subnet4" or "subnet6" of a server or a shared network, or null.
const boost::json::value& subnets_of(const boost::json::value& owner);
ipam::Family family_of_subnet(const boost::json::value& subnet);

// These two return an optional member of a Kea object, or an empty value.
std::string_view string_at(const boost::json::value& object, std::string_view key);
const boost::json::array& list_at(const boost::json::value& object, std::string_view key);

// Returns the client classes of a subnet, pool or host, in the notation of either Kea 2 or Kea 3.
std::set<std::string> client_classes_of(const boost::json::value& owner);

using SubnetsByPrefix = std::map<ipam::Prefix, const boost::json::value*>;
SubnetsByPrefix subnets_by_prefix(const boost::json::array& subnets);
std::vector<const boost::json::value*> subnets_overlapping(const SubnetsByPrefix& subnets,
                                                           ipam::Prefix prefix);

struct KeaSettings {
  KeaFamily family = transfer::dhcp::kea4;
  std::string socket = {};  // The name of the Unix control socket. It may be empty or relative.
  // The heartbeat interval of a high-availability pair. The initial value is Kea's default.
  std::chrono::milliseconds heartbeat{10'000};
  // True if Kea includes the generated file as its global list of subnets, and not inside a shared
  // network.
  bool is_top_level = false;
  // The subnets that are defined outside the generated file.
  std::set<ipam::Prefix> other_subnets = {};
  bool is_paired = false;
  bool balances_load = false;
  // The client classes that depend on which member of a pair serves the client.
  std::set<std::string> member_classes = {};
  bool has_lease_file = true;  // False if the leases are in an SQL database.
  // The value of "Dhcp4" or "Dhcp6" on disk, without the generated file.
  boost::json::value configured = nullptr;
  // True if the members of a pair get new subnets by reloading in turn, and their version limits
  // rejected leases. The installer sets this, because the configuration does not show it.
  bool needs_unlimited_rejections = false;
};

// Returns the shared network in KeaSettings::configured that includes the generated file, or null.
const boost::json::value& enclosing_shared_network(const boost::json::value& configured);

// Reads the settings from Kea's main configuration. Returns the defaults if the configuration is
// unreadable, because Kea's checker reports that error. `is_file` must return true for the path of
// the file that ipam generates. That file is skipped.
KeaSettings read_kea_settings(const std::string& configuration_file,
                              const std::function<bool(std::string_view)>& is_file,
                              const ReadFile& read_file,
                              const KeaFamily& family = transfer::dhcp::kea4);

}  // namespace syncer::dhcp
