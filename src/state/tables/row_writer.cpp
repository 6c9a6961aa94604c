#include "state/tables/row_writer.hpp"

#include <fmt/format.h>

#include <utility>

#include "state/tables/row_checksum.hpp"

namespace state {
namespace {

constexpr std::size_t rows_per_statement = 16;  // more hardly gain anything

// OR FAIL: an error ends the transaction anyway. With the default, by which SQLite takes back the
// rows before the one that failed, it would keep a journal of each statement.
sqlite::Statement prepare_insert(sqlite::Connection& connection, std::string_view table,
                                 int columns, std::size_t rows) {
  std::string row = "(?";
  for (int i = 1; i < columns; ++i) row += ",?";
  row += ')';
  std::string sql = fmt::format("INSERT OR FAIL INTO {} VALUES{}", table, row);
  for (std::size_t i = 1; i < rows; ++i) sql += ',' + row;
  return connection.prepare(sql);
}

}  // namespace

RowWriter::RowWriter(sqlite::Connection& connection, std::string_view table, int columns)
    : connection_(&connection),
      columns_(static_cast<std::size_t>(columns)),
      cells_(columns_ * rows_per_statement),
      insert_one_(prepare_insert(connection, table, columns, 1)),
      insert_many_(prepare_insert(connection, table, columns, rows_per_statement)) {}

void RowWriter::set_number(Type type, std::int64_t integer) {
  Cell& cell = cells_[filled_++];
  if (cell.type == type && cell.integer == integer) return;
  cell.type = type;
  cell.integer = integer;
  insert_many_.bind(static_cast<int>(filled_), sqlite::Statement::Value{type, integer});
}

void RowWriter::set_bytes(Type type, std::string_view bytes) {
  Cell& cell = cells_[filled_++];
  if (cell.type == type && cell.bytes == bytes) return;
  cell.type = type;
  cell.bytes = bytes;
  insert_many_.bind(static_cast<int>(filled_), {type, 0, cell.bytes});
}

void RowWriter::flush() {
  const std::size_t filled = std::exchange(filled_, 0);
  if (filled == 0) return;
  if (filled == cells_.size()) {
    insert_many_.run_bound();
  } else {
    for (std::size_t i = 0; i < filled; ++i) {
      const Cell& cell = cells_[i];
      const std::size_t column = i % columns_ + 1;
      insert_one_.bind(static_cast<int>(column), {cell.type, cell.integer, cell.bytes});
      if (column == columns_) insert_one_.run_bound();
    }
  }
  if (connection_->last_key() != last_key_)
    throw Damage(fmt::format("the newest row of a table has id {}, but the table already contains "
                             "a higher id",
                             last_key_));
}

}  // namespace state
