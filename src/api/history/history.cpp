// GET /history: the audit entries with the old and new values of their objects. This file reads the
// newest entries first, and history_feed.cpp reads the oldest ones first.
#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <iterator>
#include <map>
#include <memory>

#include "api/core/audit_actions.hpp"
#include "api/core/problems.hpp"
#include "api/core/route_table.hpp"
#include "api/core/warnings.hpp"
#include "api/history/history_feed.hpp"
#include "api/history/history_items.hpp"
#include "api/history/host_links.hpp"
#include "api/query/pages.hpp"
#include "ipam/model/addresses/observation.hpp"
#include "ipam/model/records/audit_actions.hpp"
#include "ipam/model/released_text.hpp"

namespace api {
namespace {

constexpr std::uint64_t history_page_default = 100;
constexpr std::uint64_t history_page_max = 1000;
// An entry costs ten times as much to count if the filter needs the versions of its object. A page
// of writes ends after this many such entries, but not before it fills a short list.
constexpr std::uint64_t history_compared_max = 2000;
constexpr std::size_t history_writes_min = 10;

std::vector<ipam::AuditCondition> indexed_conditions(const HistoryFilter& filter) {
  using enum ipam::AuditField;
  std::vector<ipam::AuditCondition> conditions;
  if (filter.actor) conditions.push_back({actor, {*filter.actor}});
  if (!filter.actions.empty()) conditions.push_back({action, filter.actions});
  for (const Condition& label : filter.labels.conditions()) {
    ASSERT(label.comparison == Comparison::equal && !label.is_negated);
    std::vector<std::string> names;
    names.reserve(label.any_of.size());
    for (const FilterValue& value : label.any_of) names.push_back(std::get<std::string>(value));
    // The index cannot be used to search for an empty name, because it omits the entries that have
    // no site or tenant.
    if (std::ranges::none_of(names, &std::string::empty))
      conditions.push_back({label.key == ipam::site_key ? site : tenant, std::move(names)});
  }
  return conditions;
}

// Turns a search for an address into one for the changes of the networks around it. The index finds
// those for any prefix but a single address, so other queries need no second search.
std::optional<ipam::AuditQuery> enclosing_search(ipam::AuditQuery query) {
  if (!query.places || !query.places->prefix) return std::nullopt;
  ipam::Prefix& prefix = *query.places->prefix;
  if (prefix.base != prefix.last()) return std::nullopt;
  --prefix.length;
  prefix.base.value &= prefix.mask();
  ipam::AuditCondition changes{ipam::AuditField::action};
  for (const std::string_view action : ipam::audit_actions)
    if (is_network_change(action)) changes.any_of.emplace_back(action);
  query.places->conditions.push_back(std::move(changes));
  return query;
}

// Turns a search of one VRF into one for the changes that lie in none.
std::optional<ipam::AuditQuery> shared_search(ipam::AuditQuery query) {
  if (!query.places || query.places->vrfs.empty() || query.places->prefix || query.places->network)
    return std::nullopt;
  query.places->vrfs.clear();
  ipam::AuditCondition changes{ipam::AuditField::action};
  for (const std::string_view action : ipam::audit_actions) {
    const bool is_of_hosts = action.starts_with("ip_") || action.starts_with("allocation") ||
                             action.starts_with("reservation_") || action == ipam::restored_action;
    const bool is_alert = is_threshold_action(action) || ipam::is_discovery_action(action);
    if (!is_of_hosts && !is_alert && !is_network_change(action))
      changes.any_of.emplace_back(action);
  }
  query.places->conditions.push_back(std::move(changes));
  return query;
}

std::optional<ipam::AuditQuery> second_search(const HistoryFilter& filter,
                                              const ipam::AuditQuery& first) {
  if (filter.with_enclosing) return enclosing_search(first);
  if (filter.with_shared && !filter.caller.is_limited()) return shared_search(first);
  return std::nullopt;
}

// Returns an id that is above those of all entries whose versions have expired.
Task<ipam::AuditId> find_end_of_expired(Steps& steps) {
  const ipam::RevisionQuery present{steps.view().applied};
  const auto history = co_await steps.ask<ipam::KnownRevision>(present);
  if (!history.oldest) co_return ipam::AuditId();
  const ipam::RevisionQuery expired{history.oldest};
  const auto last = co_await steps.ask<ipam::KnownRevision>(expired);
  co_return co_await find_entry_since(steps, last.time + 1);
}

// A write is undone if its latest undo is not itself undone. Only the newest undos are examined.
Task<> mark_undone_writes(Steps& steps, std::vector<HistoryItem>& items) {
  if (items.empty()) co_return;
  const auto resource_of = [](ipam::Revision write) {
    return fmt::format("revision-{}", write.value());
  };
  ipam::AuditPlacesQuery undos;
  undos.conditions.push_back({ipam::AuditField::action, {std::string(ipam::undone_action)}});
  ipam::AuditQuery query{.limit = list_objects_max, .from = items.back().entry.audit.id};
  query.places = std::move(undos);
  std::map<std::string, bool> is_undone;
  for (std::uint64_t examined = 0; examined < history_examined_max; examined += query.limit) {
    const auto entries = co_await steps.ask<std::vector<ipam::AuditEntry>>(query);
    if (entries.empty()) break;
    for (const ipam::AuditEntry& entry : entries)
      if (entry.action == ipam::undone_action)
        is_undone.try_emplace(entry.resource, !is_undone[resource_of(entry.revision)]);
    query.before = entries.back().id;
  }
  for (HistoryItem& item : items)
    item.is_undone = is_undone[resource_of(item.entry.audit.revision)];
}

// Merges the results of two searches, newest first. A search may have more entries after its last
// one, so the result ends where the first of them has stopped.
std::vector<ipam::AuditEntry> merge_searches(const std::vector<ipam::AuditEntry>& one,
                                             const std::vector<ipam::AuditEntry>& other) {
  if (one.empty() || other.empty()) return one.empty() ? other : one;
  std::vector<ipam::AuditEntry> merged;
  std::ranges::set_union(one, other, std::back_inserter(merged), std::greater<>(),
                         &ipam::AuditEntry::id, &ipam::AuditEntry::id);
  const ipam::AuditId last = std::max(one.back().id, other.back().id);
  while (merged.size() > list_objects_max || merged.back().id < last) merged.pop_back();
  return merged;
}

class HistoryPage {
 public:
  HistoryPage(HistoryRequest wanted, bool is_by_write, std::optional<ipam::TimeMs> until)
      : wanted_(std::move(wanted)), is_by_write_(is_by_write), until_(until) {}

