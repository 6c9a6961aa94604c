#include "api/watch/watch_hub.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "api/core/problems.hpp"
#include "api/watch/watch_event.hpp"
#include "api/watch/watch_ring.hpp"
#include "api/watch/watchers.hpp"
#include "base/assert.hpp"
#include "base/share.hpp"

namespace api {
namespace {

http::Response compacted(ipam::Revision since, ipam::Revision oldest) {
  return problem(Problem::revision_compacted,
                 fmt::format("the events after revision {} are no longer kept on this node, or "
                             "were lost in a restore or a forced recovery. The oldest revision "
                             "that you can watch from is {}. Read the lists again, then watch from "
                             "the X-Ipam-Revision of that response",
                             since.value(), oldest.value()));
}

http::Response event_stream(std::shared_ptr<http::BodySource> events) {
  http::Response response;
  response.content_type = "text/event-stream; charset=utf-8";
  response.headers.push_back({"Cache-Control", "no-store"});
  response.headers.push_back({"X-Accel-Buffering", "no"});  // nginx would hold events back
  response.stream = std::move(events);
  return response;
}

}  // namespace

http::Response problem_revision_lost(ipam::Revision since, ipam::Revision latest) {
  return problem(Problem::revision_compacted,
                 fmt::format("revision {} is not part of this database, whose latest revision is "
                             "{}. It may have been lost in a restore or a forced recovery. Read "
                             "the lists again, then watch from the X-Ipam-Revision of that "
                             "response",
                             since.value(), latest.value()));
}

struct WatchHub::Shared {
  WatchRing ring;
  std::set<Watcher*> watchers;
  bool closed = false;
  ipam::Revision published = {};  // with an event or without
};

class WatchHub::Watcher : public http::BodySource {
 public:
  Watcher(std::shared_ptr<Shared> shared, ipam::Revision since, Viewer viewer)
      : shared_(std::move(shared)), viewer_(std::move(viewer)), seen_(since), told_(since) {
    shared_->watchers.insert(this);
  }
  ~Watcher() override { shared_->watchers.erase(this); }

  void next(TakePiece done) override {
    ASSERT(!waiting_);
    if (!greeted_) {
      greeted_ = true;
      // An event without data: it is not shown, but is where a reconnecting browser goes on from.
      done({fmt::format("retry: 1000\nid: {}\n\n", seen_.value()), After::more});
      return;
    }
    waiting_ = std::move(done);
    wake();
  }
  void cancel() override { end({}); }
  bool is_of_events() const override { return true; }
  const std::string& client() const { return viewer_.client; }

  // Gives what there is to whoever waits for it. An event that has begun is given whole, unless it
  // has left the ring: each slow reader would keep one of its own.
  void wake() {
    if (!waiting_) return;
    const ipam::Revision oldest = shared_->ring.compacted_for(viewer_.caller);
    if (taken_ > 0 && seen_ < oldest) return give({{}, After::broken});
    if (taken_ == 0 && !admitted_) return end(last_event(denied(admitted_.error())));
    if (seen_ < oldest) return end(last_event(api::compacted(seen_, oldest)));
    std::string piece;
    while (take(piece) && admitted_.has_value()) {
    }
    if (!piece.empty()) give({std::move(piece), After::more});
    else if (shared_->closed) end(bookmark() + last_event(problem_shutting_down()));
    else if (!dismissal_.empty()) end(bookmark() + dismissal_);
  }
  void dismiss(const std::string& event) {
    if (viewer_.accepts_stale) return;
    dismissal_ = event;
    wake();
  }
  void keep_alive(const CheckCaller& check_caller) {
    admitted_ = check_caller(viewer_.caller);
    wake();
    if (waiting_) give({": still here\n\n" + bookmark(), After::more});
  }

