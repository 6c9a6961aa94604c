#include "api/history/history_feed.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "api/core/json_writer.hpp"
#include "api/core/problems.hpp"
#include "api/query/pages.hpp"
#include "base/text.hpp"
#include "ipam/gap.hpp"

namespace api {
namespace {

constexpr std::size_t feed_hash_digits = 8;

// Identifies the last audit entry that a client has read or skipped. At the start of the log, the
// id is 0.
struct FeedPosition {
  // The revision of the entry. It is 0 if the position came from the event ID of a gap_begin entry.
  ipam::Revision revision;
  ipam::AuditId id;
  // The first digits of the entry's hash. This is empty if the position came from an event ID.
  std::string hash;

  // Returns the position of `entry`, which is an audit entry or an ipam::AuditCut. An AuditCut
  // describes the last entry that retention has deleted.
  static FeedPosition of(const auto& entry) {
    return {entry.revision, entry.id, base::to_hex(entry.hash).substr(0, feed_hash_digits)};
  }
  static std::optional<FeedPosition> parse(std::string_view text) {
    const std::vector<std::string_view> parts = base::split(text, "-");
    if (parts.size() < 4 || parts.size() > 5 || parts[0] != "rev" || parts[2] != "audit")
      return std::nullopt;
    const auto revision = parse_whole_number(parts[1]), id = parse_whole_number(parts[3]);
    if (!revision || !id || std::max(*revision, *id) >= ipam::number_max) return std::nullopt;
    const std::string_view hash = parts.size() == 5 ? parts[4] : "";
    if (parts.size() == 5 && (hash.size() != feed_hash_digits ||
                              hash.find_first_not_of("0123456789abcdef") != std::string_view::npos))
      return std::nullopt;
    return FeedPosition{ipam::Revision(*revision), ipam::AuditId(*id), std::string(hash)};
  }

  std::string text() const {
    return fmt::format("rev-{}-audit-{}{}{}", revision.value(), id.value(), hash.empty() ? "" : "-",
                       hash);
  }
  // Returns true if this position from a client refers to the same audit entry as `stored`.
  bool names(const FeedPosition& stored) const {
    return id == stored.id && revision == stored.revision && (hash.empty() || hash == stored.hash);
  }
};

http::Response events_lost(const ipam::AuditCut& cut) {
  return problem(Problem::events_lost,
                 fmt::format("events were lost, because --audit-retention has deleted the audit "
                             "log up to {}, which is after this cursor. Start again without a "
                             "cursor, and read the current state to catch up",
                             ipam::to_rfc3339(cut.time)));
}

class HistoryFeed {
 public:
  HistoryFeed(HistoryRequest wanted, std::optional<FeedPosition> cursor, bool starts_now,
              Consistency consistency)
      : wanted_(std::move(wanted)),
        cursor_(std::move(cursor)),
        starts_now_(starts_now),
        consistency_(consistency) {}

  Task<http::Response> read(Steps& steps) {
    if (auto resolved = co_await resolve_filter(steps, wanted_.filter); !resolved)
      co_return resolved.error();
    const ipam::Revision revision = steps.view().applied;
    end_ = ipam::AuditId(steps.state().counters().next_audit);
    position_ = FeedPosition::of(steps.state().counters().audit_cut);
    if (cursor_ && consistency_ == Consistency::stale && cursor_->revision > revision) {
      // The cursor came from a node that is further ahead, so this node has no newer entries.
      position_ = *cursor_;
      co_return page(revision, "[]", false);
    }
    if (cursor_) co_await go_to_cursor(steps);
    if (!refusal_) co_await skip_unwanted_start(steps);
    for (std::uint64_t examined = 0; examined < history_examined_max && can_go_on();
         examined += list_objects_max)
      co_await examine(steps);
    if (refusal_ && items_.empty()) co_return *std::move(refusal_);
    auto rendering = render_history(steps, wanted_, std::move(items_));
    std::string body = co_await rendering;
    co_return page(revision, std::move(body), position_.id + 1 < end_);
  }

