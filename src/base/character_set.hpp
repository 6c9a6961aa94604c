// A set of bytes for checking and scanning strings. Each byte costs one lookup in a table that the
// compiler builds. This code does no I/O.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <string_view>

namespace base {

class CharacterSet {
 public:
  // Adds the bytes from `first` to `last`, inclusive.
  constexpr CharacterSet with_range(unsigned char first, unsigned char last) const {
    CharacterSet set = *this;
    for (std::size_t byte = first; byte <= last; ++byte) set.table_[byte] = true;
    return set;
  }
  constexpr CharacterSet with(std::string_view bytes) const { return changed(bytes, true); }
  constexpr CharacterSet without(std::string_view bytes) const { return changed(bytes, false); }

  constexpr bool contains(char c) const { return table_[static_cast<unsigned char>(c)]; }
  constexpr bool contains_all(std::string_view text) const { return span(text) == text.size(); }
  // Returns the number of leading bytes of `text` that are in the set, like strspn().
  constexpr std::size_t span(std::string_view text) const {
    const auto is_member = [this](char c) { return contains(c); };
    return static_cast<std::size_t>(std::find_if_not(text.begin(), text.end(), is_member) -
                                    text.begin());
  }

 private:
  constexpr CharacterSet changed(std::string_view bytes, bool is_member) const {
    CharacterSet set = *this;
    for (const char c : bytes) set.table_[static_cast<unsigned char>(c)] = is_member;
    return set;
  }

  std::array<bool, 256> table_{};
};

inline constexpr CharacterSet letters_and_digits =
    CharacterSet().with_range('a', 'z').with_range('A', 'Z').with_range('0', '9');
inline constexpr CharacterSet printable_ascii = CharacterSet().with_range(' ', '~');

}  // namespace base
