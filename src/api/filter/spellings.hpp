// Finds the ways in which Unicode can spell a searched text. Text is stored as it was given, and
// programs differ in whether they write "ü" as one character or two. This code does no I/O.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace api {

// Returns the distinct results of base::fold_case() for the text and its forms NFC and NFD. The
// text itself comes first.
std::vector<std::string> folded_spellings(std::string_view text);

}  // namespace api
