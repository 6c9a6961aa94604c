// Decides which request one zone needs next: a transfer, an update, or a query that waits for an
// update to be served. At most one request is in flight. The caller supplies the time. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "syncer/dns/bookmark.hpp"
#include "syncer/dns/options.hpp"
#include "syncer/dns/plan.hpp"
#include "syncer/dns/zone.hpp"

namespace syncer::dns {

// The guard against mass deletions ignores changes up to this size.
inline constexpr std::size_t unguarded_deletions_max = 20;
inline constexpr std::int64_t served_timeout_ms = 10'000;
// A fresh bookmark keeps its revision within the history that the server retains.
inline constexpr std::int64_t bookmark_age_max_ms = 86'400'000;
inline constexpr int once_attempts_max = 3;

// Gives a comparison access to what the current plan does not contain.
struct Past {
  // Returns the plan at a bookmark's revision. If `is_needed` is false, it may return nullptr after
  // it has checked that the revision can be read.
  std::function<base::Result<const Plan*, SourceError>(std::uint64_t revision, bool is_needed)>
      plan_at;
  // Returns how the records of a host in that plan are removed once the host no longer has them.
  std::function<base::Result<Ending, SourceError>(const Host& host)> ending_of;
};

class ZoneSync {
 public:
  // `listed`, `options` and `observer` outlive this object.
  ZoneSync(const std::string& zone, const ZoneList& listed, const Options& options,
           const Observer& observer, std::uint64_t seed);
  ZoneSync(const ZoneSync&) = delete;
  ZoneSync& operator=(const ZoneSync&) = delete;

  // REQUIRES: note() has received every change of `plan` since the comparison.
  std::optional<Request> next(const Plan& plan, Now now);
  // Uses the time in which the server applies an update to prepare the next one. It is optional,
  // and does not change which records are sent.
  void work_ahead();
  // Takes the response to the request in flight. It returns true after a successful transfer,
  // whose records the caller then passes to compare().
  bool take(const Response& response, Now now);
  // Returns the revision of the bookmark in a transfer, if the comparison will use it.
  std::optional<std::uint64_t> revision_in(const std::vector<Record>& records,
                                           std::uint64_t vrf) const;
  // Returns the error if ipam could not be read. The zone has failed in that case.
  std::optional<SourceError> compare(std::vector<Record> records, const Plan& plan,
                                     const Past& past, Now now);

  void note(const HostChange& change);
  // Forgets the zone's records, so that it is compared again.
  void invalidate();
  void mark_out_of_sync() { status_.is_in_sync = false; }

  // Returns when next() has something to do.
  std::int64_t due_ms() const;
  // Returns whether a pass has succeeded or failed since the last invalidate().
  bool has_result() const { return has_result_; }
  const ZoneStatus& status() const { return status_; }

 private:
  bool is_finished() const { return options_.mode != Mode::follow && has_result_; }
  std::vector<std::string> bookmarks_in(const std::vector<Record>& records,
                                        std::uint64_t vrf) const;
  std::optional<SourceError> find_owned(const Plan& plan, const Past& past);
  std::optional<SourceError> own_hosts(const Plan& earlier, const Past& past, bool by_former_rules);
  void preview(const Plan& plan, Now now);
  bool check_guard(Now now);
  std::optional<Request> next_update(const Plan& plan, Now now);
  void take_accepted(Now now);
  void take_rejected(const Response& response, Now now);
  void take_served(const std::vector<Record>& records, Now now);
  void report(const Row& row);
  void report_once(const Row& row);
  void report_notes();
  void succeed(Now now);
  void fail(const std::string& message, Now now);

  const Options& options_;
  const Observer& observer_;
  const Scope scope_;
  ZoneStatus status_;
  Backoff backoff_;
  std::int64_t due_ms_ = 0;
  int attempts_ = 0;
  bool has_result_ = false;
  std::optional<Request::Kind> in_flight_;
  SeenRows seen_;
  std::optional<Summary> summary_ = Summary();  // It is reported once, and then cleared.

  // These describe the zone as it was last seen. zone_ is null until it has been compared.
  std::unique_ptr<Zone> zone_;
  std::string bookmark_name_;
  std::vector<std::string> bookmark_rdata_;
  std::optional<Bookmark> bookmark_;
  std::vector<HostChange> pending_;  // These wait while an update is in flight.
  bool is_passing_ = false;          // A pass has begun and has no result yet.
  bool needs_bookmark_ = false;

  // These describe the last update.
  Batch batch_;
  // It is set if work_ahead() has already entered batch_ into zone_, and holds the next batch.
  std::optional<Batch> ahead_;
  Bookmark sent_;
  std::size_t records_max_ = 0;  // It is halved after a rejection and doubled after a success.
  bool is_probed_ = false;       // The bookmark alone has been sent during this pass.
  bool is_probe_due_ = false;
  std::optional<std::int64_t> awaited_since_ms_;  // The update is accepted but not yet served.
  bool was_unserved_ = false;
};

}  // namespace syncer::dns
