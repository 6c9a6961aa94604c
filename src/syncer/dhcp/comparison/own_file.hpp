// Recognizes a file that `ipam export` wrote, which needs no comparison. This code does no I/O.
#pragma once

#include <string_view>

namespace syncer::dhcp {

// Returns whether the text has ipam's header, or the exact layout of a released export for Kea,
// which has no header.
bool is_exported_file(std::string_view text);

}  // namespace syncer::dhcp
