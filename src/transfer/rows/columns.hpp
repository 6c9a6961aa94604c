// Maps the column names that people and tools use to the fields of a row. This code does no I/O.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace transfer {

// Returns the form in which every lookup compares a heading. It is the same for all letter cases
// and for all ways to encode a character (Unicode's NFKC). It has no line breaks, invisible
// characters, surrounding spaces or final full stop.
std::string folded_heading(std::string_view heading);
// Like folded_heading(), but without spaces and punctuation: "VLAN Name" becomes "vlanname".
std::string squeezed(std::string_view column);

// Returns the field that a column name or a JSON key stands for, or "" if there is none. The fields
// are those that object_of() in fields.hpp accepts. Letter case and separators are ignored, so "IP
// Address" equals "ip_address". The result "shown" marks a column that is not imported, because
// ipam computes its value.
std::string_view field_of(std::string_view column);
inline constexpr std::string_view shown_field = "shown";

// Applies field_of() to all columns of a table. If several columns map to the same field, one
// column fills the field, and the others are kept under their own names. The exception is the
// address and CIDR columns (see is_place()). All of those are read, and their values must agree.
std::vector<std::string> fields_of(const std::vector<std::string>& columns);

// Returns whether the field identifies an object, for example by its address or its CIDR. Every
// table needs at least one column with such a field.
bool is_place(std::string_view field);

// In a table that the web UI exports, this column holds the type of each row.
inline constexpr std::string_view web_type_column = "ipam_type";
// Returns whether the header comes from an ipam export. The cells of an export are read literally,
// including their spaces.
bool is_export_header(const std::vector<std::string>& header);

// Replaces each line break or tab in a heading, together with the spaces around it, by one space.
std::string on_one_line(std::string_view column);

bool is_same_heading(std::string_view a, std::string_view b);

// Returns the metadata key for a column that is not a known field. People read the key, so it is
// the heading in lower case, whereas folded_heading() would turn "Größe" into "grösse".
std::string metadata_key(std::string_view column);

}  // namespace transfer
