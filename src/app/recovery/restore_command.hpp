// `ipam restore`: makes a data directory out of a backup, of a node alone or of the first node of a
// new cluster. Never touches a directory that holds data.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/commands.hpp"
#include "server/config/invitation.hpp"

namespace server {

// `args` is what follows the word of the command. The result is the exit code.
int restore(const std::vector<std::string>& args, cli::Io& io);

cli::CommandSpec restore_spec();

// Restores `file` as the only member of a cluster, or as a standalone server if there is no `node`,
// and prints the result. It reads the restoration_options() from `arguments`.
cli::CommandResult restore_backup(const std::string& file, std::optional<Invitation> node,
                                  const std::string& directory, const cli::Arguments& arguments,
                                  cli::Io& io);
std::vector<cli::OptionSpec> restoration_options();

}  // namespace server
