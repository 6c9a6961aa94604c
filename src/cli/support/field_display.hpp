// Shows the values of custom fields in lists and details. `kind` is a kind of object, such as
// "network". If the server does not return the definitions, nothing is added.
#pragma once

#include <string>

#include "cli/lists/list_printer.hpp"

namespace cli {

// Adds the fields' columns on a terminal, and the order of their choices for --sort.
ListLayout with_field_columns(Context& context, const std::string& kind, ListLayout layout);

// Puts the defined keys first in the object's metadata, and adds their labels and the inherited
// values. The result is only for display.
boost::json::object with_field_labels(Context& context, const std::string& kind,
                                      boost::json::object object);

}  // namespace cli
