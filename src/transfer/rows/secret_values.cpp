#include "transfer/rows/secret_values.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "transfer/rows/columns.hpp"

namespace transfer {

const ColumnUse* mapping_for(std::string_view heading, const ReadOptions& options) {
  for (const ColumnUse& use : options.columns)
    if (is_same_heading(use.header, heading)) return &use;
  return nullptr;
}

void settle_secret_column(ColumnUse& column, std::string_view key, const ReadOptions& options) {
  column.is_secret = true;
  if (column.header.starts_with("metadata.") || mapping_for(column.header, options) != nullptr)
    return;
  if (options.custom_fields &&
      std::ranges::contains(options.custom_fields(), key, &ipam::CustomField::key))
    return;
  column.field = "ignore";
  column.is_left_out = true;
}

void note_late_secret(std::uint64_t header_line, std::size_t index, const ColumnUse& column,
                      Findings& findings) {
  findings.note_column(column);
  findings.ledger().replace_column(header_line, index, column);
}

void report_if_left_out(const ColumnUse& column, Findings& findings) {
  if (!column.is_left_out) return;
  findings.warn_about_column(0,
                             fmt::format("the column {:?} is left out, because it may hold "
                                         "secrets: to confirm that, map it to ignore",
                                         column.header),
                             column.header, ColumnConcern::secret);
}

std::optional<std::string> key_unless_secret(std::string_view name, std::string key,
                                             Findings& findings, ValueKind value) {
  const Secrecy secrecy = secrecy_of_heading(name);
  if (secrecy == Secrecy::none) return key;
  const ColumnUse* const use = mapping_for(name, findings.options());
  if (use == nullptr && !is_secret_value(secrecy, value)) return key;
  constexpr std::string_view prefix = "metadata.";
  ColumnUse column{std::string(name), std::string(prefix) + key};
  settle_secret_column(column, key, findings.options());
  if (use != nullptr && use->field != "metadata") column.field = use->field;
  if (value != ValueKind::empty) report_if_left_out(column, findings);
  findings.note_column(column);
  if (column.field.starts_with(prefix) && column.field != prefix) return metadata_key(column.field);
  if (column.field != "ignore")
    findings.stop(0, fmt::format("{:?} is not a column of a table, so map it to metadata, "
                                 "metadata.KEY or ignore",
                                 name));
  return std::nullopt;
}

}  // namespace transfer
