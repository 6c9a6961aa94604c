#include "api/import/account_json.hpp"

#include <array>

#include "transfer/tables/secret_columns.hpp"

namespace api {
namespace {

std::string_view row_state_name(transfer::RowState state) {
  constexpr std::array<std::string_view, 5> names = {"unused", "heading", "used", "refused",
                                                     "omitted"};
  return names.at(static_cast<std::size_t>(state));
}

void write_unused_run(JsonWriter& json, const transfer::RowAccount::Run& run) {
  json.begin_object();
  if (!run.source.empty()) json.text("source", run.source);
  json.count("position", run.position);
  json.count("count", run.count);
  json.text("text", run.text);
  if (run.count > 1) {
    json.count("last_position", run.last_position);
    json.text("last_text", run.last_text);
  }
  json.end_object();
}

void write_unused_group(JsonWriter& json, const transfer::RowAccount::Group& group) {
  json.begin_object();
  if (!group.source.empty()) json.text("source", group.source);
  json.count("count", group.count);
  json.text("text", group.text);
  if (group.count > 1) json.text("last_text", group.last_text);
  json.key("ranges");
  json.begin_array();
  for (const auto& [first, last] : group.ranges) {
    json.begin_array();
    json.count(first);
    json.count(last);
    json.end_array();
  }
  json.end_array();
  json.end_object();
}

void write_import_strings(JsonWriter& json, std::string_view key,
                          const std::vector<std::string>& strings) {
  json.key(key);
  json.begin_array();
  for (const std::string& one : strings) json.text(one);
  json.end_array();
}

void write_previewed_table(JsonWriter& json, const transfer::RowAccount::Table& table) {
  json.begin_object();
  if (!table.source.empty()) json.text("source", table.source);
  json.count("position", table.layout.heading);
  json.boolean("recognized", table.layout.is_recognized);
  write_import_columns(json, table.layout.columns);
  json.key("rows");
  json.begin_array();
  for (const transfer::RowAccount::Line& row : table.rows) {
    json.begin_object();
    json.count("position", row.position);
    json.text("state", row_state_name(row.state));
    json.key("cells");
    json.begin_array();
    for (const std::string_view cell : row.cells) json.text(cell.empty() ? "" : cell);
    json.end_array();
    json.end_object();
  }
  json.end_array();
  json.end_object();
}

}  // namespace

void write_import_columns(JsonWriter& json, const std::vector<transfer::ColumnUse>& columns) {
  json.key("columns");
  json.begin_array();
  for (const transfer::ColumnUse& column : columns) {
    json.begin_object();
    json.text("header", column.header);
    json.text("field", column.field);
    if (column.is_guessed) json.boolean("guessed", true);
    if (column.sets_gateway) json.boolean("sets_gateway", true);
    if (column.is_secret) json.boolean("secret", true);
    if (const auto keys = transfer::secret_keys_of(column); !keys.empty())
      write_import_strings(json, "secret_keys", keys);
    if (column.is_left_out) json.boolean("suggest_ignore", true);
    json.end_object();
  }
  json.end_array();
}

void write_remedy(JsonWriter& json, std::string_view detail, std::string_view parameter,
                  const std::vector<std::string>& values) {
  json.key("remedy");
  json.begin_object();
  json.text("detail", detail);
  json.text("parameter", parameter);
  write_import_strings(json, "values", values);
  json.end_object();
}

void write_column_remedy(JsonWriter& json, const transfer::ReadError& warning,
                         const transfer::ColumnRemedies& remedies) {
  if (!warning.column.empty()) json.text("column", warning.column);
  if (const auto remedy = remedies.remedy_for(warning))
    write_remedy(json, remedy->detail, "column", remedy->values);
}

void write_row_account(JsonWriter& json, const transfer::RowAccount& account, bool has_tables) {
  using transfer::RowState;
  if (!has_tables && account.unused.empty() && account.count(RowState::omitted) == 0) return;
  json.key("row_counts");
  json.begin_object();
  for (const RowState state :
       {RowState::used, RowState::unused, RowState::refused, RowState::omitted})
    json.count(row_state_name(state), account.count(state));
  json.boolean("complete", account.is_complete);
  json.end_object();
  json.key("unused");
  json.begin_array();
  for (const transfer::RowAccount::Run& run : account.unused) write_unused_run(json, run);
  json.end_array();
  json.key("unused_groups");
  json.begin_array();
  for (const transfer::RowAccount::Group& group : account.groups) write_unused_group(json, group);
  json.end_array();
  if (!has_tables) return;
  json.boolean("tables_truncated", account.is_truncated);
  json.key("tables");
  json.begin_array();
  for (const transfer::RowAccount::Table& table : account.tables)
    write_previewed_table(json, table);
  json.end_array();
}

}  // namespace api
