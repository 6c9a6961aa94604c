// The value after ~ in a filter, in which * stands for any characters and ? for one. It must match
// a complete string, ignoring letter case. This code does no I/O.
#pragma once

#include <bitset>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace api {

inline constexpr std::size_t pattern_characters_max = 255;  // Any DNS name fits.

// Matching follows all positions in the pattern at once (the Shift-And algorithm), so it reads each
// character once. Backtracking would take quadratic time for a pattern such as *aaa?b.
class TextPattern {
 public:
  // Returns nullopt if the pattern is too long.
  static std::optional<TextPattern> parse(std::string_view text);

  bool matches(std::string_view text) const;
  // Returns the case-folded strings between the wildcards. A match contains all of them.
  const std::vector<std::string>& parts() const { return parts_; }

 private:
  // Position n lies after n characters of the pattern. Stars are not counted.
  using Positions = std::bitset<pattern_characters_max + 1>;

  Positions after_literal(const Positions& reached, char32_t folded) const;

  std::vector<std::string> parts_;
  bool is_one_part_ = false;  // The pattern has the common form *PART*.
  std::map<char32_t, Positions> literals_;
  Positions question_marks_;
  Positions stars_;
  std::size_t end_ = 0;
};

}  // namespace api
