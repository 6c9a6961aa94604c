// Detects the format of a file. Every format of the table in formats.cpp scores the beginning of
// the file, and the best score wins. This code does no I/O.
#pragma once

#include <expected>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/formats.hpp"

namespace transfer {

using FormatTable = std::span<const FormatEntry>;

std::string_view to_string(Format format, FormatTable table = formats());
std::optional<Format> parse_format(std::string_view text);
std::vector<std::string> format_choices();  // Returns "auto" and the name of each format.
std::string format_names();  // Returns the same names as one string: "auto, prefixes, … or zone".

// The formats that share the best score. Binary formats and text formats are scored separately.
using Candidates = std::vector<const FormatEntry*>;
Candidates binary_candidates(std::string_view bytes, FormatTable table);
Candidates text_candidates(std::string_view text, FormatTable table);
// Returns the format of a text, or `automatic` if no format is clearly the best.
Format recognise(std::string_view text);

// The next three functions give an error message that tells the user what to do. The first two
// fail for known file types that cannot be imported, and succeed for any other file. Call
// check_file_type() before trying the binary formats.
std::expected<void, std::string> check_file_type(std::string_view bytes);
// Call check_container_type() if no binary format has matched.
std::expected<void, std::string> check_container_type(std::string_view bytes);
std::string undecided_format(std::string_view text, const Candidates& candidates);

// Returns whether the bytes have more control characters than a text would.
bool looks_binary(std::string_view bytes);
// Returns whether the text has a letter or a digit outside of comment lines.
bool has_content(std::string_view text);

}  // namespace transfer
