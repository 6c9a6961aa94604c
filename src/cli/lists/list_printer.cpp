#include "cli/lists/list_printer.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/try.hpp"
#include "cli/lists/list.hpp"
#include "cli/shared_options.hpp"

namespace cli {
namespace {

constexpr std::size_t list_text_bytes = std::size_t{32} << 10;

std::vector<std::string> sort_names(const Context& context, const ChosenLayout& layout) {
  std::vector<std::string> names = names_in(context.arguments, "sort");
  if (context.format != OutputFormat::json) names.append_range(layout.order);
  return names;
}

}  // namespace

ListPrinter::ListPrinter(Context& context, const ChosenLayout& layout)
    : context_(context),
      names_(context, layout.from_network),
      shows_names_(layout.is_for_people &&
                   (std::ranges::any_of(layout.columns, &Column::holds_ids) ||
                    std::ranges::any_of(layout.shown_columns, &Column::holds_ids))),
      needs_names_(shows_names_ || !layout.from_network.is_empty()),
      if_empty_(layout.if_empty),
      chosen_names_(names_in(context.arguments, "columns")),
      known_columns_(nameable_columns(layout)),
      columns_(shown_columns(layout)),
      order_(known_columns_, sort_names(context, layout), layout.choices),
      limit_(is_arranged(context.arguments) ? limit_or(context.arguments, UINT64_MAX) : UINT64_MAX),
      output_(context.io.out) {
  for (const char* option : {"sort", "columns"}) {
    for (std::string name : names_in(context.arguments, option)) {
      if (name.starts_with('-')) name.erase(0, 1);
      unused_names_.push_back({option, name, column_named(known_columns_, name)});
    }
  }
  if (context.format == OutputFormat::table)
    table_.emplace(columns_, context.io.canvas(), !chosen_names_.empty());
  if (context.format == OutputFormat::csv) append_csv_header(text_, columns_);
  if (context.format == OutputFormat::json) text_ = "[";
}

std::vector<Column> ListPrinter::columns_with_names(std::vector<Column> columns) {
  for (Column& column : columns)
    if (shows_names_ && column.holds_ids)
      column.text = [this, ids = column.text](const boost::json::object& row) {
        return names_.names_of(ids(row));
      };
  return columns;
}

std::vector<Column> ListPrinter::nameable_columns(const ChosenLayout& layout) {
  if (context_.format == OutputFormat::json) return {};
  std::vector<Column> columns;
  for (const Column& column : layout.named_only) {
    if (column.shown == Shown::table_only && context_.format == OutputFormat::csv) continue;
    columns.emplace_back(column).shown = Shown::always;
  }
  columns.append_range(layout.columns);
  for (const Column& column : layout.shown_columns)
    if (!std::ranges::contains(columns, column.title, &Column::title)) columns.push_back(column);
  return columns_with_names(std::move(columns));
}

std::vector<Column> ListPrinter::shown_columns(const ChosenLayout& layout) {
  std::vector<Column> chosen;
  chosen.reserve(chosen_names_.size());
  for (const std::string& name : chosen_names_)
    chosen.push_back(column_named(known_columns_, name));
  if (!chosen.empty()) return chosen;
  if (!layout.is_for_people) return layout.columns;
  return without_empty_columns(
      columns_with_names(layout.shown_columns.empty() ? layout.columns : layout.shown_columns));
}

void ListPrinter::add(const boost::json::object& row) {
  ++added_;
  if (needs_names_)
    unnamed_rows_.append_record(boost::json::serialize(row));
  else
    arrange(row);
}

void ListPrinter::arrange(const boost::json::object& row, std::string_view received) {
  std::erase_if(unused_names_, [&row](const UnusedName& unused) {
    return value_named(row, unused.name) != nullptr || !unused.column.text(row).empty();
  });
  if (context_.format == OutputFormat::json && chosen_names_.empty() && !received.empty())
    encoded_ = received;
  else
    encode(row);
  if (order_.is_empty())
    emit(encoded_);
  else
    sorter_.add(order_.key_of(row), encoded_);
}

void ListPrinter::encode(const boost::json::object& row) {
  encoded_.clear();
  if (table_) return table_->pack_cells(encoded_, row);
  if (context_.format == OutputFormat::csv) return append_csv_row(encoded_, columns_, row);
  boost::json::object chosen;
  for (const std::string& name : chosen_names_) {
    const boost::json::value* const value = value_named(row, name);
    chosen[name] = value != nullptr ? *value : boost::json::value();
  }
  encoded_ = boost::json::serialize(chosen_names_.empty() ? row : chosen);
}

void ListPrinter::emit(std::string_view encoded) {
  if (emitted_ == limit_) return;
  ++emitted_;
  if (table_) {
    table_->measure(encoded);
    table_rows_.append_record(encoded);
    return;
  }
  if (context_.format == OutputFormat::json && emitted_ > 1) text_ += ',';
  text_ += encoded;
  flush_if_long();
}

void ListPrinter::flush_if_long() {
  if (text_.size() < list_text_bytes) return;
  output_.write(text_);
  text_.clear();
}

CommandResult ListPrinter::print_table() {
  if (!table_) return {};
  if (emitted_ == 0 && !if_empty_.empty()) {
    text_ = if_empty_ + "\n";
    return {};
  }
  table_->append_header(text_);
  SpoolReader rows(table_rows_);
  for (auto cells = rows.next(); cells && !output_.has_failed(); cells = rows.next()) {
    table_->append_row(text_, *cells);
    flush_if_long();
  }
  if (rows.has_failed()) return std::unexpected(unreadable_spool());
  table_->append_footer(text_);
  return {};
}

CommandResult ListPrinter::finish() {
  output_.drain();
  SpoolReader unnamed(unnamed_rows_);
  while (const auto text = unnamed.next()) {
    boost::json::value row = client::parse_or_null(*text);
    if (!row.is_object()) return std::unexpected(unreadable_spool());
    names_.add_inherited(row.get_object());
    TRY_VOID(names_.result());
    arrange(row.get_object(), *text);
  }
  if (unnamed.has_failed()) return std::unexpected(unreadable_spool());
  while (emitted_ < limit_ && !output_.has_failed()) {
    const auto encoded = sorter_.next();
    if (!encoded) break;
    emit(*encoded);
  }
  if (sorter_.has_failed()) return std::unexpected(unreadable_spool());
  // A name in --sort or --columns that matches nothing is not an error. It may be a valid field
  // that is unset in all rows, because responses omit unset fields.
  if (emitted_ > 0 && !output_.has_failed())
    for (const UnusedName& unused : unused_names_)
      context_.io.print_note(
          fmt::format("Note: no row has a value for '{}' in --{}", unused.name, unused.option));
  TRY_VOID(print_table());
  if (context_.format == OutputFormat::json) text_ += "]\n";
  output_.write(text_);
  return {};
}

}  // namespace cli
