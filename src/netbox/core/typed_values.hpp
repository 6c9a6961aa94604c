// Applies the definitions of custom fields to requests and responses. This code does no I/O.
#pragma once

#include <boost/json/value.hpp>
#include <string>
#include <vector>

#include "ipam/model/catalog/custom_field.hpp"
#include "ipam/state_machine.hpp"
#include "netbox/core/objects.hpp"

namespace netbox {

// Returns false if the key holds a regular NetBox field of this kind of object.
bool is_shown_as_custom(const ipam::CustomField& field, ipam::ObjectKind kind);

// These two return false for nullptr, which stands for an undefined field.
bool holds_list(const ipam::CustomField* field);
bool matches_loosely(const ipam::CustomField* field);
// Reverses transfer::join_tags(). Unlike split_tags(), it has no limit on the number of values.
std::vector<std::string> selected_values(std::string_view text);

// An empty value is null, and an invalid one stays a string.
boost::json::value typed_value(const ipam::CustomField& field, const std::string& text);

// Converts the strings of the defined fields in `custom`, and adds null for the missing ones.
void apply_definitions(boost::json::object& custom, const ipam::StateMachine& state,
                       ipam::ObjectKind kind);

// Returns the metadata of a new object. As in NetBox, null declines the default of a field.
ipam::Metadata new_metadata(const ipam::MetadataPatch& patch, const ipam::StateMachine& state,
                            ipam::ObjectKind kind);

// A field `status` that has the choice "active" lists the statuses of its objects. Without it,
// that status is not stored.
std::string status_to_store(const std::string& status, const ipam::StateMachine& state,
                            ipam::ObjectKind kind);
// Returns NetBox's statuses and those of the field. The result points into the state.
std::vector<Choice> statuses_of_addresses(const ipam::StateMachine& state);
// Returns the address's status if it is a choice of that field, or else nullptr.
const std::string* defined_status(const ipam::StateMachine& state, const ipam::Allocation& address);

}  // namespace netbox
