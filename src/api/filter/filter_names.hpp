// The names of the filters, which the CLI also needs. This code does no I/O.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace api {

// The parameter that takes the text of a filter, such as `site!=London used>80`.
inline constexpr std::string_view filter_parameter = "filter";
// The term `invalid=KEY` finds the objects that do not fit a custom field.
inline constexpr std::string_view misfit_filter = "invalid";

// Returns true if a custom field has this key. An empty function means that there are no fields.
using IsField = std::function<bool(std::string_view key)>;

// Returns true if any list has a filter with this name. Any other name is treated as a metadata
// key, so users may omit the prefix "metadata.".
bool is_filter_name(std::string_view name);

// Returns the fields that the text of a filter can compare, in alphabetical order.
std::vector<std::string_view> filter_field_names();

// Returns the name of the filter parameter for a term KEY=VALUE from a search or from the CLI's
// --where.
std::string filter_name_of_term(std::string_view key);

// Returns the name and the value of the parameter for one --where option. A plain KEY=VALUE becomes
// the parameter KEY, which compares exactly. `is_field` is called only if the answer matters, so it
// may ask the server.
std::pair<std::string, std::string> parameter_of_where(const std::string& text,
                                                       const IsField& is_field = {});

}  // namespace api
