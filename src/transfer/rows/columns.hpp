// Maps the column names that people and tools use to the fields of a row. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace transfer {

// Returns the name in lower case without spaces and punctuation: "VLAN Name" becomes "vlanname".
std::string squeezed(std::string_view column);

// The field of object_of() (fields.hpp) that a column or key names, in whatever case and with
// whatever between its words ("IP Address", "ip_address"); "" where it is none of ours. `shown` is
// what lists and other tools have for people to read, and follows from the rest or is made anew.
std::string_view field_of(std::string_view column);
inline constexpr std::string_view shown_field = "shown";

// The same for all columns of a table: of several that mean the same, one is the field, and the
// others are kept by their own names. Only those that say where something is must all agree.
std::vector<std::string> fields_of(const std::vector<std::string>& columns);

// Says where something is: a table has a column of this kind.
bool is_place(std::string_view field);

// A table of the web UI is exported with the type of each row in this column.
inline constexpr std::string_view web_type_column = "ipam_type";
// Returns whether ipam wrote this header. The cells below it are exact, including their spaces.
bool is_export_header(const std::vector<std::string>& header);

// What a column that is no field of ours is called in metadata.
std::string metadata_key(std::string_view column);

}  // namespace transfer
