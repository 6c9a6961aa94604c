#include "transfer/tables/column_remedies.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "transfer/rows/columns.hpp"
#include "transfer/tables/table_words.hpp"

namespace transfer {

ColumnRemedies::ColumnRemedies(std::vector<ColumnUse> columns) : columns_(std::move(columns)) {
  for (const ColumnUse& column : columns_) {
    if (!column.is_tentative) continue;
    const bool is_ambiguous = std::ranges::any_of(columns_, [&column](const ColumnUse& other) {
      return other.field != column.field && is_same_heading(other.header, column.header);
    });
    if (is_ambiguous)
      ambiguous_.push_back(column.header);
    else
      tentative_.push_back(column);
  }
}

std::optional<ColumnRemedy> ColumnRemedies::remedy_for(const ReadError& warning) const {
  if (warning.concern == ColumnConcern::none) return std::nullopt;
  const std::string name = on_one_line(warning.column);
  if (warning.concern == ColumnConcern::secret)
    return ColumnRemedy{"To store it where all readers can see it", {name + "=metadata"}};
  const bool is_guess = warning.concern == ColumnConcern::guess;
  const auto is_named = [&name](const ColumnUse& one) { return is_same_heading(one.header, name); };
  const auto is_shared = [&](const ColumnUse& one) {
    return is_named(one) && one.names_other_devices;
  };
  const bool is_gateway = table_field_of(name) == "gateway";
  // Unlike `ip`, these two fields leave the guesses on.
  if (!is_guess && std::ranges::any_of(columns_, is_shared))
    return is_gateway ? ColumnRemedy{"To map it to gateway", {name + "=gateway"}}
                      : ColumnRemedy{"To reserve its addresses", {name + "=reserve"}};
  if (is_guess && ambiguous_.size() + tentative_.size() < 2) return std::nullopt;
  if (!ambiguous_.empty())
    return ColumnRemedy{
        fmt::format("Different columns are called {:?}, so give each its own heading before you "
                    "map a column",
                    ambiguous_.front())};
  // The warning's own guess is listed too, so that the unedited values change nothing.
  ColumnRemedy remedy{is_guess ? "To keep the other columns, edit only its field in these mappings"
                               : "To keep the other columns if you map it to ip"};
  for (const ColumnUse& column : tentative_)
    remedy.values.push_back(on_one_line(column.header) + "=" + column.field);
  const auto fits = [&](const ColumnUse& one) { return one.may_list_hosts || !is_named(one); };
  if (!is_guess && std::ranges::any_of(columns_, is_named) && std::ranges::all_of(columns_, fits)) {
    const std::string field = is_gateway ? "gateway" : "ip";
    remedy.detail = "To map it to " + field;
    remedy.values.push_back(name + "=" + field);
  }
  if (remedy.values.empty()) return std::nullopt;
  return remedy;
}

}  // namespace transfer
