// Detects a write that removes addresses from a DHCP pool without a quarantine. Such a write needs
// a warning, because DHCP clients may still lease the addresses. The pools are compared before and
// after the write, so the check works for every API endpoint. Replica uses this class on the io
// thread for the writes that this node received. This code does no I/O.
#pragma once

#include <string>
#include <vector>

#include "ipam/pinned_view.hpp"

namespace server {

// Returns true if the command could remove addresses from a DHCP pool and so needs a PoolWatch. It
// returns false for all frequently used commands.
bool may_shrink_pool(const ipam::CommandBody& body);

class PoolWatch {
 public:
  // Create the PoolWatch before the command is applied. `state` must outlive the PoolWatch.
  explicit PoolWatch(const ipam::StateMachine& state) : before_(state) {}

  // Returns a warning if the command's `changes` removed addresses from a pool without a
  // quarantine. Otherwise returns an empty string.
  std::string warning(const std::vector<ipam::Change>& changes) const;

 private:
  const ipam::PinnedView before_;
};

}  // namespace server
