// Shows the values of custom fields in lists and details. `kind` is a kind of object, such as
// "network". If the server does not return the definitions, nothing is added.
#pragma once

#include <string>

#include "cli/lists/list_printer.hpp"

namespace cli {

struct ShownFields {
  boost::json::array definitions = {};
  NetworkValues from_network = {};
};

// Reads the custom fields of a kind of object, such as "network". A failure counts as no fields.
ShownFields shown_fields_of(Context& context, const std::string& kind, bool is_for_people);
// The same for a list. It sends no request if the output needs no fields, and it adds the values of
// networks that --columns or --sort name. `columns` are the list's own.
ShownFields listed_fields_of(Context& context, const std::string& kind, bool is_for_people,
                             const std::vector<Column>& columns);

// Adds the order of their choices for --sort, and for people the fields that are marked as columns.
void add_field_columns(ChosenLayout& layout, const ShownFields& fields);

// Puts the defined keys first in the object's metadata, and adds their labels and the inherited
// values. The result is only for display.
boost::json::object with_field_labels(Context& context, const std::string& kind,
                                      boost::json::object object);

}  // namespace cli
