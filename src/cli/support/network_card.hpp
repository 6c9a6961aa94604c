// The card of a network. It sends requests for the names of the parent and the VLAN.
#pragma once

#include "cli/commands.hpp"
#include "cli/common/card.hpp"

namespace cli {

// If the network has the member `stats`, the card also says how full it is.
Card network_card(Context& context, const boost::json::object& network);

}  // namespace cli
