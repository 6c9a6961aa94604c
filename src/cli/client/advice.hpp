// Translates the server's error details into the terms of the CLI: options instead of JSON fields,
// commands instead of routes, and CIDRs instead of network ids. These functions are pure.
#pragma once

#include <string>
#include <string_view>

namespace cli {

// Returns `detail` with its advice rewritten for the CLI. `reason` is the problem's stable reason,
// such as ADDRESS_RESERVED. The detail of a problem that needs no translation is unchanged.
std::string in_cli_terms(std::string_view reason, std::string detail);

// Returns `message` with the network `id` replaced by `cidr`, unless it already has that CIDR.
std::string with_cidr(std::string message, std::string_view id, std::string_view cidr);

// Returns the explanation in the data of an `error` event.
std::string reason_of_error_event(const std::string& data);

}  // namespace cli
