#include "api/import/further_columns.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "api/import/known_subnets.hpp"
#include "transfer/rows/columns.hpp"
#include "transfer/rows/nat_rows.hpp"

namespace api {
namespace {

// Mapping a column to `ip` would turn the row of a network or a range into a host.
transfer::ReadError unmapped_column_error(const transfer::Row& row,
                                          const ipam::ColumnAddress& cell) {
  const bool is_host = std::holds_alternative<transfer::AllocationRow>(row.object);
  const std::string_view first_choice =
      is_host ? "map it to ip for the hosts' own addresses,"
              : "give each address a row of its own, or map the column";
  return {.position = row.position,
          .text = fmt::format("the column {:?} has free addresses, such as {}: {} to reserve for "
                              "other devices, to gateway for routers, or to metadata or ignore to "
                              "leave them free",
                              cell.heading, ipam::to_string(cell.address), first_choice),
          .source = row.source,
          .reason = std::string(transfer::unmapped_column_reason),
          .column = cell.heading,
          .concern = transfer::ColumnConcern::addresses};
}

}  // namespace

std::vector<transfer::ReadError> find_unmapped_columns(ImportPlan& plan,
                                                       const ipam::StateMachine& state,
                                                       const Caller& caller) {
  const auto has_cells = [](const transfer::Row& row) {
    return !row.hints.column_addresses.empty();
  };
  if (std::ranges::none_of(plan.rows, has_cells)) return {};
  KnownSubnets known(state, caller);
  known.add_networks_of(plan.rows);
  ListedAddresses listed(plan.rows);
  const auto gateways = gateways_from_hosts(plan.rows);
  const auto is_free = [&](const std::string& vrf, const ipam::Address& address) {
    const auto subnet = known.around(vrf, address);
    return subnet && !subnet->is_container() && subnet->is_usable(address) &&
           !subnet->has_gateway(address) &&
           !gateways.contains({vrf_name_or_default(vrf), address}) &&
           !known.is_taken(vrf, address) && !listed.has(vrf, address);
  };
  std::vector<transfer::ReadError> errors;
  std::set<std::string> headings;
  for (const transfer::Row& row : plan.rows) {
    const auto* const network = std::get_if<transfer::NetworkRow>(&row.object);
    const auto place = addresses_of_row(row.object);
    if (network == nullptr && !place) continue;
    for (const ipam::ColumnAddress& cell : row.hints.column_addresses)
      if (errors.size() < transfer::Findings::errors_max &&
          !transfer::is_outside_address(row.object, cell.address) &&
          is_free(place ? place->vrf : network->vrf, cell.address) &&
          headings.insert(transfer::folded_heading(cell.heading)).second)
        errors.push_back(unmapped_column_error(row, cell));
  }
  return errors;
}

}  // namespace api
