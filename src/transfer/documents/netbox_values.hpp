// Converts the values of NetBox's custom fields to metadata entries. This code does no I/O.
#pragma once

#include <boost/json/value.hpp>
#include <string>
#include <string_view>

#include "transfer/documents/netbox_records.hpp"

namespace transfer {

const boost::json::object& custom_values_of(const NetboxRecord& record);

// A field gets the prefix "custom_" if its name is the key of a regular NetBox field of the model.
std::string key_of_netbox_field(std::string_view model, std::string_view name);

// Judges by its shape whether a value is JSON of its own, and neither references nor selections.
bool is_free_json(const boost::json::value& value);

}  // namespace transfer
