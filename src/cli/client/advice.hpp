// Translates the server's error details into the terms of the CLI. JSON fields become options,
// routes become commands, and network ids become CIDRs. Quoted user input is never changed. This
// code does no I/O.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "client/problem.hpp"

namespace cli {

// Returns the problem's detail with its advice rewritten for the CLI. If a field was refused and
// the user gave the option that sets it, the result names that option. `is_given` receives an
// option's name without its dashes.
std::string in_cli_terms(const client::Problem& problem,
                         const std::function<bool(const std::string&)>& is_given);

// Returns `message` with the network `id` replaced by `cidr`. A message that already contains the
// CIDR is returned unchanged.
std::string with_cidr(std::string message, std::string_view id, std::string_view cidr);

// Returns `message` with "NAME (id)" in place of the allocation `id`, or at its end if it lacks the
// id. The name may be empty.
std::string with_host(std::string message, std::string_view id, std::string_view name);

}  // namespace cli
