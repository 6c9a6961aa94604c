#include "api/watch/watch_ring.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "api/watch/watch_event.hpp"
#include "base/assert.hpp"

namespace api {
namespace {

// While the ring holds an event of at least large_event_bytes, the ring may grow by the factor
// ring_stretch. This gives watchers time to read the large event before later events evict it.
constexpr std::size_t large_event_bytes = 1 << 20;
constexpr std::size_t ring_stretch = 4;

bool has_place(const ipam::Change& change) {
  return is_shown(change) && !std::holds_alternative<ipam::AuditAppended>(change);
}

}  // namespace

void WatchRing::Event::place(std::vector<ipam::VrfId> of_changes) {
  bool is_one = true;
  for (std::size_t i = 0; is_one && i < of_changes.size(); ++i) {
    if (!has_place((*changes)[i])) continue;
    if (!only_vrf) only_vrf = of_changes[i];
    is_one = only_vrf && of_changes[i] == only_vrf && !vrf_left_by((*changes)[i]);
  }
  if (is_one) return;
  std::set<ipam::VrfId> all;
  for (std::size_t i = 0; i < of_changes.size(); ++i)
    if (has_place((*changes)[i])) all.insert({of_changes[i], vrf_left_by((*changes)[i])});
  all.erase(ipam::VrfId());
  only_vrf = {};
  several_vrfs = std::vector(all.begin(), all.end());
  places = std::move(of_changes);
}

std::span<const ipam::VrfId> WatchRing::Event::vrfs() const {
  if (only_vrf) return {&only_vrf, 1};
  return several_vrfs;
}

std::string WatchRing::Event::text_for(const Caller& caller) const {
  std::vector<ipam::VrfId> each = places;
  for (std::size_t i = each.size(); i < changes->size(); ++i)
    each.push_back(has_place((*changes)[i]) ? only_vrf : ipam::VrfId());
  return event_text(revision, *changes, each, caller);
}

void WatchRing::add(ipam::Revision revision, ipam::SharedChanges changes,
                    std::vector<ipam::VrfId> places, bool is_watched) {
  ASSERT(events_.empty() || events_.back().revision < revision);
  Event& event = events_.emplace_back(Event{revision, std::move(changes), {}, sizeof(Event)});
  event.place(std::move(places));
  std::string_view name;
  for (const ipam::Change& change : *event.changes) {
    event.bytes += bytes_of(change);
    if (const auto* audit = std::get_if<ipam::AuditAppended>(&change)) name = audit->entry.user;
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

  // Evict events until the ring fits. The newest event is always kept, however large it is. The
  // busiest writer's newest event is also kept, as long as the other writers use at most half of
  // the buffer.
  while (bytes_ > room && events_.size() - dropped_ > 1) {
    const auto busiest = writers_.find(busiest_);
    const bool has_half = busiest != writers_.end() && busiest->second.bytes > room / 2;
    if (has_half && busiest->second.revisions.size() > 1) drop_oldest_of(busiest);
    else if (has_half && bytes_ - busiest->second.bytes <= room / 2) break;
    else drop_oldest_of(events_.front().writer);
  }
}

void WatchRing::drop_oldest_of(Writers::iterator writer) {
  const ipam::Revision revision = writer->second.revisions.front();
  const auto event = events_.front().revision == revision
                         ? events_.begin()
                         : std::ranges::lower_bound(events_, revision, {}, &Event::revision);
  compacted_ = std::max(compacted_, revision);
  for (const ipam::VrfId vrf : event->vrfs())
    compacted_in_[vrf] = std::max(compacted_in_[vrf], revision);
  large_events_ -= event->bytes >= large_event_bytes;
  for (const auto& [vrfs, text] : event->texts) text_bytes_ -= text.size();
  bytes_ -= event->bytes;
  writer->second.bytes -= event->bytes;
  writer->second.revisions.pop_front();
  *event = Event{revision, {}, {}};
  for (++dropped_; !events_.front().changes; --dropped_) events_.pop_front();
  if (dropped_ > events_.size() / 2)
    dropped_ -= std::erase_if(events_, [](const Event& one) { return !one.changes; });
  if (writer->second.revisions.empty()) writers_.erase(writer);
}

void WatchRing::restart(ipam::Revision revision) {
  events_.clear();
  writers_.clear();
  compacted_in_.clear();
  bytes_ = text_bytes_ = large_events_ = dropped_ = 0;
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
  for (auto it = std::ranges::upper_bound(events_, revision, {}, &Event::revision);
       it != events_.end(); ++it) {
    Event& event = *it;
    revision = event.revision;
    std::ranges::set_intersection(event.vrfs(), caller.vrfs, std::back_inserter(seen));
    if (event.changes && caller.is_limited() && std::ranges::binary_search(event.vrfs(), every_vrf))
      seen.push_back(every_vrf);
    if (!event.changes || (caller.is_limited() && seen.empty())) continue;
    for (const auto& [vrfs, text] : event.texts)
      if (vrfs == seen) return {revision, text};
    std::string text = event.text_for(caller);
    text.shrink_to_fit();
    text_bytes_ += text.size();
    for (auto old = events_.begin();
         old != events_.end() && text_bytes_ > ring_stretch * bytes_max_; ++old)
      for (const auto& gone : std::exchange(old->texts, {}))
        text_bytes_ -= gone.second.size();
    return {revision, event.texts.emplace_back(std::move(seen), std::move(text)).second};
  }
  return {revision, {}};
}

}  // namespace api
