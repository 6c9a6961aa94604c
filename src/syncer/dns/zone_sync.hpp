// Decides which request one zone needs next: a transfer, an update, or a query that checks whether
// the server already serves the last update. At most one request is in flight. The caller supplies
// the time. This code does no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "syncer/dns/bookmark.hpp"
#include "syncer/dns/dependents.hpp"
#include "syncer/dns/options.hpp"
#include "syncer/dns/plan.hpp"
#include "syncer/dns/zone.hpp"

namespace syncer::dns {

// Up to this many records can always be deleted at once, regardless of the limit on mass deletions.
inline constexpr std::size_t unguarded_deletions_max = 20;
inline constexpr std::int64_t served_timeout_ms = 10'000;
// A bookmark is refreshed at this age, so that its revision stays within the history that the ipam
// server retains.
inline constexpr std::int64_t bookmark_age_max_ms = 86'400'000;
// A zone fails if the prerequisites of this many updates fail before a pass succeeds.
inline constexpr int update_attempts_max = 3;

// Callbacks with which ZoneSync::compare() reads earlier revisions of the address plan, and
// allocations that have ended.
struct Past {
  // Returns the address plan at a bookmark's revision. If `is_needed` is false, the callback may
  // just check that the revision is readable, and return nullptr.
  std::function<std::expected<const Plan*, SourceError>(std::uint64_t revision, bool is_needed)>
      plan_at;
  // Returns how to treat the obsolete records of `host`, which comes from the result of plan_at.
  std::function<std::expected<Ending, SourceError>(const Host& host)> ending_of;
};

class ZoneSync {
 public:
  // Returns the listed zone that holds a name, or nullptr.
  using FindZone = std::function<const ZoneSync*(std::string_view name)>;

  // `listed`, `options`, `observer` and `deleted` outlive this object.
  ZoneSync(const std::string& zone, const ZoneList& listed, const Options& options,
           const Observer& observer, DeletedTargets& deleted, FindZone find_zone,
           std::uint64_t seed);
  ZoneSync(const ZoneSync&) = delete;
  ZoneSync& operator=(const ZoneSync&) = delete;

  // Returns the next request for this zone, if one is due. REQUIRES: note() has received every
  // change of `plan` since the comparison.
  std::optional<Request> next(const Plan& plan, Now now);
  // Prepares the next update while the DNS server applies the current one. Calling this is
  // optional, and does not change which records are sent.
  void work_ahead();
  // Processes the response to the request in flight. Returns true after a successful zone transfer.
  // The caller must then pass the transferred records to compare().
  bool take(const Response& response, Now now);
  // Returns the revision in the bookmark record among the transferred `records`. Returns nullopt if
  // there is no bookmark that compare() would use.
  std::optional<std::uint64_t> revision_in(const std::vector<Record>& records,
                                           std::uint64_t vrf) const;
  // Compares the transferred records with the address plan. If ipam cannot be read, this marks the
  // zone as failed and returns the error.
  std::expected<void, SourceError> compare(std::vector<Record> records, const Plan& plan,
                                           const Past& past, Now now);

  // Updates the conflicts of a zone that is in sync. Another zone may have changed their targets.
  void count_conflicts(const Plan& plan);
  // Returns whether a pass has succeeded since the last call.
  bool take_success() { return std::exchange(has_new_success_, false); }

  void note(const HostChange& change);
  // Forgets the zone's records, so that it is compared again.
  void invalidate();
  void mark_out_of_sync() { status_.is_in_sync = false; }

  // Returns the time at which next() should be called again.
  std::int64_t due_ms() const;
  // Returns whether a pass has succeeded or failed since the last invalidate().
  bool has_result() const { return has_result_; }
  const ZoneStatus& status() const { return status_; }

 private:
  bool is_finished() const { return options_.mode != Mode::follow && has_result_; }
  std::vector<std::string> bookmarks_in(const std::vector<Record>& records,
                                        std::uint64_t vrf) const;
  std::expected<void, SourceError> find_owned(const Plan& plan, const Past& past);
  std::expected<void, SourceError> own_hosts(const Plan& earlier, const Past& past,
                                             bool by_former_rules);
  NameAccess look_up(const Record& address);
  bool has_changed_neighbor() const;
  bool review();
  void preview(const Plan& plan, Now now);
  bool check_guard(Now now);
  std::optional<Request> next_update(const Plan& plan, Now now);
  bool begins_refresh(std::int64_t wall_ms) const;
  std::optional<Batch> next_refresh();
  void take_refresh(bool is_accepted);
  void take_accepted(const Response& response, Now now);
  void take_failed_prerequisite(const std::string& error, Now now);
  bool repeats_failed_update() const;
  void take_rejected(const std::string& error, std::string_view cause, Now now);
  void take_served(const std::vector<Record>& records, Now now);
  void report(const Row& row);
  void report_once(const Row& row);
  void report_dependents(const Plan& plan);
  void succeed(const Plan& plan, Now now);
  void fail(const std::string& message, Now now);

  const Options& options_;
  const Observer& observer_;
  DeletedTargets& deleted_;
  Dependents dependents_;
  const Scope scope_;
  ZoneStatus status_;
  Backoff backoff_;
  std::int64_t due_ms_ = 0;
  int attempts_ = 0;
  bool has_result_ = false;
  bool has_new_success_ = false;
  std::optional<Request::Kind> in_flight_;
  SeenRows seen_;
  // The counts for the first pass. They are reported once, and this member is then nullopt.
  std::optional<Summary> summary_ = Summary();

  // The following members describe the zone as it was last seen. zone_ is null until the zone has
  // been compared.
  std::unique_ptr<Zone> zone_;
  std::string bookmark_name_;
  std::vector<std::string> bookmark_rdata_;
  std::optional<Bookmark> bookmark_;
  // Host changes that wait until the update in flight has finished.
  std::vector<HostChange> pending_;
  bool is_passing_ = false;  // True if a pass has begun and has no result yet.
  bool needs_bookmark_ = false;

  // A neighbor is another zone that holds the host of an alias in this zone.
  const FindZone find_zone_;
  std::uint64_t generation_ = 0;  // Increases whenever a host may have gained or lost its name.
  std::map<const ZoneSync*, std::uint64_t> neighbors_;  // The generations that were looked up.
  bool awaits_neighbor_ = false;

  // The following members describe the last update.
  Batch batch_;
  // The next batch. It is set only if work_ahead() has already applied batch_ to zone_.
  std::optional<Batch> ahead_;
  Bookmark sent_;
  // The maximum number of records in a batch. It is halved after a rejection and doubled after a
  // success.
  std::size_t records_max_ = 0;
  // True once a rejection in this pass has triggered a test update that changes only the bookmark.
  bool is_probed_ = false;
  bool is_probe_due_ = false;
  // The changes and the required bookmark of the last update whose prerequisites failed.
  std::vector<RRsetChange> failed_changes_;
  std::vector<std::string> failed_bookmark_rdata_;
  // True once the server has, in this pass, denied prerequisites that its zone transfer satisfies.
  bool contradicts_transfer_ = false;
  // The time at which the DNS server accepted the last update. It is set only until a query shows
  // that the server serves the update.
  std::optional<std::int64_t> awaited_since_ms_;
  bool was_unserved_ = false;
  // The rows of an update whose response was unproven. They are reported once it is served.
  std::optional<std::vector<Row>> unproven_rows_;

  // The progress of the daily refresh, which continues after a failure or a comparison.
  struct Refresh {
    std::string position;
    std::size_t records_max = 0;
    bool is_failing = false;
  };
  std::optional<Refresh> refresh_;
};

}  // namespace syncer::dns
