// Words the server's figures of how full a network is, for all views of the CLI. The web UI does
// the same in web/networks/capacity.js. This code does no I/O.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/common/output.hpp"

namespace cli {

struct ShownSupply {
  std::string kind;
  std::string state;
  std::string used;  // This is empty for pools without recent data.
  std::string size;
  std::string exhaustion_date;
  std::string reserved;  // the count of vacant reserved addresses, or empty if there are none
  bool is_wholly_reserved = false;
  bool is_in_64s = false;  // The subnets of a large IPv6 network are counted in /64s.

  // A wholly reserved supply is only as full as its reservations.
  double share_of(const std::string& count) const;
  bool is_running_out() const { return state == "low" || state == "full"; }
  // Returns a text such as "57 of 60" or "40 of 53, 200 reserved". `note` follows the fraction.
  std::string counts(std::string_view note = "") const;
  // Returns a text for lists, such as "57 of 60 DHCP (low)".
  std::string figure() const;
  // Returns the figure without its reserved addresses, unless no address is left to allocate.
  std::string narrow_figure() const;
};

// In these functions, `network` has the member `cidr`, and either `capacity` or `stats`.
std::vector<ShownSupply> shown_supplies(const boost::json::object& network);
// Returns the supply that stands for the network.
std::optional<ShownSupply> main_supply(const boost::json::object& network);
// Returns the same supply without the hosts of named ranges, which have no history.
std::optional<ShownSupply> measured_main_supply(const boost::json::object& network);
// Shows the figure of the main supply, and sorts by its shortage and then by its share.
Column usage_column();

// Abbreviates a large count as the web UI does, as in "196 k" or "16.8 M".
std::string figure_count(const std::string& count);
// Abbreviates only a huge count of IPv6 addresses, as in "2^64".
std::string short_count(const std::string& count);

}  // namespace cli
