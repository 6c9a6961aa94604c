// The loop of `ipam notify`, which reads a page of the history, delivers it and reads again.
#pragma once

#include "cli/commands.hpp"
#include "syncer/notify/options.hpp"

namespace syncer::notify {

// Runs the loop. Returns after SIGTERM or SIGINT, after one run with --once, or after an error that
// a retry cannot fix.
cli::CommandResult run(cli::Context& context, const Options& options);

}  // namespace syncer::notify
