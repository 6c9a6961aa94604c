// The rule for secrets that all readers share: a column or a field with a secret heading is left
// out, unless the user has chosen to store it. This code does no I/O.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "transfer/rows/findings.hpp"
#include "transfer/rows/secret_headings.hpp"

namespace transfer {

// Returns the user's mapping for a heading, or nullptr.
const ColumnUse* mapping_for(std::string_view heading, const ReadOptions& options);

// Leaves out a secret column that would be stored under `key`, unless the user has mapped it or has
// defined a custom field with that key.
void settle_secret_column(ColumnUse& column, std::string_view key, const ReadOptions& options);

// Corrects the report of a table if only a row after its sample shows that a column is secret.
void note_late_secret(std::uint64_t header_line, std::size_t index, const ColumnUse& column,
                      Findings& findings);

// Warns once if the column was left out. Call it when a row has a value there.
void report_if_left_out(const ColumnUse& column, Findings& findings);

// Applies this rule to a named value that is not a cell of a table, such as a custom field of
// NetBox. Returns its metadata key, which is usually `key`, or nullopt if it is left out.
std::optional<std::string> key_unless_secret(std::string_view name, std::string key,
                                             Findings& findings, ValueKind value);

}  // namespace transfer
