#include "ipam/index/texts/signatures.hpp"

#include <algorithm>
#include <array>

#include "base/ascii.hpp"
#include "base/assert.hpp"
#include "base/unicode.hpp"

namespace ipam {
namespace {

// Under a third of the bits are then set, so each trigram excludes at least two of three rows.
constexpr std::size_t text_bytes_per_signature_byte = 3;
constexpr std::size_t signature_bits_min = 32;
constexpr int tokens_per_value = 3;
constexpr std::size_t needle_tokens_max = 64;  // More would exclude no further rows.
constexpr std::uint64_t golden_ratio = 0x9e37'79b9'7f4a'7c15;

// Each letter and digit has its own class, and the other bytes share a few. Class 0 is ignored.
constexpr unsigned byte_class_count = 48;
constexpr std::array<std::uint8_t, 256> byte_classes = [] {
  std::array<std::uint8_t, 256> classes = {};
  for (unsigned byte = 0; byte < classes.size(); ++byte) {
    const char c = base::lower_case(static_cast<char>(byte));
    unsigned own = byte < 0x80 ? 38 + byte % 4 : 42 + byte % 6;
    if (c >= 'a' && c <= 'z') own = 1 + static_cast<unsigned>(c - 'a');
    if (c >= '0' && c <= '9') own = 27 + static_cast<unsigned>(c - '0');
    if (c == ' ') own = 37;
    if (c == ':' || c == '-' || c == '.') own = 0;
    classes[byte] = static_cast<std::uint8_t>(own);
  }
  return classes;
}();

std::uint64_t scrambled_token(std::uint64_t token) { return (token ^ token >> 29) * golden_ratio; }

// Rows and needles both read their strings through this class. It runs for every stored byte, so
// its functions must be inlined even at -O1.
struct GramReader {
  // Returns false if the byte is ignored.
  [[gnu::always_inline]] bool take(char c) {
    const auto byte = static_cast<unsigned char>(c);
    const unsigned own = byte_classes[byte];
    if (own == 0) return false;
    pair = own * byte_class_count + last_class;
    last_class = own;
    trigram = (trigram << 8 | byte | 0x20U) & 0xff'ffff;
    whole = whole * 33 + trigram;
    return true;
  }
  [[gnu::always_inline]] bool has_trigram() const { return trigram > 0xffff; }

  unsigned last_class = 0;
  unsigned pair = 0;
  std::uint64_t trigram = 0;
  std::uint64_t whole = 0;
};

std::uint64_t token_of_value(const StoredText& text, std::uint64_t whole) {
  for (const char c : text.key) whole = whole * 33 + static_cast<unsigned char>(c);
  return scrambled_token(whole * 33 + static_cast<std::uint64_t>(text.place));
}

[[gnu::always_inline]] inline std::size_t slice_of_hash(std::uint64_t hash, std::size_t count) {
  return (hash >> 32) * count >> 32;
}

}  // namespace

void Needle::add_part(std::string_view part) {
  GramReader reader;
  for (const char c : part) {
    const bool is_first = reader.last_class == 0;
    if (tokens_.size() >= needle_tokens_max || !reader.take(c)) continue;
    (is_first ? characters_ : pairs_).push_back(reader.pair);
    if (reader.has_trigram()) tokens_.push_back(reader.trigram);
  }
}

void Needle::add_whole(const StoredText& text) {
  add_part(text.value);
  GramReader reader;
  for (const char c : text.value) reader.take(c);
  if (reader.last_class == 0) return;  // A missing value has no tokens.
  std::uint64_t token = token_of_value(text, reader.whole);
  for (int i = 0; i < tokens_per_value; ++i, token = scrambled_token(token))
    tokens_.push_back(token);
}

Signatures::Signatures(std::size_t row_count, std::size_t bytes_per_row, std::uint64_t seed)
    : slice_words_((row_count + Rows::per_word - 1) / Rows::per_word),
      slice_count_(std::max(signature_bits_min, 8 * bytes_per_row / text_bytes_per_signature_byte)),
      factor_(scrambled_token(scrambled_token(seed + 1)) | 1),
      slices_(slice_words_ * slice_count_),
      groups_of_pairs_(std::size_t{byte_class_count} * byte_class_count) {
  ASSERT(row_count <= block_rows_max);
}

void Signatures::add(std::size_t row, const StoredText& text) {
  ASSERT(row / Rows::per_word < slice_words_);
  if (!add_spelling(row, text))
    add_spelling(row, {text.place, text.key, base::fold_case(text.value)});
}

bool Signatures::add_spelling(std::size_t row, const StoredText& text) {
  // The compiler would read the members again after each store.
  const std::size_t stride = slice_words_;
  const std::size_t count = slice_count_;
  const std::uint64_t factor = factor_;
  std::uint64_t* const words = &slices_[row / Rows::per_word];
  std::uint16_t* const groups = groups_of_pairs_.data();
  const std::uint64_t bit = Rows::bit_of(row);
  const auto group = static_cast<std::uint16_t>(1U << row / Rows::per_word);
  GramReader reader;
  unsigned all_bytes = 0;
  for (const char c : text.value) {
    if (!reader.take(c)) continue;
    all_bytes |= static_cast<unsigned char>(c);
    groups[reader.pair] |= group;
    if (reader.has_trigram()) words[slice_of_hash(reader.trigram * factor, count) * stride] |= bit;
  }
  std::uint64_t token = token_of_value(text, reader.whole);
  for (int i = 0; i < tokens_per_value; ++i, token = scrambled_token(token))
    words[slice_of_hash(token * factor, count) * stride] |= bit;
  return all_bytes < 0x80;
}

Rows Signatures::find(const Needle& needle) const {
  unsigned groups = UINT16_MAX;
  for (const unsigned pair : needle.pairs_) groups &= groups_of_pairs_[pair];
  if (needle.pairs_.empty())
    for (const unsigned first_pair : needle.characters_) {
      unsigned with_character = 0;
      for (unsigned i = 0; i < byte_class_count; ++i)
        with_character |= groups_of_pairs_[first_pair + i];
      groups &= with_character;
    }
  Rows rows;
  std::uint64_t* const words = rows.words.data();
  for (std::size_t i = 0; i < slice_words_; ++i) words[i] = (groups >> i & 1) != 0 ? UINT64_MAX : 0;
  std::uint64_t left = groups;
  for (auto token = needle.tokens_.begin(); token != needle.tokens_.end() && left != 0; ++token) {
    const auto* const slice =
        &slices_[slice_of_hash(*token * factor_, slice_count_) * slice_words_];
    left = 0;
    for (std::size_t i = 0; i < slice_words_; ++i) left |= words[i] &= slice[i];
  }
  return rows;
}

}  // namespace ipam
