// Protects stored deadlines while a standalone server cannot trust its machine's clock yet. The
// clock may be wrong at boot until NTP corrects it, so nothing that was created before the boot
// expires until then. A correction of the clock moves only the deadlines that were set with the
// wrong clock. The guard is included in each command, which keeps every decision reproducible from
// the log. This code does no I/O.
#pragma once

#include <optional>

#include "ipam/model/model.hpp"

namespace ipam {

struct BootGuard {
  Revision revision;     // the latest stored revision when the server started
  TimeMs stored_at = 0;  // the replicated time at that revision
  // Leases with this id or a higher one were created after the boot.
  AllocationId first_allocation;
  // A quarantine has no revision, so it counts as created after the boot if it began at most this
  // long ago.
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

  // The time with which the deadline of something created at `revision` is compared.
  TimeMs time_for(Revision revision) const {
    return guard && revision <= guard->revision ? guard->stored_at : now;
  }
  bool has_expired(const Token& token) const { return token.is_expired(time_for(token.revision)); }
};

}  // namespace ipam
