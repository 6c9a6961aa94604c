// Recognizes the headings and field names that suggest passwords or keys. This code does no I/O.
#pragma once

#include <string_view>

namespace transfer {

// Returns true if a word of the heading names a secret, as in "User/Pass" or "AdminPW". Words end
// at punctuation, digits and capitals. A label such as "Key: abc" counts too.
bool is_secret_heading(std::string_view heading);

}  // namespace transfer
