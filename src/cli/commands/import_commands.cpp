// `ipam import`: reads the file here, whatever its format, and checks all of it before anything is
// sent. A file that one command has room for is made as a whole or not at all; the rows of a larger
// one go in pieces, each a command with a key of its own, so that it is done once however often it
// is sent. A repeated import finds the pieces that are there, and goes on behind them.
// If the server refuses a request with 413, its rows are sent in smaller pieces.
// The rows of a running NetBox or phpIPAM (import_source.hpp) are sent in the same way.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/json/serialize.hpp>
#include <chrono>
#include <deque>
#include <functional>
#include <set>

#include "api/import/import_rows.hpp"
#include "base/text.hpp"
#include "base/try.hpp"
#include "cli/commands.hpp"
#include "cli/commands/imported_file.hpp"
#include "cli/support/imports/earlier_rows.hpp"
#include "cli/support/imports/field_import.hpp"
#include "cli/support/imports/import_includes.hpp"
#include "cli/support/imports/import_options.hpp"
#include "cli/support/imports/import_output.hpp"
#include "cli/support/imports/import_progress.hpp"
#include "cli/support/imports/import_secrets.hpp"
#include "cli/support/imports/import_source.hpp"
#include "cli/support/imports/import_spool.hpp"
#include "cli/support/imports/source_comparison.hpp"
#include "cli/support/imports/xls_cells.hpp"
#include "client/problem.hpp"
#include "transfer/reader.hpp"
#include "transfer/rows/repeated_rows.hpp"

namespace cli {

namespace {

// What one command takes, and one request.
constexpr std::size_t whole_rows_max = ipam::operations_max;
constexpr std::size_t whole_bytes_max = 8u << 20;
// One piece of a larger file is one entry of the log, and holds up each node while it is applied.
constexpr std::size_t piece_rows_max = 2000;
constexpr std::size_t piece_bytes_max = 4u << 20;
constexpr std::size_t read_bytes = 64u << 10;  // their rows take twenty times that
constexpr std::uint64_t progress_rows = 100'000;
constexpr std::uint64_t source_progress_rows = 10'000;

// An import is expensive to start again, so it also waits for a server that is restarting.
constexpr client::RetryPolicy import_retries{
    .pause = std::chrono::milliseconds(500), .attempts_min = 40, .is_patient = true};

struct SourceProgram {
  const char* option;
  transfer::Format format;
  Downloaded (*download)(ImportSource&, transfer::Findings&);
};

constexpr std::array<SourceProgram, 2> source_programs = {{
    {"from-netbox", transfer::Format::netbox, download_netbox},
    {"from-phpipam", transfer::Format::phpipam, download_phpipam},
}};

// Returns nullptr if a file is imported.
const SourceProgram* source_program_of(const Arguments& arguments) {
  for (const SourceProgram& program : source_programs)
    if (arguments.has(program.option)) return &program;
  return nullptr;
}

// Gives the first host RowHints::is_in_batch. Unlike a parameter, an older server ignores a hint.
std::string marked_as_batch(std::string body) {
  const std::size_t host = body.find(R"({"type":"allocation")");
  if (host == std::string::npos) return body;
  const std::size_t size = body.find('\n', host) - host;
  boost::json::value row = client::parse_or_null(std::string_view(body).substr(host, size));
  if (!row.is_object()) return body;
  boost::json::value& hints = row.get_object()["derived"];
  if (!hints.is_array()) hints.emplace_array();
  for (const std::string& hint : ipam::encode_hints({.is_in_batch = true}))
    hints.get_array().emplace_back(hint);
  return body.replace(host, size, boost::json::serialize(row));
}

class Importer {
 public:
  Importer(Context& context, transfer::Format format, const transfer::Encoding* encoding)
      : context_(context),
        is_file_(source_program_of(context.arguments) == nullptr),
        clears_empty_(context.arguments.has("clear-empty")),
        reader_(format, std::vector<transfer::Row>().max_size(), encoding, clears_empty_),
        includes_(is_file_ ? context.arguments.positional(0) : "-", encoding),
        is_dry_run_(context.arguments.has("dry-run")),
        is_strict_(context.arguments.has("strict")),
        on_conflict_(import_conflict_mode(context.arguments)),
        repeated_(on_conflict_ == "fail" || is_strict_ || !is_file_) {
    context_.client.connection().set_retry_policy(import_retries);
    set_options();
  }

