// Protects stored deadlines after a boot, while a standalone server cannot yet trust its machine's
// clock. The clock may be wrong until NTP corrects it. Until then, nothing that was created before
// the boot expires. A clock correction moves only the deadlines that were set with the wrong clock.
// Each command includes the guard, so that every decision can be reproduced from the log. This code
// does no I/O.
#pragma once

#include <optional>

#include "ipam/model/model.hpp"

namespace ipam {

struct BootGuard {
  Revision revision;     // the latest stored revision when the server started
  TimeMs stored_at = 0;  // the replicated time at that revision
  // Leases with this id or a higher one were created after the boot.
  AllocationId first_allocation;
  // The time since the boot. A quarantine counts as created after the boot if it began at most this
  // long ago. The time is used because quarantines have no revision.
  TimeMs uptime_ms = 0;

  static void fields(auto& it, auto visit) {
    visit(it.revision, it.stored_at, it.first_allocation, it.uptime_ms);
  }
  friend bool operator==(const BootGuard&, const BootGuard&) = default;
};

// Tells whether a token or an idempotency key has expired.
struct ExpiryClock {
  ExpiryClock(TimeMs time, std::optional<BootGuard> boot_guard = {})
      : now(time), guard(boot_guard) {}

  TimeMs now;
  std::optional<BootGuard> guard;

  // Returns the time to use as "now" for an object that was created at `revision`. While the boot
  // guard is active, time stands still for objects from before the boot.
  TimeMs time_for(Revision revision) const {
    return guard && revision <= guard->revision ? guard->stored_at : now;
  }
  bool has_expired(const Token& token) const { return token.is_expired(time_for(token.revision)); }
};

}  // namespace ipam
