#include "api/watch/touched_watch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>
#include <variant>

#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/watch/watch_event.hpp"
#include "api/watch/watchers.hpp"
#include "base/assert.hpp"

namespace api {
namespace {

struct Touched {
  ipam::NetworkId network;
  bool is_plan = false;  // The network itself changed, not only its addresses.
  ipam::VrfId place;
  ipam::VrfId left;

  friend bool operator==(const Touched&, const Touched&) = default;
};

bool changes_explicit_record(const ipam::Change& change) {
  return ipam::changes_catalog(change) && !is_of_implicit_record(change);
}

bool changes_grant(const ipam::Change& change) {
  return std::holds_alternative<ipam::GrantPut>(change) ||
         std::holds_alternative<ipam::GrantDeleted>(change);
}

}  // namespace

struct TouchedWatches::Watchers {
  std::set<Watcher*> all;
};

class TouchedWatches::Watcher : public http::BodySource {
 public:
  Watcher(std::shared_ptr<Watchers> watchers, ipam::Revision revision, bool knows_all,
          std::uint32_t interval_ms, Viewer viewer)
      : watchers_(std::move(watchers)),
        interval_ms_(interval_ms),
        viewer_(std::move(viewer)),
        revision_(revision),
        is_more_(!knows_all),
        is_grants_(!knows_all && viewer_.caller.has_grants) {
    watchers_->all.insert(this);
  }
  ~Watcher() override { watchers_->all.erase(this); }

  void next(TakePiece done) override {
    ASSERT(!waiting_);
    waiting_ = std::move(done);
    if (!is_greeted_) {
      is_greeted_ = true;
      give({fmt::format("retry: 1000\nid: {}\n\n", revision_.value()), After::more});
    } else if (!last_words_.empty()) {
      end(std::move(last_words_));
    }
  }
  void cancel() override { end({}); }
  bool is_of_events() const override { return true; }
  const std::string& client() const { return viewer_.client; }

  void add(ipam::Revision revision, const Touched& touched) {
    if (!sees_place(viewer_.caller, touched.place) && !viewer_.caller.may_see(touched.left)) return;
    revision_ = revision;
    is_plan_ = is_plan_ || touched.is_plan;
    if (!is_more_ && touched.network) networks_.insert(touched.network);
    if (networks_.size() > touched_networks_max) add_all(revision);
  }
  // A vacated range belongs to no network, so the networks that it affects are not known.
  void add_ended_range(ipam::Revision revision, ipam::VrfId vrf) {
    if (viewer_.caller.may_see(vrf)) add_all(revision);
  }
  void add_all(ipam::Revision revision) {
    revision_ = revision;
    is_more_ = true;
    networks_.clear();
  }
  // Records that the grants have changed, if this watcher needs to know. Three kinds of callers are
  // notified: callers with grants, people (who may have received their first grant), and admins
  // (who can list all grants).
  void add_grants(ipam::Revision revision) {
    const Caller& caller = viewer_.caller;
    if (!caller.has_grants && !caller.is_person && !caller.has_role(ipam::Role::admin)) return;
    revision_ = revision;
    is_grants_ = true;
  }

  void tick(std::uint32_t ms) {
    since_last_ms_ += ms;
    const bool has_news = !networks_.empty() || is_more_ || is_plan_ || is_grants_;
    if (!waiting_ || since_last_ms_ < interval_ms_ || !has_news) return;
    since_last_ms_ = 0;
    give({event(), After::more});
  }
  void keep_alive(const CheckCaller& check_caller) {
    if (auto checked = check_caller(viewer_.caller); !checked)
      return end(last_event(denied(checked.error())));
    if (waiting_) give({": still here\n\n", After::more});
  }
  void dismiss(const std::string& text) {
    if (!viewer_.accepts_stale) end(text);
  }
  void end(std::string text) {
    if (waiting_)
      give({std::move(text), After::end});
    else
      last_words_ = std::move(text);
  }

