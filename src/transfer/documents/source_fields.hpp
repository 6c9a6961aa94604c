// Converts the definitions of custom fields that NetBox and phpIPAM return. This code does no I/O.
#pragma once

#include <boost/json/object.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "ipam/model/catalog/custom_field.hpp"

namespace transfer {

struct SourceField {
  ipam::CustomField field = {};
  std::string name = {};        // the name by which --column refers to it
  std::string other_type = {};  // the type in the source, if ipam lacks it
  std::string obstacle = {};    // why the field cannot be defined
  bool is_status = false;       // It stands for the source's built-in status of an address.
  bool is_left_out = false;     // It may hold secrets.
};

// Reads a record of extras/custom-fields/. The caller adds the choices.
SourceField netbox_field_of(const boost::json::object& record);
// Reads an entry of custom_fields/, which describes an SQL column. `kind` is such as "network".
SourceField phpipam_field_of(const boost::json::object& column, std::string key, std::string kind);
// Returns the field for the status of addresses. The caller adds the choices.
SourceField status_field_of(std::string key, std::string label);

// Adds a choice in the form in which it arrives as a value, unless it is empty or already there.
// It adds at most one choice beyond the limit.
void add_choice(SourceField& source, std::string_view text);
// Makes the definition valid, or sets its obstacle.
void settle_definition(SourceField& source);

}  // namespace transfer
