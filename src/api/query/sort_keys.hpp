// Builds the keys by which the server and the CLI sort lists. Keys are compared as bytes. No
// encoded value is a prefix of another, so a key can have several values. This code does no I/O.
#pragma once

#include <string>
#include <string_view>

#include "ipam/model/address.hpp"

namespace api {

// Addresses, numbers and times are compared by value, also numbers within a text, and letters
// without their case. An empty cell comes last in both directions.
void append_cell_key(std::string& key, std::string_view text, bool is_descending);

// Returns true if the first letters of the text show that its key would come after `key`.
bool surely_follows(std::string_view text, std::string_view key, bool is_descending);

void append_text_key(std::string& key, std::string_view text);
void append_address_key(std::string& key, const ipam::Address& address);

}  // namespace api
