#include "state/tables/vacated_rows.hpp"

#include <fmt/format.h>

#include "state/tables/row_checksum.hpp"

namespace state {

VacatedRows::VacatedRows(sqlite::Connection& connection)
    : put_(connection.prepare("INSERT OR REPLACE INTO vacated_ranges VALUES(?,?,?,?,?,?)")),
      delete_(connection.prepare("DELETE FROM vacated_ranges WHERE vrf_id=? AND ip=?")),
      delete_of_vrf_(connection.prepare("DELETE FROM vacated_ranges WHERE vrf_id=?")) {}

void VacatedRows::write(const ipam::VacatedRange& range) {
  put_row(put_, "vacated_ranges", range.vrf.value(), ipam::to_string(range.first),
          ipam::to_string(range.last), static_cast<std::uint64_t>(range.cause),
          std::uint64_t{range.last_day});
}

void VacatedRows::erase(const ipam::VacatedEnded& ended) {
  const std::string ip = ipam::to_string(ended.first);
  delete_.run(ended.vrf.value(), ip);
}

ipam::VacatedRange read_vacated(const Row& row) {
  check_row("vacated_ranges", row, 5);
  const auto first = ipam::parse_address(row.text(1));
  const auto last = ipam::parse_address(row.text(2));
  const auto cause = static_cast<ipam::VacatedBy>(row.number(3));
  if (!first || !last || !is_valid(cause))
    throw Damage(fmt::format("row {:?} of table vacated_ranges cannot be read", row.text(1)));
  return {ipam::VrfId(row.number(0)), *first, *last, cause, static_cast<ipam::Day>(row.number(4))};
}

}  // namespace state
