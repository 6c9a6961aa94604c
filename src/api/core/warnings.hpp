// Adds warnings to a response. They are headers, because both APIs need them, some responses have
// no body, and a retry must get the same body as the first request. This code does no I/O.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "http/message.hpp"
#include "ipam/model/warning.hpp"

namespace api {

// Adds a warning that programs can recognize by its reason, which is never renamed.
void add_warning(http::Response& response, std::string_view reason, std::string_view text);

// Adds a Warning header (RFC 7234 §5.5) for each text, as a JSON string in ASCII. Control
// characters and invisible characters become question marks.
// A last header counts the texts that do not fit.
void add_warnings(http::Response& response, const std::vector<ipam::Warning>& warnings);

// Groups the indexes of the warnings, in their order. Warnings that differ only in their addresses
// share a group if there are more than three of them.
std::vector<std::vector<std::size_t>> group_warnings(const std::vector<std::string>& texts);

}  // namespace api
