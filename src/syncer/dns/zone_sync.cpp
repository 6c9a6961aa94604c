#include "syncer/dns/zone_sync.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "base/ascii.hpp"
#include "base/assert.hpp"
#include "base/try.hpp"
#include "transfer/export/zone_record.hpp"

namespace syncer::dns {
namespace {

// The initial limit on the number of records in a batch. The value is higher than any message can
// hold. It takes effect only after the DNS server has rejected updates, which lowers the limit.
constexpr std::size_t batch_records_max = message_bytes_max;
constexpr std::int64_t query_pause_max_ms = 200;
// A status report has no room for more messages.
constexpr std::size_t described_conflicts_max = 10;

constexpr std::string_view reset_advice =
    "Nothing was written to the zone. Check --server, --vrf and --domain. If they are right, as "
    "after a restore, run the command with --once --reset, which adopts the matching records and "
    "deletes none";
constexpr std::string_view domain_advice =
    "Nothing was written to the zone. No forward zone is listed, so hostnames without a dot have "
    "no domain. If the zone is usually synchronized together with forward zones, add --domain with "
    "the first of them. Otherwise, check --server and --vrf, and then use --once --reset";
constexpr std::string_view storage_advice =
    "Check the server's log, and check that it can store the zone. BIND must write a journal "
    "beside the zone file, so move that file from /etc/bind to /var/lib/bind";
constexpr std::string_view alias_cause = ", perhaps because the key may not update CNAME records";
constexpr std::string_view wildcard_cause = ", perhaps because a wildcard record covers the name";

}  // namespace

ZoneSync::ZoneSync(const std::string& zone, const ZoneList& listed, const Options& options,
                   const Observer& observer, DeletedTargets& deleted, FindZone find_zone,
                   std::uint64_t seed)
    : options_(options),
      observer_(observer),
      deleted_(deleted),
      scope_(zone, listed),
      status_{zone},
      backoff_(comparison_delay_max, seed),
      find_zone_(std::move(find_zone)) {}

std::int64_t ZoneSync::due_ms() const {
  const bool is_idle =
      zone_ && (!is_passing_ || awaits_neighbor_) && pending_.empty() && !has_changed_neighbor();
  return in_flight_ || is_finished() || is_idle ? never : due_ms_;
}

std::optional<Request> ZoneSync::next(const Plan& plan, Now now) {
  if (now.steady_ms < due_ms()) return std::nullopt;
  std::optional<Request> request;
  if (awaited_since_ms_)
    request = Request{Request::Kind::query, scope_.zone(), bookmark_name_};
  else if (!zone_)
    request = Request{Request::Kind::transfer, scope_.zone()};
  else
    request = next_update(plan, now);
  if (request) in_flight_ = request->kind;
  return request;
}

void ZoneSync::work_ahead() {
  if (in_flight_ != Request::Kind::update || !zone_ || ahead_ || batch_.records == 0) return;
  // Work ahead only if Zone::retract() can undo the batch in flight.
  if (zone_->guarded_deletions() > 0 || batch_.refreshes_until) return;
  if (records_max_ < batch_records_max || !zone_->owns_exactly_implied()) return;
  zone_->accept(batch_);
  ahead_ = zone_->next_batch(records_max_, options_);
}

bool ZoneSync::take(const Response& response, Now now) {
  ASSERT(in_flight_.has_value());
  const Request::Kind kind = *std::exchange(in_flight_, std::nullopt);
  if (response.kind == Response::Kind::ok) {
    if (kind == Request::Kind::update) take_accepted(response, now);
    if (kind == Request::Kind::query) take_served(response.records, now);
    return kind == Request::Kind::transfer;
  }
  if (std::exchange(ahead_, {}) && kind == Request::Kind::update) zone_->retract(batch_);
  if (response.kind == Response::Kind::rejected && kind == Request::Kind::update) {
    const bool is_alias = batch_.records == 1 && batch_.changes.front().type == Type::cname;
    if (zone_ && response.is_server_failure && batch_.records == 0)
      fail(fmt::format("{}. {}", response.error, storage_advice), now);
    else if (zone_)
      take_rejected(response.error, is_alias && !response.is_server_failure ? alias_cause : "",
                    now);
  } else if (response.kind == Response::Kind::prerequisite_failed) {
    take_failed_prerequisite(response.error, now);
  } else {
    fail(response.error, now);
  }
  return false;
}

void ZoneSync::note(const HostChange& change) {
  if (zone_ && change.host.is_published()) pending_.push_back(change);
}

void ZoneSync::invalidate() {
  if (is_finished()) return;
  zone_.reset();
  ahead_.reset();
  pending_.clear();
  has_result_ = false;
  due_ms_ = 0;
}

// ---- comparison ----

std::vector<std::string> ZoneSync::bookmarks_in(const std::vector<Record>& records,
                                                std::uint64_t vrf) const {
  const std::string name = bookmark_name(vrf, scope_.zone());
  std::vector<std::string> values;
  for (const Record& record : records)
    if (record.type == Type::txt && record.name == name) values.push_back(record.value);
  return values;
}

std::optional<std::uint64_t> ZoneSync::revision_in(const std::vector<Record>& records,
                                                   std::uint64_t vrf) const {
  const std::vector<std::string> values = bookmarks_in(records, vrf);
  const auto bookmark = values.size() == 1 ? parse_bookmark(values.front()) : std::nullopt;
  if (!bookmark || options_.resets) return std::nullopt;
  return bookmark->revision;
}

std::expected<void, SourceError> ZoneSync::compare(std::vector<Record> records, const Plan& plan,
                                                   const Past& past, Now now) {
  bookmark_name_ = bookmark_name(plan.vrf(), scope_.zone());
  bookmark_rdata_ = bookmarks_in(records, plan.vrf());
  bookmark_ = bookmark_rdata_.size() == 1 ? parse_bookmark(bookmark_rdata_.front()) : std::nullopt;
  zone_ = std::make_unique<Zone>(scope_, std::move(records),
                                 [this](const Record& address) { return look_up(address); });
  if (options_.resets) zone_->spare_aliases();
  ++generation_;
  std::vector<Row> rows;
  std::vector<Row> skipped;
  scope_.for_each_host(plan, [&](const Host& host) {
    if (!host.is_published()) return;
    scope_.find_rows(host, rows);
    for (Row& row : rows) {
      if (row.action == "add")
        zone_->imply(row.record, host);
      else
        skipped.push_back(std::move(row));
    }
  });
  if (auto found = find_owned(plan, past); !found) {
    const SourceError& error = found.error();
    const bool needs_reset = error.kind == SourceError::Kind::no_such_revision;
    const std::string_view advice = plan.has_domain() ? reset_advice : domain_advice;
    fail(needs_reset ? fmt::format("{}. {}", error.message, advice) : error.message, now);
    return found;
  }
  if (summary_) {
    const Summary counts = zone_->count();
    summary_->revision = plan.revision();
    summary_->planned = counts.planned;
    summary_->found = counts.found;
  }
  seen_.begin_comparison();
  for (const Row& row : skipped) report_once(row);
  is_passing_ = true;
  records_max_ = batch_records_max;
  is_probed_ = is_probe_due_ = contradicts_transfer_ = was_unserved_ = false;
  if (review() && options_.mode == Mode::dry_run) preview(plan, now);
  return {};
}

std::expected<void, SourceError> ZoneSync::find_owned(const Plan& plan, const Past& past) {
  const auto unusable = [this](const std::string& why) {
    return SourceError{SourceError::Kind::no_such_revision,
                       fmt::format("the bookmark {} {}", bookmark_name_, why)};
  };
  if (zone_->is_redirected(bookmark_name_))
    return std::unexpected(
        SourceError{SourceError::Kind::failed,
                    fmt::format("a CNAME, DNAME or delegation hides the bookmark {}, so nothing "
                                "was written. Remove that record",
                                bookmark_name_)});
  needs_bookmark_ = !bookmark_;
  if (bookmark_rdata_.empty()) return {};
  if (options_.resets) {
    needs_bookmark_ = !bookmark_ || bookmark_->revision != plan.revision() ||
                      bookmark_->sum != zone_->implied_sum();
    if (!needs_bookmark_) zone_->own_implied();
    return {};
  }
  if (!bookmark_)
    return std::unexpected(
        unusable("is not a single TXT record in a format that this version knows"));
  const std::uint64_t revision = bookmark_->revision;
  if (revision > plan.revision())
    return std::unexpected(
        unusable(fmt::format("has revision {}, which this database has not reached", revision)));
  // Equal checksums mean that the address plan requires the same records now as it did at the
  // bookmark's revision.
  const bool is_unchanged = bookmark_->sum == zone_->implied_sum();
  // If hosts were only added since then, the checksum also confirms a guess of the earlier records.
  if (!is_unchanged) zone_->own_all_but_newest();
  const bool is_known = is_unchanged || bookmark_->sum == zone_->owned_sum();
  const auto earlier = past.plan_at(revision, !is_known);
  if (!earlier && earlier.error().kind != SourceError::Kind::no_such_revision)
    return std::unexpected(earlier.error());
  if (!earlier)
    return std::unexpected(
        unusable(fmt::format("has revision {}, whose history was compacted or lost", revision)));
  if (is_unchanged) zone_->own_implied();
  if (is_known) return {};
  for (const bool by_former_rules : {false, true}) {
    zone_->own_nothing();
    TRY_VOID(own_hosts(**earlier, past, by_former_rules));
    if (bookmark_->sum == zone_->owned_sum()) return {};
  }
  return std::unexpected(
      unusable(fmt::format("does not match the address plan at revision {}, so it was written "
                           "for another database or another domain",
                           revision)));
}

std::expected<void, SourceError> ZoneSync::own_hosts(const Plan& earlier, const Past& past,
                                                     bool by_former_rules) {
  std::expected<void, SourceError> owned;
  std::vector<Row> rows;
  const auto own = [&](const Host& host) {
    if (!owned || !host.is_published()) return;
    scope_.find_rows(host, rows);
    for (const Row& row : rows) {
      if (row.action != "add") continue;
      Ending ending{.is_lease = host.is_lease};
      if (zone_->is_leftover(row.record)) {
        const auto latest = past.ending_of(host);
        if (latest)
          ending = *latest;
        else
          owned = std::unexpected(latest.error());
      }
      zone_->own(row.record, host, ending);
    }
  };
  if (!by_former_rules) {
    scope_.for_each_host(earlier, own);
    return owned;
  }
  // Mark the records that ipam 1.1.0 would have created as owned. For a forward zone, all hosts
  // must be visited, because 1.1.0 may have put a pod with a dot in its name into a different zone.
  const auto own_former = [&](const Host& host) { own(earlier.by_former_rules(host)); };
  if (scope_.is_reverse())
    scope_.for_each_host(earlier, own_former);
  else
    earlier.for_each_host(own_former);
  return owned;
}

// A host outside the listed zones cannot be checked, so its aliases are published.
NameAccess ZoneSync::look_up(const Record& address) {
  const ZoneSync* const other = find_zone_(address.name);
  if (other == nullptr) return NameAccess::granted;
  const NameAccess access = other->zone_ ? other->zone_->access_of(address) : NameAccess::unknown;
  if (other == this) return access;
  neighbors_.try_emplace(other, other->generation_);
  const bool is_behind = other->zone_ ? !other->pending_.empty() : !other->has_result_;
  if (access != NameAccess::granted && is_behind && !other->is_finished()) awaits_neighbor_ = true;
  return access;
}

bool ZoneSync::has_changed_neighbor() const {
  return std::ranges::any_of(
      neighbors_, [](const auto& seen) { return seen.first->generation_ != seen.second; });
}

// Reviews the zone and reports its conflicts. Returns false if a neighbor must catch up first.
bool ZoneSync::review() {
  if (std::exchange(awaits_neighbor_, false) || has_changed_neighbor()) {
    neighbors_.clear();
    ahead_.reset();
    zone_->recheck_aliases();
  }
  zone_->review();
  for (const Deletion& deletion : zone_->take_deletions()) deleted_.add(deletion);
  if (awaits_neighbor_) return false;
  // A failed prerequisite is a conflict only if the test update rules out another process.
  if (contradicts_transfer_ && is_probe_due_) return true;
  for (const Row& row : zone_->take_notes()) report_once(row);
  seen_.end_comparison();
  return true;
}

void ZoneSync::preview(const Plan& plan, Now now) {
  // Collect the records of hosts with dns.sync=keep. ipam does not manage these records, but must
  // not report them as unknown.
  std::set<std::pair<std::string, std::string>> kept;
  std::vector<Row> rows;
  scope_.for_each_host(plan, [&](const Host& host) {
    if (host.publication != Publication::keep) return;
    scope_.find_rows(host, rows);
    for (const Row& row : rows) kept.emplace(row.record.name, row.record.value);
  });
  report_dependents(plan);
  zone_->preview([&](const Row& row) {
    const Record& record = row.record;
    if (row.action == "unknown") {
      if (record.type == Type::cname || kept.contains({record.name, record.value})) return;
      if (dependents_.is_unmanaged_name(record)) return;
      const auto address = record.type == Type::ptr ? transfer::pointer_address(record.name)
                                                    : ipam::parse_address(record.value);
      if (!address || !plan.contains(*address)) return;
    }
    report(row);
  });
  if (check_guard(now)) succeed(plan, now);
}

// ---- updates ----

bool ZoneSync::check_guard(Now now) {
  const std::size_t deletions = zone_->guarded_deletions();
  const std::size_t owned = zone_->owned_count();
  if (deletions <= unguarded_deletions_max ||
      deletions * 100 <= owned * options_.deletions_percent_max)
    return true;
  fail(fmt::format("the change would delete {} of the {} records that ipam owns, which is more "
                   "than --max-deletions {} (percent) allows, so the zone is not updated. List the "
                   "deletions with --dry-run. To apply them, run the command with --once "
                   "--max-deletions 100",
                   deletions, owned, options_.deletions_percent_max),
       now);
  return false;
}

std::optional<Request> ZoneSync::next_update(const Plan& plan, Now now) {
  is_passing_ = true;
  if (!pending_.empty()) {
    ahead_.reset();
    ++generation_;
  }
  std::vector<Row> rows;
  for (const HostChange& change : std::exchange(pending_, {})) {
    scope_.find_rows(change.host, rows);
    for (const Row& row : rows) {
      if (row.action == "add" && change.ending)
        zone_->withdraw(row.record, change.host, *change.ending);
      else if (row.action == "add")
        zone_->imply(row.record, change.host);
      else if (!change.ending)
        report_once(row);
    }
  }
  if (!review()) return std::nullopt;
  if (options_.mode == Mode::dry_run) {
    preview(plan, now);
    return std::nullopt;
  }
  std::optional<Batch> prepared = std::exchange(ahead_, {});
  if (!check_guard(now)) return std::nullopt;
  if (!needs_bookmark_ && !zone_->has_changes() && zone_->owns_exactly_implied() &&
      now.wall_ms - bookmark_->time_ms < bookmark_age_max_ms && !begins_refresh(now.wall_ms)) {
    prepared = next_refresh();
    // A refresh can take long, so a service does not let its status and comparisons wait for it.
    if (!prepared || (options_.mode == Mode::follow && !refresh_->is_failing)) succeed(plan, now);
    if (!prepared) return std::nullopt;
    is_passing_ = true;
  }
  const std::size_t records_max = std::exchange(is_probe_due_, false) ? 0 : records_max_;
  batch_ = prepared ? *std::move(prepared) : zone_->next_batch(records_max, options_);
  sent_ = bookmark_.value_or(Bookmark());
  sent_.time_ms = std::max(now.wall_ms, sent_.time_ms + 1);
  if (batch_.moves_revision) {
    sent_.revision = plan.revision();
    if (needs_bookmark_ || !zone_->owns_exactly_implied()) sent_.sum = zone_->implied_sum();
  }
  Request request{Request::Kind::update, scope_.zone(), {}, batch_.changes};
  request.changes.push_back(
      {bookmark_name_, Type::txt, 0, bookmark_rdata_, bookmark_rdata_, {to_rdata(sent_)}});
  return request;
}

// The process that writes a zone's first bookmark of a day (in UTC) refreshes the records. This
// needs no local state, so it also works with --once. The bookmark's age would not do, because a
// busy zone always has a recent one.
bool ZoneSync::begins_refresh(std::int64_t wall_ms) const {
  constexpr std::int64_t day_ms = 86'400'000;
  return options_.refreshes_daily && bookmark_ && wall_ms / day_ms > bookmark_->time_ms / day_ms;
}

std::optional<Batch> ZoneSync::next_refresh() {
  if (!refresh_) return std::nullopt;
  Batch batch = zone_->next_refresh(refresh_->position, refresh_->records_max, options_);
  if (batch.records > 0) return batch;
  refresh_.reset();
  return std::nullopt;
}

// A refused batch is halved, so that only the refused records are left out.
void ZoneSync::take_refresh(bool is_accepted) {
  const Batch batch = std::exchange(batch_, {});  // It changes nothing, so it is not reported.
  if (is_accepted || batch.records == 1) refresh_->position = *batch.refreshes_until;
  refresh_->records_max = is_accepted ? 2 * batch.records : (batch.records + 1) / 2;
}

void ZoneSync::take_accepted(const Response& response, Now now) {
  if (response.is_unproven) unproven_rows_.emplace();
  failed_changes_.clear();
  if (batch_.refreshes_until) take_refresh(true);
  if (!refresh_ && begins_refresh(sent_.time_ms)) refresh_ = Refresh{"", batch_records_max};
  for (const RRsetChange& change : batch_.changes)
    for (const std::string& value : change.deletions)
      report({"delete", {change.name, change.type, value}});
  for (const RRsetChange& change : batch_.changes)
    for (const std::string& value : change.additions)
      report({"add", {change.name, change.type, value}});
  awaited_since_ms_ = now.steady_ms;
  if (!zone_) return;
  if (batch_.moves_revision) zone_->for_each_adoption([this](const Row& row) { report(row); });
  if (!ahead_) zone_->accept(batch_);
  ++generation_;
  bookmark_ = sent_;
  bookmark_rdata_ = {to_rdata(sent_)};
  needs_bookmark_ = false;
  if (batch_.records > 0) records_max_ = std::min(2 * records_max_, batch_records_max);
}

// A failed prerequisite usually means that another writer came first, so the zone is transferred
// again. If that explains nothing, a record is the cause. For example, Samba treats a name as used
// if a wildcard covers it.
void ZoneSync::take_failed_prerequisite(const std::string& error, Now now) {
  contradicts_transfer_ = contradicts_transfer_ || repeats_failed_update();
  if (contradicts_transfer_ && zone_ && batch_.records > 0) {
    take_rejected(error, batch_.changes.front().before.empty() ? wildcard_cause : "", now);
    is_probe_due_ = is_probe_due_ || batch_.records == 1;
    return;
  }
  failed_changes_ = batch_.changes;
  failed_bookmark_rdata_ = bookmark_rdata_;
  if (++attempts_ < update_attempts_max) return invalidate();
  fail(error + ", probably because another writer changed the zone first. The update was not "
               "applied, and the next comparison will retry it", now);
}

// Returns whether the last update expected all that the failed one before the transfer did.
bool ZoneSync::repeats_failed_update() const {
  const auto is_repeated = [this](const RRsetChange& failed) {
    return std::ranges::any_of(batch_.changes, [&failed](const RRsetChange& change) {
      return change.name == failed.name && change.type == failed.type &&
             change.before == failed.before;
    });
  };
  return !failed_changes_.empty() && failed_bookmark_rdata_ == bookmark_rdata_ &&
         std::ranges::all_of(failed_changes_, is_repeated);
}

// Handles a rejected update by halving the batch size until the offending record is found. Before
// and after this search, a test update changes only the bookmark. If the server accepts the test
// update, the TSIG key and the zone are fine, and individual records are the cause.
void ZoneSync::take_rejected(const std::string& error, std::string_view cause, Now now) {
  if (batch_.refreshes_until) return take_refresh(false);
  if (batch_.records == 0)
    return fail(error + ". Check the server's log, and check that the key or account may "
                        "update A, AAAA, CNAME, PTR and TXT records in the zone", now);
  needs_bookmark_ = true;
  records_max_ = (batch_.records + 1) / 2;
  is_probe_due_ = !std::exchange(is_probed_, true);
  if (is_probe_due_ || batch_.records > 1) return;
  const RRsetChange& change = batch_.changes.front();
  const std::string reason = error + std::string(cause);
  if (change.deletions.empty())
    return zone_->reject({change.name, change.type, change.additions.front()}, reason);
  zone_->reject({change.name, change.type, base::lower_case(change.deletions.front())},
                fmt::format("the record could not be deleted ({}). Delete it manually", reason));
  // Giving up a record is final, so check at once that the server still accepts other updates.
  is_probe_due_ = true;
}

void ZoneSync::take_served(const std::vector<Record>& records, Now now) {
  const bool is_served = std::ranges::any_of(records, [this](const Record& record) {
    const auto served = record.type == Type::txt ? parse_bookmark(record.value) : std::nullopt;
    // A later time also counts, because another process may have written a newer bookmark.
    return served && served->time_ms >= sent_.time_ms;
  });
  const std::int64_t waited_ms = now.steady_ms - *awaited_since_ms_;
  if (!is_served && waited_ms < served_timeout_ms) {
    due_ms_ = now.steady_ms + std::clamp<std::int64_t>(waited_ms / 4, 1, query_pause_max_ms);
    return;
  }
  awaited_since_ms_.reset();
  if (const auto rows = std::exchange(unproven_rows_, {})) {
    if (!is_served)
      return fail("the DNS server confirmed an update without its own signature, but does not "
                  "serve it. Check the server's log, and check that the account may update TXT "
                  "records in the zone", now);
    for (const Row& row : *rows) report(row);
  }
  if (refresh_ && is_served) refresh_->is_failing = false;
  if (!is_served && was_unserved_)
    return fail(fmt::format("the DNS server accepted two updates, but served neither within {} "
                            "seconds. Check that --dns-server is the primary, and check its log",
                            served_timeout_ms / 1000),
                now);
  // Send the bookmark once more if queries still do not return the update. With inline signing,
  // BIND can delay an update until the next update arrives.
  was_unserved_ = !is_served;
  needs_bookmark_ = needs_bookmark_ || !is_served;
}

// ---- results ----

void ZoneSync::report(const Row& row) {
  if (unproven_rows_) return unproven_rows_->push_back(row);
  if (summary_ && row.action == "add") ++summary_->added;
  if (summary_ && row.action == "delete") ++summary_->deleted;
  if (summary_ && row.action == "adopt") ++summary_->adopted;
  observer_.on_row(scope_.zone(), row);
}

void ZoneSync::report_once(const Row& row) {
  if (!scope_.is_covered(row.record.name) && seen_.is_new(row)) report(row);
}

void ZoneSync::report_dependents(const Plan& plan) {
  if (scope_.is_reverse()) return;
  const auto zone_of = [this](std::string_view name) -> std::optional<const Zone*> {
    const ZoneSync* const home = find_zone_(name);
    if (home == nullptr) return std::nullopt;
    return home->zone_.get();
  };
  for (const Row& row : dependents_.check(*zone_, zone_of, plan, deleted_)) report(row);
}

void ZoneSync::count_conflicts(const Plan& plan) {
  if (!zone_ || is_passing_) return;
  report_dependents(plan);
  status_.conflicts = zone_->conflict_count();
  status_.held_back = zone_->describe_conflicts(described_conflicts_max);
  dependents_.add_to(status_, described_conflicts_max);
}

void ZoneSync::succeed(const Plan& plan, Now now) {
  has_result_ = has_new_success_ = true;
  is_passing_ = is_probed_ = contradicts_transfer_ = false;
  status_ = {scope_.zone(), true, zone_->owned_count(), 0, now.wall_ms};
  count_conflicts(plan);
  if (auto summary = std::exchange(summary_, {})) {
    summary->conflicts = status_.conflicts;
    observer_.on_summary(scope_.zone(), *summary);
  }
  attempts_ = 0;
  records_max_ = batch_records_max;
  backoff_.reset();
  zone_->mark_stale();
  // Other zones may still look up the hosts of a forward zone.
  if (is_finished() && scope_.is_reverse()) zone_.reset();
}

void ZoneSync::fail(const std::string& message, Now now) {
  // Update the counts in the status only if the zone has some. After a failed comparison, the
  // status keeps the earlier counts.
  if (zone_ && zone_->owned_count() + zone_->conflict_count() > 0) {
    status_.records = zone_->owned_count();
    status_.conflicts = zone_->conflict_count();
  }
  invalidate();
  ++generation_;
  awaited_since_ms_.reset();
  unproven_rows_.reset();
  if (refresh_) refresh_->is_failing = true;
  status_.is_in_sync = false;
  has_result_ = true;
  due_ms_ = now.steady_ms + backoff_.next().count();
  observer_.on_error(fmt::format("zone {}: {}", scope_.zone(), message));
}

}  // namespace syncer::dns
