// Maps the column names that people and tools use to the fields of a row. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace transfer {

// Returns the name in lower case without spaces and punctuation: "VLAN Name" becomes "vlanname".
std::string squeezed(std::string_view column);

// Returns the field of object_of() (fields.hpp) that a column or key names, or "" if it names none.
// Letter case and separators are ignored, so "IP Address" equals "ip_address". `shown` stands for a
// display-only column of a list or another tool, whose value is computed or created again.
std::string_view field_of(std::string_view column);
inline constexpr std::string_view shown_field = "shown";

// Does the same for all columns of a table. If several columns mean the same field, one of them
// fills it and the others are kept under their own names. Only columns that locate the object must
// all agree.
std::vector<std::string> fields_of(const std::vector<std::string>& columns);

// Returns true if the field locates an object. Every table needs a column of this kind.
bool is_place(std::string_view field);

// A table of the web UI is exported with the type of each row in this column.
inline constexpr std::string_view web_type_column = "ipam_type";
// Returns whether ipam wrote this header. The cells below it are exact, including their spaces.
bool is_export_header(const std::vector<std::string>& header);

// Returns the metadata key for a column that is not a known field.
std::string metadata_key(std::string_view column);

}  // namespace transfer
