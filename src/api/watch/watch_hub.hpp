// The change stream for clients: what became of each revision, as Server-Sent Events. One event a
// revision, so that whoever has seen its id has seen all of it. The events of the last revisions
// are kept in one ring for all watchers: it is their queue, so a reader that is slow costs nothing
// until it falls out of the ring, and is then told so and cut off. Pure; lives on the io thread.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "api/core/caller.hpp"
#include "api/core/refusable.hpp"
#include "api/watch/touched_watch.hpp"
#include "http/message.hpp"
#include "ipam/model/change.hpp"

namespace api {

// Of all events that are kept, with what they cost in memory. Some 40,000 revisions of one
// allocation each.
inline constexpr std::size_t watch_bytes_max = 32 << 20;
// Each wakes up at each batch of revisions. One client gets half.
inline constexpr std::size_t watchers_max = 512;
// Of a piece of a body, at most: an event may take several.
inline constexpr std::size_t watch_piece_bytes = 64 << 10;

// 410 for a watch from a revision beyond the latest one of the cluster.
http::Response problem_revision_lost(ipam::Revision since, ipam::Revision latest);

class WatchHub {
 public:
  // `revision`: of the last event before this node began to keep them. Each event has an entry of
  // the audit log, so the last of those tells.
  explicit WatchHub(ipam::Revision revision, std::size_t bytes_max = watch_bytes_max);
  ~WatchHub();  // watchers may outlive it; they end
  WatchHub(const WatchHub&) = delete;
  WatchHub& operator=(const WatchHub&) = delete;

  // REQUIRES: the revisions rise. A revision that changed nothing that is shown gives no event.
  // `state` has just applied it.
  void publish(ipam::Revision revision, const ipam::SharedChanges& changes,
               const ipam::StateMachine& state);
  // Hands what was published to the watchers that wait. Apart from publish(), so that a batch of
  // entries wakes them once.
  void deliver();
  // The state was replaced by one of `revision`: the events up to its last one are not known here.
  void restart(ipam::Revision revision, ipam::Revision last_event);
  // Sends a comment to whoever waits, so that proxies and dead clients show. Whoever came with a
  // token that is not valid any more is told so, and its watch ends.
  void keep_alive(const CheckCaller& check_caller);
  // Ends the watches that do not accept stale data, with `problem` as their last event.
  void dismiss(const http::Response& problem);
  // Ends all watches behind their last events, and refuses new ones.
  void close();

  // So much time has passed, for those who watch by the clock.
  void tick(std::uint32_t ms) { touched_.tick(ms); }

  // The stream of all revisions after `since`; where that is not given, after `applied`. Otherwise
  // 410 REVISION_COMPACTED, 503.
  http::Response watch(std::optional<ipam::Revision> since, ipam::Revision applied,
                       const Viewer& viewer = {});
  // Which networks changed, at most once in so many ms.
  http::Response watch_touched(std::optional<ipam::Revision> since, ipam::Revision applied,
                               std::uint32_t interval_ms, const Viewer& viewer = {});

  std::size_t watchers() const;

 private:
  struct Shared;
  class Watcher;
  Refusable<> check_room(const Viewer& viewer) const;

  std::shared_ptr<Shared> shared_;
  TouchedWatches touched_;
};

}  // namespace api
