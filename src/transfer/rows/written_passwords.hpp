// Finds the passwords that people write into other text with a fixed syntax: in a URL, or after a
// label such as "pw:". This code does no I/O.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "transfer/rows/findings.hpp"

namespace transfer {

inline constexpr std::string_view cut_password = "***";

// Replaces each such password with asterisks. Returns true if there was one.
bool cut_passwords(std::string& text);

// Reports what cut_passwords() has done. `place` is a phrase such as "a title".
void warn_of_cut_password(std::uint64_t line, std::string_view place, Findings& findings);

}  // namespace transfer
