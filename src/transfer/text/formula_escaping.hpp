// A spreadsheet program evaluates any CSV value that looks like a formula. A leading ' keeps such a
// value as text. Pure.
#pragma once

#include <string_view>

namespace transfer {

// Whether the value gets a ' before it in a CSV. Numbers, telephone numbers and names such as
// @netops do not, for scripts read them, too.
bool needs_text_mark(std::string_view value);
// The value as it was before needs_text_mark() was asked; any other value as it is.
std::string_view without_text_mark(std::string_view value);

}  // namespace transfer
