// Appends new rows to one table, many with one statement: SQLite then starts and ends once for
// them. Of a row, only what differs from the one that had its place before is bound anew, and a key
// that follows the last one is left to SQLite, which then need not search. Used by Database alone.
//
// The rows wait meanwhile: flush() before the table is read or changed otherwise, or what concerns
// one row alone flush_around() its key; and flush() before a commit.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sqlite/sqlite.hpp"

namespace state {

class RowWriter {
 public:
  RowWriter() = default;
  RowWriter(sqlite::Connection& connection, std::string_view table, int columns);

  // A row of all columns, the key first. REQUIRES: which is greater than all of the table; or it is
  // new, and the only row between two calls of flush().
  template <class... Values>
  void run(std::uint64_t key, const Values&... values) {
    if (filled_ == 0) first_key_ = key;
    set(filled_ > 0 && key == last_key_ + 1 ? std::nullopt : std::optional(key));
    last_key_ = key;
    (set(values), ...);
    if (filled_ == cells_.size()) flush();
  }
  void flush();
  // Where the row of this key may be among those that wait.
  void flush_around(std::uint64_t key) {
    if (first_key_ <= key && key <= last_key_) flush();
  }

 private:
  using Type = sqlite::Statement::Type;
  // A parameter of insert_many_, as it is bound.
  struct Cell {
    Type type = Type::null;
    std::int64_t integer = 0;
    std::string bytes;
  };

  void set_number(Type type, std::int64_t integer);
  void set_bytes(Type type, std::string_view bytes);
  void set(std::int64_t value) { set_number(Type::integer, value); }
  void set(std::uint64_t value) { set(static_cast<std::int64_t>(value)); }
  void set(std::string_view text) { set_bytes(Type::text, text); }
  void set(sqlite::Blob blob) { set_bytes(Type::blob, blob.bytes); }
  template <class T>
  void set(const std::optional<T>& value) {
    if (value) set(*value);
    else set_number(Type::null, 0);
  }

  sqlite::Connection* connection_ = nullptr;
  std::size_t columns_ = 0;
  std::vector<Cell> cells_;
  std::size_t filled_ = 0;                      // by the rows that wait
  std::uint64_t first_key_ = 0, last_key_ = 0;  // of those
  sqlite::Statement insert_one_, insert_many_;
};

}  // namespace state