 private:
  std::string event() {
    std::string text = fmt::format("id: {}\ndata: ", revision_.value());
    JsonWriter json(text);
    json.begin_object();
    json.count("revision", revision_.value());
    json.key("networks");
    json.begin_array();
    for (const ipam::NetworkId id : std::exchange(networks_, {})) json.id(id);
    json.end_array();
    if (std::exchange(is_plan_, false)) json.boolean("plan", true);
    if (std::exchange(is_more_, false)) json.boolean("more", true);
    if (std::exchange(is_grants_, false)) json.boolean("grants", true);
    json.end_object();
    return text + "\n\n";
  }
  void give(Piece piece) { std::exchange(waiting_, nullptr)(std::move(piece)); }

  const std::shared_ptr<Watchers> watchers_;
  const std::uint32_t interval_ms_;
  const Viewer viewer_;
  ipam::Revision revision_;
  std::set<ipam::NetworkId> networks_;
  bool is_plan_ = false;
  bool is_more_ = false;
  bool is_grants_ = false;
  bool is_greeted_ = false;
  std::uint32_t since_last_ms_ = 0;
  std::string last_words_;
  TakePiece waiting_;
};

TouchedWatches::TouchedWatches() : watchers_(std::make_shared<Watchers>()) {}

TouchedWatches::~TouchedWatches() { close(); }

void TouchedWatches::publish(ipam::Revision revision, const std::vector<ipam::Change>& changes,
                             const std::vector<ipam::VrfId>& places) {
  if (watchers_->all.empty()) return;
  if (std::ranges::any_of(changes, changes_grant))
    for (Watcher* watcher : watchers_->all) watcher->add_grants(revision);
  Touched last;
  for (std::size_t i = 0; i < changes.size(); ++i) {
    if (const auto* const ended = std::get_if<ipam::VacatedEnded>(&changes[i]))
      for (Watcher* watcher : watchers_->all) watcher->add_ended_range(revision, ended->vrf);
    const bool is_record = changes_explicit_record(changes[i]);
    const Touched touched{network_of(changes[i]), is_record || ipam::changes_plan(changes[i]),
                          places[i], vrf_left_by(changes[i])};
    if ((!touched.network && !is_record) || std::exchange(last, touched) == touched) continue;
    for (Watcher* watcher : watchers_->all) watcher->add(revision, touched);
  }
}

void TouchedWatches::restart(ipam::Revision revision) {
  for (Watcher* watcher : watchers_->all) {
    watcher->add_all(revision);
    watcher->add_grants(revision);
  }
}

void TouchedWatches::tick(std::uint32_t ms) {
  tell_all(watchers_->all, [&](Watcher& watcher) { watcher.tick(ms); });
}

void TouchedWatches::keep_alive(const CheckCaller& check_caller) {
  tell_all(watchers_->all, [&](Watcher& watcher) { watcher.keep_alive(check_caller); });
}

void TouchedWatches::dismiss(const std::string& event) {
  tell_all(watchers_->all, [&](Watcher& watcher) { watcher.dismiss(event); });
}

void TouchedWatches::close() {
  const std::string last_words = last_event(problem_shutting_down());
  tell_all(watchers_->all, [&](Watcher& watcher) { watcher.end(last_words); });
}

std::shared_ptr<http::BodySource> TouchedWatches::watch(std::optional<ipam::Revision> since,
                                                        ipam::Revision applied,
                                                        std::uint32_t interval_ms,
                                                        const Viewer& viewer) {
  const bool knows_all = !since || *since >= applied;
  return std::make_shared<Watcher>(watchers_, since.value_or(applied), knows_all, interval_ms,
                                   viewer);
}

std::size_t TouchedWatches::count() const { return watchers_->all.size(); }

std::size_t TouchedWatches::count(std::string_view client) const {
  return count_of(watchers_->all, client);
}

}  // namespace api
