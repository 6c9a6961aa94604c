// The option --subnets of the lists of hosts and observations.
#pragma once

#include <string>
#include <string_view>

#include "cli/lists/list.hpp"

namespace cli {

// Adds --subnets, with which a list includes what lies in the subnets of its network.
OptionSpec subnets_option(std::string_view things);
// Prints a list of one network. If the network has subnets, it advises --subnets for an empty list,
// or for any list with `advises_always`.
CommandResult print_own_list(Context& context, const std::string& id, const ListRequest& request,
                             ListLayout layout, bool advises_always = false);

}  // namespace cli