 private:
  bool can_go_on() const {
    return !refusal_ && items_.size() < wanted_.limit && position_.id + 1 < end_;
  }

  // Reads the newest entry that is older than `before`. If `revision` is given, the entry must
  // belong to that revision.
  static Task<std::optional<ipam::AuditEntry>> last_entry(
      Steps& steps, ipam::AuditId before, std::optional<ipam::Revision> revision) {
    const ipam::AuditQuery query{.limit = 1, .before = before, .revision = revision};
    auto entries = co_await steps.ask<std::vector<ipam::AuditEntry>>(query);
    if (entries.empty()) co_return std::nullopt;
    co_return std::move(entries.front());
  }

  Task<> go_to_cursor(Steps& steps) {
    const FeedPosition cursor = cursor_.value();
    const auto entry = co_await last_entry(steps, cursor.id + 1, std::nullopt);
    const ipam::AuditCut cut = steps.state().counters().audit_cut;
    position_ = entry ? FeedPosition::of(*entry) : FeedPosition::of(cut);
    if (cursor.names(position_) || (entry && cursor.text() == event_id_of(*entry))) co_return;
    const ipam::RevisionQuery query{cursor.revision};
    const auto known = co_await steps.ask<ipam::KnownRevision>(query);
    // The cursor's entry was lost when a backup was restored. The feed continues after the
    // gap_begin entry, so the client receives gap_end next.
    if (known.is_in_gap) {
      const auto begin = co_await find_gap_begin(steps, cursor.revision);
      if (begin && begin->id <= cursor.id) {
        position_ = *begin;
        co_return;
      }
    }
    if (cursor.id < cut.id || (cursor.revision && cursor.revision < cut.revision))
      refusal_ = events_lost(cut);
    else
      refusal_ = problem(
          Problem::cursor_mismatch,
          fmt::format("the cursor {} names no event of this database. It comes from another "
                      "database, or from data that was replaced without `ipam restore`. Start "
                      "again without a cursor",
                      cursor.text()));
  }

  // Finds the gap_begin entry of the gap that contains the revision `inside`. A restore skips
  // revisions but not audit ids, so the ids do not show where the gap is. The function therefore
  // searches the few entries whose resource is "database".
  static Task<std::optional<FeedPosition>> find_gap_begin(Steps& steps, ipam::Revision inside) {
    ipam::AuditQuery query{.limit = list_objects_max,
                           .resource = "database",
                           .action = std::string(ipam::gap_begin_action)};
    while (true) {
      const auto entries = co_await steps.ask<std::vector<ipam::AuditEntry>>(query);
      for (const ipam::AuditEntry& entry : entries)
        if (entry.revision <= inside) co_return FeedPosition::of(entry);
      if (entries.size() < query.limit) break;
      query.before = entries.back().id;
    }
    // The gap_begin entry may be the last entry that retention has deleted, which no query returns.
    const ipam::AuditCut& cut = steps.state().counters().audit_cut;
    if (cut.revision > inside) co_return std::nullopt;
    co_return FeedPosition::of(cut);
  }

  // Moves the position past the entries that come before the request's `since` or `revision`.
  Task<> skip_unwanted_start(Steps& steps) {
    ipam::AuditId first = starts_now_ && !cursor_ ? end_ : ipam::AuditId();
    if (wanted_.since) first = co_await find_entry_since(steps, *wanted_.since);
    if (const auto revision = wanted_.filter.revision) {
      const ipam::AuditQuery query{.limit = 1, .revision = revision, .is_oldest_first = true};
      const auto entries = co_await steps.ask<std::vector<ipam::AuditEntry>>(query);
      first = std::max(first, entries.empty() ? end_ : entries.front().id);
    }
    first = std::min(first, end_);
    if (first <= position_.id + 1) co_return;
    const auto skipped = co_await last_entry(steps, first, std::nullopt);
    if (skipped) position_ = FeedPosition::of(*skipped);
  }

