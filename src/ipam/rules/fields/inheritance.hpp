// Relates the custom fields of a new object to those of its outer network, which is the network of
// a host or the parent of a subnet. A host stores nothing that it inherits, whereas a subnet stores
// a copy, so no reader has to look further than one network. This code does no I/O.
#pragma once

#include "ipam/rules/decision.hpp"

namespace ipam {

// Returns the DNS and DHCP metadata of the network that also applies to its subnets.
Metadata inheritable_entries(const Network& network);
// Returns the inheritable metadata that applies to the network. The nearest value counts.
Metadata effective_entries(AddressPlan& plan, const Network& network);
// Returns that metadata and the custom fields that the networks around a prefix pass on to it.
Metadata inherited_values(AddressPlan& plan, VrfId vrf, const Prefix& prefix);

// Adds the inherited values to `corrections`, and removes the defaults that they replace. `given`
// is the metadata of the command, which creates objects of this kind.
void inherit_values(Decision& decision, const CommandBody& body, ObjectKind kind,
                    const Metadata& given, std::size_t entries_max, MetadataPatch& corrections);

// Returns true if the subnet has its parent's value of an inherited field.
bool has_value_of_parent(const AddressPlan& plan, const CustomField& field, const Network& subnet);

// Warns if the objects in `created` got a default although their outer network has another value.
void warn_of_contradicting_defaults(Decision& decision, ObjectKind kind, const Metadata& given,
                                    const Outcome& created);

// Warns if a successful command has edited an inherited field of a network whose subnets have other
// values. It must follow the complete command, because a transaction may edit the subnets too.
void warn_of_differing_subnets(Decision& decision, const CommandBody& body);

}  // namespace ipam
