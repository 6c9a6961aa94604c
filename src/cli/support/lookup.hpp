// Finds the networks, allocations and reservations that arguments name. Every function honors --vrf
// and --at. find_network(), which most commands need, is declared in commands.hpp.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "cli/commands.hpp"

namespace cli {

using FoundId = std::expected<std::string, CommandError>;
using FoundObject = std::expected<boost::json::object, CommandError>;

FoundObject get_object(Context& context, const std::string& path, Query query = {});
// Sends no request if this command has already read the network, so the result may lack the
// command's own write.
FoundObject known_network(Context& context, const std::string& id);

inline bool is_network_id(const std::string& name) { return name.starts_with("net-"); }
inline bool is_allocation_id(const std::string& name) { return name.starts_with("alloc-"); }

// The VRFs in which an address or a CIDR has a network.
struct VrfMatch {
  std::string subject;
  // The most specific network of each VRF, by the name of the VRF.
  std::map<std::string, boost::json::object> networks = {};
  // The VRF 'default' if it has such a network, and otherwise the only VRF that has one.
  std::optional<std::string> vrf = {};

  bool is_ambiguous() const { return networks.size() > 1; }
  bool is_elsewhere() const { return vrf && *vrf != "default"; }
  // Returns the message that names the VRFs and asks for the option.
  std::string ambiguity(const std::string& vrf_option = "vrf") const;
};
// Every command finds its VRF here. An address needs a network that contains it, a CIDR needs
// exactly that network, and any other string matches nothing. `only` limits the search to one VRF.
std::expected<VrfMatch, CommandError> find_vrf(Context& context, const std::string& subject,
                                               const std::optional<std::string>& only = {});
// Returns --vrf or VrfMatch::vrf, where nullopt stands for the VRF 'default'. Fails if only other
// VRFs match, and several of them.
std::expected<std::optional<std::string>, CommandError> vrf_or_default(Context& context,
                                                                       const std::string& subject);

// Returns a clause that suggests a search for `name`, or an empty string for a mistyped address.
std::string search_advice(const std::string& name);
// Suggests a search if the server has refused `subject`, which may be a hostname.
CommandError with_search_advice(CommandError error, const std::string& subject);

// Returns the most specific network that contains the address. Fails if several VRFs have one.
FoundId find_network_of_address(Context& context, const std::string& ip);
// Adds `within` and `vrf` for the network with this id.
CommandResult add_block_of_network(Context& context, const std::string& id, Query& query);
// Adds `within` and `vrf` for a network's ID, or for a CIDR that need not be a network.
CommandResult add_block(Context& context, const std::string& name, Query& query);

// `name` is an allocation's ID, or an address that an active allocation holds. The allocation must
// be in the network of --network-id, if that is given. If several VRFs contain the address and its
// only holder is outside the VRF 'default', a release fails and other commands get a warning.
FoundObject find_allocation(Context& context, const std::string& name, bool is_release = false);
// Like find_allocation(), but sends no request for an ID that needs no check.
FoundId find_allocation_id(Context& context, const std::string& name);

// `name` is the ID or the reason of a reservation in the network.
FoundId find_reservation(Context& context, const std::string& network_id, const std::string& name);

// Ignores letter case. `query` narrows the search, for example to a group.
FoundId find_vlan_by_name(Context& context, const std::string& name, Query query);

}  // namespace cli
