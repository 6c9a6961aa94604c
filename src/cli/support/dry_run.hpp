// The option --dry-run of the commands that write to the address plan.
#pragma once

#include <boost/json/object.hpp>
#include <string_view>
#include <vector>

#include "cli/client/client.hpp"
#include "cli/common/arguments.hpp"

namespace cli {

// Appends the option --dry-run. The command must then build its request with with_dry_run() or
// dry_run_query().
std::vector<OptionSpec> with_dry_run_option(std::vector<OptionSpec> options);

// These add `dry_run` to the request if --dry-run is given. with_dry_run() is for the body of a
// POST or PATCH, and dry_run_query() is for the query of a DELETE.
boost::json::object with_dry_run(const Arguments& arguments, boost::json::object body);
Query dry_run_query(const Arguments& arguments);

// Returns the line that introduces the result. In a dry run, it says that nothing was changed.
std::string_view result_heading(const Arguments& arguments, std::string_view on_success);

}  // namespace cli
