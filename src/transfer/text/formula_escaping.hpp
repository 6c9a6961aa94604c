// Escapes CSV values that look like formulas, which a spreadsheet program would evaluate. A leading
// apostrophe keeps such a value as text. This code does no I/O.
#pragma once

#include <string_view>

namespace transfer {

// Returns true if the value needs a leading ' in a CSV file. Numbers, telephone numbers and names
// such as @netops get none, because scripts also read these files.
bool needs_text_mark(std::string_view value);
// Removes the ' that was added because of needs_text_mark(). Any other value is returned unchanged.
std::string_view without_text_mark(std::string_view value);

}  // namespace transfer
