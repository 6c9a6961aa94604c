#include "cli/lists/row_parser.hpp"

#include <utility>

namespace cli {
namespace {

// The size of the preallocated memory for parsing one row. A larger row also uses the heap.
constexpr std::size_t row_arena_bytes = std::size_t{16} << 10;

}  // namespace

RowParser::RowParser(TakeRow take) : take_(std::move(take)), arena_(row_arena_bytes) {}

RowParser::State RowParser::state_after(char punctuation) const {
  const bool expects_row = state_ == State::before_first_row || state_ == State::before_row;
  const bool may_end = state_ == State::before_first_row || state_ == State::after_row;
  if (punctuation == '{' && expects_row) return State::in_row;
  if (punctuation == ',' && state_ == State::after_row) return State::before_row;
  if (punctuation == '[' && state_ == State::before_array) return State::before_first_row;
  if (punctuation == ']' && may_end) return State::after_array;
  return std::string_view(" \t\r\n").contains(punctuation) ? state_ : State::invalid;
}

// Returns the position after the closing brace of the row, or npos.
std::size_t RowParser::find_row_end(std::string_view bytes) {
  bool is_in_string = is_in_string_;
  std::size_t at = std::exchange(is_escaped_, false) ? 1 : 0;
  for (; at < bytes.size(); ++at) {
    const char c = bytes[at];
    if (c == '"') {
      is_in_string = !is_in_string;
    } else if (is_in_string) {
      if (c == '\\') ++at;
    } else if (c == '{') {
      ++depth_;
    } else if (c == '}' && --depth_ == 0) {
      is_in_string_ = false;
      return at + 1;
    }
  }
  is_in_string_ = is_in_string;
  is_escaped_ = at > bytes.size();
  return std::string_view::npos;
}

bool RowParser::parse_row(std::string_view text) {
  boost::json::monotonic_resource storage(arena_.data(), arena_.size());
  boost::system::error_code error;
  parser_.reset(&storage);
  parser_.write(text.data(), text.size(), error);
  if (!error) {
    boost::json::value row = parser_.release();
    take_(row.as_object());
  }
  parser_.reset();  // The parser must not refer to the storage any longer.
  return !error;
}

bool RowParser::feed(std::string_view bytes) {
  while (!bytes.empty() && state_ != State::invalid) {
    if (state_ != State::in_row) {
      state_ = state_after(bytes.front());
      if (state_ != State::in_row) bytes.remove_prefix(1);
      continue;
    }
    const std::size_t end = find_row_end(bytes);
    std::string_view row = bytes.substr(0, end);
    bytes.remove_prefix(row.size());
    if (end == std::string_view::npos || !partial_row_.empty()) row = partial_row_.append(row);
    if (end == std::string_view::npos) break;
    state_ = parse_row(row) ? State::after_row : State::invalid;
    partial_row_.clear();
  }
  return state_ != State::invalid;
}

}  // namespace cli