  CommandResult import(ImportedFile& input) {
    auto read = read_file(input);
    progress_.clear();
    if (!read) return read;
    if (auto checked = report_errors(); !checked) return checked;
    if (fields_error_) return std::unexpected(*fields_error_);
    if (spool_.count() == 0) context_.io.err << "the file has no rows\n";
    totals_.advice = names_.advice(reader_.findings());
    auto sent = send_rows();
    const bool all_exist = sent && totals_.created == 0 && totals_.refused.empty();
    for (transfer::ReadError& warning : api::settle_advice(totals_.advice, all_exist))
      reader_.findings().add_warning(std::move(warning));
    return sent;
  }

  CommandResult import(ImportSource& source, const SourceProgram& program) {
    auto download = program.download(source, reader_.findings());
    if (!download) return std::unexpected(failed("nothing was imported: " + download.error()));
    reader_.findings().warn_about_skipped();
    FieldImport fields(context_, std::move(download->fields), reader_.findings());
    fields.leave_out_secrets();
    boost::json::array duplicates = combine_downloaded_rows();
    if (auto checked = report_errors(); !checked) return checked;
    repeated_.warn_of_lost_ids(reader_.findings());
    std::vector<transfer::Row> rows = repeated_.take();
    const auto definitions = fields.choose_rows();
    if (!definitions) return fail_before_sending(definitions.error());
    fields.mark_active_addresses(rows);
    auto differences = compare_with_source(context_, rows, reader_.findings());
    if (!differences) return fail_before_sending(differences.error());
    if (auto spooled = spool_rows(*definitions); !spooled) return spooled;
    if (auto spooled = spool_rows(std::exchange(rows, {})); !spooled) return spooled;
    totals_.refused = std::move(duplicates);
    if (auto sent = send_rows(); !sent) return sent;
    totals_.source_lists = std::move(download->lists);
    if (SourceList list = fields.report(); list.count > 0)
      totals_.source_lists.push_back(std::move(list));
    totals_.only_in_ipam = *std::move(differences);
    return {};
  }

  const ImportTotals& totals() const { return totals_; }
  const transfer::Reader& reader() const { return reader_; }

 private:
  struct Place {
    std::uint64_t position = 0;
    std::string source = {};
  };

  static CommandResult fail_before_sending(CommandError error) {
    error.message.insert(0, "nothing was imported: ");
    return std::unexpected(std::move(error));
  }

  const std::vector<ipam::CustomField>& custom_fields() {
    if (custom_fields_) return *custom_fields_;
    custom_fields_.emplace();
    if (const auto stored = read_stored_fields(context_.client))
      for (const auto& [id, field] : stored->by_id) custom_fields_->push_back(field);
    else
      fields_error_ = stored.error();
    return *custom_fields_;
  }

  void set_options() {
    transfer::ReadOptions& options = reader_.options();
    options.custom_fields = std::bind_front(&Importer::custom_fields, this);
    options.is_key_in_use = [this](const std::string& key) {
      const auto is_used = is_metadata_key_in_use(context_.client, key);
      if (!is_used) fields_error_ = is_used.error();
      return is_used && *is_used;
    };
    for (const std::string& text : context_.arguments.all("column"))
      options.columns.push_back(*transfer::parse_column_use(text));
    if (const auto lengths = context_.arguments.get("create-subnets"))
      options.subnet_lengths = *api::parse_subnet_lengths(*lengths);
    options.accepts_missing_pages = on_conflict_ == "skip";
    options.omitted = *transfer::OmittedRows::parse(context_.arguments.all("omit"));
    if (is_dry_run_) reader_.findings().ledger().enable_preview(transfer::local_preview_bytes_max);
    else reader_.findings().ledger().enable_unused_count();
    options.now = std::chrono::duration_cast<std::chrono::milliseconds>(
                      std::chrono::system_clock::now().time_since_epoch()).count();
    options.read_include = [this](std::string_view path) {
      return includes_.read(path, reader_.findings());
    };
    options.list_include = [this](std::string_view path) {
      return includes_.list(path, reader_.findings().source());
    };
  }

