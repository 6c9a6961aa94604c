// Warns of options that a command accepts but does not use. They are not errors, because scripts
// often pass the same options to every command.
#pragma once

#include "cli/common/arguments.hpp"
#include "cli/run.hpp"

namespace cli {

// Warns if the command cannot print the format that --output names.
void warn_of_missing_format(const CommandSpec& spec, const Arguments& arguments, const Io& io);

// Warns of an empty --vrf, which usually comes from an unset variable in a script.
void warn_of_empty_vrf(const Arguments& arguments, const Io& io);

// Warns of each option that the command has not read. Call it after the command has succeeded.
void warn_of_unread_options(const CommandSpec& spec, const Arguments& arguments, const Hints& hints,
                            const Io& io);

}  // namespace cli
