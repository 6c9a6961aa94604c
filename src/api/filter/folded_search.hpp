// Looks for a part of a string, ignoring letter case. This code does no I/O.
#pragma once

#include <cstddef>
#include <string_view>

#include "base/ascii.hpp"
#include "base/unicode.hpp"

namespace api {

// REQUIRES: `wanted` is a result of base::fold_case().
inline bool has_folded(std::string_view text, std::string_view wanted) {
  if (wanted.empty()) return true;
  // The two cases of an ASCII letter differ only in this bit.
  constexpr int case_bit = 0x20;
  const int first = wanted.front() | case_bit;
  const char* const end = text.data() + text.size();
  unsigned all_bytes = 0;
  for (const char* at = text.data(); at != end; ++at) {
    all_bytes |= static_cast<unsigned char>(*at);
    if ((*at | case_bit) != first || static_cast<std::size_t>(end - at) < wanted.size()) continue;
    std::size_t same = 0;
    while (same < wanted.size() && base::lower_case(at[same]) == wanted[same]) ++same;
    if (same == wanted.size()) return true;
  }
  return all_bytes >= 0x80 && base::fold_case(text).find(wanted) != std::string_view::npos;
}

}  // namespace api
