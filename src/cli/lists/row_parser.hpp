// Parses a JSON array of objects while its bytes arrive, and holds one object at a time. This code
// does no I/O.
#pragma once

#include <boost/json.hpp>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace cli {

class RowParser {
 public:
  // A callback that receives each row. The row is valid only during the call. The same applies to
  // copies that share the row's storage.
  using TakeRow = std::function<void(boost::json::object&)>;
  explicit RowParser(TakeRow take);

  // Parses the next bytes. Returns false if the input so far is not the beginning of an array of
  // objects.
  bool feed(std::string_view bytes);
  bool is_complete() const { return state_ == State::after_array; }

 private:
  enum class State : std::uint8_t {
    before_array,
    before_first_row,
    before_row,
    in_row,
    after_row,
    after_array,
    invalid
  };
  State state_after(char punctuation) const;
  std::size_t find_row_end(std::string_view bytes);
  bool parse_row(std::string_view text);

  const TakeRow take_;
  State state_ = State::before_array;
  std::size_t depth_ = 0;
  bool is_in_string_ = false;
  bool is_escaped_ = false;
  std::string partial_row_;
  std::vector<unsigned char> arena_;
  boost::json::parser parser_;
};

}  // namespace cli
