// Stores the events of recent revisions once for all watchers of a node. When the buffer is full,
// the oldest event is evicted. If one writer uses more than half of the buffer, its events are
// evicted first, so that other clients can still resume. Pure; lives on the io thread.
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
  // All up to `revision` is compacted.
  WatchRing(ipam::Revision revision, std::size_t bytes_max)
      : bytes_max_(bytes_max), begin_(revision), compacted_(revision) {}

  // REQUIRES: the revisions rise, and one of the changes is shown.
  void add(ipam::Revision revision, ipam::SharedChanges changes, std::vector<ipam::VrfId> places,
           bool is_watched);
  void restart(ipam::Revision revision);

  // Every event after it that the caller may see is here.
  ipam::Revision compacted_for(const Caller& caller) const;
  struct Found {
    ipam::Revision revision;
    std::string_view text;  // until the next call; empty: there is nothing up to `revision`
  };
  // The caller's first event after `revision`. It is rendered once for all who see the same of it.
  Found after(ipam::Revision revision, const Caller& caller);

 private:
  struct Writer {
    std::deque<ipam::Revision> revisions;
    std::size_t bytes = 0;
  };
  using Writers = std::map<std::string, Writer, std::less<>>;
  // Most are of one VRF, and take no memory for their places: it is long cold when they go.
  struct Event {
    ipam::Revision revision;
    ipam::SharedChanges changes;  // none once it is dropped
    Writers::iterator writer;
    std::size_t bytes = 0;                 // without the texts
    ipam::VrfId only_vrf = {};             // of all that is shown, the audit log aside; or else:
    std::vector<ipam::VrfId> places = {};  // of each change
    std::vector<ipam::VrfId> several_vrfs = {};
    // By the VRFs that they tell of; none: of all.
    std::vector<std::pair<std::vector<ipam::VrfId>, std::string>> texts = {};

    void place(std::vector<ipam::VrfId> of_changes);
    std::span<const ipam::VrfId> vrfs() const;  // that something is shown of, ascending
    std::string text_for(const Caller& caller) const;
  };

  void drop_oldest_of(Writers::iterator writer);

  const std::size_t bytes_max_;
  std::deque<Event> events_;  // the first is not dropped, and no more than half of them are
  std::size_t dropped_ = 0;
  Writers writers_;
  std::string busiest_;  // the last writer that had more than half
  std::size_t bytes_ = 0;
  std::size_t text_bytes_ = 0;
  std::size_t large_events_ = 0;
  ipam::Revision begin_;
  ipam::Revision compacted_;
  std::map<ipam::VrfId, ipam::Revision> compacted_in_;
};

}  // namespace api
