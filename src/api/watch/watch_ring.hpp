// A buffer of the events of recent revisions, which all watchers of a node share. When the buffer
// is full, the oldest event is evicted. If one writer uses more than half of the buffer, that
// writer's events are evicted first, so that other clients can still resume their watches. This
// code does no I/O and runs on the io thread.
#pragma once

#include <deque>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "api/watch/change_places.hpp"

namespace api {

class WatchRing {
 public:
  // Creates an empty ring that starts after `revision`. Earlier events count as compacted.
  WatchRing(ipam::Revision revision, std::size_t bytes_max)
      : bytes_max_(bytes_max), begin_(revision), compacted_(revision) {}

  // REQUIRES: `revision` is higher than in the previous call, and at least one of the changes is
  // visible in a watch.
  void add(ipam::Revision revision, ipam::SharedChanges changes, std::vector<ipam::VrfId> places,
           bool is_watched);
  void restart(ipam::Revision revision);

  // Returns the oldest revision from which this caller can resume a watch. The ring has all later
  // events that the caller may see.
  ipam::Revision compacted_for(const Caller& caller) const;
  struct Found {
    ipam::Revision revision;
    // The rendered event, which is valid until the next call of after(). It is empty if the search
    // reached `revision` without finding an event.
    std::string_view text;
  };
  // Returns the caller's first event after `revision`. The event is rendered once for all callers
  // that may see the same parts of it.
  Found after(ipam::Revision revision, const Caller& caller);

 private:
  struct Writer {
    std::deque<ipam::Revision> revisions;
    std::size_t bytes = 0;
  };
  using Writers = std::map<std::string, Writer, std::less<>>;
  // The event of one revision. Most events affect one VRF, and use `only_vrf` in place of the
  // vectors. They then need no separate memory allocation, which avoids a cache miss when they are
  // evicted.
  struct Event {
    ipam::Revision revision;
    ipam::SharedChanges changes;  // This is nullptr once the event has been dropped.
    Writers::iterator writer;
    // The size of the event, without its rendered texts.
    std::size_t bytes = 0;
    // The VRF of the changes, if all of them except audit entries are in one VRF.
    ipam::VrfId only_vrf = {};
    std::vector<ipam::VrfId> places = {};  // The VRF of each change, if `only_vrf` is not set.
    std::vector<ipam::VrfId> several_vrfs = {};
    // Each rendered text is keyed by the VRFs that it covers. An empty key means all VRFs.
    std::vector<std::pair<std::vector<ipam::VrfId>, std::string>> texts = {};

    void place(std::vector<ipam::VrfId> of_changes);
    std::span<const ipam::VrfId> vrfs() const;  // Returns the affected VRFs in ascending order.
    std::string text_for(const Caller& caller) const;
  };

  void drop_oldest_of(Writers::iterator writer);

  const std::size_t bytes_max_;
  // The events, oldest first. An evicted event can remain here as an empty placeholder.
  // Placeholders are never at the front, and they make up at most half of the queue.
  std::deque<Event> events_;
  std::size_t dropped_ = 0;
  Writers writers_;
  std::string busiest_;  // the last writer that used more than half of the buffer
  std::size_t bytes_ = 0;
  std::size_t text_bytes_ = 0;
  std::size_t large_events_ = 0;
  ipam::Revision begin_;
  ipam::Revision compacted_;
  std::map<ipam::VrfId, ipam::Revision> compacted_in_;
};

}  // namespace api
