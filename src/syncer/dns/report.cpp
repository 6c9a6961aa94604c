#include "syncer/dns/report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <utility>

#include "metrics/text_format.hpp"

namespace syncer::dns {
namespace {

constexpr std::array<std::string_view, 6> report_fields = {"zone", "action", "name",
                                                           "type", "value",  "reason"};

std::string csv_cell(std::string_view text) {
  if (text.find_first_of(",\"\r\n") == std::string_view::npos) return std::string(text);
  std::string quoted = "\"";
  for (const char c : text) quoted.append(c == '"' ? 2 : 1, c);
  return quoted + '"';
}

// Calls `visit` with the column and the text of each cell.
template <class Visit>
void visit_cells(std::string_view rows, Visit visit) {
  for (std::size_t cell = 0; !rows.empty(); ++cell) {
    const std::size_t end = rows.find('\t');
    visit(cell % report_fields.size(), rows.substr(0, end));
    rows.remove_prefix(end + 1);
  }
}

}  // namespace

void Report::add(const std::string& zone, const Row& row) {
  const std::array<std::string_view, report_fields.size()> cells = {
      zone, row.action, row.record.name, type_name(row.record.type), row.record.value, row.reason};
  if (format_ == cli::OutputFormat::json && has_rows()) rows_ += ',';
  for (std::size_t i = 0; i < cells.size(); ++i) {
    const bool is_last = i + 1 == cells.size();
    if (format_ == cli::OutputFormat::json) {
      rows_.append(i == 0 ? "{\"" : ",\"").append(report_fields.at(i)).append("\":");
      rows_.append(boost::json::serialize(boost::json::string_view(cells.at(i))));
      if (is_last) rows_ += '}';
    } else if (format_ == cli::OutputFormat::csv) {
      rows_.append(csv_cell(cells.at(i))).append(is_last ? "\r\n" : ",");
    } else {
      rows_.append(cli::printable(cells.at(i))).push_back('\t');
    }
  }
}

void Report::reserve_widths(const std::vector<std::string>& zones) {
  constexpr std::size_t host_width = 20;
  std::size_t zone_width = 0;
  for (const std::string& zone : zones) zone_width = std::max(zone_width, zone.size());
  const std::size_t name_width = zone_width + host_width;
  widths_ = {zone_width, std::string_view("conflict").size(), name_width,
             type_name(Type::cname).size(), name_width, 0};
}

void Report::print() {
  if (format_ == cli::OutputFormat::json)
    out_ << '[' << rows_ << "]\n";
  else if (format_ == cli::OutputFormat::csv)
    out_ << (has_titles_ ? "" : "Zone,Action,Name,Type,Value,Reason\r\n") << rows_;
  else if (has_rows())
    print_table();
  has_titles_ = true;
  std::string().swap(rows_);
  out_.flush();
}

void Report::print_table() {
  const std::string_view titles = has_titles_ ? "" : "Zone\tAction\tName\tType\tValue\tReason\t";
  const auto measure = [this](std::size_t column, std::string_view text) {
    widths_.at(column) = std::max(widths_.at(column), cli::width_of(text));
  };
  std::string line;
  const auto write = [&](std::size_t column, std::string_view text) {
    line.append(text).append(widths_.at(column) - cli::width_of(text) + 2, ' ');
    if (column + 1 < widths_.size()) return;
    line.erase(line.find_last_not_of(' ') + 1);
    out_ << line << '\n';
    line.clear();
  };
  visit_cells(titles, measure);
  visit_cells(rows_, measure);
  visit_cells(titles, write);
  visit_cells(rows_, write);
}

std::string summary_text(const std::string& zone, const Summary& summary, Mode mode) {
  const bool is_dry_run = mode == Mode::dry_run;
  return fmt::format(
      "Compared {} (records: {}) with revision {} of the address plan (records: {}). "
      "{} {}, {} {}, {} {}. Conflicts: {}.",
      zone, summary.found, summary.revision, summary.planned, is_dry_run ? "Would add" : "Added",
      summary.added, is_dry_run ? "delete" : "deleted", summary.deleted,
      is_dry_run ? "adopt" : "adopted", summary.adopted, summary.conflicts);
}

std::string metrics_text(const std::vector<ZoneStatus>& statuses) {
  std::string text;
  metrics::TextWriter writer(text);
  const auto gauge = [&](std::string_view name, std::string_view help, auto value_of) {
    writer.family(name, metrics::Type::gauge, help);
    for (const ZoneStatus& status : statuses)
      writer.sample(static_cast<std::uint64_t>(value_of(status)), {{"zone", status.zone}});
  };
  gauge("ipam_dns_in_sync", "1 if the last attempt to synchronize the zone succeeded, otherwise 0.",
        [](const ZoneStatus& status) { return status.is_in_sync; });
  gauge("ipam_dns_records", "Number of records in the zone that ipam owns.",
        [](const ZoneStatus& status) { return status.records; });
  gauge("ipam_dns_conflicts", "Number of records that have a conflict.",
        [](const ZoneStatus& status) { return status.conflicts; });
  gauge("ipam_dns_last_success_timestamp_seconds",
        "Unix time of the last successful attempt, or 0 if this process has had none.",
        [](const ZoneStatus& status) { return status.last_success_ms / 1000; });
  return text;
}

}  // namespace syncer::dns
