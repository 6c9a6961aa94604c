// Recognizes the keywords that people write into tables, such as "free" or "TBD", in several
// languages. This code does no I/O.
#pragma once

#include <string>
#include <string_view>

namespace transfer {

// Returns whether the text is a placeholder for a missing value, such as "-" or "TBD".
bool is_placeholder(std::string_view text);
// Returns whether the text means that a host has no fixed address. An example is "DHCP".
bool says_no_address(std::string_view text);
bool says_free(std::string_view text);
bool says_yes(std::string_view text);
bool says_no(std::string_view text);
bool says_total(std::string_view text);
// These two functions return whether the text describes the network address or the broadcast
// address.
bool says_network_address(std::string_view text);
bool says_broadcast(std::string_view text);

// Returns the network status that the text means: "active", "container", "reserved" or
// "deprecated". Returns "" for any other text.
std::string_view network_status_named(std::string_view text);

// Returns "start" or "end" for a column name such as "First usable" or "HostMax", and otherwise "".
std::string_view bound_field_of(std::string_view column);

// Returns the field that a column name suggests, or "". Unlike the result of field_of(), this
// result is only a hint, which the values in the column must confirm.
std::string_view loose_field_of(std::string_view column);
// Returns the field for a column name. It tries field_of() before loose_field_of(), except for DHCP
// range columns.
std::string_view table_field_of(std::string_view column);

// Returns whether the label of a range, such as "Excluded range", says that DHCP does not lease it.
bool says_excluded(std::string_view label);

// Returns whether the text is a label such as "VIP" for the address that several routers share.
bool says_virtual_router(std::string_view text);
// Returns whether a heading refers to DNS or NTP.
bool mentions_service(std::string_view column);
// Returns whether a heading refers to a version, whose values can look like addresses.
bool mentions_version(std::string_view column);
// Returns true for a heading such as "iLO IP" or "Public IP".
bool mentions_second_interface(std::string_view column);
// Returns whether a heading means the name of a host, or else that of a network or a range.
bool heads_names(std::string_view column, bool has_hosts);

}  // namespace transfer
