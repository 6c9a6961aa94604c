// POST /import: a file of another tool, or a piece of one, as one command. A large file is sent in
// pieces by the client (`ipam import` does), each with an Idempotency-Key of its own.
#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "api/query/first_outcome.hpp"
#include "api/core/error_wording.hpp"
#include "api/core/handlers.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/text.hpp"
#include "api/routes/import_plan.hpp"
#include "api/routes/import_rows.hpp"
#include "base/stable_sort.hpp"
#include "transfer/plan.hpp"
#include "transfer/reader.hpp"

namespace api {

namespace {

// Which version of commands has RowTerms.
constexpr ipam::CommandVersion rows_have_terms = 2;
constexpr std::size_t import_body_bytes_max = 8u << 20;  // as http::Limits::body_bytes_max
// A table repeats its column names in each row, so its rows can be far larger than the body. Rows
// of this size would not fit into a log entry, so reading stops there.
constexpr std::size_t import_rows_bytes_max = 16u << 20;

void write_changes(JsonWriter& json, const std::vector<ImportChange>& changes) {
  json.key("changes");
  json.begin_array();
  for (const ImportChange& change : changes) {
    json.begin_object();
    json.count("position", change.position);
    json.text("object", change.object);
    json.text("action", change.action);
    json.key("fields");
    json.begin_object();
    for (const ImportChange::Field& field : change.fields) {
      json.text_key(field.name);
      json.begin_array();
      json.text(field.before);
      json.text(field.after);
      json.end_array();
    }
    json.end_object();
    json.end_object();
  }
  json.end_array();
}

// What becomes of a file, from the request to the answer.
struct Piece {
  ImportPlan plan;
  std::vector<ImportChange> changes;  // of a dry run
  bool is_dry_run = false;
  bool clears_empty = false;
  ipam::OnConflict on_conflict = ipam::OnConflict::fail;
  ipam::CommandVersion version = 0;  // in which the command is written
  // The rows before complete() changed them. They are kept only if the request may be a retry.
  std::optional<ImportPlan> as_read;

