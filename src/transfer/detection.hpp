// Detects the format of a file. Every format of the table in formats.cpp scores the beginning of
// the file, and the best score wins. Pure.
#pragma once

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
std::vector<std::string> format_choices();  // "auto" and the name of each format
std::string format_names();                 // the same as "auto, prefixes, … or zone"

// The formats that share the best score, either among the binary formats or among the others.
using Candidates = std::vector<const FormatEntry*>;
Candidates binary_candidates(std::string_view bytes, FormatTable table);
Candidates text_candidates(std::string_view text, FormatTable table);
// The format of a text, or `automatic` if no format is clearly the best.
Format recognise(std::string_view text);

// These return an error message that says what to do. The first two return an empty string unless
// the bytes belong to a known kind of file that cannot be imported.
std::string unsupported_file(std::string_view bytes);       // before the binary formats are tried
std::string unsupported_container(std::string_view bytes);  // after none of them has matched
std::string undecided_format(std::string_view text, const Candidates& candidates);

// Whether the bytes have more control characters than a text would.
bool looks_binary(std::string_view bytes);
// Whether the text has a letter or a digit outside of comment lines.
bool has_content(std::string_view text);

}  // namespace transfer
