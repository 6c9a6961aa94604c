// Renders what became of the rows of a table. `ipam import` also uses this code, which does no I/O.
#pragma once

#include "api/core/json_writer.hpp"
#include "transfer/tables/row_account.hpp"

namespace api {

// Each function adds members to an open object.
void write_import_columns(JsonWriter& json, const std::vector<transfer::ColumnUse>& columns);
// Unless `has_tables` is true, this writes nothing for a file without unused or omitted rows.
void write_row_account(JsonWriter& json, const transfer::RowAccount& account, bool has_tables);

}  // namespace api