  bool has_too_many_errors() const {
    return errors_.size() + reader_.findings().errors().size() >= transfer::Findings::errors_max;
  }

  CommandResult read_file(ImportedFile& input) {
    reader_.options().workbook = {transfer::workbook::local_unpacked_bytes_max, read_xls_cells,
                                  [this] { return keep_rows().has_value(); }};
    std::istream& stream = input.stream();
    std::string bytes(read_bytes, '\0');
    while (stream && !reader_.findings().is_over() && !has_too_many_errors()) {
      stream.read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
      const std::uint64_t before = spool_.count();
      reader_.feed(std::string_view(bytes).substr(0, static_cast<std::size_t>(stream.gcount())));
      if (auto kept = keep_rows(); !kept) return kept;
      if (before / progress_rows != spool_.count() / progress_rows)
        progress_.log(
            fmt::format("{} rows read so far; nothing has been sent yet", spool_.count()));
    }
    if (input.is_broken())
      return std::unexpected(failed("cannot read the file: nothing was imported"));
    if (!has_too_many_errors()) reader_.finish();
    if (auto kept = keep_rows(); !kept) return kept;
    repeated_.warn_of_lost_ids(reader_.findings());
    return spool_rows(repeated_.take());
  }

  // Returns the rows that contradict an earlier one. They are refused, because they would
  // otherwise overwrite it in every run.
  boost::json::array combine_downloaded_rows() {
    boost::json::array refused;
    for (transfer::Row& row : reader_.findings().take_rows()) {
      transfer::set_revision(row.object, transfer::unknown_revision);
      transfer::mark_as_from_other_ipam(row);
      if (auto* vlan = std::get_if<transfer::VlanRow>(&row.object)) vlan->is_implied = false;
      check_limits(row);
      const auto conflict = repeated_.add(std::move(row), false, reader_.findings());
      if (conflict && (on_conflict_ == "fail" || is_strict_))
        errors_.push_back({conflict->row.position, conflict->text, conflict->row.source});
      else if (conflict)
        refused.push_back({{"position", conflict->row.position}, {"reason", "REPEATED_ROW"},
                           {"detail", conflict->text}, {"source", conflict->row.source}});
    }
    return refused;
  }

  // In the other conflict modes, the server refuses only that row.
  void check_limits(const transfer::Row& row) {
    if (on_conflict_ != "fail") return;
    for (std::string& complaint : api::complaints_of(row))
      errors_.push_back({row.position, std::move(complaint), row.source});
  }

  CommandResult report_errors() {
    const transfer::Findings& findings = reader_.findings();
    const bool is_incomplete = has_too_many_errors();
    errors_.insert(errors_.end(), findings.errors().begin(), findings.errors().end());
    for (const transfer::ReadError& warning : findings.warnings())
      if (is_strict_ && !warning.reason.empty()) errors_.push_back(warning);
    if (errors_.empty()) return {};
    std::ranges::stable_sort(errors_, std::cref(findings.source_order()));
    context_.io.print_notes(how_read_text(context_.hints, reader_) +
                            import_errors_text(context_.hints, reader_, errors_));
    totals_.has_printed_warnings = true;
    totals_.bad_rows = api::rows_with(errors_);
    return std::unexpected(failed(fmt::format(
        "nothing was imported: the {} has {}{} error{}", is_file_ ? "file" : "source",
        is_incomplete ? "at least " : "", errors_.size(), errors_.size() == 1 ? "" : "s")));
  }

