#include "api/import/import_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <iterator>

#include "api/core/render.hpp"
#include "api/core/text.hpp"
#include "api/import/account_json.hpp"
#include "api/import/missing_subnets.hpp"
#include "ipam/model/released_text.hpp"

namespace api {
namespace {

void write_file_position(JsonWriter& json, const auto& item) {
  json.count("position", item.position);
  if (!item.source.empty()) json.text("source", item.source);
}

// The released `detail` keeps the secrets that it quotes.
void write_import_detail(JsonWriter& json, const std::string& text, const ImportedFile& file) {
  json.text("detail", text);
  if (file.secrets.is_empty()) return;
  if (const std::string masked = file.secrets.masked(text); masked != text)
    json.text("masked_detail", masked);
}

void write_file_messages(JsonWriter& json, std::string_view key, const ImportedFile& file,
                         const std::vector<transfer::ReadError>& messages) {
  const transfer::ColumnRemedies remedies(file.columns);
  json.key(key);
  json.begin_array();
  for (const transfer::ReadError& message : messages) {
    json.begin_object();
    write_file_position(json, message);
    if (!message.reason.empty()) json.text("reason", message.reason);
    if (message.kind != ipam::WarningKind::other)
      json.text("kind", ipam::warning_kind_name(message.kind));
    write_import_detail(json, message.text, file);
    write_column_remedy(json, message, remedies);
    if (message.earlier_host) {
      json.key("earlier_host");
      json.begin_object();
      json.text("ip", message.earlier_host->ip);
      json.text("vrf", message.earlier_host->vrf);
      if (message.earlier_host->can_move) json.boolean("can_move", true);
      json.end_object();
    }
    if (file.is_dry_run && !file.plan.container_remedy.empty() &&
        message.text.starts_with(hosts_in_container_mark))
      write_remedy(json, "To put them into subnets", ImportAdvice::for_subnets,
                   {subnet_lengths_text(file.plan.container_remedy)});
    json.end_object();
  }
  json.end_array();
}

void write_how_read(JsonWriter& json, const ImportedFile& file,
                    const std::vector<transfer::ReadError>& warnings) {
  if (!file.format.empty()) json.text("format", file.format);
  write_import_columns(json, file.columns);
  write_file_messages(json, "warnings", file, warnings);
}

void write_file_account(JsonWriter& json, const ImportedFile& file,
                        const transfer::RowsBySheet& refused) {
  if (!file.ledger) return;
  const auto detail = file.shows_tables ? transfer::RowDetail::tables : transfer::RowDetail::text;
  write_row_account(json, transfer::account_for_rows(*file.ledger, refused, detail),
                    file.shows_tables);
}

void write_import_advice(JsonWriter& json, std::vector<ImportAdvice> advice) {
  std::erase_if(advice, [](const ImportAdvice& one) {
    return one.parameter == ImportAdvice::for_new_column;
  });
  if (advice.empty()) return;
  json.key("advice");
  json.begin_array();
  for (const ImportAdvice& one : advice) {
    json.begin_object();
    json.text("detail", one.detail());
    json.count("count", one.count);
    json.text("parameter", one.parameter);
    json.text("value", one.value);
    if (!one.example.empty()) json.text("example", one.example);
    json.end_object();
  }
  json.end_array();
}

void write_changed_fields(JsonWriter& json, const std::vector<ImportChange::Field>& fields) {
  json.key("fields");
  json.begin_object();
  for (const ImportChange::Field& field : fields) {
    json.text_key(field.name);
    json.begin_array();
    json.text(field.before);
    json.text(field.after);
    json.end_array();
  }
  json.end_object();
}

void write_new_values(JsonWriter& json, const std::vector<ImportChange::Field>& fields) {
  json.key("values");
  json.begin_object();
  for (const ImportChange::Field& field : fields) {
    json.text_key(field.name);
    json.text(field.after);
  }
  json.end_object();
}

void write_import_changes(JsonWriter& json, const std::vector<ImportChange>& changes) {
  const std::vector<ImportChange::Field> no_fields;
  json.key("changes");
  json.begin_array();
  for (const ImportChange& change : changes) {
    json.begin_object();
    write_file_position(json, change);
    json.text("object", change.object);
    json.text("action", change.action == "skip" ? "keep" : change.action);
    write_changed_fields(json, change.action == "update" ? change.fields : no_fields);
    json.end_object();
  }
  json.end_array();
}

// A row of a dry run. Exactly one of the two pointers is set.
struct PreviewedRow {
  std::uint64_t position = 0;
  std::string source;
  const ImportChange* change = nullptr;
  const ImportPlan::Refused* refused = nullptr;
  bool is_repeated = false;  // An earlier row creates the object.
};

void write_previewed_rows(JsonWriter& json, const ImportedFile& file,
                          const std::vector<ImportChange>& changes,
                          const ipam::ImportReport& report,
                          const std::vector<ImportPlan::Refused>& refused) {
  std::vector<bool> is_refused(changes.size());
  for (const ipam::Error& error : report.refused)
    if (error.operation && *error.operation < is_refused.size())
      is_refused[*error.operation] = true;
  std::vector<PreviewedRow> rows;
  std::set<std::string_view> created;
  for (std::size_t i = 0; i < changes.size(); ++i) {
    const ImportChange& change = changes[i];
    if (is_refused[i]) continue;
    const bool is_new = change.action == "create";
    if (is_new) created.insert(change.object);
    rows.push_back({change.position, change.source, &change, nullptr,
                    !is_new && created.contains(change.object)});
  }
  for (const ImportPlan::Refused& row : refused)
    rows.push_back({row.position, row.source, nullptr, &row});
  std::ranges::stable_sort(rows, std::cref(file.order));
  const std::string_view kept = file.on_conflict == ipam::OnConflict::skip ? "skip" : "unchanged";
  json.key("rows");
  json.begin_array();
  for (const PreviewedRow& row : rows) {
    json.begin_object();
    write_file_position(json, row);
    if (row.change != nullptr) {
      json.text("object", row.change->object);
      json.text("noun", row.change->noun);
      const std::string_view action = row.change->action;
      json.text("outcome", action == "keep" ? kept : action);
      if (row.is_repeated) json.boolean("repeated", true);
      if (action == "create") write_new_values(json, row.change->fields);
      else if (!row.change->fields.empty()) write_changed_fields(json, row.change->fields);
    } else {
      json.text("object", row.refused->object);
      json.text("outcome", "error");
      json.text("reason", row_of(row.refused->problem).reason);
      write_import_detail(json, row.refused->detail, file);
    }
    json.end_object();
  }
  json.end_array();
}

// Finds the row that caused an error of the state machine. The result has position 0 (unknown) if
// the applied command had different rows than `plan`. This happens if a request is retried after
// the history has dropped the revision that the first attempt used.
ImportPlan::Refused refused_by_command(const ipam::Error& error, std::uint64_t rows_decided,
                                       const ImportPlan& plan) {
  if (error.operation && rows_decided == plan.rows.size() && *error.operation < rows_decided)
    return refused_row(plan.rows[*error.operation], problem_of(error.code),
                       detail_for_users(error));
  return {0, problem_of(error.code), detail_for_users(error)};
}

// Returns the range, if the row overlaps an earlier one and only one of them is a single address.
template <class Kind>
std::string range_around_host(const std::vector<transfer::Row>& rows, std::size_t index) {
  const Kind* const own = index < rows.size() ? std::get_if<Kind>(&rows[index].object) : nullptr;
  for (std::size_t i = 0; own != nullptr && i < index; ++i) {
    const Kind* const other = std::get_if<Kind>(&rows[i].object);
    if (other != nullptr && other->vrf == own->vrf && other->first <= own->last &&
        own->first <= other->last && (own->first == own->last) != (other->first == other->last))
      return fmt::format("{}-{}", ipam::to_string(std::min(own->first, other->first)),
                         ipam::to_string(std::max(own->last, other->last)));
  }
  return {};
}

// Returns the remedy for a file that lists both a range and a host in it.
std::string enclosing_range_remedy(const ipam::Error& error, const ImportPlan& plan) {
  const std::size_t index = error.operation.value_or(plan.rows.size());
  if (error.code == ipam::ErrorCode::reservation_overlaps &&
      !range_around_host<transfer::ReservationRow>(plan.rows, index).empty())
    return ". If the file's single addresses are hosts, map their column to ip instead";
  const std::string range = range_around_host<transfer::AllocationRow>(plan.rows, index);
  if (error.code != ipam::ErrorCode::address_in_use || range.empty()) return {};
  return fmt::format(". If {} is a range for several hosts, enter \"reservation\" in a column "
                     "\"Type\" of its row", range);
}

// Only the first row for a new object creates it. Later rows are compared with its values.
std::vector<ImportChange> with_repeats_compared(const ImportedFile& file,
                                                const ipam::ImportReport& report) {
  std::set<std::size_t> refused;
  for (const ipam::Error& error : report.refused)
    if (error.operation) refused.insert(*error.operation);
  const bool updates = file.on_conflict == ipam::OnConflict::update;
  std::vector<ImportChange> changes = file.changes;
  std::map<std::string, std::map<std::string, std::string>> created;
  for (std::size_t i = 0; i < changes.size(); ++i) {
    ImportChange& change = changes[i];
    // Fields for different kinds of objects may share a key.
    if (change.action != "create" || refused.contains(i) || change.noun == "field") continue;
    const auto [values, is_first] = created.try_emplace(change.object);
    for (ImportChange::Field& field : change.fields) {
      std::string& value = values->second.try_emplace(field.name, field.before).first->second;
      field.before = value;
      if (is_first || updates) value = field.after;
    }
    if (is_first) continue;
    std::erase_if(change.fields, [](const auto& field) { return field.before == field.after; });
    change.action = updates && !change.fields.empty() ? "update" : "keep";
  }
  return changes;
}

// Removes from a preview what the state machine did not apply.
std::vector<ImportChange> applied_changes(std::vector<ImportChange> changes,
                                          const ipam::ImportReport& report) {
  for (const ipam::RowWarning& warning : report.warnings) {
    if (warning.row >= changes.size()) continue;
    ImportChange& change = changes[warning.row];
    std::erase_if(change.fields, [&](const ImportChange::Field& field) {
      return field.name == warning.kept_field || (warning.is_skipped && change.action == "create");
    });
    if (warning.is_skipped) change.action = "skip";
    if (change.action == "update" && change.fields.empty()) change.action = "keep";
  }
  return changes;
}

std::uint64_t decided_rows(const ipam::ImportReport& report) {
  return report.created + report.updated + report.unchanged + report.skipped +
         report.refused.size();
}

std::vector<ImportPlan::Refused> all_refused_rows(const ipam::ImportReport& report,
                                                  const ImportedFile& file) {
  std::vector<ImportPlan::Refused> refused = file.plan.refused;
  refused.append_range(file.plan.not_allowed);
  for (const ipam::Error& error : report.refused) {
    refused.push_back(refused_by_command(error, decided_rows(report), file.plan));
    // A missing grant refuses only this row, so the others may have changed something.
    refused.back().detail = ipam::detail_for_row(error);
    // The limit bounds the work, because each remedy searches the rows.
    if (refused.size() <= transfer::Findings::errors_max)
      refused.back().detail += enclosing_range_remedy(error, file.plan);
  }
  return refused;
}

std::string reason_of_concern(ipam::RowConcern concern) {
  switch (concern) {
    case ipam::RowConcern::differs: return "VALUE_DIFFERS";
    case ipam::RowConcern::replaces: return "HOLDER_REPLACED";
    case ipam::RowConcern::unprotected: return "ADDRESS_UNPROTECTED";
    case ipam::RowConcern::invalid_value: return "VALUE_INVALID";
    case ipam::RowConcern::none: break;
  }
  return {};
}

// A dry run has nothing to undo. The state machine's text is stored, so it cannot change.
std::string without_undo_advice(std::string detail) {
  constexpr std::string_view advice = "undo the import that added them, or release them";
  if (!detail.ends_with(advice)) return detail;
  detail.resize(detail.size() - advice.size());
  return detail + "remove them from the file, and release those that exist";
}

std::vector<transfer::ReadError> all_row_warnings(const ipam::ImportReport& report,
                                                  const ImportedFile& file) {
  const std::vector<transfer::Row>& rows = file.plan.rows;
  std::vector<transfer::ReadError> warnings = file.warnings;
  warnings.append_range(file.plan.warnings);
  for (const ipam::RowWarning& warning : report.warnings) {
    if (warning.detail.empty()) continue;
    warnings.push_back({0, file.is_dry_run ? without_undo_advice(warning.detail) : warning.detail,
                        {}, reason_of_concern(warning.concern), warning.kind});
    if (decided_rows(report) != rows.size() || warning.row >= rows.size()) continue;
    warnings.back().position = rows[warning.row].position;
    warnings.back().source = rows[warning.row].source;
  }
  if (decided_rows(report) != rows.size()) return warnings;
  // A row that was not applied has doubled nothing.
  auto doubled = file.doubled_hosts;
  for (const ipam::Error& error : report.refused)
    if (error.operation) doubled.erase(*error.operation);
  for (const ipam::RowWarning& warning : report.warnings)
    if (warning.is_skipped || warning.kept_field == "hostname") doubled.erase(warning.row);
  // These come first, because only they need an action after the import.
  std::vector<transfer::ReadError> all;
  all.reserve(doubled.size() + warnings.size());
  for (auto& [row, warning] : doubled) all.push_back(std::move(warning));
  std::ranges::move(warnings, std::back_inserter(all));
  return all;
}

void write_new_records(JsonWriter& json, const ipam::ImportReport& report,
                       const ImportedFile& file) {
  if (report.new_sites.count + report.new_tenants.count + report.new_vlans.count == 0) return;
  const auto write = [&json](std::string_view key, const ipam::NewNames& records,
                             std::string_view mapping = {}) {
    json.key(key);
    json.begin_object();
    json.count("count", records.count);
    json.key("names");
    json.begin_array();
    for (const std::string& name : records.names) json.text(name);
    json.end_array();
    if (!mapping.empty()) json.text("prevented_by", mapping);
    json.end_object();
  };
  json.key("new");
  json.begin_object();
  write("sites", report.new_sites,
        file.plan.location_sites.mapping_against(report.new_sites.names, file.columns));
  write("tenants", report.new_tenants);
  write("vlans", report.new_vlans);
  json.end_object();
}

void write_import_report(JsonWriter& json, const ipam::ImportReport& report,
                         const ImportedFile& file) {
  const std::vector<ImportPlan::Refused> refused = all_refused_rows(report, file);
  json.begin_object();
  json.count("created", report.created);
  json.count("updated", report.updated);
  json.count("unchanged", report.unchanged);
  json.count("skipped", report.skipped);
  json.key("refused");
  json.begin_array();
  for (const ImportPlan::Refused& row : refused) {
    json.begin_object();
    write_file_position(json, row);
    json.text("reason", row_of(row.problem).reason);
    write_import_detail(json, row.detail, file);
    json.end_object();
  }
  json.end_array();
  json.key("ignored");
  json.begin_array();
  for (const transfer::Ignored& ignored : file.plan.ignored) {
    json.begin_object();
    json.text("kind", ignored.kind);
    json.count("count", ignored.count);
    json.end_object();
  }
  json.end_array();
  write_new_records(json, report, file);
  std::vector<transfer::ReadError> warnings = all_row_warnings(report, file);
  std::vector<ImportAdvice> advice = file.plan.advice;
  for (transfer::ReadError& warning : settle_advice(advice, report.created == 0 && refused.empty()))
    warnings.push_back(std::move(warning));
  write_how_read(json, file, warnings);
  write_import_advice(json, std::move(advice));
  if (file.is_dry_run) {
    const auto changes = applied_changes(with_repeats_compared(file, report), report);
    write_import_changes(json, changes);
    write_previewed_rows(json, file, changes, report, refused);
    transfer::RowsBySheet places;
    for (const ImportPlan::Refused& row : refused) places[row.source].insert(row.position);
    write_file_account(json, file, places);
  }
  json.end_object();
}

}  // namespace

http::Response problem_with_file(Problem problem, const std::vector<transfer::ReadError>& errors,
                                 const ImportedFile& file) {
  ASSERT(!errors.empty());
  const transfer::ReadError& first = errors.front();
  std::string place;
  if (first.position != 0) place = fmt::format(" at {}", first.position);
  if (!first.source.empty()) place += " in " + api::quoted(first.source);
  const std::string detail =
      fmt::format("nothing was imported:{}{} {}", place, place.empty() ? "" : ":", first.text);
  const Refusal refusal{.problem = problem, .detail = detail, .summary = first.text};
  transfer::RowsBySheet refused = rows_with(errors);
  std::vector<ImportAdvice> advice = file.plan.advice;
  if (file.can_omit_errors && !lacks_subnets(advice))
    std::ranges::move(omission_advice(refused), std::back_inserter(advice));
  for (const ImportPlan::Refused& row : file.plan.refused) refused[row.source].insert(row.position);
  // The error about a column replaces its warning.
  std::vector<transfer::ReadError> warnings = file.warnings;
  std::erase_if(warnings, [&errors](const transfer::ReadError& warning) {
    return warning.concern == transfer::ColumnConcern::addresses &&
           std::ranges::contains(errors, warning.column, &transfer::ReadError::column);
  });
  return api::problem(refusal, [&](JsonWriter& json) {
    write_file_position(json, first);
    write_file_messages(json, "errors", file, errors);
    write_how_read(json, file, warnings);
    write_import_advice(json, advice);
    write_file_account(json, file, refused);
  });
}

Refusable<> check_strictly(const ipam::ImportReport& report, const ImportedFile& file) {
  if (!file.is_strict) return {};
  std::vector<transfer::ReadError> errors = all_row_warnings(report, file);
  std::erase_if(errors, [](const transfer::ReadError& one) { return one.reason.empty(); });
  for (const ImportPlan::Refused& row : all_refused_rows(report, file))
    errors.push_back(
        {row.position, row.detail, row.source, std::string(row_of(row.problem).reason)});
  if (errors.empty()) return {};
  std::ranges::stable_sort(errors, std::cref(file.order));
  errors.resize(std::min(errors.size(), transfer::Findings::errors_max));
  return std::unexpected(problem_with_file(Problem::import_not_clean, errors, file));
}

http::Response render_import(const ipam::Outcome& outcome, const ImportedFile& file) {
  if (const auto* error = std::get_if<ipam::Error>(&outcome)) {
    if (!error->operation) return problem(*error);
    ImportPlan::Refused row = refused_by_command(*error, file.plan.rows.size(), file.plan);
    row.detail += enclosing_range_remedy(*error, file.plan);
    return problem_with_file(row.problem, {{row.position, row.detail, row.source}}, file);
  }
  const auto* report = std::get_if<ipam::ImportReport>(&outcome);
  ASSERT(report);
  if (auto checked = check_strictly(*report, file); !checked) return checked.error();
  std::string body;
  JsonWriter json(body);
  write_import_report(json, *report, file);
  return json_response(200, std::move(body));
}

}  // namespace api
