// Reads the IEEE's lists of vendors when the server starts.
#pragma once

#include <memory>

#include "api/core/mac_vendors.hpp"
#include "base/log.hpp"
#include "server/config/options.hpp"

namespace server {

// Returns null if no file has a vendor. A file that is damaged causes a warning, and so does a
// folder without any file if --mac-vendors names it.
std::shared_ptr<const api::MacVendors> read_mac_vendors(const ServerOptions& options,
                                                        base::Logger& logger);

}  // namespace server
