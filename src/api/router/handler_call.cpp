// Calls a handler with the fields of the body, and turns its write into a dry run if the client
// sets `dry_run`.
#include <algorithm>
#include <memory>

#include "api/core/json.hpp"
#include "api/core/route_table.hpp"
#include "api/core/steps/write.hpp"
#include "api/filter/filter_names.hpp"
#include "api/review/review.hpp"
#include "base/assert.hpp"

namespace api {
namespace {

// Returns true if the request body must be parsed into Fields. The body of a DELETE is normally
// ignored, but it is parsed if it mentions dry_run. Ignoring that field would turn a dry run into a
// real deletion.
bool has_fields(const Route& route, const Call& call) {
  if (route.has(Trait::own_body)) return false;
  return route.has_json_body() || call.object != nullptr ||
         (route.method == http::Method::delete_ && call.request.body.contains("dry_run"));
}

// This has one return statement, so that the large result is not moved.
Body run_handler(const Route& route, const Call& call) {
  Body body = route.handler(call);
  const bool has_responded = std::holds_alternative<Answer>(body);
  if (!has_responded && call.fields().problem()) {
    body = Answer{*call.fields().problem()};
  } else if (!has_responded && call.is_dry_run) {
    auto* const write = std::get_if<Write>(&body);
    ASSERT(write != nullptr);
    write->is_dry_run = true;
  } else if (auto* const run = std::get_if<Run>(&body)) {
    add_filter_review(route, call, *run);
  }
  return body;
}

// Returns true for a list whose filter can name custom fields.
bool needs_custom_fields(const Route& route, const Call& call) {
  if (route.method != http::Method::get || call.query.pairs().empty()) return false;
  // The error about an invalid `status` points to the field of that name, which imports define.
  return std::ranges::contains(route.parameters, filter_parameter) &&
         std::ranges::any_of(call.query.pairs(), [](const auto& pair) {
           return pair.first == filter_parameter || pair.first == "status" ||
                  metadata_key_of(pair.first);
         });
}

// Keeps what a Call refers to, so that its handler can run behind the read barrier.
struct DeferredRead {
  http::Request request;
  std::string id;
  Query query;
  Caller caller;
  std::optional<ipam::TimeMs> now;
};

Task<http::Response> run_deferred(Steps& steps, const Route& route, const DeferredRead& read) {
  Fields none;
  Call call{read.request, read.id, read.query, Consistency::stale, read.caller};
  call.now = read.now;
  call.body = &none;
  call.catalog = &steps.state().catalog();
  Body body = run_handler(route, call);
  co_return co_await perform(steps, route, body);
}

Body deferred(const Route& route, const Call& call) {
  const auto read = std::make_shared<const DeferredRead>(
      DeferredRead{call.request, std::string(call.id), call.query, call.caller, call.now});
  return Run{call.consistency,
             [&route, read](Steps& steps) { return run_deferred(steps, route, *read); }};
}

}  // namespace

Fields read_fields(const Route& route, const Call& call) {
  return has_fields(route, call) ? Fields::read(route, call) : Fields();
}

Body call_handler(const Route& route, Call call, Fields&& fields) {
  // Record unknown fields, but do not respond yet. An unknown id in the path takes precedence, and
  // the handler reports it.
  fields.refuse_unknown(route, call);
  call.body = &fields;
  if (route.has(Trait::dry_run)) {
    const auto in_query = call.query.boolean("dry_run");
    if (!in_query) return Answer{in_query.error()};
    call.is_dry_run = fields.boolean("dry_run").value_or(false) || *in_query;
  }
  if (needs_custom_fields(route, call)) return deferred(route, call);
  return run_handler(route, call);
}

}  // namespace api
