// Words the server's figures of how full a network is, for all views on a terminal. The web UI does
// the same in web/networks/capacity.js. This code does no I/O.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/common/output.hpp"

namespace cli {

struct ShownSupply {
  std::string kind;
  std::string state;
  std::string used;  // This is empty for pools without recent data.
  std::string size;
  std::string exhaustion_date;
  bool is_in_64s = false;  // The subnets of a large IPv6 network are counted in /64s.

  double share_of(const std::string& count) const;
  bool is_running_out() const { return state == "low" || state == "full"; }
  // Returns a text such as "57 of 60".
  std::string counts() const;
  // Returns a text for lists, such as "57 of 60 DHCP (low)".
  std::string figure() const;
};

// `network` has the member `cidr`, and either `capacity` or `stats`. The result is empty if the
// server is older than 1.5.0.
std::vector<ShownSupply> shown_supplies(const boost::json::object& network);
// Returns the supply that stands for the network.
std::optional<ShownSupply> main_supply(const boost::json::object& network);
// Shows the figure of the main supply, and sorts by its shortage and then by its share.
Column usage_column();

// Abbreviates a huge count of IPv6 addresses, as in "2^64".
std::string short_count(const std::string& count);

}  // namespace cli
