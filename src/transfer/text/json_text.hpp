// Parses the JSON of imported files, which may have comments and trailing commas. This code does no
// I/O.
#pragma once

#include <boost/json/value.hpp>
#include <expected>
#include <string>
#include <string_view>

namespace transfer {

inline constexpr std::size_t nesting_max = 32;

// Replaces the comments "#", "//" and "/* */" with spaces, so that byte positions stay valid.
void blank_comments(std::string& text);

// Parses the document at `begin`, and moves `begin` to the next document or the end of the text.
std::expected<boost::json::value, std::string> parse_next_document(std::string_view text,
                                                                   std::size_t& begin);

// Parses a text that is exactly one document. The error names the byte at which parsing failed.
std::expected<boost::json::value, std::string> parse_document(std::string_view text);

// Returns a string unchanged, and a number or a boolean as text. Other values give "".
std::string text_of(const boost::json::value& value);

// Writes JSON whose numbers look like 12.5, for which Boost.JSON would write 1.25E1.
std::string readable_json(const boost::json::value& value);

}  // namespace transfer