  // Rows are compared with as many others as one request holds, which bounds the memory.
  CommandResult keep_rows() {
    progress_.show_read(reader_.findings().row_count());
    for (transfer::Row& row : reader_.take_rows()) {
      if (has_too_many_errors()) break;
      if (on_conflict_ != "update") row.hints.blanks = {.entries = transfer::overruled_blanks(row)};
      check_limits(row);
      auto conflict = repeated_.add(std::move(row), reader_.has_read_table(), reader_.findings());
      if (conflict)
        errors_.push_back({conflict->row.position, conflict->text, conflict->row.source});
      if (repeated_.count() > whole_rows_max || repeated_.text_bytes() > whole_bytes_max)
        if (auto spooled = spool_rows(repeated_.take_batch()); !spooled) return spooled;
    }
    return {};
  }

  CommandResult spool_rows(const std::vector<transfer::Row>& rows) {
    for (const transfer::Row& row : rows) {
      names_.add(row);
      totals_.location_sites.add(row);
      if (errors_.empty() && !spool_.add(row))
        return std::unexpected(
            failed("not enough disk space for temporary files: nothing was "
                   "imported"));
    }
    return {};
  }

  std::string so_far() const {
    const auto count = [](std::uint64_t number, std::string_view what) {
      return number == 0 ? "" : fmt::format(", {} {}", number, what);
    };
    if (totals_.rows == 0 && (is_whole_ || is_strict_)) return ": nothing was imported";
    const bool is_one = totals_.created == 1;
    const char* const was = is_one ? "was" : "were";
    return fmt::format(" ({} earlier {} {} created{}, {} skipped{})", totals_.created,
                       is_one ? "row" : "rows", is_dry_run_ ? "would be" : was,
                       count(totals_.updated, "updated"),
                       totals_.skipped, count(totals_.refused.size(), "refused"));
  }

  CommandResult send_rows() {
    for (const transfer::Ignored& ignored : reader_.findings().ignored())
      totals_.ignored.push_back({{"kind", ignored.kind}, {"count", ignored.count}});
    const std::uint64_t progress_step = is_file_ ? progress_rows : source_progress_rows;
    is_whole_ = spool_.is_in_memory();
    const std::size_t rows_max = is_whole_ ? whole_rows_max : piece_rows_max;
    std::size_t bytes_max = is_whole_ ? whole_bytes_max : piece_bytes_max;
    while (has_unsent(0)) {
      if ((is_strict_ || is_dry_run_) && !is_whole_ && !std::exchange(is_checked_, true)) {
        if (auto checked = check_batches(); !checked) return checked;
        if (is_dry_run_) break;
      }
      const std::string body = next_piece(rows_max, bytes_max);
      progress_.show_step(is_dry_run_ ? "Checking" : "Importing", totals_.rows, spool_.count());
      auto answer = post(body, on_conflict_, is_dry_run_);
      progress_.clear();
      if (answer && answer->status == 413 && positions_.size() > 1) {
        if (std::exchange(is_whole_, false) && !is_dry_run_)
          context_.io.err << "the file is too large for one request, so it is sent in batches\n";
        bytes_max = body.size() / 2;
        continue;
      }
      if (answer && answer->status == 409 && on_conflict_ == "fail" && is_of_an_earlier_run(body))
        answer = post(body, "skip", is_dry_run_);
      if (auto sent = take_answer(std::move(answer), body); !sent) return sent;
      unsent_.erase(unsent_.begin(), unsent_.begin() + std::ssize(positions_));
      const std::uint64_t rows = totals_.rows + positions_.size();
      if (totals_.rows / progress_step != rows / progress_step)
        progress_.log(fmt::format("{} of {} rows processed", rows, spool_.count()));
      totals_.rows = rows;
    }
    if (spool_.is_broken())
      return std::unexpected(
          failed("the import stopped because its temporary file could not be read or "
                 "written" +
                 so_far()));
    return {};
  }