 private:
  // An event without data, for the revisions that had none for this watcher: it goes on from there
  // at a node that no longer knows them. REQUIRES: it has been given all events.
  std::string bookmark() {
    if (told_ >= shared_->published) return {};
    told_ = shared_->published;
    return fmt::format("id: {}\n\n", told_.value());
  }
  void end(std::string text) {
    if (waiting_) give({std::move(text), After::end});
  }
  void give(Piece piece) { std::exchange(waiting_, nullptr)(std::move(piece)); }
  // Of the next event, as much as there is room for; one that would fit into a piece by itself is
  // not cut. False: that is all for this piece.
  bool take(std::string& piece) {
    const auto [revision, text] = shared_->ring.after(seen_, viewer_.caller);
    if (!piece.empty() && piece.size() + text.size() > watch_piece_bytes) return false;
    const std::string_view part = text.substr(taken_, watch_piece_bytes);
    piece += part;
    taken_ += part.size();
    if (taken_ < text.size()) return false;
    seen_ = revision;
    if (!text.empty()) told_ = revision;
    taken_ = 0;
    return !text.empty();
  }

  const std::shared_ptr<Shared> shared_;
  const Viewer viewer_;
  ipam::Revision seen_;
  ipam::Revision told_;    // the last id that it was given
  std::size_t taken_ = 0;  // of the event after it
  std::expected<void, Denial> admitted_;
  std::string dismissal_;
  bool greeted_ = false;
  TakePiece waiting_;
};

WatchHub::WatchHub(ipam::Revision revision, std::size_t bytes_max)
    : shared_(new Shared{{revision, bytes_max}, {}, false}) {}

WatchHub::~WatchHub() { close(); }

void WatchHub::publish(ipam::Revision revision, const ipam::SharedChanges& changes,
                       const ipam::StateMachine& state) {
  std::vector<ipam::VrfId> places = places_of(*changes, state);
  shared_->published = revision;
  touched_.publish(revision, *changes, places);
  if (std::any_of(changes->begin(), changes->end(), is_shown))
    shared_->ring.add(revision, changes, std::move(places), !shared_->watchers.empty());
}

void WatchHub::deliver() {
  tell_all(shared_->watchers, [](Watcher& watcher) { watcher.wake(); });
}

void WatchHub::restart(ipam::Revision revision, ipam::Revision last_event) {
  shared_->ring.restart(last_event);
  touched_.restart(revision);
  deliver();
}

void WatchHub::keep_alive(const CheckCaller& check_caller) {
  tell_all(shared_->watchers, [&](Watcher& watcher) { watcher.keep_alive(check_caller); });
  touched_.keep_alive(check_caller);
}

void WatchHub::dismiss(const http::Response& problem) {
  const std::string event = last_event(problem);
  tell_all(shared_->watchers, [&](Watcher& watcher) { watcher.dismiss(event); });
  touched_.dismiss(event);
}

void WatchHub::close() {
  shared_->closed = true;
  touched_.close();
  deliver();
}

Refusable<> WatchHub::check_room(const Viewer& viewer) const {
  if (shared_->closed) return std::unexpected(problem_shutting_down());
  const base::Share share{
      watchers_max, watchers(),
      count_of(shared_->watchers, viewer.client) + touched_.count(viewer.client)};
  if (share.has_room_for(1)) return {};
  return std::unexpected(
      problem(Problem::overloaded,
              fmt::format("this client has reached its limit of open watches on this node ({}): "
                          "close one, or use another node",
                          share.own)));
}

http::Response WatchHub::watch_touched(std::optional<ipam::Revision> since, ipam::Revision applied,
                                       std::uint32_t interval_ms, const Viewer& viewer) {
  if (auto checked = check_room(viewer); !checked) return checked.error();
  return event_stream(touched_.watch(since, applied, interval_ms, viewer));
}

http::Response WatchHub::watch(std::optional<ipam::Revision> since, ipam::Revision applied,
                               const Viewer& viewer) {
  if (auto checked = check_room(viewer); !checked) return checked.error();
  const ipam::Revision from = since.value_or(applied);
  const ipam::Revision oldest = shared_->ring.compacted_for(viewer.caller);
  if (from < oldest) return compacted(from, oldest);
  return event_stream(std::make_shared<Watcher>(shared_, from, viewer));
}

std::size_t WatchHub::watchers() const { return shared_->watchers.size() + touched_.count(); }

}  // namespace api