  // Reads the page of the entries that are older than `before`.
  Task<http::Response> read(Steps& steps, ipam::AuditId before) {
    HistoryFilter& filter = wanted_.filter;
    if (auto resolved = co_await resolve_filter(steps, filter); !resolved)
      co_return resolved.error();
    http::Response response = list_head(steps.view().applied);
    const ipam::Counters counters = steps.state().counters();
    ipam::AuditId oldest = counters.audit_cut.id + 1;
    if (wanted_.since) oldest = co_await find_entry_since(steps, *wanted_.since);
    before = std::min(before, ipam::AuditId(counters.next_audit));
    if (until_) {
      const ipam::AuditId first_later = co_await find_entry_since(steps, *until_);
      before = std::min(before, first_later);
    }
    if (filter.is_of_network() && filter.object->number >= counters.next_network) before = oldest;
    ipam::AuditId expired_end;
    if (keeps_expired()) expired_end = co_await find_end_of_expired(steps);
    // The first query usually fills the page, and one more entry shows that another page follows.
    for (std::uint64_t count = std::min<std::uint64_t>(wanted_.limit + 1, list_objects_max);
         before > oldest; count = list_objects_max) {
      ipam::AuditQuery query = entries_query(steps.state(), oldest, before, count);
      // The index has forgotten the VRFs of expired changes.
      if (before > expired_end)
        query.from = std::max(oldest, expired_end);
      else if (query.places.value().conditions.empty())
        query.places.reset();
      else
        query.places->vrfs.clear();
      auto audit = co_await ask_for_entries(steps, query);
      const auto second = second_search(filter, query);
      if (second) {
        const auto others = co_await steps.ask<std::vector<ipam::AuditEntry>>(*second);
        audit = merge_searches(audit, others);
      }
      const bool is_exhausted = query.is_search() ? audit.empty() : audit.size() < query.limit;
      before = is_exhausted ? query.from : audit.back().id;
      auto reading = read_for_filter(steps, wanted_, std::move(audit));
      std::vector<HistoryEntry> entries = co_await reading;
      if (!add_matching(entries)) break;
    }
    if (has_more_)
      response.headers.push_back(
          next_page_link(wanted_.request, ipam::to_string(items_.back().entry.audit.id)));
    if (filter.host.size() == host_allocations_max)
      add_warning(response, "LONG_HISTORY",
                  fmt::format("Only {} allocations of this host are listed. For the others, read "
                              "the history of the oldest or newest one.",
                              host_allocations_max));
    co_await warn_of_expired_changes(steps, oldest, response);
    if (is_by_write_) co_await mark_undone_writes(steps, items_);
    auto rendering = render_history(steps, wanted_, std::move(items_));
    response.body = co_await rendering;
    co_return response;
  }

 private:
  bool keeps_expired() const {
    const HistoryFilter& filter = wanted_.filter;
    return filter.with_shared && !filter.caller.is_limited() && !filter.object && !filter.prefix &&
           filter.labels.is_empty();
  }

