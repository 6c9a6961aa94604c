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

// How a command shows a list as a table or CSV. JSON output ignores all of it.
struct ListLayout {
  std::vector<Column> columns;  // These are for pipes, CSV, --columns and --sort.
  // A message to print in place of a table that has no rows. It is not used if it is empty.
  std::string if_empty = {};
  std::vector<std::string> order = {};  // Default sort columns, applied after those of --sort.
  // If set, this is called for each parsed row.
  std::function<void(boost::json::object&)> prepare = {};
  ChoiceOrders choices = {};  // Unlike the other members, this also applies to JSON.
  // On a terminal, a row without a value for one of these metadata keys shows its network's.
  std::vector<std::string> inherited_keys = {};
  // The default columns if is_for_terminal(), which are `columns` if this is empty. Those without
  // values are left out. --columns and --sort then know their titles too.
  std::vector<Column> for_people = {};
};

class ListPrinter {
 public:
  ListPrinter(Context& context, const ListLayout& layout);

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
  std::vector<Column> nameable_columns(const ListLayout& layout);
  std::vector<Column> shown_columns(const ListLayout& layout);
  void arrange(const boost::json::object& row);
  void encode(const boost::json::object& row);
  void emit(std::string_view encoded);
  CommandResult print_table();
  void flush_if_long();

  Context& context_;
  IdNames names_;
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
