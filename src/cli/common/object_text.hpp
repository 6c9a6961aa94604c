// The texts of values that both pipes and the views for people show. Scripts read them, so a view
// that needs another wording needs a function of its own. This code does no I/O.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "cli/common/output.hpp"

namespace cli {

using VrfNames = std::map<std::string, std::string>;  // The keys are IDs.

// Returns a function that reads the metadata value `key` from a record.
std::function<std::string(const boost::json::object&)> metadata_field(std::string key);
std::string or_never(const boost::json::object& object, std::string_view key);
// Formats each object in the array `key` with `text`, and joins the results with commas.
std::string joined_objects(const boost::json::object& record, std::string_view key,
                           const std::function<std::string(const boost::json::object&)>& text);

// These return "192.168.1.1", or "192.168.1.1 - 192.168.1.5" for a block.
std::string address_text(const boost::json::object& allocation);
std::string reserved_text(const boost::json::object& reservation);
// Returns the hostname, or else the display name.
std::string host_text(const boost::json::object& allocation);

// Returns "10.0.0.0/24 (lab)" for a row that has `network` and `vrf`, but omits the VRF 'default'.
std::string network_with_vrf(const boost::json::object& row);
// An import stores the Name column of a table as metadata. Such a table often has no description.
std::string description_or_name(const boost::json::object& network);
// Returns the number of /64 subnets in a block, or nothing for IPv4 and for smaller blocks.
std::string subnets_64_in(const std::string& cidr);
// Returns a count of addresses in /64 subnets, rounded down, if the network has more than one.
std::optional<std::string> count_in_64s(const boost::json::object& stats, const std::string& key);
// Returns a text such as "100-199,300".
std::string vid_ranges_text(const boost::json::object& group, std::string_view key);

std::string observed_host(const boost::json::object& finding);
// Returns the status of an observation in words. The API calls a released host `reserved`.
std::string observation_status(const boost::json::object& observation);
// Returns the status of an address in words. The API calls it `free` even if a host was observed.
std::string address_status(const boost::json::object& address);
// Returns a text such as "unknown, last seen 2026-03-02 with 02:00:00:00:00:20".
std::string sighting_text(const boost::json::object& observation);
// These two describe the device of an observation.
std::string vendor_text(const boost::json::object& observation);
std::string same_mac_text(const boost::json::object& observation);
// Returns the identifiers and the times of a DHCP client.
std::string client_text(const boost::json::object& stay);

// Returns the tenant of the changed object, or else that of its network.
std::string changed_tenant(const boost::json::object& item);
std::string choices_as_option(const boost::json::object& definition);
// Returns the VRFs of a token or a grant, or "all". A VRF that `names` lacks keeps its ID.
std::string named_vrfs(const boost::json::object& object, const VrfNames& names = {});
std::string group_note(const boost::json::object& grant);
std::string first_service_message(const boost::json::object& service);

std::string leader_of(const boost::json::object& status);
// Returns an empty string unless the member's clock needs attention.
std::string clock_text(const boost::json::object& member);

}  // namespace cli
