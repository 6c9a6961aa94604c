#include "transfer/tables/field_cells.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "ipam/model/catalog/field_values.hpp"
#include "transfer/documents/document_reader.hpp"
#include "transfer/rows/columns.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/tables/table_dialects.hpp"

namespace transfer {
namespace {

// Returns "metadata.KEY" if the column's values are stored as metadata, and otherwise "".
std::string entry_name_of(const TableColumn& column, TableDialect dialect) {
  if (column.field.starts_with("metadata.")) return column.field;
  if (is_one_of(column.field, {"mac", "vlan"})) return "metadata." + column.field;
  const bool is_of_catalog =
      dialect != TableDialect::general && is_one_of(column.label, {"group", "kind", "slug"});
  return column.field.empty() && !is_of_catalog ? "metadata." + metadata_key(column.label) : "";
}

CellMeanings meanings_for(const ipam::CustomField& field, std::string_view text) {
  if (const auto normal = ipam::normalized_value(field, text)) return {*normal, *normal};
  if (field.type == ipam::FieldType::date) return date_meanings(text);
  if (field.type == ipam::FieldType::integer) return integer_meanings(text);
  const auto truth = read_truth_value(text);
  if (field.type != ipam::FieldType::boolean || !truth) return {};
  const std::string word = *truth ? "true" : "false";
  return {word, word};
}

// Returns what a cell would store, or "" for a placeholder in a column of MAC addresses or VLANs.
std::string entry_value_of(const Field& field) {
  if (field.name == "mac") return read_mac(field.value).value_or("");
  if (field.name != "vlan") return field.value;
  const auto vid = read_vid(field.value);
  return vid ? std::to_string(*vid) : "";
}

}  // namespace

FieldCells::FieldCells(const TableColumns& columns, TableDialect dialect,
                       const ReadOptions& options)
    : dialect_(dialect) {
  const bool is_full_export =
      dialect == TableDialect::ipam_export && has_column_for(columns, {"metadata"});
  entry_names_.reserve(columns.size());
  for (std::size_t i = 0; i < columns.size(); ++i) {
    const TableColumn& column = columns[i];
    if (column.field == "metadata") json_index_ = i;
    const std::string& name = entry_names_.emplace_back(entry_name_of(column, dialect));
    if (name.empty() || is_one_of(column.field, {"mac", "vlan"}) || !options.custom_fields)
      continue;
    const std::string key = metadata_key(name);
    for (const ipam::CustomField& field : options.custom_fields())
      if (field.key == key && field.type != ipam::FieldType::text)
        typed_.push_back({i, column.header, &field, is_full_export && column.header == name});
  }
}

void FieldCells::survey(const CsvRecord& row) {
  std::optional<std::vector<Field>> entries;
  for (TypedColumn& column : typed_) {
    if (column.index >= row.cells.size() || row.cells[column.index].empty()) continue;
    const std::string& cell = row.cells[column.index];
    const CellMeanings meanings = meanings_for(*column.field, cell);
    if (column.field->type == ipam::FieldType::date && cell == meanings.american)
      column.has_iso_dates = true;
    if (meanings.american == meanings.european) continue;
    Convention& convention = column.conventions[meanings.date_separator];
    if (meanings.european.empty()) convention.american.has_proof = true;
    if (meanings.american.empty()) convention.european.has_proof = true;
    if (!meanings.is_ambiguous()) continue;
    has_ambiguous_cells_ = true;
    // A spreadsheet program reformats the column of an export, but not its JSON.
    if (!entries) entries = json_entries(row).value_or(std::vector<Field>());
    const auto entry = std::ranges::find(*entries, entry_names_[column.index], &Field::name);
    if (entry == entries->end()) continue;
    if (entry->value == meanings.american) ++convention.american.json_matches;
    if (entry->value == meanings.european) ++convention.european.json_matches;
  }
}

std::optional<std::vector<Field>> FieldCells::json_entries(const CsvRecord& row) const {
  std::vector<Field> entries;
  if (json_index_ >= row.cells.size() || row.cells[json_index_].empty()) return entries;
  const auto metadata = parse_document(row.cells[json_index_]);
  if (!metadata || !metadata->is_object()) return std::nullopt;
  add_field(entries, "metadata", *metadata);
  return entries;
}

void FieldCells::add_cell(std::size_t index, const TableColumn& column, const std::string& cell,
                          const std::vector<Field>& entries, std::vector<Field>& fields) const {
  Field field{column.field, std::string(unmarked_cell(dialect_, cell)), column.label};
  const std::string& name = entry_names_[index];
  const bool is_exported = column.header == name && dialect_ != TableDialect::ipam_web_table;
  if (is_exported && cell.starts_with('\'') && may_be_converted(cell)) field.value = cell.substr(1);
  if (name.empty() || json_index_ == SIZE_MAX) return fields.push_back(std::move(field));

  const bool is_export = dialect_ == TableDialect::ipam_export;
  const auto entry = std::ranges::find(entries, name, &Field::name);
  if (is_export && field.name == "metadata.mac" &&
      (entry == entries.end() || entry->value != field.value))
    field.value = read_mac(field.value).value_or(field.value);
  if (entry == entries.end()) {
    // In an export, the user may have removed the entry rather than filled the cell.
    if (is_export && is_exported && !cell.empty())
      field = column_value_field(metadata_key(name), field.value);
    return fields.push_back(std::move(field));
  }
  // Unlike JSON, a cell loses its carriage returns, and outside an export its outer spaces.
  const auto is_entry = [&](std::string_view text) {
    return text == entry->value ||
           cleaned(text) == cleaned(is_export ? entry->value : base::trim(entry->value));
  };
  // A column that the user has added is empty wherever they have nothing to say.
  const std::string value = entry_value_of(field);
  if (!is_entry(cell) && !is_entry(value) && (is_exported || !value.empty()))
    fields.push_back(column_value_field(metadata_key(name), value));
  // Such a column can have other effects, as Location sets the site.
  if (field.name != name) fields.push_back(std::move(field));
}

void FieldCells::normalize(Reading& reading, std::uint64_t line, Findings& findings) {
  if (typed_.empty() || !reading.object) return;
  const auto metadata_in = [](auto& row) -> ipam::Metadata* {
    if constexpr (requires { row.metadata; })
      return &row.metadata;
    else
      return nullptr;
  };
  ipam::Metadata* const metadata = std::visit(metadata_in, *reading.object);
  for (TypedColumn& column : typed_) {
    if (metadata == nullptr || !applies_to_row(*column.field, *reading.object)) continue;
    const std::string& key = column.field->key;
    const bool has_entry = metadata->contains(key);
    if (!reading.column_values.contains(key)) {
      if (has_entry && !column.repeats_json)
        (*metadata)[key] = stored_form(column, (*metadata)[key], {}, line, findings);
      continue;
    }
    const std::string in_json = has_entry ? (*metadata)[key] : "";
    std::string& value = reading.column_values[key];
    value = stored_form(column, value, in_json, line, findings);
    if (value == in_json) reading.column_values.erase(key);
  }
}

std::string FieldCells::settled_meaning(TypedColumn& column, const CellMeanings& meanings,
                                        std::string_view in_json) {
  if (!meanings.is_ambiguous())
    return meanings.american.empty() ? meanings.european : meanings.american;
  auto [american, european] = column.conventions[meanings.date_separator];
  if (column.has_iso_dates) american.json_matches = european.json_matches = 0;
  // An untouched cell stays untouched even if an edited one follows the other convention.
  if (in_json == meanings.american && american.json_matches > european.json_matches)
    return meanings.american;
  if (in_json == meanings.european && european.json_matches > american.json_matches)
    return meanings.european;
  const bool may_be_european = european.has_proof || european.json_matches > 0;
  if (american.has_proof || american.json_matches > 0)
    return may_be_european ? "" : meanings.american;
  // Spreadsheet programs put the day first in a date with points.
  return may_be_european || meanings.date_separator == '.' ? meanings.european : "";
}

std::string FieldCells::stored_form(TypedColumn& column, const std::string& value,
                                    std::string_view in_json, std::uint64_t line,
                                    Findings& findings) {
  const CellMeanings meanings = meanings_for(*column.field, value);
  const std::string meaning = settled_meaning(column, meanings, in_json);
  if (meaning.empty() && meanings.is_ambiguous() && !std::exchange(column.has_warned, true))
    findings.warn(
        line, fmt::format("{:?} in the column {:?} can mean {} or {}, and the other "
                          "cells do not show which: write such values {}",
                          value, column.header, meanings.american, meanings.european,
                          meanings.date_separator != 0 ? "as YYYY-MM-DD" : "without separators"));
  if (meaning.empty()) return value;
  const bool is_shortened = meanings.lacks_century && in_json.ends_with(meaning.substr(2));
  return is_shortened ? std::string(in_json) : meaning;
}

}  // namespace transfer
