// POST /import: a file of another tool, or a piece of one, as one command. A large file is sent in
// pieces by the client (`ipam import` does), each with an Idempotency-Key of its own.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <functional>
#include <memory>

#include "api/core/field_parsers.hpp"
#include "api/core/problems.hpp"
#include "api/core/route_table.hpp"
#include "api/core/text.hpp"
#include "api/import/import_report.hpp"
#include "api/import/import_rows.hpp"
#include "api/import/import_write.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "transfer/reader.hpp"
#include "transfer/rows/plan.hpp"
#include "transfer/rows/repeated_rows.hpp"
#include "transfer/tables/table_words.hpp"

namespace api {

namespace {

constexpr std::size_t import_body_bytes_max = 8u << 20;  // as http::Limits::body_bytes_max
// A table repeats its column names in each row, so its rows can be far larger than the body. Rows
// of this size would not fit into a log entry, so reading stops there.
constexpr std::size_t import_rows_bytes_max = 16u << 20;
// A preview lets other requests run after this much text, because unused rows have no limit.
constexpr std::size_t preview_part_bytes = 64u << 10;

std::expected<transfer::Format, http::Response> format_of(const Query& query) {
  const std::string* text = query.find("format");
  if (!text) return transfer::Format::json;
  if (const auto format = transfer::parse_format(*text)) return *format;
  return std::unexpected(
      problem(Problem::invalid_parameter,
              fmt::format("format must be {}, not {}", transfer::format_names(), quoted(*text))));
}

std::expected<std::optional<transfer::Encoding>, http::Response> encoding_of(const Query& query) {
  const std::string* text = query.find("encoding");
  if (!text) return std::optional<transfer::Encoding>();
  if (auto encoding = transfer::find_encoding(*text)) return encoding;
  return std::unexpected(invalid_parameter(
      fmt::format("encoding must be {}, not {}", transfer::encoding_advice, quoted(*text))));
}

std::expected<transfer::ReadOptions, http::Response> read_options_of(const Call& call) {
  transfer::ReadOptions options{.now = call.now, .is_upload = true};
  for (const std::string& text : call.query.all("column")) {
    auto column = transfer::parse_column_use(text);
    if (!column) return std::unexpected(invalid_parameter("column " + column.error()));
    options.columns.push_back(*std::move(column));
  }
  auto omitted = transfer::OmittedRows::parse(call.query.all("omit"));
  if (!omitted) return std::unexpected(invalid_parameter("omit " + omitted.error()));
  options.omitted = *std::move(omitted);
  return options;
}

std::expected<ipam::OnConflict, http::Response> on_conflict_of(const Query& query) {
  const std::string* text = query.find("on_conflict");
  if (!text || *text == "fail") return ipam::OnConflict::fail;
  if (*text == "skip") return ipam::OnConflict::skip;
  if (*text == "update") return ipam::OnConflict::update;
  return std::unexpected(
      problem(Problem::invalid_parameter,
              fmt::format("on_conflict must be fail, skip or update, not {}", quoted(*text))));
}

std::expected<SubnetLengths, http::Response> subnet_lengths_of(const Query& query) {
  const std::string* text = query.find("create_subnets");
  if (!text) return SubnetLengths();
  if (auto lengths = parse_subnet_lengths(*text)) return *std::move(lengths);
  return std::unexpected(invalid_parameter(
      fmt::format("create_subnets must be {}, not {}", subnet_lengths_syntax, quoted(*text))));
}

// Without its line ends a file is one heading or one comment, in which its addresses stand.
bool may_have_lost_line_ends(std::string_view body) {
  const std::size_t first = body.find_first_not_of(" \t");
  return body.find_first_of(std::string_view("\r\n\0", 3)) == std::string_view::npos &&
         body.find_first_of("0123456789") != std::string_view::npos &&
         body.find_first_of(".:") != std::string_view::npos && body[first] != '{' &&
         body[first] != '[';
}

// Returns the rows with each object only once. A row that contradicts another one is refused.
std::vector<transfer::Row> take_distinct_rows(transfer::Reader& reader, ImportedFile& piece) {
  using enum Problem;
  // The order is that of the alternatives of transfer::Object.
  constexpr std::array<Problem, std::variant_size_v<transfer::Object::Plain>> conflicts = {
      vrf_exists, network_exists, address_in_use, reservation_overlaps, vlan_exists, label_exists,
      custom_field_exists};
  transfer::RepeatedRows rows(piece.on_conflict == ipam::OnConflict::fail || piece.is_strict);
  rows.reserve(reader.findings().row_count());
  for (transfer::Row& row : reader.take_rows()) {
    if (row.netbox_id) {
      std::uint64_t& highest = piece.plan.highest_netbox_ids[row.object.index()];
      highest = std::max(highest, row.netbox_id->wanted());
    }
    if (auto conflict = rows.add(std::move(row), reader.has_read_table(), reader.findings()))
      piece.plan.refused.push_back(
          refused_row(conflict->row, conflicts.at(conflict->row.object.index()), conflict->text));
  }
  rows.warn_of_lost_ids(reader.findings());
  return rows.take();
}

// Moves what the reader has found into the piece. Returns a response if the file has errors.
Refusable<> take_file(transfer::Reader& reader, std::string_view body, ImportedFile& piece) {
  piece.plan.rows = take_distinct_rows(reader, piece);
  const transfer::Findings& findings = reader.findings();
  if (reader.format() != transfer::Format::automatic)
    piece.format = transfer::to_string(reader.format());
  piece.columns = findings.columns();
  piece.warnings = findings.warnings();
  piece.secrets = transfer::SecretMask(findings);
  piece.order = findings.source_order();
  piece.plan.ignored = findings.ignored();
  piece.can_omit_errors = reader.has_read_table() && !findings.has_file_error();
  if (piece.is_dry_run && reader.has_read_table())
    piece.ledger = std::move(reader.findings().ledger());
  std::vector<transfer::ReadError> errors = findings.errors();
  if (findings.row_count() == 0 && may_have_lost_line_ends(body)) {
    if (errors.empty()) errors.push_back({1, "the body has only one line, which is not a data "
                                             "row"});
    errors.front().text += "; curl -d @FILE removes the line breaks: use --data-binary @FILE";
  }
  std::erase_if(piece.plan.rows, [&](const transfer::Row& row) {
    const std::vector<std::string> complaints = complaints_of(row);
    if (complaints.empty()) return false;
    if (piece.on_conflict != ipam::OnConflict::fail)
      piece.plan.refused.push_back(refused_row(row, Problem::invalid_argument, complaints.front()));
    else
      for (const std::string& text : complaints) errors.push_back({row.position, text, row.source});
    return true;
  });
  if (errors.empty()) {
    transfer::arrange(piece.plan.rows);
    NameAdvisor names;
    for (const transfer::Row& row : piece.plan.rows) {
      names.add(row);
      piece.plan.location_sites.add(row);
    }
    piece.plan.advice = names.advice(findings);
    return {};
  }
  std::ranges::stable_sort(errors, std::cref(piece.order));
  errors.resize(std::min(errors.size(), transfer::Findings::errors_max));
  return std::unexpected(problem_with_file(Problem::invalid_argument, errors, piece));
}

// The catalog counts the keys of all other objects.
std::set<std::string> keys_of_vlans_and_labels(const ipam::Catalog& catalog) {
  constexpr std::size_t visits_max = 50'000;  // for each kind, because this runs in one step
  std::set<std::string> keys;
  std::size_t visits = 0;
  const auto add = [&](const auto& record) {
    for (const auto& entry : record.metadata) keys.insert(entry.first);
    visits += 1 + record.metadata.size();
    return visits < visits_max;
  };
  catalog.visit(ipam::VlanId(1), add);
  visits = 0;
  catalog.labels().visit(ipam::LabelId(1), add);
  return keys;
}

struct ImportUpload {
  std::string body;
  std::size_t offset = 0;
  std::optional<transfer::Encoding> encoding;
  std::optional<std::vector<ipam::CustomField>> fields;
  std::optional<std::set<std::string>> catalog_keys;
  std::optional<transfer::Reader> reader;

