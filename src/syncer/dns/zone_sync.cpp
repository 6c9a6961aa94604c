#include "syncer/dns/zone_sync.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "transfer/export/zone_record.hpp"

namespace syncer::dns {
namespace {

// No message holds this many records, so it limits nothing until a rejection halves it.
constexpr std::size_t batch_records_max = message_bytes_max;
constexpr std::int64_t query_pause_max_ms = 200;

constexpr std::string_view reset_advice =
    "Nothing was written to the zone. Check --server, --vrf and --domain. If they are right, as "
    "after a restore, run the command with --once --reset, which adopts the matching records and "
    "deletes none";

}  // namespace

ZoneSync::ZoneSync(const std::string& zone, const Options& options, const Observer& observer,
                   std::uint64_t seed)
    : options_(options),
      observer_(observer),
      scope_(zone, options.zones),
      status_{zone},
      backoff_(seed) {}

std::int64_t ZoneSync::due_ms() const {
  const bool is_idle = zone_ && !is_passing_ && pending_.empty();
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
  // Without a difference between owned and implied records, the batch only adds.
  if (records_max_ < batch_records_max || !zone_->owns_exactly_implied()) return;
  zone_->accept(batch_);
  ahead_ = zone_->next_batch(records_max_, options_);
}

bool ZoneSync::take(const Response& response, Now now) {
  ASSERT(in_flight_.has_value());
  const Request::Kind kind = *std::exchange(in_flight_, std::nullopt);
  if (response.kind == Response::Kind::ok) {
    if (kind == Request::Kind::update) take_accepted(now);
    if (kind == Request::Kind::query) take_served(response.records, now);
    return kind == Request::Kind::transfer;
  }
  if (std::exchange(ahead_, {}) && kind == Request::Kind::update) zone_->retract(batch_);
  if (response.kind == Response::Kind::rejected && kind == Request::Kind::update) {
    if (zone_) take_rejected(response, now);
  } else if (response.kind == Response::Kind::prerequisite_failed &&
             options_.mode == Mode::once && ++attempts_ < once_attempts_max) {
    invalidate();
  } else {
    fail(response.error, now);
  }
  return false;
}

void ZoneSync::note(const std::vector<HostChange>& changes) {
  if (!zone_) return;
  for (const HostChange& change : changes) {
    auto row = scope_.row_of(change.host);
    if (row && row->action == "add")
      pending_.push_back({std::move(row->record), change.is_added, change.host.is_lease});
    else if (row && change.is_added)
      report_once(*row);
  }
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

std::optional<SourceError> ZoneSync::compare(std::vector<Record> records, const Plan& plan,
                                             const PastPlan& past_plan, Now now) {
  bookmark_name_ = bookmark_name(plan.vrf(), scope_.zone());
  bookmark_rdata_ = bookmarks_in(records, plan.vrf());
  bookmark_ = bookmark_rdata_.size() == 1 ? parse_bookmark(bookmark_rdata_.front()) : std::nullopt;
  zone_ = std::make_unique<Zone>(scope_, std::move(records));
  std::vector<Row> skipped;
  plan.for_each_host([&](const Host& host) {
    auto row = scope_.row_of(host);
    if (row && row->action == "add")
      zone_->imply(row->record, true, host.is_lease);
    else if (row)
      skipped.push_back(*std::move(row));
  });
  if (auto error = find_owned(plan, past_plan)) {
    const bool needs_reset = error->kind == SourceError::Kind::no_such_revision;
    fail(needs_reset ? fmt::format("{}. {}", error->message, reset_advice) : error->message, now);
    return error;
  }
  zone_->review();
  reported_earlier_ = std::exchange(reported_, {});
  for (const Row& row : skipped) report_once(row);
  report_notes();
  reported_earlier_.clear();
  is_passing_ = true;
  records_max_ = batch_records_max;
  is_probed_ = is_probe_due_ = was_unserved_ = false;
  if (options_.mode == Mode::dry_run) preview(plan, now);
  return std::nullopt;
}

std::optional<SourceError> ZoneSync::find_owned(const Plan& plan, const PastPlan& past_plan) {
  const auto unusable = [this](const std::string& why) {
    return SourceError{SourceError::Kind::no_such_revision,
                       fmt::format("the bookmark {} {}", bookmark_name_, why)};
  };
  if (zone_->is_redirected(bookmark_name_))
    return SourceError{SourceError::Kind::failed,
                       fmt::format("a CNAME, DNAME or delegation hides the bookmark {}, so nothing "
                                   "was written. Remove that record", bookmark_name_)};
  needs_bookmark_ = !bookmark_;
  if (bookmark_rdata_.empty()) return std::nullopt;
  if (options_.resets) {
    needs_bookmark_ = !bookmark_ || bookmark_->revision != plan.revision() ||
                      bookmark_->sum != zone_->implied_sum();
    zone_->own_implied();
    return std::nullopt;
  }
  if (!bookmark_) return unusable("is not a single TXT record in a format that this version knows");
  const std::uint64_t revision = bookmark_->revision;
  if (revision > plan.revision())
    return unusable(fmt::format("has revision {}, which this database has not reached", revision));
  // An equal sum proves that the plan implied the same records then as it does now.
  const bool is_unchanged = bookmark_->sum == zone_->implied_sum();
  const auto past = past_plan(revision, !is_unchanged);
  if (!past && past.error().kind != SourceError::Kind::no_such_revision) return past.error();
  if (!past)
    return unusable(fmt::format("has revision {}, whose history was compacted or lost", revision));
  if (is_unchanged) {
    zone_->own_implied();
    return std::nullopt;
  }
  (*past)->for_each_host([this](const Host& host) {
    const auto row = scope_.row_of(host);
    if (row && row->action == "add") zone_->own(row->record, host.is_lease);
  });
  if (bookmark_->sum == zone_->owned_sum()) return std::nullopt;
  return unusable(fmt::format("does not match the address plan at revision {}, so it was written "
                              "for another database or another domain", revision));
}

void ZoneSync::preview(const Plan& plan, Now now) {
  const auto is_in_plan = plan.address_space();
  zone_->preview([&](const Row& row) {
    if (row.action == "unknown") {
      const auto address = row.record.type == Type::ptr ? transfer::pointer_address(row.record.name)
                                                        : ipam::parse_address(row.record.value);
      if (!address || !is_in_plan(*address)) return;
    }
    observer_.on_row(scope_.zone(), row);
  });
  if (check_guard(now)) succeed(now);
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
  std::optional<Batch> prepared = std::exchange(ahead_, {});
  if (!pending_.empty()) prepared.reset();
  for (const Pending& change : std::exchange(pending_, {}))
    zone_->imply(change.record, change.is_added, change.is_lease);
  zone_->review();
  report_notes();
  if (!check_guard(now)) return std::nullopt;
  if (!needs_bookmark_ && !zone_->has_changes() && zone_->owns_exactly_implied() &&
      now.wall_ms - bookmark_->time_ms < bookmark_age_max_ms) {
    succeed(now);
    return std::nullopt;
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

void ZoneSync::take_accepted(Now now) {
  for (const RRsetChange& change : batch_.changes)
    for (const std::string& value : change.deletions)
      observer_.on_row(scope_.zone(), {"delete", {change.name, change.type, value}});
  for (const RRsetChange& change : batch_.changes)
    for (const std::string& value : change.additions)
      observer_.on_row(scope_.zone(), {"add", {change.name, change.type, value}});
  awaited_since_ms_ = now.steady_ms;
  if (!zone_) return;
  if (!ahead_) zone_->accept(batch_);
  bookmark_ = sent_;
  bookmark_rdata_ = {to_rdata(sent_)};
  needs_bookmark_ = false;
  if (batch_.records > 0) records_max_ = std::min(2 * records_max_, batch_records_max);
}

// The bookmark alone is sent before and after a series of rejections. If the server accepts it, the
// rejections are about single records and not about the key or the zone.
void ZoneSync::take_rejected(const Response& response, Now now) {
  if (batch_.records == 0)
    return fail(response.error + ". Check the server's log, and check that the key may update A, "
                                 "AAAA, PTR and TXT records in the zone", now);
  needs_bookmark_ = true;
  records_max_ = (batch_.records + 1) / 2;
  is_probe_due_ = !std::exchange(is_probed_, true);
  if (is_probe_due_ || batch_.records > 1) return;
  const RRsetChange& change = batch_.changes.front();
  if (change.deletions.empty())
    return zone_->reject({change.name, change.type, change.additions.front()}, response.error);
  fail(fmt::format("cannot delete {} {} {}: {}. Check the server's log, or delete the record "
                   "manually", change.name, type_name(change.type), change.deletions.front(),
                   response.error),
       now);
}

void ZoneSync::take_served(const std::vector<Record>& records, Now now) {
  const bool is_served = std::ranges::any_of(records, [this](const Record& record) {
    const auto served = record.type == Type::txt ? parse_bookmark(record.value) : std::nullopt;
    return served && served->time_ms >= sent_.time_ms;  // Another process may have followed.
  });
  const std::int64_t waited_ms = now.steady_ms - *awaited_since_ms_;
  if (!is_served && waited_ms < served_timeout_ms) {
    due_ms_ = now.steady_ms + std::clamp<std::int64_t>(waited_ms / 4, 1, query_pause_max_ms);
    return;
  }
  awaited_since_ms_.reset();
  if (!is_served && was_unserved_)
    return fail(fmt::format("the DNS server accepted two updates, but served neither within {} "
                            "seconds. Check that --dns-server is the primary, and check its log",
                            served_timeout_ms / 1000),
                now);
  // With inline signing, BIND can hold an update back until the next one arrives.
  was_unserved_ = !is_served;
  needs_bookmark_ = needs_bookmark_ || !is_served;
}

// ---- results ----

void ZoneSync::report_once(const Row& row) {
  if (scope_.is_covered(row.record.name)) return;
  const std::string key = fmt::format("{} {} {}", row.action, row.record.name, row.record.value);
  if (reported_.insert(key).second && !reported_earlier_.contains(key))
    observer_.on_row(scope_.zone(), row);
}

void ZoneSync::report_notes() {
  for (const Row& row : zone_->take_notes()) report_once(row);
}

void ZoneSync::succeed(Now now) {
  status_ = {scope_.zone(), true, zone_->owned_count(), zone_->conflict_count(), now.wall_ms};
  has_result_ = true;
  is_passing_ = is_probed_ = false;
  records_max_ = batch_records_max;
  backoff_.reset();
  zone_->mark_stale();
  if (is_finished()) zone_.reset();
}

void ZoneSync::fail(const std::string& message, Now now) {
  // A failed comparison has counted nothing, so the earlier figures stay.
  if (zone_ && zone_->owned_count() + zone_->conflict_count() > 0) {
    status_.records = zone_->owned_count();
    status_.conflicts = zone_->conflict_count();
  }
  invalidate();
  awaited_since_ms_.reset();
  status_.is_in_sync = false;
  has_result_ = true;
  due_ms_ = now.steady_ms + backoff_.next_ms();
  observer_.on_error(fmt::format("zone {}: {}", scope_.zone(), message));
}

}  // namespace syncer::dns
