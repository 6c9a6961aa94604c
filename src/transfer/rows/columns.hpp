// Maps the column names that people and tools use to the fields of a row. This code does no I/O.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace transfer {

// Returns the name in lower case without spaces and punctuation: "VLAN Name" becomes "vlanname".
std::string squeezed(std::string_view column);

// Returns the field of object_of() (fields.hpp) that a column or key names, or "" if it names none.
// Letter case and separators are ignored, so "IP Address" equals "ip_address". The result "shown"
// means a column that is not imported because ipam computes its value.
std::string_view field_of(std::string_view column);
inline constexpr std::string_view shown_field = "shown";

// Applies field_of() to all columns of a table. If several columns mean the same field, one of them
// fills it and the others are kept under their own names. Columns that locate the object are an
// exception: all of them are read, and their values must agree.
std::vector<std::string> fields_of(const std::vector<std::string>& columns);

// Returns true if the field locates an object, as an address or a CIDR does. Every table needs a
// column of this kind.
bool is_place(std::string_view field);

// In a table that the web UI exports, this column holds the type of each row.
inline constexpr std::string_view web_type_column = "ipam_type";
// Returns whether ipam wrote this header. If so, the cells below it are taken literally, including
// their spaces.
bool is_export_header(const std::vector<std::string>& header);

// Returns the metadata key for a column that is not a known field.
std::string metadata_key(std::string_view column);

}  // namespace transfer
