// Renders what became of the rows of a table. `ipam import` also uses this code, which does no I/O.
#pragma once

#include "api/core/json_writer.hpp"
#include "transfer/tables/column_remedies.hpp"
#include "transfer/tables/row_account.hpp"

namespace api {

// Each function adds members to an open object.
void write_import_columns(JsonWriter& json, const std::vector<transfer::ColumnUse>& columns);
// Writes the column that a warning is about, and the mappings for it, if there are any.
void write_column_remedy(JsonWriter& json, const transfer::ReadError& warning,
                         const transfer::ColumnRemedies& remedies);
// Unless `has_tables` is true, this writes nothing for a file without unused or omitted rows.
void write_row_account(JsonWriter& json, const transfer::RowAccount& account, bool has_tables);
void write_remedy(JsonWriter& json, std::string_view detail, std::string_view parameter,
                  const std::vector<std::string>& values);

}  // namespace api
