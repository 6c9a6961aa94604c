// Recognizes a failed or incomplete zone transfer in the output of dig, kdig or host. These tools
// write their errors as comments, so the rest of the output is a valid zone file. This code does no
// I/O.
#pragma once

#include <string_view>

#include "transfer/rows/findings.hpp"

namespace transfer::devices {

// Returns whether the text has the heading of a zone transfer, or one of its error messages.
bool is_transfer_output(std::string_view head);

// Stops the import if a zone transfer failed, and warns if a transfer lacks its final SOA record
// (RFC 5936 §2.2).
void check_transfers(std::string_view text, Findings& findings);

}  // namespace transfer::devices
