// Looks for a part of a string, ignoring letter case. This code does no I/O.
#pragma once

#include <cstddef>
#include <string_view>

#include "api/core/steps/step_work.hpp"
#include "base/ascii.hpp"
#include "base/unicode.hpp"

namespace api {

// The work for each byte of a string that is decoded or parsed character by character.
inline constexpr std::size_t decoded_byte_work = 32;

// REQUIRES: `wanted` is a result of base::fold_case().
inline bool has_folded(std::string_view text, std::string_view wanted) {
  if (wanted.empty()) return true;
  count_work(text.size());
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
    count_work(same);
  }
  if (all_bytes < 0x80) return false;
  count_work(text.size() * decoded_byte_work);
  return base::fold_case(text).contains(wanted);
}

}  // namespace api
