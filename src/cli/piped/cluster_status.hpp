// Frozen: the output of `ipam cluster status` in a pipe and as CSV. Scripts read it.
#pragma once

#include "cli/common/output.hpp"

namespace cli::piped {

std::vector<Column> member_columns();
// Names the members that keep a newer command version inactive, or returns an empty string.
std::string awaited_upgrades(const boost::json::object& status);
std::string cluster_status(const boost::json::object& status);

}  // namespace cli::piped
