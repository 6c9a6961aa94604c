// The audit log: filters and pages, and the check that it is whole.
#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/filter/matching.hpp"
#include "api/query/pages.hpp"

namespace api {

namespace {

constexpr std::uint64_t audit_limit_default = 100;
constexpr std::uint64_t audit_limit_max = 10000;  // some 4 MB of answer
// Room that an entry takes, so that a long list is not copied while it grows.
constexpr std::size_t entry_bytes_typical = 320;

// A page, asked for piece by piece from the newest entry on: older ones never change meanwhile.
class AuditPage {
 public:
  AuditPage(ipam::AuditQuery query, std::uint64_t limit, const Call& call)
      : query_(std::move(query)),
        limit_(limit),
        request_(call.request),
        resources_(call.query.all("resource")),
        actors_(call.query.all("actor")),
        actions_(call.query.all("action")) {
    if (resources_.size() != 1 && (!actors_.empty() || !actions_.empty())) {
      std::vector<ipam::AuditCondition>& conditions = query_.places.emplace().conditions;
      if (!actors_.empty()) conditions.push_back({ipam::AuditField::actor, actors_});
      if (!actions_.empty()) conditions.push_back({ipam::AuditField::action, actions_});
      return;
    }
    // state.db looks for one value of each; among several, render() chooses.
    if (resources_.size() == 1) query_.resource = resources_.front();
    if (actors_.size() == 1) query_.actor = actors_.front();
    if (actions_.size() == 1) query_.action = actions_.front();
  }

  void look(const ipam::StateMachine& state, ipam::HistoryQuery& query) {
    if (state.counters().audit_cut.id >= oldest_) oldest_ = state.counters().audit_cut.id + 1;
    // One entry more than the page has tells that there is another page.
    query_.limit = limit_ + 1 - found_.size();
    if (resources_.size() > 1 || actors_.size() > 1 || actions_.size() > 1 || has_had_others_)
      query_.limit = list_visits_max;
    if (!query_.places) {
      query = query_;
      return;
    }
    // A search in the index takes ids instead of times.
    if (query_.until || query_.since) {
      query = newest_before(query_.until ? *query_.until : *query_.since);
      return;
    }
    query_.from = oldest_;
    query = query_;
  }
  std::optional<http::Response> render(const ipam::HistoryAnswer& answer) {
    const auto* const entries = std::get_if<std::vector<ipam::AuditEntry>>(&answer);
    ASSERT(entries);
    if (is_bound_asked_) {
      take_bound(entries->empty() ? ipam::AuditId(1) : entries->front().id + 1);
      return std::nullopt;
    }
    for (const ipam::AuditEntry& entry : *entries)
      if (among(resources_, entry.resource) && among(actors_, entry.user) &&
          among(actions_, entry.action))
        found_.push_back(entry);
      else
        has_had_others_ = true;
    const bool is_at_end = query_.places ? entries->empty() : entries->size() < query_.limit;
    if (found_.size() > limit_ || is_at_end) return page();
    query_.before = entries->back().id;
    return std::nullopt;
  }

 private:
  // The clock of the entries never goes back: a time is a number of one of them.
  ipam::AuditQuery newest_before(ipam::TimeMs time) {
    is_bound_asked_ = true;
    return {.limit = 1, .until = time};
  }
  // The first entry that is not before the time.
  void take_bound(ipam::AuditId first) {
    is_bound_asked_ = false;
    if (query_.until) {
      query_.before = std::min(query_.before.value_or(first), first);
      query_.until.reset();
    } else {
      oldest_ = std::max(oldest_, first);
      query_.since.reset();
    }
  }
  http::Response page() const {
    std::string body;
    body.reserve(2 + found_.size() * entry_bytes_typical);
    JsonWriter json(body);
    json.begin_array();
    for (std::size_t i = 0; i < found_.size() && i < limit_; ++i)
      write_audit_entry(json, found_[i]);
    json.end_array();
    http::Response response = json_response(200, std::move(body));
    // The last one shown is all that a cursor has to know.
    if (found_.size() > limit_)
      response.headers.push_back(
          next_page_link(request_, ipam::to_string(found_[limit_ - 1].id)));
    return response;
  }

  ipam::AuditQuery query_;  // the next one, or the one under way
  ipam::AuditId oldest_{1};      // that may be shown
  bool is_bound_asked_ = false;  // by the question under way
  bool has_had_others_ = false;  // state.db has returned an entry that does not match.
  const std::uint64_t limit_;
  const http::Request request_;
  const std::vector<std::string> resources_, actors_, actions_;
  std::vector<ipam::AuditEntry> found_;
};

http::Response render_verification(const ipam::HistoryAnswer& answer) {
  const auto* found = std::get_if<ipam::Verification>(&answer);
  ASSERT(found);
  std::string body;
  JsonWriter json(body);
  json.begin_object();
  json.boolean("intact", found->intact);
  if (found->intact) json.null("problem");
  else json.text("problem", found->problem);
  json.count("entries", found->entries);
  json.count("rows", found->rows);
  json.text("hash", base::to_hex(found->head));
  if (!found->has_checked_structure)
    json.text("warning", "the rows and the audit log were verified, but not the indexes and the "
                         "structure of state.db, because this node could not copy the file. Make "
                         "sure that its disk has room for a copy, and verify again");
  json.end_object();
  return json_response(200, std::move(body));
}

Body list_audit(const Call& call) {
  const auto limit = call.query.whole_number("limit", audit_limit_max, audit_limit_default);
  if (!limit) return Answer{limit.error()};
  ipam::AuditQuery query;
  const auto since = call.query.moment("since");
  if (!since) return Answer{since.error()};
  const auto until = call.query.moment("until");
  if (!until) return Answer{until.error()};
  query.since = *since;
  query.until = *until;
  if (const std::string* cursor = call.query.find("cursor")) {
    query.before = ipam::parse_audit_id(*cursor);
    if (!query.before) return Answer{invalid_cursor(*cursor)};
  }
  const auto page = std::make_shared<AuditPage>(std::move(query), *limit, call);
  return ReadHistory{
      call.consistency, ipam::AuditQuery(),
      [page](const ipam::HistoryAnswer& answer) { return page->render(answer); },
      [page](const ipam::StateMachine& state, ipam::HistoryQuery& asked) {
        page->look(state, asked);
      }};
}

Body verify_audit(const Call& call) {
  return ReadHistory{call.consistency, ipam::VerifyQuery{}, render_verification};
}

}  // namespace

Routes audit_routes() {
  using enum Problem;
  return {
      {.method = http::Method::get,
       .pattern = "/audit",
       .handler = list_audit,
       .access = for_viewers_of_all_vrfs,
       .traits = Trait::reads_data,
       .parameters = {"limit", "cursor", "resource", "actor", "action", "since", "until"},
       .filters = {"resource", "actor", "action"},
       .group = "changes",
       .summary = "List audit log entries, newest first",
       .returns = "[]AuditEntry",
       .problems = {invalid_parameter}},
      {.method = http::Method::get,
       .pattern = "/audit/verify",
       .handler = verify_audit,
       .access = for_admins,
       .traits = Trait::reads_data,
       .group = "changes",
       .summary = "Verify the integrity of this node's audit log and database",
       .returns = "Verification"},
  };
}

}  // namespace api
