// GET /audit lists the audit log, and GET /audit/verify checks its integrity.
#include <fmt/format.h>

#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/core/steps/step_work.hpp"
#include "api/filter/matching.hpp"
#include "api/query/pages.hpp"

namespace api {

namespace {

constexpr std::uint64_t audit_limit_default = 100;
constexpr std::uint64_t audit_limit_max = 10000;  // Such a response has about 4 MB.
// This much is reserved for each entry, so that a long list is not copied while it grows.
constexpr std::size_t entry_bytes_typical = 320;

struct WantedAudit {
  http::Request request;
  std::uint64_t limit = 0;
  std::vector<std::string> resources, actors, actions;

  bool admits(const ipam::AuditEntry& entry) const {
    return among(resources, entry.resource) && among(actors, entry.user) &&
           among(actions, entry.action);
  }
  // Adds the conditions that state.db can check. It may still return entries that do not match.
  void narrow(ipam::AuditQuery& query) const {
    if (resources.size() == 1) {
      query.resource = resources.front();
      if (actors.size() == 1) query.actor = actors.front();
      if (actions.size() == 1) query.action = actions.front();
    } else if (!resources.empty() || !actors.empty() || !actions.empty()) {
      ipam::AuditPlacesQuery& places = query.places.emplace();
      places.resources = resources;
      if (!actors.empty()) places.conditions.push_back({ipam::AuditField::actor, actors});
      if (!actions.empty()) places.conditions.push_back({ipam::AuditField::action, actions});
    }
  }
};

http::Response render_audit(const WantedAudit& wanted, const std::vector<ipam::AuditEntry>& found) {
  std::string body;
  body.reserve(2 + found.size() * entry_bytes_typical);
  JsonWriter json(body);
  json.begin_array();
  for (std::size_t i = 0; i < found.size() && i < wanted.limit; ++i)
    write_audit_entry(json, found[i]);
  json.end_array();
  http::Response response = json_response(200, std::move(body));
  if (found.size() > wanted.limit)
    response.headers.push_back(
        next_page_link(wanted.request, ipam::to_string(found[wanted.limit - 1].id)));
  return response;
}

// Reads from the newest entry backward. Older entries never change, so no revision is pinned.
Task<http::Response> read_audit_page(Steps& steps, const WantedAudit& wanted,
                                     ipam::AuditQuery query) {
  wanted.narrow(query);
  bool expects_mismatches = false;
  std::vector<ipam::AuditEntry> found;
  while (true) {
    // One extra entry shows that another page follows.
    query.limit = expects_mismatches ? list_visits_max : wanted.limit + 1 - found.size();
    const auto entries = co_await steps.ask<std::vector<ipam::AuditEntry>>(query);
    for (const ipam::AuditEntry& entry : entries) {
      if (is_step_spent()) co_await steps.yield();
      if (wanted.admits(entry)) found.push_back(entry);
      else expects_mismatches = true;
    }
    const bool is_at_end = query.places ? entries.empty() : entries.size() < query.limit;
    if (is_at_end || found.size() > wanted.limit) co_return render_audit(wanted, found);
    query.before = entries.back().id;
    co_await steps.yield();  // Each query waits for its own turn.
  }
}

Task<http::Response> read_verification(Steps& steps) {
  const ipam::VerifyQuery query{};
  const auto found = co_await steps.ask<ipam::Verification>(query);
  std::string body;
  JsonWriter json(body);
  json.begin_object();
  json.boolean("intact", found.intact);
  if (found.intact) json.null("problem");
  else json.text("problem", found.problem);
  json.count("entries", found.entries);
  json.count("rows", found.rows);
  json.text("hash", base::to_hex(found.head));
  if (!found.has_checked_structure)
    json.text("warning", "the rows and the audit log were verified, but not the indexes and the "
                         "structure of state.db, because this node could not copy the file. Make "
                         "sure that its disk has room for a copy, and verify again");
  json.end_object();
  co_return json_response(200, std::move(body));
}

Body list_audit(const Call& call) {
  const auto limit = call.query.whole_number("limit", audit_limit_max, audit_limit_default);
  if (!limit) return Answer{limit.error()};
  for (const std::string& resource : call.query.all("resource"))
    if (ipam::parse_address(resource.substr(0, resource.find('/'))))
      return Answer{invalid_parameter(
          "resource",
          fmt::format("resource must be an id such as net-1, not {}. For the changes to an address "
                      "or a CIDR, use GET /api/v1/history with ip or within",
                      api::quoted(resource)))};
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
  WantedAudit wanted{call.request, *limit, call.query.all("resource"), call.query.all("actor"),
                     call.query.all("action")};
  auto start = [wanted = std::move(wanted), query](Steps& steps) {
    return read_audit_page(steps, wanted, query);
  };
  return Run{call.consistency, std::move(start), Run::Kind::query};
}

Body verify_audit(const Call& call) {
  return Run{call.consistency, read_verification, Run::Kind::query};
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
