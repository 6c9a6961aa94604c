#include "transfer/tables/reserved_columns.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "transfer/rows/row_values.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/tables/cell_values.hpp"

namespace transfer {
namespace {

std::string vrf_in_row(const CsvRecord& row, const TableColumns& columns) {
  const auto index = static_cast<std::size_t>(
      std::ranges::find(columns, "vrf", &TableColumn::field) - columns.begin());
  if (index >= std::min(columns.size(), row.cells.size())) return {};
  const std::string name = cleaned(row.cells[index]);
  return is_one_of(name, {ipam::vrf_default_name, "-"}) ? "" : name;
}

}  // namespace

void ReservedColumns::note(const CsvRecord& row, const TableColumns& columns, Findings& findings) {
  for (std::size_t i = 0; i < std::min(row.cells.size(), columns.size()); ++i) {
    if (!columns[i].reserves) continue;
    for (const Mention& mention : mentions_in(row.cells[i])) {
      if (mention.is_mask()) continue;
      const auto host = read_interface(mention.first, mention.mask);
      if (host && mention.last.empty() &&
          !(host->has_network && host->address == host->network.base))
        cells_.try_emplace({vrf_in_row(row, columns), host->address}, row.line, columns[i].header);
      else
        findings.warn(row.line,
                      fmt::format("{:.100} in the column {:?} is not reserved, because "
                                  "it is not one complete address",
                                  row.cells[i].substr(mention.begin, mention.end - mention.begin),
                                  columns[i].header));
    }
  }
}

void ReservedColumns::finish(Findings& findings) {
  for (const auto& [place, cell] : std::exchange(cells_, {})) {
    const auto& [vrf, address] = place;
    findings.add(cell.line, ReservationRow{vrf, address, address, description_from(cell.heading)},
                 {}, ipam::server_hints(address));
  }
}

}  // namespace transfer
