#include "api/watch_ring.hpp"

#include <algorithm>
#include <utility>

#include "api/watch_event.hpp"
#include "base/assert.hpp"

namespace api {
namespace {

// A large event takes its readers a while, in which the next ones must not push it out: the ring
// has so many times its room then. The texts have as much.
constexpr std::size_t large_event_bytes = 1 << 20;
constexpr std::size_t ring_stretch = 4;

}  // namespace

void WatchRing::add(ipam::Revision revision, ipam::SharedChanges changes,
                    std::vector<ipam::VrfId> places, bool is_watched) {
  ASSERT(events_.empty() || events_.rbegin()->first < revision);
  Event event{std::move(changes), std::move(places), {}, {}, sizeof(Event)};
  std::string_view name;
  for (std::size_t i = 0; i < event.places.size(); ++i) {
    const ipam::Change& change = (*event.changes)[i];
    event.bytes += bytes_of(change);
    if (const auto* audit = std::get_if<ipam::AuditAppended>(&change)) name = audit->entry.user;
    if (!is_shown(change)) continue;
    for (const ipam::VrfId vrf : {event.places[i], vrf_left_by(change)}) {
      const auto at = std::lower_bound(event.vrfs.begin(), event.vrfs.end(), vrf);
      if (vrf && (at == event.vrfs.end() || *at != vrf)) event.vrfs.insert(at, vrf);
    }
  }
  event.writer = writers_.find(name);
  if (event.writer == writers_.end()) event.writer = writers_.emplace(name, Writer()).first;
  Writer& writer = event.writer->second;
  writer.revisions.push_back(revision);
  writer.bytes += event.bytes;
  bytes_ += event.bytes;
  large_events_ += event.bytes >= large_event_bytes;
  const std::size_t room = bytes_max_ * (is_watched && large_events_ > 0 ? ring_stretch : 1);
  if (writer.bytes > room / 2) busiest_ = name;
  events_.emplace_hint(events_.end(), revision, std::move(event));

  // The newest event stays however large it is, and so does the newest of the busiest writer: it
  // takes no more than half of the room from the others.
  while (bytes_ > room && events_.size() > 1) {
    const auto busiest = writers_.find(busiest_);
    const bool has_half = busiest != writers_.end() && busiest->second.bytes > room / 2;
    if (has_half && busiest->second.revisions.size() > 1) drop_oldest_of(busiest);
    else if (has_half && bytes_ - busiest->second.bytes <= room / 2) break;
    else drop_oldest_of(events_.begin()->second.writer);
  }
}

void WatchRing::drop_oldest_of(Writers::iterator writer) {
  const ipam::Revision revision = writer->second.revisions.front();
  const auto event =
      events_.begin()->first == revision ? events_.begin() : events_.find(revision);
  compacted_ = std::max(compacted_, revision);
  for (const ipam::VrfId vrf : event->second.vrfs)
    compacted_in_[vrf] = std::max(compacted_in_[vrf], revision);
  large_events_ -= event->second.bytes >= large_event_bytes;
  for (const auto& [vrfs, text] : event->second.texts) text_bytes_ -= text.size();
  bytes_ -= event->second.bytes;
  writer->second.bytes -= event->second.bytes;
  writer->second.revisions.pop_front();
  events_.erase(event);
  if (writer->second.revisions.empty()) writers_.erase(writer);
}

void WatchRing::restart(ipam::Revision revision) {
  events_.clear();
  writers_.clear();
  compacted_in_.clear();
  bytes_ = text_bytes_ = large_events_ = 0;
  begin_ = compacted_ = revision;
}

ipam::Revision WatchRing::compacted_for(const Caller& caller) const {
  if (!caller.is_limited()) return compacted_;
  ipam::Revision latest = begin_;
  for (const ipam::VrfId vrf : caller.vrfs)
    if (const auto found = compacted_in_.find(vrf); found != compacted_in_.end())
      latest = std::max(latest, found->second);
  return latest;
}

WatchRing::Found WatchRing::after(ipam::Revision revision, const Caller& caller) {
  std::vector<ipam::VrfId> seen;
  for (auto it = events_.upper_bound(revision); it != events_.end(); ++it) {
    revision = it->first;
    Event& event = it->second;
    std::set_intersection(event.vrfs.begin(), event.vrfs.end(), caller.vrfs.begin(),
                          caller.vrfs.end(), std::back_inserter(seen));
    if (caller.is_limited() && seen.empty()) continue;
    for (const auto& [vrfs, text] : event.texts)
      if (vrfs == seen) return {revision, text};
    std::string text = event_text(revision, *event.changes, event.places, caller);
    text.shrink_to_fit();
    text_bytes_ += text.size();
    for (auto old = events_.begin();
         old != events_.end() && text_bytes_ > ring_stretch * bytes_max_; ++old)
      for (const auto& gone : std::exchange(old->second.texts, {}))
        text_bytes_ -= gone.second.size();
    return {revision, event.texts.emplace_back(std::move(seen), std::move(text)).second};
  }
  return {revision, {}};
}

}  // namespace api