  // Sends a dry run of every batch. This reads all rows into memory.
  CommandResult check_batches() {
    EarlierRows earlier(context_.arguments.get("vrf").value_or("default"));
    std::size_t rows_max = piece_rows_max;
    for (std::size_t begin = 0; has_unsent(begin);) {
      std::set<std::size_t> batch;
      std::size_t end = begin;
      for (std::size_t bytes = 0;
           batch.size() < rows_max && bytes < piece_bytes_max && has_unsent(end); ++end) {
        earlier.add(end, unsent_[end].json, batch);
        bytes += unsent_[end].json.size();
      }
      std::string body;
      positions_.clear();
      for (const std::size_t index : batch) {
        body += unsent_[index].json;
        positions_.push_back({unsent_[index].position, unsent_[index].source});
      }
      progress_.show_step("Checking", begin, spool_.count());
      auto answer = post(body, on_conflict_, true);
      progress_.clear();
      if (answer && answer->status == 413 && end - begin > 1) {
        rows_max = batch.size() / 2;
        continue;
      }
      if (answer && answer->status == 409 && on_conflict_ == "fail" && is_of_an_earlier_run(body))
        answer = post(body, "skip", true);
      if (!answer || answer->status != 200) return take_answer(std::move(answer), body);
      if (is_dry_run_) {
        answer->body = earlier.without_reported(answer->body, batch.size() - (end - begin));
        if (auto taken = take_answer(std::move(answer), body); !taken) return taken;
        totals_.rows = end;
      }
      begin = end;
    }
    return {};
  }

  // Returns whether unsent_[index] exists, and reads it from the spool if necessary.
  bool has_unsent(std::size_t index) {
    for (ImportSpool::Line line; unsent_.size() <= index && spool_.next(line); line = {})
      unsent_.push_back(std::move(line));
    return index < unsent_.size();
  }

  // Returns a body with at least one row, and notes the positions of its rows.
  std::string next_piece(std::size_t rows_max, std::size_t bytes_max) {
    std::string body;
    positions_.clear();
    for (std::size_t i = 0; i < rows_max && has_unsent(i); ++i) {
      if (i > 0 && body.size() + unsent_[i].json.size() > bytes_max) break;
      body += unsent_[i].json;
      positions_.push_back({unsent_[i].position, unsent_[i].source});
    }
    return body;
  }

  CommandResult take_answer(std::expected<http::Response, CommandError> answer,
                            const std::string& body) {
    if (!answer) {
      CommandError& error = answer.error();
      if (!is_whole_ && error.is_in_doubt)
        error.message += fmt::format(". This concerns one batch of {} rows{}", positions_.size(),
                                     totals_.rows == 0 ? ", which was the first" : so_far());
      else if (!is_whole_)
        error.message += so_far();
      return std::unexpected(error);
    }
    const boost::json::value value = masked_report(*answer);
    const boost::json::object* report = value.if_object();
    if (report) totals_.add_advice(*report);
    if (answer->status != 200) return std::unexpected(refusal(*answer, report, body));
    if (!report)
      return std::unexpected(
          failed("the import stopped because the server sent an "
                 "unexpected response" +
                 so_far()));
    totals_.created += number_of(*report, "created");
    totals_.updated += number_of(*report, "updated");
    totals_.unchanged += number_of(*report, "unchanged");
    totals_.skipped += number_of(*report, "skipped");
    totals_.new_records.add(*report);
    if (const auto* ignored = report->if_contains("ignored"); ignored && ignored->is_array())
      for (const boost::json::value& one : ignored->get_array())
        if (const boost::json::object* entry = one.if_object())
          totals_.add_ignored(text_of(*entry, "kind"), number_of(*entry, "count"));
    add_rows(*report, "refused", totals_.refused);
    add_rows(*report, "changes", totals_.changes);
    add_rows(*report, "rows", totals_.outcomes);
    add_warnings(*report);
    return {};
  }

  void add_warnings(const boost::json::object& report) {
    const boost::json::array* const warnings = client::member(report, "warnings").if_array();
    if (warnings == nullptr) return;
    for (const boost::json::value& value : *warnings) {
      if (!value.is_object()) continue;
      std::string text = text_of(value.get_object(), "detail");
      // The reader here has already reported repeated rows.
      if (text.find(transfer::earlier_row_mark) != std::string::npos) continue;
      const Place place = place_of(value.get_object());
      const boost::json::value& remedy = client::member(value, "remedy");
      if (client::view_of(client::member(remedy, "parameter")) == api::ImportAdvice::for_subnets)
        for (const auto& lengths : client::elements_of(client::member(remedy, "values")))
          text += fmt::format(". {}, add --create-subnets {}",
                              client::view_of(client::member(remedy, "detail")),
                              client::view_of(lengths));
      // Each batch can repeat a warning about the entire file.
      if (place.position == 0 && !file_warnings_.insert(text).second) continue;
      reader_.findings().add_warning({.position = place.position,
                                      .text = std::move(text),
                                      .source = place.source,
                                      .reason = text_of(value.get_object(), "reason"),
                                      .kind = kind_of_import_warning(value),
                                      .earlier_host = earlier_host_of(value)});
    }
  }

