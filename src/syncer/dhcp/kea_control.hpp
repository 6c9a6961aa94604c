// Changes a running Kea through its control socket. Every call blocks.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "syncer/dhcp/processes.hpp"
#include "syncer/dhcp/reload_timing.hpp"

namespace syncer::dhcp {

struct ReloadNeeded {
  std::string reason;
  // True if the reload is needed for a normal reason and not because of an error. The normal
  // reasons are that Kea is not running or has not loaded the hook libraries.
  bool is_expected = false;
};

// Changes a running Kea from the file content `present` to `wanted` without a reload, and verifies
// the result. After an error, Kea may have applied a part of the change. `is_top_level` is false if
// the file is included in a shared network.
base::Result<base::Ok, ReloadNeeded> update_kea(const std::string& socket, std::string_view present,
                                                std::string_view wanted, bool is_top_level);

// Returns the state of Kea's high-availability pair, or nullopt if Kea has no partner.
base::Result<std::optional<PairStatus>, KeaError> read_pair_status(const std::string& socket);

}  // namespace syncer::dhcp
