// Decides whether this node requires authentication, and records in the replicated data that it
// does. An Instance owns it, and it runs on the io thread.
//
// Without --auth, the data decides, once for each start. A cluster node may not have all of the
// data yet, so it stays undecided until it applies the record or passes its first read barrier.
// Refusing every request until then was rejected, because an open cluster without a quorum must
// still serve its status and stale reads.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "raft/node/node.hpp"
#include "server/replica/replica.hpp"

namespace server {

enum class AuthMode : std::uint8_t { undecided, off, required };

// `setting` is the value of --auth, if it was given.
AuthMode auth_mode_at_start(std::optional<bool> setting, const NodeSpec& spec,
                            const NodeFiles& files);

class AuthRequirement {
 public:
  // `on_decided` is called when the mode stops being undecided.
  AuthRequirement(AuthMode mode, Replica& replica, raft::Node& node,
                  std::function<void()> on_decided);

  AuthMode mode() const { return mode_; }
  // Call this after the state has changed, and before a client can see the change.
  void note_state();
  // Calls `done` after a read barrier. The mode is still undecided if the barrier has failed.
  void decide(std::move_only_function<void()> done);
  bool has_work() const;
  // Begins the barrier or the write that is due, if any. REQUIRES: no entry is being applied.
  void advance();

 private:
  bool is_recorded() const;
  void settle(AuthMode mode);

  AuthMode mode_;
  Replica& replica_;
  raft::Node& node_;
  std::function<void()> on_decided_;
  bool is_in_flight_ = false;
};

}  // namespace server
