#include "cli/support/imports/import_output.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <map>
#include <set>

#include "api/core/warnings.hpp"
#include "api/import/account_json.hpp"
#include "base/shell_quoting.hpp"
#include "cli/common/wrapping.hpp"
#include "cli/lists/list.hpp"
#include "transfer/tables/secret_columns.hpp"

namespace cli {
namespace {

// Replaces advice to use --force with advice to run `ipam allocate --force`, because `ipam import`
// has no such option.
std::string with_import_advice(std::string_view detail) {
  for (const std::string_view advice : {"set force: true", "use --force"}) {
    if (!detail.ends_with(advice)) continue;
    detail.remove_suffix(advice.size());
    return printable(detail) + "run `ipam allocate --cidr NETWORK --ip ADDRESS --force`";
  }
  return printable(detail);
}

// Describes the changed fields, such as "description: Old → New, gateway: → 10.0.0.1".
std::string changed_fields_text(const boost::json::object& change) {
  std::string text;
  const boost::json::value* fields = change.if_contains("fields");
  if (!fields || !fields->is_object()) return text;
  for (const auto& field : fields->as_object()) {
    if (!field.value().is_array() || field.value().as_array().size() != 2) continue;
    const boost::json::object values = {{"old", field.value().as_array()[0]},
                                        {"new", field.value().as_array()[1]}};
    text += fmt::format("{}{}: {} → {}", text.empty() ? "" : ", ",
                        std::string_view(field.key()), text_of(values, "old"),
                        text_of(values, "new"));
  }
  return text;
}

// Returns the rows of a dry run, each with its action and a description. The description lists the
// changed fields of an updated object, or the values of a new object.
boost::json::array described_changes(const ImportTotals& totals) {
  boost::json::array rows = totals.outcomes;
  for (boost::json::value& value : rows) {
    boost::json::object& row = value.as_object();
    std::string action = text_of(row, "outcome");
    if (action == "unchanged") action = "keep";
    if (action == "error") action = "refuse";
    std::string text = action == "update" ? changed_fields_text(row) : "";
    if (const boost::json::object* const values = client::member(row, "values").if_object())
      for (const auto& one : *values)
        text += fmt::format("{}{}: {}", text.empty() ? "" : ", ", std::string_view(one.key()),
                            client::view_of(one.value()));
    row["action"] = action;
    row["text"] = text;
  }
  return rows;
}

bool needs_own_line(const transfer::ReadError& message) {
  return message.reason == "ADDRESS_UNPROTECTED" || message.reason == "HOLDER_REPLACED" ||
         message.reason == "SECRET_COLUMN" || message.kind == ipam::WarningKind::lost_value;
}

// Returns a text such as "3-7, 9".
std::string row_ranges_text(const std::set<std::uint64_t>& rows) {
  constexpr std::size_t text_bytes_max = 200;
  std::string text;
  for (const std::uint64_t row : rows) {
    if (rows.contains(row - 1)) {
      if (!rows.contains(row + 1)) text += fmt::format("-{}", row);
      continue;
    }
    if (text.size() > text_bytes_max) return text + " and others";
    text += fmt::format("{}{}", text.empty() ? "" : ", ", row);
  }
  return text;
}

void append_column_options(transfer::ReadError& message, const transfer::ColumnRemedies& remedies) {
  const auto remedy = remedies.remedy_for(message);
  if (!remedy) return;
  message.text += ". " + remedy->detail + (remedy->values.empty() ? "" : ":");
  for (const std::string& value : remedy->values)
    message.text += " --column " + base::shell_quoted(value);
}

// Returns the reader's warnings without their secrets, and with the options that they propose.
std::vector<transfer::ReadError> shown_import_warnings(const transfer::Findings& findings) {
  const transfer::SecretMask secrets(findings);
  const transfer::ColumnRemedies remedies(findings.columns());
  std::vector<transfer::ReadError> warnings = findings.warnings();
  for (transfer::ReadError& warning : warnings) {
    warning.text = secrets.masked(warning.text);
    append_column_options(warning, remedies);
  }
  std::ranges::stable_sort(warnings,
                           [](const transfer::ReadError& a, const transfer::ReadError& b) {
                             return a.earlier_host && !b.earlier_host;
                           });
  return warnings;
}

// Repeated warnings become one line, unless each names an address that needs attention.
std::string import_warnings_text(const Hints& hints,
                                 const std::vector<transfer::ReadError>& warnings) {
  std::string out;
  std::vector<std::string> texts;
  texts.reserve(warnings.size());
  for (const transfer::ReadError& warning : warnings) texts.push_back(warning.text);
  for (const std::vector<std::size_t>& group : api::group_warnings(texts)) {
    transfer::ReadError first = warnings[group.front()];
    if (group.size() == 1 || needs_own_line(first)) {
      for (const std::size_t index : group)
        out += "warning: " + hints.in_message(import_message(warnings[index]));
      continue;
    }
    first.text += fmt::format(" (and {} more such warnings, which --output json lists)",
                              group.size() - 1);
    out += "warning: " + hints.in_message(import_message(first));
  }
  return out;
}

// An object has arrived unless the download left it out or one of its rows was refused.
boost::json::array source_counts(const ImportTotals& totals) {
  std::map<std::string, std::set<std::string>> refused_ids;
  for (const boost::json::value& row : totals.refused)
    refused_ids[text_of(row.as_object(), "source")].insert(text_of(row.as_object(), "position"));
  boost::json::array counts;
  for (const SourceList& list : totals.source_lists) {
    const std::uint64_t missing = list.left_out + refused_ids[list.kind].size();
    counts.push_back({{"kind", list.kind},
                      {"count", list.count},
                      {"arrived", list.count - std::min(missing, list.count)}});
  }
  return counts;
}

std::string source_report_text(const ImportTotals& totals, bool is_dry_run) {
  std::string out;
  for (const boost::json::value& value : source_counts(totals)) {
    const boost::json::object& list = value.as_object();
    out += fmt::format("{}: {} of {} {}\n", text_of(list, "kind"), text_of(list, "arrived"),
                       text_of(list, "count"), is_dry_run ? "would arrive" : "arrived");
  }
  const std::size_t shown = std::min(totals.only_in_ipam.size(), transfer::Findings::errors_max);
  for (std::size_t i = 0; i < shown; ++i) {
    const boost::json::object& entry = totals.only_in_ipam[i].as_object();
    std::string text;
    if (const boost::json::object* fields = client::member(entry, "fields").if_object())
      for (const auto& kept : *fields)
        text += fmt::format("{}{} {:?}", text.empty() ? "" : ", ", std::string_view(kept.key()),
                            text_of(*fields, kept.key()));
    text += fmt::format("{}{} {}", text.empty() ? "" : " of ", text_of(entry, "type"),
                        text_of(entry, "object"));
    const std::string vrf = text_of(entry, "vrf");
    if (!vrf.empty() && vrf != ipam::vrf_default_name) text += " in " + vrf;
    out += "only in ipam: " + printable(text) + "\n";
  }
  if (shown < totals.only_in_ipam.size())
    out += fmt::format("only in ipam: {} more, which --output json lists\n",
                       totals.only_in_ipam.size() - shown);
  return out;
}

transfer::RowAccount account_of_import(const ImportTotals& totals, const transfer::Reader& reader) {
  transfer::RowsBySheet refused = totals.bad_rows;
  for (const boost::json::value& row : totals.refused)
    refused[text_of(row.as_object(), "source")].insert(
        row.as_object().at("position").to_number<std::uint64_t>());
  return transfer::account_for_rows(reader.findings().ledger(), refused, transfer::RowDetail::log);
}

void add_account_members(boost::json::object& report, const transfer::RowAccount& account) {
  std::string text;
  api::JsonWriter json(text);
  json.begin_object();
  api::write_row_account(json, account, false);
  json.end_object();
  const boost::json::value members = client::parse_or_null(text);
  if (const boost::json::object* const object = members.if_object())
    for (const auto& member : *object) report[member.key()] = member.value();
}

std::string mapping_against_sites(const ImportTotals& totals, const transfer::Reader& reader) {
  return totals.location_sites.mapping_against(totals.new_records.site_names(),
                                               reader.findings().columns());
}

boost::json::object import_report_json(const ImportTotals& totals, const transfer::Reader& reader,
                                       bool is_dry_run) {
  boost::json::array columns;
  for (const transfer::ColumnUse& column : reader.findings().columns())
    columns.push_back({{"header", column.header}, {"field", column.field}});
  boost::json::array warnings;
  for (const transfer::ReadError& warning : shown_import_warnings(reader.findings())) {
    boost::json::object entry = {{"position", warning.position}, {"detail", warning.text}};
    if (!warning.source.empty()) entry["source"] = warning.source;
    if (!warning.reason.empty()) entry["reason"] = warning.reason;
    if (warning.kind != ipam::WarningKind::other)
      entry["kind"] = std::string(ipam::warning_kind_name(warning.kind));
    if (const auto& host = warning.earlier_host) {
      entry["earlier_host"] = {{"ip", host->ip}, {"vrf", host->vrf}};
      if (host->can_move) entry["earlier_host"].as_object()["can_move"] = true;
    }
    warnings.push_back(std::move(entry));
  }
  boost::json::object report = {{"created", totals.created},
                                {"updated", totals.updated},
                                {"unchanged", totals.unchanged},
                                {"skipped", totals.skipped},
                                {"refused", totals.refused},
                                {"ignored", totals.ignored},
                                {"format", std::string(transfer::to_string(reader.format()))}};
  totals.new_records.write_to(report);
  if (const std::string mapping = mapping_against_sites(totals, reader); !mapping.empty())
    report["new"].at("sites").as_object()["prevented_by"] = mapping;
  report["columns"] = std::move(columns);
  report["warnings"] = std::move(warnings);
  boost::json::array advice;
  for (const api::ImportAdvice& one : totals.advice) {
    advice.push_back({{"detail", one.detail()},
                      {"count", one.count},
                      {"parameter", one.parameter},
                      {"value", one.value}});
    if (!one.example.empty()) advice.back().as_object()["example"] = one.example;
  }
  if (!advice.empty()) report["advice"] = std::move(advice);
  if (!totals.source_lists.empty()) {
    report["source"] = source_counts(totals);
    report["only_in_ipam"] = totals.only_in_ipam;
  }
  if (is_dry_run) {
    report["changes"] = totals.changes;
    report["rows"] = totals.outcomes;
    add_account_members(report, account_of_import(totals, reader));
  } else {
    const std::uint64_t count = account_of_import(totals, reader).count(transfer::RowState::unused);
    if (count > 0) report["unused_count"] = count;
  }
  return report;
}

Content refused_rows_table(Context& context, const boost::json::array& refused) {
  std::vector<Column> columns = {{.title = "Position", .text = field("position")},
                                 {.title = "Reason", .text = field("reason")},
                                 {.title = "Detail", .text = field("detail")}};
  const auto has_source = [](const boost::json::value& row) {
    return row.as_object().contains("source");
  };
  if (std::any_of(refused.begin(), refused.end(), has_source))
    columns.push_back({.title = "Source", .text = field("source")});
  return table_of(context, {columns}, refused);
}

// Returns a text such as "rows 3-7, 9".
std::string group_rows_text(const transfer::RowAccount::Group& group) {
  constexpr std::size_t shown_ranges_max = 5;
  std::string text = group.count == 1 ? "row" : "rows";
  for (std::size_t i = 0; i < group.ranges.size(); ++i) {
    if (i == shown_ranges_max) return text + fmt::format(" and others ({} rows)", group.count);
    const auto& [first, last] = group.ranges[i];
    text += fmt::format("{} {}", i == 0 ? "" : ",", first);
    if (last != first) text += fmt::format("-{}", last);
  }
  return text;
}

// Counts the rows of a table that gave no object. Only a dry run has recorded enough to list them.
std::string unused_rows_text(const ImportTotals& totals, const transfer::Reader& reader,
                             bool is_dry_run) {
  std::string out;
  const transfer::RowAccount account = account_of_import(totals, reader);
  const std::uint64_t count = account.count(transfer::RowState::unused);
  if (count == 0) return out;
  out += fmt::format("unused: {} row{} gave no object{}", count, count == 1 ? "" : "s",
                     account.is_complete ? "" : " before the errors ended the reading");
  if (!is_dry_run) {
    out += fmt::format(". To list {}, repeat the import with --dry-run --on-conflict skip\n",
                       count == 1 ? "it" : "them");
    return out;
  }
  out += "\n";
  std::uint64_t listed = 0;
  for (const transfer::RowAccount::Group& group : account.groups) {
    std::string line = group.source.empty() ? "" : fmt::format("{}, ", group.source);
    line += group_rows_text(group);
    if (!group.text.empty()) line += ": " + group.text;
    if (!group.last_text.empty()) line += " … " + group.last_text;
    out += "  " + printable(line) + "\n";
    listed += group.count;
  }
  if (listed < count) out += fmt::format("  and {} more\n", count - listed);
  return out;
}

// Omitting rows is the last resort, and is useless if no other row would remain.
bool is_omission_useful(const ImportTotals& totals, const transfer::Reader& reader) {
  if (totals.bad_rows.empty() || totals.are_bad_rows_stored || api::lacks_subnets(totals.advice) ||
      !reader.has_read_table() || reader.findings().has_file_error())
    return false;
  const transfer::RowAccount account = account_of_import(totals, reader);
  return account.has_used_rows || account.is_truncated || !account.is_complete;
}

// Returns true if the caller is an allocator without grants, who cannot create subnets.
bool is_only_allocator(Context& context) {
  const auto response = context.client.get("/whoami");
  const boost::json::value caller = client::parse_or_null(response ? *response : "");
  return client::view_of(client::member(caller, "role")) == "allocator" &&
         client::elements_of(client::member(caller, "grants")).empty();
}

// Another import would keep what this one has stored for such columns, so they need an undo.
void advise_on_columns(Context& context, const ImportTotals& totals,
                       const transfer::Reader& reader) {
  const std::string mapping = mapping_against_sites(totals, reader);
  const bool needs_choice =
      !mapping.empty() ||
      std::ranges::contains(reader.findings().warnings(), transfer::ColumnConcern::addresses,
                            &transfer::ReadError::concern);
  std::string out;
  if (!mapping.empty())
    out += fmt::format("advice: new sites come from the column {:?}. To store it without making "
                       "sites, import the file with --column {}\n",
                       mapping.substr(0, mapping.rfind('=')),
                       printable(base::shell_quoted(mapping)));
  const std::vector<std::string>& revisions = context.client.written_revisions();
  if (!context.arguments.has("dry-run") && totals.created > 0 && needs_choice &&
      revisions.size() == 1)
    out += context.hints.in_message(fmt::format(
        "advice: the rows are stored. To change a column, run `ipam undo {}` and import again.\n",
        revisions.front()));
  context.io.print_notes(out);
}

Content changes_table(Context& context, const ImportTotals& totals, bool is_below) {
  if (totals.outcomes.empty()) return {};
  const auto changes = [](const auto& row) { return printable(text_of(row, "text")); };
  const std::vector<Column> columns = {
      {.title = "Source", .text = field("source"), .hidden_if_empty = true},
      {"At", field("position")},
      required({"Action", field("action")}),
      required({"Object", field("object")}),
      {.title = "Changes", .text = changes, .hidden_if_empty = true, .is_below = is_below}};
  return table_of(context, {columns}, described_changes(totals));
}

std::vector<transfer::ReadError> refusals_of(const ImportTotals& totals) {
  std::vector<transfer::ReadError> errors;
  for (const boost::json::value& value : totals.refused) {
    const boost::json::object& row = value.as_object();
    errors.push_back({row.at("position").to_number<std::uint64_t>(), text_of(row, "detail"),
                      text_of(row, "source")});
  }
  return errors;
}

// Returns the lines below the table of changes. Pipes get them too, so their text is frozen.
std::string import_summary(const Context& context, const ImportTotals& totals,
                           const transfer::Reader& reader, std::string_view errors) {
  const bool is_dry_run = context.arguments.has("dry-run");
  std::string existing = fmt::format("{} skipped", totals.skipped);
  if (import_conflict_mode(context.arguments) == "update")
    existing = fmt::format("{} updated, {} unchanged{}", totals.updated, totals.unchanged,
                           totals.skipped > 0 ? ", " + existing : "");
  std::string out = fmt::format("{} {}, {}, {} refused\n{}", totals.created,
                                is_dry_run ? "would be created" : "created", existing,
                                totals.refused.size(), errors);
  out += totals.new_records.text() + source_report_text(totals, is_dry_run);
  for (const boost::json::value& kind : totals.ignored)
    out += fmt::format("ignored: {} (count: {})\n", printable(text_of(kind.as_object(), "kind")),
                       text_of(kind.as_object(), "count"));
  return out + how_read_text(context.hints, reader) + unused_rows_text(totals, reader, is_dry_run);
}

}  // namespace

ipam::WarningKind kind_of_import_warning(const boost::json::value& warning) {
  return ipam::warning_kind_named(client::view_of(client::member(warning, "kind")));
}

std::optional<transfer::EarlierHost> earlier_host_of(const boost::json::value& warning) {
  const boost::json::object* const host = client::member(warning, "earlier_host").if_object();
  if (host == nullptr) return std::nullopt;
  return transfer::EarlierHost{text_of(*host, "ip"), text_of(*host, "vrf"),
                               host->contains("can_move")};
}

void ImportTotals::add_ignored(std::string_view kind, std::uint64_t count) {
  for (boost::json::value& known : ignored) {
    boost::json::object& entry = known.as_object();
    if (text_of(entry, "kind") != kind) continue;
    entry["count"] = entry["count"].to_number<std::uint64_t>() + count;
    return;
  }
  ignored.push_back({{"kind", std::string(kind)}, {"count", count}});
}

void ImportTotals::add_advice(const boost::json::object& response) {
  for (const boost::json::value& one : client::elements_of(client::member(response, "advice"))) {
    const std::string parameter(client::view_of(client::member(one, "parameter")));
    if (parameter != api::ImportAdvice::for_subnets &&
        parameter != api::ImportAdvice::for_emptied_cells)
      continue;
    const std::string value(client::view_of(client::member(one, "value")));
    auto total = std::ranges::find(advice, parameter, &api::ImportAdvice::parameter);
    if (total == advice.end()) total = advice.insert(total, api::ImportAdvice{parameter, value});
    total->count += client::whole_number_of(client::member(one, "count")).value_or(0);
    if (auto lengths = api::parse_subnet_lengths(value)) {
      if (auto earlier = api::parse_subnet_lengths(total->value)) lengths->merge(*earlier);
      total->value = api::subnet_lengths_text(*lengths);
    }
  }
}

std::string import_conflict_mode(const Arguments& arguments) {
  return arguments.get("on-conflict").value_or(arguments.positionals().empty() ? "update" : "fail");
}

std::string import_message(const transfer::ReadError& message) {
  std::string place = printable(message.source);
  if (message.position != 0)
    place += fmt::format("{}row {}", place.empty() ? "" : ", ", message.position);
  return fmt::format("{}{}{}\n", place, place.empty() ? "" : ": ",
                     with_import_advice(message.text));
}

std::string how_read_text(const Hints& hints, const transfer::Reader& reader) {
  std::string out;
  if (reader.format() != transfer::Format::automatic)
    out += fmt::format("format: {}\n", transfer::to_string(reader.format()));
  std::string columns;
  for (const transfer::ColumnUse& column : reader.findings().columns())
    columns += fmt::format("{}{}={}", columns.empty() ? "" : ", ", column.header, column.field);
  if (!columns.empty()) out += "columns: " + printable(columns) + "\n";
  return out + import_warnings_text(hints, shown_import_warnings(reader.findings()));
}

std::string import_errors_text(const Hints& hints, const transfer::Reader& reader,
                               std::vector<transfer::ReadError> errors, std::size_t lines_max) {
  std::string out;
  const transfer::SecretMask secrets(reader.findings());
  for (transfer::ReadError& error : errors) error.text = secrets.masked(error.text);
  // Each sheet has its own groups, so that their row numbers are unambiguous.
  std::map<std::string, std::size_t> sheets;
  std::vector<std::string> texts;
  texts.reserve(errors.size());
  for (const transfer::ReadError& error : errors) {
    const std::size_t sheet = sheets.try_emplace(error.source, sheets.size()).first->second;
    const bool is_single = needs_own_line(error) || error.position == 0;
    texts.push_back(is_single ? fmt::format("#{}", texts.size())
                              : fmt::format("#{} {}", sheet, error.text));
  }
  std::size_t line_count = 0;
  for (const std::vector<std::size_t>& group : api::group_warnings(texts)) {
    if (++line_count > lines_max) break;
    out += hints.in_message(import_message(errors[group.front()]));
    std::set<std::uint64_t> rows;
    for (std::size_t i = 1; i < group.size(); ++i) rows.insert(errors[group[i]].position);
    if (!rows.empty())
      out += fmt::format("  and {} more such errors, in row{} {}\n", group.size() - 1,
                         rows.size() == 1 ? "" : "s", row_ranges_text(rows));
  }
  return out;
}

std::optional<std::string> report_unmapped_columns(Context& context, ImportTotals& totals,
                                                   const transfer::Reader& reader,
                                                   const boost::json::object& problem) {
  const transfer::Findings& findings = reader.findings();
  const transfer::ColumnRemedies remedies(findings.columns());
  std::string out;
  for (const boost::json::value& one : client::elements_of(client::member(problem, "errors"))) {
    if (client::view_of(client::member(one, "reason")) != transfer::unmapped_column_reason)
      continue;
    transfer::ReadError error{.text = text_of(one.get_object(), "detail"),
                              .column = text_of(one.get_object(), "column"),
                              .concern = transfer::ColumnConcern::addresses};
    append_column_options(error, remedies);
    out += context.hints.in_message(import_message(error));
    totals.unmapped_columns.insert(std::move(error.column));
  }
  if (out.empty()) return std::nullopt;
  context.io.print_notes(out);
  const std::size_t count = totals.unmapped_columns.size();
  return fmt::format("{} column{} the option --column HEADER=FIELD", count,
                     count == 1 ? " needs" : "s need");
}

void print_import_failure(Context& context, const ImportTotals& totals,
                          const transfer::Reader& reader) {
  const bool is_dry_run = context.arguments.has("dry-run");
  if (totals.rows > 0) {  // This concerns the batches that were imported.
    context.io.print_notes(totals.new_records.text() + how_read_text(context.hints, reader));
  } else if (!totals.has_printed_warnings) {
    // The next attempt may store the columns as they were read.
    std::vector<transfer::ReadError> warnings = shown_import_warnings(reader.findings());
    std::erase_if(warnings, [&totals](const transfer::ReadError& one) {
      return one.column.empty() || totals.unmapped_columns.contains(one.column);
    });
    context.io.print_notes(import_warnings_text(context.hints, warnings));
  }
  if (is_dry_run || totals.rows > 0)
    context.io.print_notes(unused_rows_text(totals, reader, is_dry_run));
}

void print_import_advice(Context& context, const ImportTotals& totals,
                         const transfer::Reader& reader) {
  const bool updates = context.arguments.get("on-conflict") == "update";
  const bool is_stored = totals.created > 0 && !context.arguments.has("dry-run");
  for (const api::ImportAdvice& one : totals.advice) {
    if (one.parameter == api::ImportAdvice::for_subnets && is_only_allocator(context)) continue;
    const std::string remedy =
        one.parameter == api::ImportAdvice::for_emptied_cells
            ? fmt::format("To erase such values, add --clear-empty{}",
                          updates ? "" : " --on-conflict update")
        : one.parameter == api::ImportAdvice::for_names
            ? fmt::format("To set the names, such as {}, {} --column {}", one.example,
                          is_stored ? "repeat the import with --on-conflict update" : "add",
                          base::shell_quoted(one.value))
            : fmt::format("To create the subnets, add --create-subnets {}, or your own prefix "
                          "length",
                          one.value);
    context.io.print_notes(fmt::format("advice: {}. {}\n", one.detail(), printable(remedy)));
  }
  advise_on_columns(context, totals, reader);
  if (context.arguments.positionals().empty() || !is_omission_useful(totals, reader)) return;
  std::string options;
  for (const api::ImportAdvice& one : api::omission_advice(totals.bad_rows))
    options += " --omit " + base::shell_quoted(one.value);
  if (!options.empty())
    context.io.print_notes("To import only the other rows, add" + printable(options) +
                           "\nA free address in an omitted row can then go to another host.\n");
}

CommandResult print_import_report(Context& context, const ImportTotals& totals,
                                  const transfer::Reader& reader,
                                  const std::function<void()>& advise) {
  const bool is_dry_run = context.arguments.has("dry-run");
  const auto as_json = [&] {
    return boost::json::serialize(import_report_json(totals, reader, is_dry_run));
  };
  const auto as_csv = [&] {
    context.io.err << totals.new_records.text() << source_report_text(totals, is_dry_run)
                   << how_read_text(context.hints, reader)
                   << unused_rows_text(totals, reader, is_dry_run);
    advise();
    return refused_rows_table(context, totals.refused);
  };
  const auto for_pipe = [&] {
    std::string errors;  // A script gets one line for each row.
    for (const transfer::ReadError& error : refusals_of(totals))
      errors += context.hints.in_message(import_message(error));
    return Content::sequence(
        {changes_table(context, totals, false), import_summary(context, totals, reader, errors)});
  };
  const auto for_people = [&] {
    const std::string errors = import_errors_text(context.hints, reader, refusals_of(totals));
    return Content::sequence(
        {changes_table(context, totals, true),
         wrapped_report(import_summary(context, totals, reader, errors), context.io.canvas())});
  };
  return print(context, {.json = as_json,
                         .csv = as_csv,
                         .piped = for_pipe,
                         .for_people = for_people,
                         .notes = advise});
}

}  // namespace cli
