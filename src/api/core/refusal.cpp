#include "api/core/refusal.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/parse.hpp>
#include <memory>
#include <utility>

#include "api/core/json_writer.hpp"
#include "api/core/problems.hpp"
#include "base/assert.hpp"

namespace api {

namespace {

constexpr std::string_view problem_content_type = "application/problem+json";

void add_problem_headers(const ProblemRow& row, std::vector<http::Header>& headers) {
  // Rate limits are whole numbers of requests per second, so the client can retry after one second.
  if (row.status == 503 || row.problem == Problem::too_many_requests)
    headers.push_back({"Retry-After", "1"});
  if (row.status == 401) headers.push_back({"WWW-Authenticate", "Bearer"});
  if (row.problem == Problem::too_many_attempts)
    headers.push_back({"Retry-After", fmt::format_int(attempts_window_seconds).str()});
}

struct ProblemDocument final : http::DeferredBody {
  explicit ProblemDocument(Refusal value) : refusal(std::move(value)) {}

  std::string render() const override {
    const ProblemRow& row = row_of(refusal.problem);
    std::string body;
    JsonWriter json(body);
    json.begin_object();
    json.text("type", type_of(row));
    json.text("title", row.title);
    json.count("status", static_cast<unsigned>(row.status));
    json.text("detail", refusal.detail);
    json.text("error", refusal.detail);
    json.count("code", static_cast<unsigned>(row.status));
    json.text("reason", row.reason);
    if (!refusal.field.empty()) json.text("field", refusal.field);
    if (refusal.operation) json.count("operation", *refusal.operation);
    if (!refusal.summary.empty()) json.text("summary", refusal.summary);
    if (!refusal.cause.empty()) json.text("cause", refusal.cause);
    if (!refusal.holder.empty()) json.text("holder", refusal.holder);
    if (refusal.can_force) json.boolean("can_force", true);
    if (more.size() > 2) json.raw(std::string_view(more).substr(1, more.size() - 2));
    json.end_object();
    return body;
  }

  Refusal refusal;
  std::string more;  // This is empty, or a JSON object whose members are appended.
};

}  // namespace

http::Response problem(Refusal refusal, const std::function<void(JsonWriter&)>& write_more) {
  const ProblemRow& row = row_of(refusal.problem);
  ASSERT(row.status >= 400);
  if (refusal.operation) {
    if (refusal.summary.empty()) refusal.summary = refusal.detail;
    refusal.detail = fmt::format("operations[{}]: {}", *refusal.operation, refusal.detail);
  }
  http::Response response;
  response.status = row.status;
  response.content_type = problem_content_type;
  add_problem_headers(row, response.headers);
  const auto document = std::make_shared<ProblemDocument>(std::move(refusal));
  if (write_more) {
    JsonWriter json(document->more);
    json.begin_object();
    write_more(json);
    json.end_object();
  }
  response.deferred_body = document;
  return response;
}

const Refusal* refusal_of(const http::Response& response) {
  const auto* const document = dynamic_cast<const ProblemDocument*>(response.deferred_body.get());
  return document != nullptr ? &document->refusal : nullptr;
}

void restore_refusal(http::Response& stored) {
  if (stored.content_type != problem_content_type) return;
  boost::system::error_code error;
  const boost::json::value document = boost::json::parse(stored.body, error);
  const auto text = [&document](const char* name) {
    const boost::json::value* value =
        document.is_object() ? document.get_object().if_contains(name) : nullptr;
    return value != nullptr && value->is_string() ? std::string(value->get_string()) : "";
  };
  // A later release may have stored a reason that this release does not know.
  const auto rows = problem_table();
  const auto row = std::ranges::find(rows, text("reason"), &ProblemRow::reason);
  const Problem known = row == rows.end() ? Problem::bad_request : row->problem;
  stored.deferred_body =
      std::make_shared<ProblemDocument>(Refusal{known, text("detail"), text("field")});
}

}  // namespace api