  std::expected<http::Response, CommandError> post(const std::string& body,
                                                   std::string_view on_conflict, bool is_dry_run) {
    Query query{{"format", "json"}, {"on_conflict", std::string(on_conflict)}};
    if (is_dry_run) query.emplace_back("dry_run", "true");
    if (is_strict_) query.emplace_back("strict", "true");
    if (moves_hosts_ && is_whole_) query.emplace_back("move_hosts", "true");
    if (!is_whole_ && std::exchange(moves_hosts_, false))
      context_.client.warn("--move-hosts moves no host, because this file is imported in batches");
    if (clears_empty_ && on_conflict == "update") query.emplace_back("clear_empty", "true");
    if (const auto vrf = context_.arguments.get("vrf")) query.emplace_back("vrf", *vrf);
    if (const auto lengths = context_.arguments.get("create-subnets"))
      query.emplace_back("create_subnets", *lengths);
    return context_.client.perform(
        client::with_body(client::api_request(http::Method::post, "/import", query),
                          "application/x-ndjson", !is_whole_ ? marked_as_batch(body) : body));
  }

  boost::json::value masked_report(const http::Response& response) const {
    boost::json::value value = client::parse_or_null(response.body);
    if (value.is_object())
      mask_import_report(value.get_object(), transfer::SecretMask(reader_.findings()));
    return value;
  }

  // The report of a dry run, if there is one.
  std::optional<boost::json::object> tried(const std::string& body, std::string_view on_conflict) {
    const auto answer = post(body, on_conflict, true);
    if (!answer || answer->status != 200) return std::nullopt;
    boost::json::value value = masked_report(*answer);
    if (!value.is_object()) return std::nullopt;
    return std::move(value.as_object());
  }

  // What is there of the piece is just as the file says. The plan is asked, rather than a note of
  // the earlier run: the file may have been corrected since, or what it made deleted.
  bool is_of_an_earlier_run(const std::string& body) {
    if (is_whole_) return false;
    const auto report = tried(body, "update");
    if (!report || number_of(*report, "updated") + number_of(*report, "skipped") > 0) return false;
    const boost::json::value* const refused = report->if_contains("refused");
    return refused != nullptr && refused->is_array() && refused->as_array().empty();
  }

  // Appends a list of the report, with the positions in the file instead of those in the piece.
  void add_rows(const boost::json::object& report, std::string_view list,
                boost::json::array& all) const {
    const boost::json::value* rows = report.if_contains(list);
    if (!rows || !rows->is_array()) return;
    struct PlacedRow : Place {
      boost::json::object object;
    };
    std::vector<PlacedRow> placed;
    for (const boost::json::value& row : rows->get_array())
      if (const auto* object = row.if_object()) placed.push_back({place_of(*object), *object});
    if (list == "rows")
      std::ranges::stable_sort(placed, std::cref(reader_.findings().source_order()));
    for (PlacedRow& row : placed) {
      row.object["position"] = row.position;
      if (!row.source.empty()) row.object["source"] = row.source;
      all.push_back(std::move(row.object));
    }
  }
  Place place_of(const boost::json::object& object) const {
    const std::uint64_t in_piece = number_of(object, "position");
    return in_piece >= 1 && in_piece <= positions_.size() ? positions_[in_piece - 1] : Place();
  }