  // The index finds the entries of one resource, so a host needs a query for each allocation.
  Task<std::vector<ipam::AuditEntry>> ask_for_entries(Steps& steps, ipam::AuditQuery query) const {
    using Entries = std::vector<ipam::AuditEntry>;
    if (!wanted_.filter.is_of_host) co_return co_await steps.ask<Entries>(query);
    Entries newest;
    for (const ipam::AllocationId id : wanted_.filter.host) {
      query.resource = to_string(id);
      Entries own = co_await steps.ask<Entries>(query);
      std::ranges::move(own, std::back_inserter(newest));
      std::ranges::sort(newest, std::greater<>(), &ipam::AuditEntry::id);
      if (newest.size() > query.limit) newest.resize(query.limit);
    }
    co_return newest;
  }

  // The indexes forget the places of expired versions, so nothing shows which entries would match.
  Task<> warn_of_expired_changes(Steps& steps, ipam::AuditId oldest, http::Response& response) {
    const HistoryFilter& filter = wanted_.filter;
    if (has_more_ || !filter.depends_on_place() || keeps_expired()) co_return;
    const ipam::RevisionQuery present{steps.view().applied};
    const auto history = co_await steps.ask<ipam::KnownRevision>(present);
    const ipam::Revision last = history.oldest;
    if (!last || filter.revision > last || object_created_in_ > last) co_return;
    const ipam::AuditQuery query{.limit = 1, .from = oldest, .is_oldest_first = true};
    const auto first = co_await steps.ask<std::vector<ipam::AuditEntry>>(query);
    if (first.empty() || first.front().revision > last) co_return;
    const bool is_limited = filter.caller.is_limited();
    const ipam::RevisionQuery expired{last};
    const auto known = co_await steps.ask<ipam::KnownRevision>(expired);
    const std::string day = ipam::date_text(ipam::day_of(known.time));
    add_warning(response, "HISTORY_EXPIRED",
                fmt::format("Older changes may be missing, because the history up to {0} has "
                            "expired. `ipam history --until {0}` lists their audit entries{1}.",
                            day, is_limited ? " for somebody who may read all VRFs" : ""));
  }

  std::optional<ipam::AuditPlacesQuery> places(const ipam::StateMachine& state) const {
    const HistoryFilter& filter = wanted_.filter;
    ipam::AuditPlacesQuery places{.prefix = filter.prefix};
    if (filter.prefix && filter.prefix->base == filter.prefix->last())
      for (const ipam::Allocation& holder : state.allocations_holding(filter.prefix->base))
        places.held_by.push_back(holder.id);
    if (filter.object) places.network = ipam::NetworkId(filter.object->number);
    places.vrfs = filter.vrf ? std::vector{filter.vrf} : filter.caller.vrfs;
    places.conditions = indexed_conditions(filter);
    if (!places.prefix && !places.network && places.vrfs.empty() && places.conditions.empty())
      return std::nullopt;
    return places;
  }

  ipam::AuditQuery entries_query(const ipam::StateMachine& state, ipam::AuditId oldest,
                                 ipam::AuditId before, std::uint64_t count) const {
    const HistoryFilter& filter = wanted_.filter;
    ipam::AuditQuery query = wanted_.query(count);
    query.before = before;
    query.from = oldest;
    query.revision = filter.revision;
    if (filter.object && !filter.is_of_network()) query.resource = to_string(*filter.object);
    if (!query.resource) {
      query.message_texts = filter.message_texts;
      query.places = places(state);
      return query;
    }
    query.actor = filter.actor;
    if (filter.actions.size() == 1) query.action = filter.actions.front();
    return query;
  }

  // Adds the entries that match the filter. Returns false if the page is complete.
  bool add_matching(std::vector<HistoryEntry>& entries) {
    const HistoryFilter& filter = wanted_.filter;
    for (HistoryEntry& entry : entries) {
      // The search ends at the entry that created the network, because no older entry can concern
      // that network.
      const bool is_last = entry.id == filter.object && entry.audit.action == "network_created";
      const bool is_match = filter.may_match(entry) && filter.matches(entry);
      if (is_last && is_match) object_created_in_ = entry.audit.revision;
      if (is_match && !add_in_vrf(std::move(entry))) return false;
      if (is_last) return false;
    }
    return true;
  }

  // The entry that marks an undo lies in no VRF, but it belongs to the changes that precede it.
  bool add_in_vrf(HistoryEntry entry) {
    if (wanted_.filter.with_shared && entry.audit.action == ipam::undone_action) {
      undo_mark_ = std::move(entry);
      return true;
    }
    std::optional<HistoryEntry> mark = std::exchange(undo_mark_, std::nullopt);
    if (mark && mark->audit.revision == entry.audit.revision && !add(*std::move(mark)))
      return false;
    return add(std::move(entry));
  }

