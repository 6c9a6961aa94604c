#include "transfer/tables/site_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "transfer/rows/columns.hpp"
#include "transfer/rows/fields.hpp"
#include "transfer/rows/secret_headings.hpp"
#include "transfer/rows/secret_values.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/rows/written_passwords.hpp"
#include "transfer/tables/cell_values.hpp"
#include "transfer/tables/table_words.hpp"
#include "transfer/text/formula_escaping.hpp"

namespace transfer {
namespace {

// Returns the field of a site label that the column maps to, or nullopt if a list of sites cannot
// have such a column.
std::optional<std::string> site_field_of(const std::string& header, const ReadOptions& options) {
  const std::string as_metadata = "metadata." + metadata_key(header);
  if (const ColumnUse* const use = mapping_for(header, options)) {
    if (use->field == "metadata") return as_metadata;
    if (use->field.starts_with("metadata.") || is_one_of(use->field, {"description", "ignore"}))
      return use->field;
    return std::nullopt;
  }
  const std::string word = squeezed(header);
  if (word.empty()) return "ignore";
  if (is_one_of(word, {"site", "sitename"})) return "name";
  if (header.starts_with("metadata.")) return header;
  // In a list of sites, "Address" means a street address.
  if (is_one_of(word, {"address", "adresse"})) return as_metadata;
  const std::string_view field = table_field_of(header);
  if (field == "description") return "description";
  if (is_one_of(field, {"", "comments", "owner", "status"})) return as_metadata;
  return std::nullopt;
}

}  // namespace

std::optional<SiteTable> SiteTable::with_header(const CsvRecord& header,
                                                const ReadOptions& options) {
  if (header.cells.size() < 2 || !header.error.empty()) return std::nullopt;
  SiteTable table;
  std::set<std::string> fields;
  for (const std::string& name : header.cells) {
    auto field = site_field_of(name, options);
    if (!field) return std::nullopt;
    if (!fields.insert(*field).second && *field != "ignore")
      field = "metadata." + metadata_key(name);
    if (*field == "name") table.name_column_ = table.columns_.size();
    table.columns_.push_back({name, *std::move(field)});
  }
  return fields.contains("name") ? std::optional(std::move(table)) : std::nullopt;
}

bool SiteTable::fits(const std::vector<CsvRecord>& sample) const {
  const auto is_address = [](const std::string& cell) {
    return is_address_kind(kind_of_cell(cell)) || kind_of_cell(cell) == CellKind::malformed;
  };
  std::set<std::string> names;
  for (const CsvRecord& row : sample) {
    if (row.is_empty()) continue;
    if (name_column_ >= row.cells.size() || !names.insert(row.cells[name_column_]).second ||
        std::ranges::any_of(row.cells, is_address))
      return false;
  }
  return !names.empty();
}

bool SiteTable::reveals_secret(std::size_t column, std::string_view cell,
                               const ReadOptions& options) {
  if (column >= columns_.size()) return false;
  ColumnUse& use = columns_[column];
  if (column == name_column_ || use.is_secret || use.header.empty() ||
      secrecy_[column] == Secrecy::none || !is_secret_value(secrecy_[column], kind_of_value(cell)))
    return false;
  settle_secret_column(use, metadata_key(use.header), options);
  return true;
}

void SiteTable::judge_columns(const CsvRecord& header, const std::vector<UpperRow>& above,
                              const std::vector<CsvRecord>& sample, Findings& findings) {
  std::vector<std::string_view> fields;
  fields.reserve(columns_.size());
  for (const ColumnUse& column : columns_) fields.emplace_back(column.field);
  secrecy_ = secrecy_of_columns({header, fields, name_column_}, above);
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    reveals_secret(i, {}, findings.options());
    for (const CsvRecord& row : sample)
      if (i < row.cells.size()) reveals_secret(i, row.cells[i], findings.options());
  }
  header_line_ = header.line;
  findings.ledger().add_table({header.line, header.line, columns_, true, true});
  for (const ColumnUse& column : columns_)
    if (!column.header.empty()) findings.note_column(column);
}

void SiteTable::take(const CsvRecord& row, bool is_implied, Findings& findings) {
  if (!row.error.empty()) return findings.refuse(row.line, row.error);
  if (row.is_empty()) return;
  std::vector<Field> fields = {{"type", "label", {}}, {"", "site", "kind"}};
  if (is_implied) fields.push_back({"implied", "true", {}});
  for (std::size_t i = 0; i < row.cells.size(); ++i) {
    if (row.cells[i].empty()) continue;
    if (reveals_secret(i, row.cells[i], findings.options()))
      note_late_secret(header_line_, i, columns_[i], findings);
    if (i >= columns_.size() || columns_[i].header.empty()) {
      findings.ignore("value without a column name");
    } else if (columns_[i].field == "ignore") {
      if (!findings.omits(row.line)) report_if_left_out(columns_[i], findings);
    } else {
      findings.count_column_name(row.line, columns_[i].header.size());
      fields.push_back(
          {columns_[i].field, std::string(without_text_mark(row.cells[i])), columns_[i].header});
      if (!columns_[i].is_secret && cut_passwords(fields.back().value))
        warn_of_cut_password(row.line, fmt::format("the column {:?}", columns_[i].header),
                             findings);
    }
  }
  add_object(std::move(fields), row.line, findings);
}

}  // namespace transfer