  // The server numbers the earlier one of two conflicting rows by its position in the request.
  std::string with_file_row(std::string_view text) const {
    const std::size_t mark = text.find(transfer::earlier_row_mark);
    if (mark == text.npos) return std::string(text);
    const std::size_t begin = mark + transfer::earlier_row_mark.size();
    const std::size_t end = std::min(text.find(',', begin), text.size());
    const auto in_piece = base::parse_integer<std::size_t>(text.substr(begin, end - begin));
    if (!in_piece || *in_piece < 1 || *in_piece > positions_.size()) return std::string(text);
    const Place& place = positions_[*in_piece - 1];
    return fmt::format("{}{}{}{}", text.substr(0, begin), place.position,
                       place.source.empty() ? "" : fmt::format(" of {:?}", place.source),
                       text.substr(end));
  }

  // A row was refused, and with it all of them.
  CommandError refusal(const http::Response& response, const boost::json::object* problem,
                       const std::string& body) {
    CommandError error = context_.client.refused(response);
    if (!problem || !problem->contains("position")) {
      error.message += so_far();
      return error;
    }
    if (const auto summary = report_unmapped_columns(context_, totals_, reader_, *problem)) {
      error.message = *summary + so_far();
      return error;
    }
    std::vector<transfer::ReadError> rows;
    std::size_t existing_count = 0;
    bool has_existing_network = false;
    const auto add = [&](const Place& place, std::string_view text, bool exists = false) {
      if (exists) ++existing_count;
      has_existing_network = has_existing_network || (exists && text.starts_with("network "));
      rows.push_back({place.position, with_file_row(text), place.source});
    };
    const bool is_unclean = text_of(*problem, "reason") == "IMPORT_NOT_CLEAN";
    if (is_unclean) {
      for (const auto& one : client::elements_of(client::member(*problem, "errors"))) {
        if (!one.is_object()) continue;
        add(place_of(one.get_object()), text_of(one.get_object(), "detail"));
        rows.back().reason = text_of(one.get_object(), "reason");
        rows.back().kind = kind_of_import_warning(one);
      }
    } else if (!find_all_refused(body, add)) {
      add(place_of(*problem), text_of_row(client::read_problem(response)), is_taken(*problem));
    }
    context_.io.print_notes(
        import_errors_text(context_.hints, reader_, rows, transfer::Findings::errors_max));
    totals_.bad_rows = api::rows_with(rows);
    const std::size_t count = rows.size();
    totals_.are_bad_rows_stored = existing_count == count && on_conflict_ == "fail";
    if (is_unclean) {
      error.message = fmt::format("--strict found {}{} problem{}{}",
                                  count >= transfer::Findings::errors_max ? "at least " : "", count,
                                  count == 1 ? "" : "s", so_far());
      return error;
    }
    error.message =
        fmt::format("{} row{} cannot be imported{}", count, count == 1 ? "" : "s", so_far());
    // An update would overwrite the networks of whoever else uses these addresses.
    if (has_existing_network && on_conflict_ == "fail" && !context_.arguments.has("vrf"))
      error.message += ". If these are other networks with the same addresses, give their --vrf";
    if (existing_count > 0 && on_conflict_ == "fail")
      error.message += ". To skip or update existing objects, use --on-conflict skip or update";
    return error;
  }

  // A command says no more than the first row that is in the way: one that skips what is there, and
  // is only tried, tells all. False: it did not.
  template <class Add>
  bool find_all_refused(const std::string& body, const Add& add) {
    const auto report = tried(body, "skip");
    if (!report) return false;
    // An outdated row is skipped with a warning, although its object may not exist.
    std::set<std::uint64_t> outdated;
    if (const boost::json::array* const warnings = client::member(*report, "warnings").if_array())
      for (const boost::json::value& one : *warnings)
        if (kind_of_import_warning(one) == ipam::WarningKind::outdated_row)
          outdated.insert(number_of(one.get_object(), "position"));
    // Such a row has fields only if it differs from an object that exists.
    for (const boost::json::value& row : client::elements_of(client::member(*report, "rows")))
      if (client::member(row, "fields").is_object())
        outdated.erase(number_of(row.get_object(), "position"));
    bool is_any = false;
    for (const std::string_view list : {"refused", "changes"}) {
      const boost::json::value* rows = report->if_contains(list);
      if (!rows || !rows->is_array()) continue;
      for (const boost::json::value& row : rows->as_array()) {
        if (!row.is_object()) continue;
        const boost::json::object& object = row.as_object();
        // An existing field is never a conflict.
        const bool is_there =
            text_of(object, "action") == "keep" && !text_of(object, "object").starts_with("field ");
        if (list == "changes" && (!is_there || outdated.contains(number_of(object, "position"))))
          continue;
        if (is_there)
          add(place_of(object), text_of(object, "object") + " already exists", true);
        else
          add(place_of(object), text_of(object, "detail"), is_taken(object));
        is_any = true;
      }
    }
    return is_any;
  }

