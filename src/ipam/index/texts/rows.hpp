// A set of the rows in one block of the text index. std::bitset cannot list its members quickly.
#pragma once

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>

namespace ipam {

inline constexpr std::size_t block_rows_max = 1024;

struct Rows {
  static constexpr std::size_t per_word = 64;

  static Rows all() {
    Rows rows;
    rows.words.fill(UINT64_MAX);
    return rows;
  }
  static std::uint64_t bit_of(std::size_t row) { return std::uint64_t{1} << row % per_word; }

  bool has(std::size_t row) const { return (words[row / per_word] & bit_of(row)) != 0; }
  void add(std::size_t row) { words[row / per_word] |= bit_of(row); }
  void remove(std::size_t row) { words[row / per_word] &= ~bit_of(row); }
  std::size_t count() const {
    std::size_t members = 0;
    for (const std::uint64_t word : words) members += static_cast<std::size_t>(std::popcount(word));
    return members;
  }
  void operator&=(const Rows& other) {
    for (std::size_t i = 0; i < words.size(); ++i) words[i] &= other.words[i];
  }
  void operator|=(const Rows& other) {
    for (std::size_t i = 0; i < words.size(); ++i) words[i] |= other.words[i];
  }
  // Returns the first member that is not below `row`, or block_rows_max.
  std::size_t next(std::size_t row) const {
    for (; row < block_rows_max; row += per_word - row % per_word)
      if (const std::uint64_t rest = words[row / per_word] >> row % per_word)
        return row + static_cast<std::size_t>(std::countr_zero(rest));
    return block_rows_max;
  }

  std::array<std::uint64_t, block_rows_max / per_word> words = {};
};

}  // namespace ipam
