// Judges a network that is added, carved or enlarged by the networks with which it newly nests.
// This code does no I/O.
//
// Two networks contradict each other if the outer one is no container, and either they have
// different tenants, or the outer one is a LAN that lacks the inner one's gateway or VID. Refusing
// every subnet of a LAN was rejected, because NAT pools and loopbacks lie there on purpose.
#pragma once

#include <optional>

#include "ipam/rules/decision.hpp"

namespace ipam {

// Refuses the network if it contradicts one that is in use, and otherwise warns of a nesting that
// is probably a mistake. `network` has the request's values. `before` is nullptr for a new network.
// REQUIRES: nothing has been changed yet, and check_parent() has limited the hosts that pass.
Checked check_nesting(Decision& decision, const Network& network, const NetworkState* before,
                      Nesting nesting);

// Returns the first LAN in use that a new network would cover and contradict, or nullptr.
const Network* contradicted_lan_in(const AddressPlan& plan, const Network& network);

// Gives a new subnet the site and the tenant of the hosts and pools that it takes over.
void inherit_labels_of_hosts(const NetworkState& parent, const Prefix& subnet, Metadata& metadata);
// Removes the empty values by which a request declines them. Call it after linking the VLAN, whose
// site such a request does not want either.
void drop_declined_labels(const Network& parent, Metadata& metadata);

// Returns true if a subnet with this prefix would take over hosts or DHCP pools.
bool has_hosts_or_pools_in(const NetworkState& parent, const Prefix& prefix);

}  // namespace ipam