  // Returns whether a part of the body remains.
  bool read_part(const ipam::StateMachine& state) {
    reader->options().custom_fields = [&]() -> const std::vector<ipam::CustomField>& {
      if (fields) return *fields;
      fields.emplace();
      for (const auto& [id, field] : state.catalog().custom_fields()) fields->push_back(field);
      return *fields;
    };
    reader->options().is_key_in_use = [&](const std::string& key) {
      if (state.catalog().metadata_keys().contains(key)) return true;
      if (!catalog_keys) catalog_keys = keys_of_vlans_and_labels(state.catalog());
      return catalog_keys->contains(key);
    };
    const std::string_view part = std::string_view(body).substr(
        offset, reader->findings().ledger().is_preview() ? preview_part_bytes : body.size());
    reader->feed(part);
    offset += part.size();
    if (offset < body.size() && !reader->findings().is_over()) return true;
    if (!body.empty()) reader->finish();
    return false;
  }
};

// Returns a response if the file cannot be imported.
Refusable<> take_upload(transfer::Reader& reader, std::string_view body, ImportedFile& piece) {
  if (reader.findings().has_too_many_bytes())
    return std::unexpected(
        problem(Problem::body_too_large,
                fmt::format("nothing was imported because the rows, with their column names, "
                            "take more than {} bytes: split the file, or use `ipam import`, "
                            "which sends it in pieces",
                            import_rows_bytes_max)));
  if (reader.findings().row_count() > ipam::operations_max)
    return std::unexpected(
        problem(Problem::body_too_large,
                fmt::format("the body has more than {} rows: split the file, or use `ipam "
                            "import`, which sends it in pieces",
                            ipam::operations_max)));
  return take_file(reader, body, piece);
}

Body import_rows(const Call& call) {
  const auto format = format_of(call.query);
  if (!format) return Answer{format.error()};
  const auto on_conflict = on_conflict_of(call.query);
  if (!on_conflict) return Answer{on_conflict.error()};
  const auto encoding = encoding_of(call.query);
  if (!encoding) return Answer{encoding.error()};
  auto options = read_options_of(call);
  if (!options) return Answer{options.error()};
  const auto subnet_lengths = subnet_lengths_of(call.query);
  if (!subnet_lengths) return Answer{subnet_lengths.error()};
  const auto clears_empty = call.query.boolean("clear_empty");
  if (!clears_empty) return Answer{clears_empty.error()};
  const auto is_strict = call.query.boolean("strict");
  if (!is_strict) return Answer{is_strict.error()};
  const auto moves_hosts = call.query.boolean("move_hosts");
  if (!moves_hosts) return Answer{moves_hosts.error()};
  const auto shows_tables = call.query.boolean("tables");
  if (!shows_tables) return Answer{shows_tables.error()};
  if (*shows_tables && !call.is_dry_run)
    return Answer{problem(Problem::invalid_parameter, "tables needs dry_run=true")};
  if (*clears_empty && *on_conflict != ipam::OnConflict::update)
    return Answer{problem(Problem::invalid_parameter, "clear_empty needs on_conflict=update")};
  if (call.request.body.size() > import_body_bytes_max)
    return Answer{problem(Problem::body_too_large,
                          fmt::format("the body must be at most {} bytes long: split the file, or "
                                      "use `ipam import`, which sends it in pieces",
                                      import_body_bytes_max))};
  auto piece = std::make_shared<ImportedFile>();
  piece->is_dry_run = call.is_dry_run;
  piece->clears_empty = *clears_empty;
  piece->is_strict = *is_strict;
  piece->moves_hosts = *moves_hosts;
  piece->on_conflict = *on_conflict;
  piece->subnet_lengths = *subnet_lengths;
  piece->vrf = call.query.text("vrf").value_or("");
  piece->shows_tables = *shows_tables;
  const auto upload = std::make_shared<ImportUpload>();
  upload->body = call.request.body;
  upload->encoding = *encoding;
  transfer::Reader& reader =
      upload->reader.emplace(*format, ipam::operations_max + 1,
                             upload->encoding ? &*upload->encoding : nullptr, *clears_empty);
  reader.options() = *std::move(options);
  reader.options().subnet_lengths = *subnet_lengths;
  reader.options().accepts_missing_pages = *on_conflict == ipam::OnConflict::skip;
  reader.limit_rows_to(import_rows_bytes_max);
  if (call.is_dry_run)
    reader.findings().ledger().enable_preview(transfer::upload_preview_bytes_max);
  piece->read_part = [upload](const ipam::StateMachine& state) { return upload->read_part(state); };
  piece->take_rows = [upload](ImportedFile& file) {
    return take_upload(*upload->reader, upload->body, file);
  };
  return import_write(std::move(piece), call.caller);
}

Body list_heading_fields(const Call& call) {
  std::string body;
  JsonWriter json(body);
  json.begin_array();
  for (const std::string& heading : call.query.all("heading")) {
    const std::string_view field = transfer::table_field_of(heading);
    json.begin_object();
    json.text("heading", heading);
    json.text("field", field.empty() && transfer::heads_names(heading, true) ? "name" : field);
    json.end_object();
  }
  json.end_array();
  return Answer{json_response(200, std::move(body))};
}

}  // namespace

Routes import_routes() {
  using enum Problem;
  return {
      {.method = http::Method::get,
       .pattern = "/import/headings",
       .handler = list_heading_fields,
       .access = for_viewers,
       .parameters = {"heading"},
       .filters = {"heading"},
       .group = "bulk",
       .summary = "Find out which fields the headings of a table suggest to an import",
       .required_parameter = "heading",
       .returns = "[]HeadingField"},
      {.method = http::Method::post,
       .pattern = "/import",
       .handler = import_rows,
       .access = for_allocators,
       .traits = Trait::plan_write | Trait::own_body,
       .parameters = {"format", "on_conflict", "encoding", "clear_empty", "dry_run", "column",
                      "vrf", "strict", "create_subnets", "omit", "tables", "move_hosts"},
       .filters = {"column", "omit"},
       .group = "bulk",
       .summary = "Import networks, allocations, VLANs and other objects from a file",
       .body_types =
           "text/plain text/csv application/json application/x-ndjson application/octet-stream",
       .returns = "ImportReport",
       .problems = {invalid_parameter, invalid_argument, body_too_large, network_exists,
                    address_in_use, child_holds_allocations, network_not_found, vrf_not_found,
                    import_not_clean}},
  };
}

}  // namespace api
