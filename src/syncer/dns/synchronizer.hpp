// Coordinates the zones, which share one copy of the address plan. The caller sends the requests
// that next() returns, passes in the change stream, and supplies the time. This code does no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "syncer/dns/zone_sync.hpp"

namespace syncer::dns {

struct Task {
  std::size_t zone = 0;
  Request request;
};

class Synchronizer {
 public:
  // `source` outlives this object. The seed determines the jitter of retries.
  Synchronizer(Options options, PlanSource& source, Observer observer, std::uint64_t seed);
  Synchronizer(const Synchronizer&) = delete;
  Synchronizer& operator=(const Synchronizer&) = delete;

  // Returns the next request. The zones are served in rotation, and each zone has at most one
  // request in flight.
  std::optional<Task> next(Now now);
  void work_ahead(std::size_t zone) { zones_.at(zone).work_ahead(); }
  void take(std::size_t zone, Response response, Now now);

  // Returns the plan's revision if the address plan was read since the last call, and otherwise
  // nullopt. The caller must then restart the change stream after that revision.
  std::optional<std::uint64_t> take_stream_start() { return std::exchange(stream_start_, {}); }
  void apply(const Event& event);
  void lose_stream(const std::string& reason, Now now);

  // Returns the time at which next() should be called again, unless a response or an event arrives
  // earlier.
  std::int64_t due_ms() const;
  // Returns whether a single pass is over. It is never true in Mode::follow.
  bool is_finished() const;
  bool was_unreachable() const { return was_unreachable_; }
  std::vector<ZoneStatus> statuses() const;

 private:
  bool has_all_results() const;
  void check_across_zones();
  void drop_plan();
  void load_plan(Now now);
  void fail_plan(const SourceError& error, Now now);
  std::expected<const Plan*, SourceError> past_plan(std::uint64_t revision, bool is_needed);
  std::expected<Ending, SourceError> ending_of(const Host& host);
  void report_omissions(const Host& host);

  const Options options_;
  const ZoneList listed_;
  PlanSource& source_;
  const Observer observer_;
  Backoff backoff_;
  DeletedTargets deleted_{source_};
  std::deque<ZoneSync> zones_;
  std::size_t turn_ = 0;
  std::optional<Plan> plan_;
  // The address plan at a bookmark's revision. It is cached during a comparison, because the
  // bookmarks of several zones often have the same revision.
  std::optional<Plan> past_;
  // A cache of the results of PlanSource::latest(), by allocation ID. It saves requests when a zone
  // exceeds the limit on mass deletions, because that zone is then compared repeatedly.
  std::map<std::uint64_t, std::optional<Allocation>> ended_;
  SeenRows seen_;
  // The time at which the address plan is read again.
  std::int64_t load_ms_ = 0;
  std::int64_t loaded_ms_ = 0;
  std::optional<std::uint64_t> stream_start_;
  bool has_given_up_ = false;
  bool was_unreachable_ = false;
};

}  // namespace syncer::dns
