#include "api/core/steps/write.hpp"

#include <fmt/format.h>

#include <utility>

#include "api/core/audit_actions.hpp"
#include "api/core/inherited_periods.hpp"
#include "api/core/metadata_warnings.hpp"
#include "api/core/new_secrets.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/core/steps/refused_warnings.hpp"
#include "api/core/steps/written_entries.hpp"
#include "api/core/warnings.hpp"
#include "base/text.hpp"
#include "ipam/model/versions.hpp"
#include "ipam/rules/limits.hpp"

namespace api {

// The effects that only this file may use, so that no route can bypass its rules.
class WriteSteps {
 public:
  static void begin(Steps& steps, const Write& write) { steps.is_write_ = !write.is_dry_run; }
  static Steps::Wait<void> propose(Steps& steps, ipam::Command& command) {
    return steps.end_step(effect::Propose{&command, !steps.is_write_});
  }
  static Steps::Wait<void> preview(Steps& steps, ipam::Command& command) {
    return steps.end_step(effect::Propose{&command, true});
  }
  static Decided take_preview(Steps& steps) {
    return std::exchange(steps.decided_, std::nullopt).value();
  }
  static Steps::Wait<void> ask_for_entries(Steps& steps, const ipam::AuditQuery& query) {
    return steps.end_step(effect::Ask{query, true});
  }
  static void warn(Steps& steps, const std::vector<std::string>& texts) {
    std::vector<ipam::Warning>& warnings = steps.decided_.value().warnings;
    warnings.append_range(texts);
  }
  static std::optional<ipam::HistoryAnswer> take_answer(Steps& steps) {
    return std::exchange(steps.answer_, std::nullopt);
  }
};

namespace {

// ---- revisions ----

constexpr std::string_view undo_revision_header = "X-Ipam-Undo-Revision";

void set_revision_header(http::Response& response, std::string_view name, ipam::Revision revision) {
  std::erase_if(response.headers, [name](const http::Header& one) { return one.name == name; });
  const fmt::format_int digits(revision.value());
  response.add_header(name, {digits.data(), digits.size()});
}

// The audit entry of a crossed threshold follows those of the change that caused it.
bool ends_undoable_write(std::string_view last_action) {
  return is_undoable_action(last_action) || is_threshold_action(last_action);
}

// Also returns true if the query fails, because the undo checks the revision again.
Task<bool> may_be_undoable(Steps& steps, ipam::Revision revision) {
  const ipam::AuditQuery last{.limit = 1, .revision = revision};
  const auto entries = co_await read_written_entries(steps, last);
  co_return !entries || (!entries->empty() && ends_undoable_write(entries->front().action));
}

// To undo a replayed write, a client needs the revision of the first request.
Task<http::Response> complete_replay(Steps& steps, ipam::Revision first, http::Response& response) {
  if (first && response.status < 300) {
    const bool is_undoable = co_await may_be_undoable(steps, first);
    if (is_undoable) set_revision_header(response, undo_revision_header, first);
  }
  co_return std::move(response);
}

// A success needs a revision of its own, because the latest one may be another client's write,
// which an undo would reverse. An empty transaction changes nothing in any command version.
ipam::Command command_without_effect() { return {.body = ipam::Transaction()}; }

// Ends the request with its early response, even if that is a success.
Task<> respond_early(Steps& steps, Write& write) {
  http::Response& response = *write.early_response;
  bool needs_revision = response.status < 300 && !write.is_dry_run;
  // Scanners repeat their reports all day, so those get a log entry only if it is necessary.
  if (needs_revision && write.is_repeatable) {
    const ipam::Revision latest = steps.view().applied;
    set_revision_header(response, "X-Ipam-Revision", latest);
    needs_revision = co_await may_be_undoable(steps, latest);
  }
  if (needs_revision) {
    write.command = command_without_effect();
    co_await WriteSteps::propose(steps, write.command);
  }
  co_await steps.refuse(response);
}

// ---- responses that are stored under an idempotency key ----

// Encodes a response as its status, content type and body, separated by newlines. This format is
// stored on disk.
std::string pack_refusal(const http::Response& response) {
  return fmt::format("{}\n{}\n{}", response.status, response.content_type,
                     http::with_rendered_body(response).body);
}

// Returns the response that a RecordRefusal has stored, or nullopt for any other outcome.
std::optional<http::Response> stored_refusal(const ipam::Outcome& outcome) {
  const auto* const error = std::get_if<ipam::Error>(&outcome);
  if (error == nullptr || error->code != ipam::ErrorCode::refused_by_api) return std::nullopt;
  std::string_view text = error->detail;
  http::Response response;
  response.status = base::parse_integer<int>(base::take_until(text, '\n')).value_or(500);
  response.content_type = base::take_until(text, '\n');
  response.body = text;
  restore_refusal(response);
  return response;
}

// Replaces the command with one that stores the early response. If the response is too large for
// that, an empty transaction takes its place. That transaction either replays the outcome of a
// known key or fails with the error that this function returns.
std::optional<ipam::Error> store_early_response(Write& write, ipam::CommandVersion version) {
  ipam::Command& command = write.command;
  command.precondition.reset();  // Neither command changes an object.
  command.body = ipam::RecordRefusal{pack_refusal(*write.early_response)};
  if (ipam::check_limits(command.body, version).has_value()) return std::nullopt;
  command.body = ipam::Transaction();
  return ipam::check_limits(command.body, version).error();
}

// ---- the whole request ----

// Converts the response of a write into that of its dry run.
http::Response as_preview(http::Response response, const Decided& decided) {
  if (response.status == 204) response = json_response(200, R"({"dry_run":true})");
  if (response.status == 201) response.status = 200;
  std::erase_if(response.headers, [](const http::Header& header) {
    return header.name == "Location" || header.name == "ETag";
  });
  add_warnings(response, decided.warnings);
  return response;
}

Task<http::Response> serve_write(Steps& steps, Write& write) {
  WriteSteps::begin(steps, write);
  if (!write.run) write.run = propose_and_render;
  http::Response response = co_await write.run(steps, write);
  const Decided* const decided = steps.decided();
  ASSERT(decided != nullptr);  // A refusal must go through propose() too.
  if (write.is_dry_run) co_return as_preview(std::move(response), *decided);
  co_return co_await complete_replay(steps, decided->first_revision, response);
}

}  // namespace

bool Write::is_plain() const {
  return !run && !early_response && !is_dry_run && !needs_preview && !may_store_secret(command) &&
         !creates_networks(command.body);
}

Task<const Decided*> propose(Steps& steps, Write& write) {
  const bool has_key = !write.command.idempotency.key.empty();
  // An idempotency key covers exactly one command.
  ASSERT(!has_key || !(write.is_dry_run || write.is_repeatable));
  ASSERT(steps.decided() == nullptr || write.is_repeatable);

  if (auto checked = check_new_secrets(write.command, steps.state()); !checked) {
    // Only a retry goes on, to get the outcome of its first request.
    if (!has_key || !steps.state().has_key(write.command, steps.view().version))
      co_await steps.refuse(checked.error());
    write.command.message.clear();
    write.early_response = std::move(checked).error();
  }
  const bool predicts_nesting = !ipam::rules_of(steps.view().version).nesting_is_decided;
  if (predicts_nesting) inherit_periods(write.command.body, steps.state());
  if (predicts_nesting && write.needs_preview && !write.early_response) {
    co_await WriteSteps::preview(steps, write.command);
    write.early_response = refusal_in(check_warnings(WriteSteps::take_preview(steps).warnings));
  }
  std::optional<ipam::Error> if_key_is_unknown;
  if (write.early_response) {
    // A 5xx response is not stored, because the client is expected to retry.
    if (!has_key || write.early_response->status >= 500) co_await respond_early(steps, write);
    if_key_is_unknown = store_early_response(write, steps.view().version);
  }
  const std::vector<std::string> warnings = metadata_warnings(write.command.body, steps.state());
  co_await WriteSteps::propose(steps, write.command);

  const Decided* const decided = steps.decided();
  ASSERT(decided != nullptr);
  std::optional<http::Response> refusal = stored_refusal(decided->outcome);
  // A stored response has no headers, but the first request must get its warnings.
  if (refusal && write.early_response && !decided->replayed)
    for (const http::Header& header : write.early_response->headers)
      if (header.name == "Warning") refusal->headers.push_back(header);
  const auto* const error = std::get_if<ipam::Error>(&decided->outcome);
  if (error != nullptr && *error == if_key_is_unknown) refusal = write.early_response;
  if (refusal) co_await steps.refuse(*refusal);
  if (error == nullptr) WriteSteps::warn(steps, warnings);
  co_return decided;
}

Task<std::optional<std::vector<ipam::AuditEntry>>> read_written_entries(Steps& steps,
                                                                        ipam::AuditQuery query) {
  co_await WriteSteps::ask_for_entries(steps, query);
  auto answer = WriteSteps::take_answer(steps);
  if (!answer) co_return std::nullopt;
  co_return std::move(std::get<std::vector<ipam::AuditEntry>>(*answer));
}

Task<http::Response> propose_and_render(Steps& steps, Write& write) {
  const Decided* const decided = co_await propose(steps, write);
  co_return write.render(decided->outcome);
}

Task<http::Response> perform(Steps& steps, const Route& route, Body& body) {
  give_own_revision(&route, body);
  if (auto* const answer = std::get_if<Answer>(&body)) co_return std::move(answer->response);
  if (const auto* const read = std::get_if<Read>(&body)) co_return read->render(steps.state());
  auto* const write = std::get_if<Write>(&body);
  if (write != nullptr) co_return co_await serve_write(steps, *write);
  const auto* const run = std::get_if<Run>(&body);
  ASSERT(run != nullptr && run->kind != Run::Kind::by_cidr);
  co_return co_await run->start(steps);
}

bool proposes_command(const Body& body) {
  const auto* const write = std::get_if<Write>(&body);
  return write != nullptr ? !write->is_dry_run : std::holds_alternative<IssueToken>(body);
}

void give_own_revision(const Route* route, Body& body) {
  auto* const answer = std::get_if<Answer>(&body);
  if (answer == nullptr || answer->response.status >= 300 || route == nullptr) return;
  // Anybody can call a route that needs no role, so its response must not make the log grow.
  if (!route->access.role || route->method == http::Method::get ||
      route->method == http::Method::options)
    return;
  body = Write{command_without_effect(),
               [response = std::move(answer->response)](const ipam::Outcome&) { return response; }};
}

Write with_secret(IssueToken issue, const std::string& secret) {
  return {issue.command_for(secret),
          [render = std::move(issue.render), secret](const ipam::Outcome& outcome) {
            return render(outcome, secret);
          }};
}

Start start_of(Write write) {
  return [write = std::move(write)](Steps& steps) mutable { return serve_write(steps, write); };
}

// A plain write can replay a stored refusal too, if its first request was not plain.
http::Response response_to(const Decided& decided,
                           const std::function<http::Response(const ipam::Outcome&)>& render) {
  std::optional<http::Response> refusal = stored_refusal(decided.outcome);
  http::Response response = refusal ? *std::move(refusal) : render(decided.outcome);
  acknowledge(decided, response);
  return response;
}

Start start_of_replay(const Decided& decided, http::Response response) {
  return [first = decided.first_revision, response = std::move(response)](Steps& steps) mutable {
    return complete_replay(steps, first, response);
  };
}

// Later entries may have been applied by now, so the revision is that of the write's own entry.
void acknowledge(const Decided& decided, http::Response& response) {
  if (decided.replayed) response.headers.push_back({"Idempotent-Replayed", "true"});
  set_revision_header(response, "X-Ipam-Revision", decided.revision);
  if (decided.first_revision)
    set_revision_header(response, "X-Ipam-Original-Revision", decided.first_revision);
  // A report of observations can make a pool low, but it changes no object.
  if (ends_undoable_write(decided.last_action) &&
      !std::holds_alternative<ipam::ObservationReport>(decided.outcome) &&
      response.header(undo_revision_header) == nullptr)
    set_revision_header(response, undo_revision_header, decided.revision);
  add_warnings(response, decided.warnings);
}

}  // namespace api