  // Reads the next entries and filters them here instead of in state.db, because the position must
  // also advance past the entries that do not match.
  Task<> examine(Steps& steps) {
    const ipam::AuditCut cut = steps.state().counters().audit_cut;
    if (position_.id < cut.id && !cursor_ && items_.empty()) position_ = FeedPosition::of(cut);
    if (position_.id < cut.id) {
      refusal_ = events_lost(cut);
      co_return;
    }
    ipam::AuditQuery query = wanted_.query(list_objects_max);
    query.from = position_.id + 1;
    query.before = end_;
    query.is_oldest_first = true;
    auto audit = co_await steps.ask<std::vector<ipam::AuditEntry>>(query);
    auto reading = read_for_filter(steps, wanted_, std::move(audit));
    std::vector<HistoryEntry> entries = co_await reading;
    const HistoryFilter& filter = wanted_.filter;
    for (HistoryEntry& entry : entries) {
      if (filter.revision && entry.audit.revision > *filter.revision) end_ = entry.audit.id;
      if (!can_go_on()) break;
      const bool may_match = filter.may_match(entry);
      if (may_match && filter.needs_versions(entry) && !entry.is_known) {
        co_await refuse_expired(steps, entry.audit);
        break;
      }
      const FeedPosition passed = FeedPosition::of(entry.audit);
      if (entry.audit.action == ipam::gap_end_action || (may_match && filter.matches(entry))) {
        if (!start_) start_ = position_;
        items_.push_back({std::move(entry), passed.text()});
      }
      position_ = passed;
    }
  }

  Task<> refuse_expired(Steps& steps, const ipam::AuditEntry& entry) {
    const ipam::RevisionQuery query{entry.revision};
    const auto known = co_await steps.ask<ipam::KnownRevision>(query);
    const auto last = co_await last_entry(steps, end_, std::max(known.oldest, entry.revision));
    const std::string last_id = event_id_of(last ? *last : entry);
    refusal_ = problem_with_members(
        Problem::history_expired,
        fmt::format("the filters and the caller's VRFs cannot be applied to the event {}, because "
                    "--history-retention has deleted the versions of its object. To skip the "
                    "expired events, continue after the event {}",
                    event_id_of(entry), last_id),
        [&last_id](JsonWriter& json) { json.text("last_expired_event", last_id); });
  }

  http::Response page(ipam::Revision revision, std::string body, bool has_more) const {
    http::Response response = list_head(revision);
    response.body = std::move(body);
    response.headers.push_back(next_page_link(wanted_.request, position_.text()));
    response.headers.push_back({"X-Ipam-More", has_more ? "true" : "false"});
    if (start_) response.headers.push_back({"X-Ipam-Start", start_->text()});
    return response;
  }

  HistoryRequest wanted_;
  const std::optional<FeedPosition> cursor_;
  const bool starts_now_;
  const Consistency consistency_;
  FeedPosition position_;
  std::optional<FeedPosition> start_;  // This is the position just before the first item.
  // This page reads only audit entries with ids below this one. Later entries are left to a later
  // request.
  ipam::AuditId end_;
  std::vector<HistoryItem> items_;
  // An error that occurred while reading. It is sent only if the page has no items. Otherwise the
  // items are sent, and the next request gets the same error.
  std::optional<http::Response> refusal_;
};

}  // namespace

Body follow_history(const Call& call, HistoryRequest wanted, bool starts_now) {
  std::optional<FeedPosition> cursor;
  if (const std::string* const text = call.query.find("cursor")) {
    cursor = FeedPosition::parse(*text);
    if (!cursor) return Answer{invalid_cursor(*text)};
  }
  const auto feed = std::make_shared<HistoryFeed>(std::move(wanted), std::move(cursor), starts_now,
                                                  call.consistency);
  return Run{call.consistency, [feed](Steps& steps) { return feed->read(steps); }};
}

}  // namespace api
