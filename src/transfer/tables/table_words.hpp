// The words with a fixed meaning that people write into tables, in the common languages. This code
// does no I/O.
#pragma once

#include <string>
#include <string_view>

namespace transfer {

// Like word_of(), but accented Latin letters and Cyrillic letters are in lower case too.
std::string folded_word(std::string_view text);

// Returns whether the text is a placeholder for a missing value, such as "-" or "TBD".
bool is_placeholder(std::string_view text);
// Returns whether the text says that a host has no fixed address, as "DHCP" does.
bool says_no_address(std::string_view text);
bool says_free(std::string_view text);
bool says_yes(std::string_view text);
bool says_no(std::string_view text);
bool says_total(std::string_view text);
// These two functions return whether the text describes the network address or the broadcast
// address.
bool says_network_address(std::string_view text);
bool says_broadcast(std::string_view text);

// Returns active, container, reserved or deprecated, or "" if the text means none of them.
std::string_view network_status_named(std::string_view text);

// Returns start or end for a column name such as "First usable" or "HostMax", and otherwise "".
std::string_view bound_field_of(std::string_view column);

// Returns the field for a column name that only tables use, or "". Unlike the names of field_of(),
// these names are only hints, and the content of the column must confirm them.
std::string_view loose_field_of(std::string_view column);
// Returns the field for a column name. It tries field_of() before loose_field_of(), except for DHCP
// range columns.
std::string_view table_field_of(std::string_view column);

}  // namespace transfer
