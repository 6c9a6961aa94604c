// The facts that the cards of networks, hosts, reservations and VLANs share. These functions send
// requests. If one fails, the card only lacks the name that it would have supplied.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/commands.hpp"
#include "cli/common/card.hpp"

namespace cli {

// Adds the site, the VLAN, the tenant and the role. A host or a reservation passes its `network`,
// whose values apply unless it has its own.
void add_place_facts(Context& context, Card& card, const boost::json::object& object,
                     const boost::json::object& network = {});

// Adds the tags, the comments, the custom fields and the other metadata as a group of their own.
// `kind` is a kind of object, such as "network". The keys that add_place_facts() shows and the
// `shown_keys` are left out. A host or a reservation passes its `network`, whose fields it may
// inherit.
void add_entered_facts(Context& context, Card& card, const std::string& kind,
                       boost::json::object object,
                       const std::vector<std::string_view>& shown_keys = {},
                       const boost::json::object& network = {});

}  // namespace cli