  // The detail gives the row's position in the batch, which is not its position in the file.
  static std::string text_of_row(const client::Problem& problem) {
    return problem.summary.empty() ? problem.detail : problem.summary;
  }

  static bool is_taken(const boost::json::object& refused) {
    return text_of(refused, "reason").ends_with("_EXISTS");
  }

  static std::uint64_t number_of(const boost::json::object& object, std::string_view name) {
    return client::whole_number_of(client::member(object, name)).value_or(0);
  }

  Context& context_;
  const bool is_file_;
  const bool clears_empty_;
  transfer::Reader reader_;
  ImportIncludes includes_;
  const bool is_dry_run_;
  const bool is_strict_;
  bool is_checked_ = false;  // check_batches() has run.
  const std::string on_conflict_;
  transfer::RepeatedRows repeated_;
  ImportSpool spool_{whole_rows_max, whole_bytes_max};
  std::deque<ImportSpool::Line> unsent_;  // read from the spool, and not yet imported
  bool moves_hosts_ = context_.arguments.has("move-hosts");
  bool is_whole_ = true;  // The file is sent as one request.
  std::vector<transfer::ReadError> errors_;
  std::vector<Place> positions_;  // in the file, of the rows of the piece
  std::optional<std::vector<ipam::CustomField>> custom_fields_;  // read when a table needs them
  std::optional<CommandError> fields_error_;
  std::set<std::string> file_warnings_;
  api::NameAdvisor names_;
  ImportProgress progress_{context_.io};
  ImportTotals totals_;
};

CommandResult report_import(Context& context, const Importer& importer, const CommandResult& done) {
  const ImportTotals& totals = importer.totals();
  const auto advise = [&] { print_import_advice(context, totals, importer.reader()); };
  if (done) {
    TRY_VOID(print_import_report(context, totals, importer.reader(), advise));
  } else {
    if (totals.refused.empty()) print_import_failure(context, totals, importer.reader());
    else (void)print_import_report(context, totals, importer.reader(), [] {});
    advise();
  }
  const transfer::SecretMask secrets(importer.reader().findings());
  for (const std::string& warning : context.client.take_warnings(false))
    print_message(context, "Warning: " + secrets.masked(warning));
  if (!done) return done;
  const std::size_t refused = totals.refused.size();
  if (refused == 0) return {};
  return std::unexpected(
      failed(fmt::format("{} {} refused", refused, refused == 1 ? "row was" : "rows were")));
}

CommandResult import_file(Context& context) {
  const std::string name = context.arguments.positional(0);
  auto input = ImportedFile::open(context, name);
  if (!input) return std::unexpected(input.error());
  const auto format = context.arguments.get("format").value_or("auto");
  const auto encoding = transfer::find_encoding(context.arguments.get("encoding").value_or(""));
  Importer importer(context, *transfer::parse_format(format), encoding ? &*encoding : nullptr);
  return report_import(context, importer, importer.import(*input));
}

CommandResult import_file_or_source(Context& context) {
  const SourceProgram* const program = source_program_of(context.arguments);
  if (program == nullptr) return import_file(context);
  const auto source = ImportSource::open(*parse_source_url(*context.arguments.get(program->option)),
                                         context.arguments, context.environment, context.io.err);
  if (!source) return std::unexpected(failed("nothing was imported: " + source.error()));
  Importer importer(context, program->format, nullptr);
  return report_import(context, importer, importer.import(**source, *program));
}

}  // namespace

std::vector<Command> import_commands() {
  return {{import_spec(), check_import, import_file_or_source}};
}

}  // namespace cli
