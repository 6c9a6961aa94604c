// Finds the objects and values that ipam has and a downloaded source lacks. An import keeps them,
// because it cannot tell whether they were removed from the source or added in ipam.
#pragma once

#include <boost/json/array.hpp>
#include <vector>

#include "cli/commands.hpp"
#include "transfer/rows/findings.hpp"

namespace cli {

// Compares the rows with an export, and returns the report's list `only_in_ipam`. A row that would
// make an existing network active loses its status, so that the network stays closed.
std::expected<boost::json::array, CommandError> compare_with_source(
    Context& context, std::vector<transfer::Row>& rows, const transfer::Findings& findings);

}  // namespace cli