  // Adds an entry to the page. Returns false if the entry belongs on the next page. With
  // group=write, each item shows the oldest entry of its write, because the later entries are often
  // side effects.
  bool add(HistoryEntry entry) {
    if (!is_by_write_ || items_.empty() ||
        items_.back().entry.audit.revision != entry.audit.revision) {
      has_more_ = items_.size() == wanted_.limit || counted_ >= history_examined_max ||
                  (compared_ >= history_compared_max && items_.size() >= history_writes_min);
      if (has_more_) return false;
      items_.emplace_back();
    }
    ++counted_;
    if (entry.has_versions) ++compared_;
    if (is_by_write_) ++items_.back().counts[entry.audit.action];
    if (is_by_write_ && entry.audit.action == "ip_released" && ipam::successor_id(entry.audit))
      ++items_.back().moves;
    items_.back().entry = std::move(entry);
    return true;
  }

  HistoryRequest wanted_;
  const bool is_by_write_;
  const std::optional<ipam::TimeMs> until_;
  bool has_more_ = false;
  std::uint64_t counted_ = 0;
  std::uint64_t compared_ = 0;
  ipam::Revision object_created_in_;  // This is set if the search has reached a network's creation.
  std::optional<HistoryEntry> undo_mark_;
  std::vector<HistoryItem> items_;
};

// Reads a parameter with two allowed values. Returns true for `other`, and false for `usual`, which
// is the default.
std::expected<bool, http::Response> is_chosen(const Query& query, std::string_view name,
                                              std::string_view usual, std::string_view other) {
  const std::string* const value = query.find(name);
  if (value == nullptr || *value == usual || *value == other)
    return value != nullptr && *value == other;
  return std::unexpected(invalid_parameter(
      fmt::format("{} must be {} or {}, not {}", name, usual, other, quoted(*value))));
}

Body list_history(const Call& call) {
  const Query& query = call.query;
  const auto limit = query.whole_number("limit", history_page_max, history_page_default);
  if (!limit) return Answer{limit.error()};
  auto filter = HistoryFilter::read(query, call.caller);
  if (!filter) return Answer{filter.error()};
  const auto with_objects = query.boolean("objects");
  if (!with_objects) return Answer{with_objects.error()};
  const auto is_oldest_first = is_chosen(query, "order", "newest", "oldest");
  if (!is_oldest_first) return Answer{is_oldest_first.error()};
  const auto is_by_write = is_chosen(query, "group", "entry", "write");
  if (!is_by_write) return Answer{is_by_write.error()};
  if (*is_oldest_first && *is_by_write)
    return Answer{invalid_parameter("group=write cannot be combined with order=oldest")};
  const auto until = query.moment("until");
  if (!until) return Answer{until.error()};
  if (*is_oldest_first && *until)
    return Answer{invalid_parameter("until cannot be combined with order=oldest")};
  if (*is_oldest_first && filter->with_shared)
    return Answer{invalid_parameter("shared cannot be combined with order=oldest")};
  HistoryRequest wanted{*std::move(filter), *limit, {}, *with_objects, call.request};
  const bool starts_now = *is_oldest_first && query.text("since") == "now";
  if (!starts_now) {
    const auto since = query.moment("since");
    if (!since) return Answer{since.error()};
    wanted.since = *since;
  }
  if (*is_oldest_first) return follow_history(call, std::move(wanted), starts_now);
  ipam::AuditId before(ipam::number_max);
  if (const std::string* cursor = query.find("cursor")) {
    const auto id = ipam::parse_audit_id(*cursor);
    if (!id) return Answer{invalid_cursor(*cursor)};
    before = *id;
  }
  const auto page = std::make_shared<HistoryPage>(std::move(wanted), *is_by_write, *until);
  return Run{call.consistency, [page, before](Steps& steps) { return page->read(steps, before); }};
}

}  // namespace

Routes history_routes() {
  using enum Problem;
  return {
      {.method = http::Method::get,
       .pattern = "/history",
       .handler = list_history,
       .access = for_viewers,
       .traits = Trait::reads_data,
       .parameters = {"limit",    "cursor",  "resource", "ip",        "within", "vrf",   "actor",
                      "revision", "order",   "since",    "until",     "action", "site",  "tenant",
                      "q",        "objects", "group",    "enclosing", "host",   "shared"},
       .filters = {"action", "site", "tenant"},
       .group = "changes",
       .summary = "List changes with their old and new values",
       .returns = "[]HistoryItem",
       .problems = {invalid_parameter, invalid_cidr, vrf_not_found, events_lost, cursor_mismatch,
                    history_expired}},
  };
}

}  // namespace api
