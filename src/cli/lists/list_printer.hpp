// Prints rows as a table, CSV or JSON, and applies --sort, --limit and --columns. Its memory use
// does not depend on the number of rows.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "cli/commands.hpp"
#include "cli/common/table.hpp"
#include "cli/lists/id_names.hpp"
#include "cli/lists/output_queue.hpp"
#include "cli/lists/sorter.hpp"

namespace cli {

// The variant of a ListLayout that applies to the output.
struct ChosenLayout {
  bool is_for_people = false;
  std::vector<Column> columns;             // --columns and --sort can name these.
  std::vector<Column> shown_columns = {};  // The default columns, if they differ from `columns`.
  std::vector<Column> named_only = {};
  std::string if_empty;
  std::vector<std::string> order;
  std::function<void(boost::json::object&)> prepare;
  ChoiceOrders choices = {};  // Unlike the other members, this also applies to JSON.
  NetworkValues from_network = {};
};

class ListPrinter {
 public:
  ListPrinter(Context& context, const ChosenLayout& layout);

  void add(const boost::json::object& row);
  // Prints the rows that were buffered for sorting or for computing the column widths.
  CommandResult finish();
  OutputQueue& output() { return output_; }
  // Returns true if --limit has left out some of the added rows.
  bool has_omitted_rows() const { return added_ > limit_; }

 private:
  // A name in --sort or --columns for which no row has had a value so far.
  struct UnusedName {
    std::string option;
    std::string name;
    Column column;
  };
  std::vector<Column> columns_with_names(std::vector<Column> columns);
  std::vector<Column> nameable_columns(const ChosenLayout& layout);
  std::vector<Column> shown_columns(const ChosenLayout& layout);
  // `received` is the row's JSON before values were added to it, or empty if none were.
  void arrange(const boost::json::object& row, std::string_view received = {});
  void encode(const boost::json::object& row);
  void emit(std::string_view encoded);
  CommandResult print_table();
  void flush_if_long();

  Context& context_;
  IdNames names_;
  const bool shows_names_;
  // Names cannot be requested while the list arrives, so its rows wait in unnamed_rows_.
  const bool needs_names_;
  Spool unnamed_rows_;
  const std::string if_empty_;
  const std::vector<std::string> chosen_names_;
  const std::vector<Column> known_columns_;
  const std::vector<Column> columns_;
  const RowOrder order_;
  const std::uint64_t limit_;
  std::vector<UnusedName> unused_names_;
  std::optional<TableLayout> table_;
  Sorter sorter_;
  Spool table_rows_;
  OutputQueue output_;
  std::uint64_t added_ = 0;
  std::uint64_t emitted_ = 0;
  std::string encoded_;  // The latest row: packed cells, a line of CSV or a JSON object.
  std::string text_;     // The output that has not been passed to output_ yet.
};

}  // namespace cli
