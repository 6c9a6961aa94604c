// Handles the rows that give a host several addresses, such as its own and that of its iLO. This
// code does no I/O.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "transfer/rows/fields.hpp"
#include "transfer/tables/table_columns.hpp"

namespace transfer {

// Rewrites "10.0.0.2, 10.0.0.3, VIP 10.0.0.1" as a list that begins with the routers' shared
// address, which is the gateway. A cell with any other word stays as it is.
void put_virtual_router_first(std::string& cell);

// Removes the address fields that differ from the row's first address, and returns them.
std::vector<Field> take_further_addresses(std::vector<Field>& fields);

// Returns the labels of the `ip` columns whose addresses do not get the row's MAC address, because
// DHCP would reserve them for it. In each family, it goes to the columns that need no mapping.
std::set<std::string> columns_without_mac(const TableColumns& columns, const TableSample& sample,
                                          Findings& findings);

// Removes the MAC address if the row's address is only in such columns. Returns whether it had one.
bool withhold_mac(std::vector<Field>& fields, const std::set<std::string>& labels);

}  // namespace transfer
