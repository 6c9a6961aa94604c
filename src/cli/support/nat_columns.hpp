// The columns in which people see NAT entries, in `ipam nat list` and at an address.
#pragma once

#include <vector>

#include "cli/lists/list.hpp"

namespace cli {

std::vector<Column> nat_columns_for_people();

}  // namespace cli