  // Of a row of the command that was decided. Returns 0 if that command had other rows, which
  // happens for a retry when the history no longer has the plan of the first request.
  std::uint64_t position_of(const ipam::Error& error, std::uint64_t rows_decided) const {
    const bool is_known = rows_decided == plan.rows.size() && *error.operation < rows_decided;
    return is_known ? plan.rows[*error.operation].position : 0;
  }
};

void write_report(JsonWriter& json, const ipam::ImportReport& report, const Piece& piece) {
  const auto write_refused = [&json](std::uint64_t position, Problem problem,
                                     std::string_view detail) {
    json.begin_object();
    json.count("position", position);
    json.text("reason", row_of(problem).reason);
    json.text("detail", detail);
    json.end_object();
  };
  json.begin_object();
  json.count("created", report.created);
  json.count("updated", report.updated);
  json.count("unchanged", report.unchanged);
  json.count("skipped", report.skipped);
  json.key("refused");
  json.begin_array();
  for (const ImportPlan::Refused& row : piece.plan.refused)
    write_refused(row.position, row.problem, row.detail);
  for (const ImportPlan::Refused& row : piece.plan.not_allowed)
    write_refused(row.position, row.problem, row.detail);
  const std::uint64_t rows_decided = report.created + report.updated + report.unchanged +
                                     report.skipped + report.refused.size();
  for (const ipam::Error& error : report.refused)
    write_refused(piece.position_of(error, rows_decided), problem_of(error.code),
                  detail_for_users(error));
  json.end_array();
  json.key("ignored");
  json.begin_array();
  for (const transfer::Ignored& ignored : piece.plan.ignored) {
    json.begin_object();
    json.text("kind", ignored.kind);
    json.count("count", ignored.count);
    json.end_object();
  }
  json.end_array();
  if (piece.is_dry_run) write_changes(json, piece.changes);
  json.end_object();
}

http::Response render_import(const ipam::Outcome& outcome, const Piece& piece) {
  if (const auto* error = std::get_if<ipam::Error>(&outcome)) {
    if (!error->operation) return problem(*error);
    return problem_with_file(problem_of(error->code),
                             {{piece.position_of(*error, piece.plan.rows.size()),
                               detail_for_users(*error)}});
  }
  const auto* report = std::get_if<ipam::ImportReport>(&outcome);
  ASSERT(report);
  std::string body;
  JsonWriter json(body);
  write_report(json, *report, piece);
  return json_response(200, std::move(body));
}

// Before the command is decided: the rows as the plan needs them.
std::optional<http::Response> complete(Piece& piece, const ipam::StateMachine& state,
                                       const Caller& caller, ipam::Command& command) {
  const ipam::CommandVersion version = piece.version;
  if (piece.clears_empty && version < rows_have_terms) return problem_too_new();
  const ipam::OnConflict on_conflict = piece.on_conflict;
  withhold_catalog_rows(piece.plan, version, caller);
  settle_implied_catalog_rows(piece.plan, state, on_conflict);
  drop_known(piece.plan, state, caller);
  refuse_strays(piece.plan, state, caller);
  if (on_conflict == ipam::OnConflict::fail && !piece.plan.refused.empty()) {
    std::vector<Misfit> errors;
    errors.reserve(piece.plan.refused.size());
    for (const ImportPlan::Refused& row : piece.plan.refused)
      errors.push_back({row.position, row.detail});
    return problem_with_file(piece.plan.refused.front().problem, errors);
  }
  add_missing_vrfs(piece.plan, state, caller);
  if (piece.plan.rows.size() > ipam::operations_max)
    return problem(Problem::body_too_large,
                   fmt::format("the import has more than {} rows. Each VRF that the import must "
                               "create counts as one additional row. Split the file",
                               ipam::operations_max));
  std::vector<ipam::RowTerms> terms;
  if (version >= rows_have_terms) terms = terms_of(piece.plan);
  if (piece.is_dry_run) piece.changes = changes_of(piece.plan, state, caller, on_conflict, terms);
  command.body = command_of(piece.plan, on_conflict, std::move(terms));
  return std::nullopt;
}

// Prepares the rows again as for the first request, so that the report has the same positions.
http::Response render_replayed_import(const ipam::StateMachine& plan, const ipam::Outcome& outcome,
                                      Piece& piece, const Caller& caller) {
  if (piece.as_read) {
    piece.plan = *std::exchange(piece.as_read, std::nullopt);
    ipam::Command unused;
    (void)complete(piece, plan, caller, unused);
  }
  return render_import(outcome, piece);
}

Write import_write(const std::shared_ptr<Piece>& piece, const Caller& caller) {
  Write write{{.body = ipam::Import{{}, piece->on_conflict, {}}},
              [piece](const ipam::Outcome& outcome) { return render_import(outcome, *piece); }};
  write.prepare = [piece, caller](const ipam::StateMachine& state, ipam::CommandVersion version,
                                  ipam::Command& command) {
    piece->version = version;
    if (state.kept_outcome(command, version) != nullptr) piece->as_read = piece->plan;
    return complete(*piece, state, caller, command);
  };
  replay_with_plan(write, PlanMoment::before,
                   [piece, caller](const ipam::StateMachine& plan, const ipam::Outcome& outcome) {
                     return render_replayed_import(plan, outcome, *piece, caller);
                   });
  return write;
}

base::Result<transfer::Format, http::Response> format_of(const Query& query) {
  const std::string* text = query.find("format");
  if (!text) return transfer::Format::json;
  if (const auto format = transfer::parse_format(*text)) return *format;
  return base::fail(problem(Problem::invalid_parameter,
                            fmt::format("format must be {}, not {}", transfer::format_names,
                                        quoted(*text))));
}

// nullptr: what the file says itself.
base::Result<const transfer::CodePage*, http::Response> page_of(const Query& query) {
  const std::string* text = query.find("encoding");
  if (!text) return nullptr;
  if (const auto* page = transfer::find_code_page(*text)) return page;
  return base::fail(
      problem(Problem::invalid_parameter,
              fmt::format("encoding must be {}, not {}", transfer::code_page_names,
                          quoted(*text))));
}

base::Result<ipam::OnConflict, http::Response> on_conflict_of(const Query& query) {
  const std::string* text = query.find("on_conflict");
  if (!text || *text == "fail") return ipam::OnConflict::fail;
  if (*text == "skip") return ipam::OnConflict::skip;
  if (*text == "update") return ipam::OnConflict::update;
  return base::fail(
      problem(Problem::invalid_parameter,
              fmt::format("on_conflict must be fail, skip or update, not {}", quoted(*text))));
}

// Without its line ends a file is one heading or one comment, in which its addresses stand.
bool may_have_lost_line_ends(std::string_view body) {
  const std::size_t first = body.find_first_not_of(" \t");
  return body.find_first_of("\r\n") == std::string_view::npos &&
         body.find_first_of("0123456789") != std::string_view::npos &&
         body.find_first_of(".:") != std::string_view::npos && body[first] != '{' &&
         body[first] != '[';
}

}  // namespace

Body import_rows(const Call& call) {
  const auto format = format_of(call.query);
  if (!format) return Answer{format.error()};
  const auto on_conflict = on_conflict_of(call.query);
  if (!on_conflict) return Answer{on_conflict.error()};
  const auto page = page_of(call.query);
  if (!page) return Answer{page.error()};
  const auto dry_run = call.query.boolean("dry_run");
  if (!dry_run) return Answer{dry_run.error()};
  const auto clears_empty = call.query.boolean("clear_empty");
  if (!clears_empty) return Answer{clears_empty.error()};
  if (*clears_empty && *on_conflict != ipam::OnConflict::update)
    return Answer{problem(Problem::invalid_parameter, "clear_empty needs on_conflict=update")};
  if (call.request.body.size() > import_body_bytes_max)
    return Answer{problem(Problem::body_too_large,
                          fmt::format("the body must be at most {} bytes long: split the file, or "
                                      "use `ipam import`, which sends it in pieces",
                                      import_body_bytes_max))};
  transfer::Reader reader(*format, ipam::operations_max + 1, *page, *clears_empty);
  reader.limit_rows_to(import_rows_bytes_max);
  reader.feed(call.request.body);
  if (!call.request.body.empty()) reader.finish();
  if (reader.findings().has_too_many_bytes())
    return Answer{problem(Problem::body_too_large,
                          fmt::format("nothing was imported because the rows, with their column "
                                      "names, take more than {} bytes: split the file, or use "
                                      "`ipam import`, which sends it in pieces",
                                      import_rows_bytes_max))};
  std::vector<transfer::Row> rows = reader.take_rows();
  if (rows.size() > ipam::operations_max)
    return Answer{problem(Problem::body_too_large,
                          fmt::format("the body has more than {} rows: split the file, or use "
                                      "`ipam import`, which sends it in pieces",
                                      ipam::operations_max))};
  std::vector<Misfit> errors;
  for (const transfer::ReadError& error : reader.findings().errors())
    errors.push_back({error.position, error.text});
  if (rows.empty() && may_have_lost_line_ends(call.request.body)) {
    if (errors.empty()) errors.push_back({1, "the body has only one line, which is not a data "
                                             "row"});
    errors.front().detail += "; curl -d @FILE removes the line breaks: use --data-binary @FILE";
  }
  auto piece = std::make_shared<Piece>();
  piece->is_dry_run = *dry_run;
  piece->clears_empty = *clears_empty;
  piece->on_conflict = *on_conflict;
  piece->plan.ignored = reader.findings().ignored();
  const bool is_all_or_nothing = *on_conflict == ipam::OnConflict::fail;
  for (transfer::Row& row : rows) {
    const std::vector<std::string> complaints = complaints_of(row.object);
    for (const std::string& complaint : complaints)
      if (is_all_or_nothing) errors.push_back({row.position, complaint});
    if (complaints.empty())
      piece->plan.rows.push_back(std::move(row));
    else if (!is_all_or_nothing)
      piece->plan.refused.push_back(
          {row.position, Problem::invalid_argument, complaints.front()});
  }
  if (!errors.empty()) {
    const auto by_position = [](const Misfit& a, const Misfit& b) {
      return a.position < b.position;
    };
    base::stable_sort(errors, by_position);
    errors.resize(std::min(errors.size(), transfer::Findings::errors_max));
    return Answer{problem_with_file(Problem::invalid_argument, errors)};
  }
  transfer::arrange(piece->plan.rows);
  return write_or_dry_run(*dry_run, import_write(piece, call.caller));
}

}  // namespace api
