// Tells which of up to 1,024 rows may contain a string. The answer includes every row that does,
// and a few that do not. This code does no I/O.
//
// Each row has a Bloom filter of its trigrams and its complete values. The filters are stored in
// slices that hold the same bit of all rows, so a search reads only 128 bytes for each trigram.
// Lists of ids for each trigram would be exact, but larger than the text. Strings of one or two
// characters are found through a table of the pairs that occur in each group of 64 rows.
//
// Letter case is ignored. So are colons, hyphens and dots, which makes the notations of a MAC
// address equal.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "ipam/index/texts/rows.hpp"
#include "ipam/index/texts/stored_texts.hpp"

namespace ipam {

// What a row must contain. The strings must be case-folded unless they are compared exactly.
class Needle {
 public:
  void add_part(std::string_view part);
  void add_whole(const StoredText& text);
  bool is_empty() const { return characters_.empty(); }

 private:
  friend class Signatures;

  std::vector<std::uint64_t> tokens_;
  std::vector<unsigned> pairs_;
  std::vector<unsigned> characters_;  // This has the first character of each part.
};

class Signatures {
 public:
  // Blocks have different seeds, so that a rare trigram does not share its bit with a common one in
  // all of them.
  Signatures(std::size_t row_count, std::size_t bytes_per_row, std::uint64_t seed);

  void add(std::size_t row, const StoredText& text);
  Rows find(const Needle& needle) const;

 private:
  // Returns false if the value has a character outside ASCII.
  bool add_spelling(std::size_t row, const StoredText& text);

  std::size_t slice_words_;
  std::size_t slice_count_;
  std::uint64_t factor_;
  std::vector<std::uint64_t> slices_;
  std::vector<std::uint16_t> groups_of_pairs_;
};

}  // namespace ipam
