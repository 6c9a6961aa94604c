// `ipam server --check-directory`, which looks a user up as a sign-in would.
#pragma once

#include <ostream>
#include <string>

#include "cli/common/command_error.hpp"
#include "cli/common/hints.hpp"
#include "ldap/settings.hpp"

namespace server {

// Asks every server, because a sign-in would not reveal a broken second server until it is needed.
cli::ExitCode check_directory(const ldap::Settings& settings, const std::string& user,
                              const cli::Hints& hints, std::ostream& out, std::ostream& err);

}  // namespace server
