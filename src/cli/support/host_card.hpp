// The cards of hosts, addresses and reservations. These functions send requests for the network
// and the names. If one fails, the card only lacks what it would have supplied.
#pragma once

#include <string>

#include "cli/commands.hpp"
#include "cli/common/card.hpp"

namespace cli {

// Returns the card of an allocation that the command has just written.
Card host_card(Context& context, const boost::json::object& host);
// Returns the card of `allocation show`, which adds the observations and the fencing token.
Card detailed_host_card(Context& context, const boost::json::object& host);
// Returns one card for allocations that were made together in one network.
// REQUIRES: there is at least one.
Card hosts_card(Context& context, const boost::json::array& hosts);
// `address` is a response of GET /addresses/{ip}, and `others` names its host's other addresses.
Card address_card(Context& context, const boost::json::object& address, const std::string& others);
Card reservation_card(Context& context, const boost::json::object& reservation);

}  // namespace cli
