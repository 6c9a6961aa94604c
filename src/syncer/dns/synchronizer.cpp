#include "syncer/dns/synchronizer.hpp"

#include <algorithm>

#include "base/try.hpp"

namespace syncer::dns {
namespace {

// A change stream that ends sooner than this counts as a failed attempt, so that retries slow down.
constexpr std::int64_t healthy_stream_ms = 5000;

}  // namespace

Synchronizer::Synchronizer(Options options, PlanSource& source, Observer observer,
                           std::uint64_t seed)
    : options_(std::move(options)),
      listed_(options_.zones),
      source_(source),
      observer_(std::move(observer)),
      backoff_(comparison_delay_max, seed) {
  const auto find_zone = [this](std::string_view name) {
    const auto index = listed_.innermost_index(name);
    return index ? &zones_[*index] : nullptr;
  };
  for (const std::string& zone : options_.zones)
    zones_.emplace_back(zone, listed_, options_, observer_, deleted_, find_zone, ++seed);
}

std::optional<Task> Synchronizer::next(Now now) {
  if (now.steady_ms >= load_ms_) load_plan(now);
  if (!plan_) return std::nullopt;
  std::optional<Task> task;
  for (std::size_t tried = 0; tried < zones_.size() && !task; ++tried) {
    const std::size_t zone = turn_++ % zones_.size();
    if (auto request = zones_[zone].next(*plan_, now)) task = Task{zone, *std::move(request)};
  }
  check_across_zones();
  if (has_all_results()) {
    past_.reset();
    // Schedule the next comparison only now that all zones have finished. A slow comparison is
    // therefore never interrupted by the next one.
    if (load_ms_ == never && options_.mode == Mode::follow)
      load_ms_ = now.steady_ms + options_.interval_ms;
  }
  return task;
}

void Synchronizer::take(std::size_t zone, Response response, Now now) {
  ZoneSync& sync = zones_.at(zone);
  if (!sync.take(response, now) || !plan_) return check_across_zones();
  // Read the address plan again if the zone's bookmark has a newer revision than plan_. Another
  // process may have written that bookmark, and the bookmark's revision must never decrease.
  const std::uint64_t revision = sync.revision_in(response.records, plan_->vrf()).value_or(0);
  if (revision > plan_->revision()) {
    const auto latest = source_.probe(std::nullopt);
    if (!latest) return fail_plan(latest.error(), now);
    if (*latest >= revision) load_plan(now);
    if (!plan_) return;
  }
  const Past past{[this](std::uint64_t at, bool is_needed) { return past_plan(at, is_needed); },
                  [this](const Host& host) { return ending_of(host); }};
  const auto compared = sync.compare(std::move(response.records), *plan_, past, now);
  if (!compared && compared.error().kind == SourceError::Kind::not_reachable)
    was_unreachable_ = true;
  check_across_zones();
}

// A record can lose its target through a change in another zone.
void Synchronizer::check_across_zones() {
  if (listed_.forward_count() < 2 || !plan_ || !has_all_results()) return;
  bool has_changed = false;
  for (ZoneSync& zone : zones_) has_changed = zone.take_success() || has_changed;
  if (!has_changed) return;
  for (ZoneSync& zone : zones_) zone.count_conflicts(*plan_);
}

std::expected<const Plan*, SourceError> Synchronizer::past_plan(std::uint64_t revision,
                                                                bool is_needed) {
  if (revision == plan_->revision()) return &*plan_;
  if (past_ && past_->revision() == revision) return &*past_;
  if (!is_needed) {
    TRY_VOID(source_.probe(revision));
    return nullptr;
  }
  past_.reset();
  TRY(past_, source_.at(plan_->vrf(), revision));
  if (listed_.forward_count() > 1) past_->index_names();
  return &*past_;
}

std::expected<Ending, SourceError> Synchronizer::ending_of(const Host& host) {
  if (const Allocation* const active = plan_->find(host.allocation))
    return plan_->ending_of(*active);
  auto known = ended_.find(host.allocation);
  if (known == ended_.end()) {
    TRY(auto latest, source_.latest(host.allocation));
    known = ended_.emplace(host.allocation, std::move(latest)).first;
  }
  return known->second ? plan_->ending_of(*known->second) : Ending{.is_lease = host.is_lease};
}

void Synchronizer::report_omissions(const Host& host) {
  for (const Row& row : listed_.omissions_of(host, options_.mode == Mode::dry_run))
    if (seen_.is_new(row)) observer_.on_row("", row);
}

void Synchronizer::apply(const Event& event) {
  if (!plan_) return;
  for (const Allocation& allocation : event.allocations) ended_.erase(allocation.id);
  const auto changes = plan_->apply(event);
  if (!changes) return drop_plan();
  if (changes->empty()) return;
  backoff_.reset();
  for (const HostChange& change : *changes) {
    for (const std::size_t zone : listed_.zones_of(change.host)) zones_[zone].note(change);
    if (!change.ending) report_omissions(change.host);
  }
}

// Discards the plan after the change stream was lost, so that all zones are compared again before
// the next update. The ipam node that serves the new stream may have a different database.
void Synchronizer::lose_stream(const std::string& reason, Now now) {
  if (!plan_) return;
  observer_.on_error("the change stream was lost, so all zones will be compared again: " + reason);
  drop_plan();
  if (now.steady_ms - loaded_ms_ < healthy_stream_ms)
    load_ms_ = now.steady_ms + backoff_.next().count();
  else
    backoff_.reset();
}

void Synchronizer::drop_plan() {
  plan_.reset();
  past_.reset();
  ended_.clear();
  stream_start_.reset();
  load_ms_ = 0;
  for (ZoneSync& zone : zones_) zone.invalidate();
}

void Synchronizer::load_plan(Now now) {
  drop_plan();
  auto plan = source_.current();
  if (!plan) return fail_plan(plan.error(), now);
  plan_ = *std::move(plan);
  // With a single forward zone, one pass over all hosts is cheaper than an index.
  if (listed_.forward_count() > 1) plan_->index_names();
  deleted_.begin_comparison();
  seen_.begin_comparison();
  plan_->for_each_host([this](const Host& host) { report_omissions(host); });
  seen_.end_comparison();
  stream_start_ = plan_->revision();
  loaded_ms_ = now.steady_ms;
  load_ms_ = never;
}

void Synchronizer::fail_plan(const SourceError& error, Now now) {
  drop_plan();
  for (ZoneSync& zone : zones_) zone.mark_out_of_sync();
  was_unreachable_ = error.kind == SourceError::Kind::not_reachable;
  has_given_up_ = options_.mode != Mode::follow;
  load_ms_ = has_given_up_ ? never : now.steady_ms + backoff_.next().count();
  observer_.on_error("cannot read the address plan: " + error.message);
}

std::int64_t Synchronizer::due_ms() const {
  if (!plan_) return load_ms_;
  // If all zones have just finished, next() is due immediately, because it schedules the next
  // comparison.
  if (load_ms_ == never && has_all_results()) return 0;
  std::int64_t due = load_ms_;
  for (const ZoneSync& zone : zones_) due = std::min(due, zone.due_ms());
  return due;
}

bool Synchronizer::has_all_results() const {
  return std::ranges::all_of(zones_, &ZoneSync::has_result);
}

bool Synchronizer::is_finished() const {
  return options_.mode != Mode::follow && (has_given_up_ || has_all_results());
}

std::vector<ZoneStatus> Synchronizer::statuses() const {
  std::vector<ZoneStatus> all;
  all.reserve(zones_.size());
  for (const ZoneSync& zone : zones_) all.push_back(zone.status());
  return all;
}

}  // namespace syncer::dns
