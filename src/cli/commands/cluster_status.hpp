// `ipam cluster status`.
#pragma once

#include "cli/commands.hpp"

namespace cli {

CommandResult show_cluster_status(Context& context);

}  // namespace cli
