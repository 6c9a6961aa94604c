// POST /export/xlsx converts a CSV table into a workbook. The web UI uses it to export exactly the
// rows and columns that a table shows.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "api/core/refusable.hpp"
#include "api/core/route_table.hpp"
#include "base/unicode.hpp"
#include "transfer/syntax/csv_records.hpp"
#include "transfer/tables/table_dialects.hpp"
#include "transfer/workbook/xlsx_writer.hpp"

namespace api {
namespace {

// The maximum size of the CSV table. It equals http::Limits::body_bytes_max.
constexpr std::size_t converted_table_bytes_max = 8u << 20;
// The amount of CSV that one step converts. The resulting XML can be twenty times as large.
constexpr std::size_t converted_step_bytes = 8u << 10;

std::string with_unix_line_ends(std::string csv) {
  std::size_t kept = 0;
  for (std::size_t i = 0; i < csv.size(); ++i)
    if (csv[i] != '\r' || csv[i + 1] != '\n') csv[kept++] = csv[i];
  csv.resize(kept);
  return csv;
}

// The workbook is sent only after the last row, so that an invalid row can still cause an error
// response.
Task<http::Response> convert_to_workbook(Steps& steps, std::string_view csv,
                                         std::vector<std::string> figures) {
  http::Response response;
  transfer::workbook::XlsxWriter writer;
  bool has_header = false;
  auto dialect = transfer::TableDialect::general;
  // Fails if the row is invalid.
  const auto add = [&](transfer::CsvRecord& row) -> Refusable<> {
    if (!std::ranges::all_of(row.cells, base::is_utf8)) row.error = "the text is not UTF-8";
    if (!row.error.empty())
      return std::unexpected(
          problem(Problem::invalid_field,
                  fmt::format("line {} of the table is invalid: {}", row.line, row.error)));
    if (row.is_empty()) return {};
    if (!has_header) dialect = transfer::dialect_of_header(row.cells);
    for (std::string& cell : row.cells) cell = std::string(transfer::unmarked_cell(dialect, cell));
    if (std::exchange(has_header, true)) {
      writer.write(response.body, row.cells);
    } else {
      writer.set_header(row.cells, figures);
      writer.begin(response.body);
    }
    return {};
  };
  transfer::CsvRecords records(',');
  transfer::CsvRecord record;
  while (!csv.empty()) {
    std::string_view piece = csv.substr(0, converted_step_bytes);
    csv.remove_prefix(piece.size());
    while (records.next(piece, record))
      if (auto added = add(record); !added) co_return added.error();
    if (!csv.empty()) co_await steps.yield();
  }
  if (records.finish(record))
    if (auto added = add(record); !added) co_return added.error();
  if (!has_header) {
    writer.set_header({""});
    writer.begin(response.body);
  }
  writer.end(response.body);
  response.content_type = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet";
  response.headers.push_back({"Content-Disposition", R"(attachment; filename="ipam.xlsx")"});
  co_return response;
}

Body convert_table(const Call& call) {
  if (call.request.body.size() > converted_table_bytes_max)
    return Answer{problem(Problem::body_too_large,
                          fmt::format("the table must be at most {} bytes long. Use GET /export "
                                      "for more rows",
                                      converted_table_bytes_max))};
  auto csv = with_unix_line_ends(std::string(base::without_byte_order_mark(call.request.body)));
  // The conversion reads no stored data, so it needs no leader.
  return Run{Consistency::stale,
             [csv = std::move(csv), figures = call.query.all("numbers")](Steps& steps) {
               return convert_to_workbook(steps, csv, figures);
             }};
}

}  // namespace

Routes table_workbook_routes() {
  using enum Problem;
  return {{.method = http::Method::post,
           .pattern = "/export/xlsx",
           .handler = convert_table,
           .access = for_viewers,
           .traits = Trait::reads_data | Trait::own_body,
           .parameters = {"numbers"},
           .filters = {"numbers"},
           .group = "bulk",
           .summary = "Convert a CSV table into an Excel workbook",
           .body_types = "text/csv text/plain",
           .returns = "@application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
           .problems = {invalid_field, body_too_large}}};
}

}  // namespace api
