// The columns for people that `ipam token list --all` and `ipam grant list` share with
// `ipam restore`. They are defined next to those two commands.
#pragma once

#include <vector>

#include "cli/commands.hpp"

namespace cli {

std::vector<Column> access_columns_for_people();
std::vector<Column> grant_columns_for_people();

}  // namespace cli
