// POST /export/xlsx converts a CSV table into a workbook. The web UI uses it to export exactly the
// rows and columns that a table shows.
#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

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

// Converts the CSV table in steps. The workbook is sent only after the last row, so that an invalid
// row can still cause an error response.
class TableConversion final : public ListReader {
 public:
  explicit TableConversion(std::string_view csv) : csv_(base::without_byte_order_mark(csv)) {
    std::string::size_type kept = 0;
    for (std::size_t i = 0; i < csv_.size(); ++i)
      if (csv_[i] != '\r' || csv_[i + 1] != '\n') csv_[kept++] = csv_[i];
    csv_.resize(kept);
  }

  Step next(const View& view) override {
    revision_ = view.applied;
    std::string_view piece = std::string_view(csv_).substr(position_, converted_step_bytes);
    position_ += piece.size();
    const bool is_last = position_ == csv_.size();
    transfer::CsvRecord record;
    while (records_.next(piece, record))
      if (auto refusal = add(record)) return *std::move(refusal);
    if (!is_last) return Yield{};
    if (records_.finish(record))
      if (auto refusal = add(record)) return *std::move(refusal);
    if (!has_header_) {
      writer_.set_header({""});
      writer_.begin(workbook_);
    }
    http::Response response;
    writer_.end(workbook_);
    response.content_type = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet";
    response.headers.push_back({"Content-Disposition", R"(attachment; filename="ipam.xlsx")"});
    response.body = std::move(workbook_);
    return response;
  }
  void take(const ipam::HistoryAnswer&) override {}
  ipam::Revision revision() const override { return revision_; }

 private:
  // Adds one row to the workbook. Returns an error response if the row is invalid.
  std::optional<http::Response> add(transfer::CsvRecord& record) {
    if (!std::ranges::all_of(record.cells, base::is_utf8)) record.error = "the text is not UTF-8";
    if (!record.error.empty())
      return problem(Problem::invalid_field,
                     fmt::format("line {} of the table is invalid: {}", record.line, record.error));
    if (record.is_empty()) return std::nullopt;
    if (!has_header_) dialect_ = transfer::dialect_of_header(record.cells);
    for (std::string& cell : record.cells)
      cell = std::string(transfer::unmarked_cell(dialect_, cell));
    if (std::exchange(has_header_, true)) {
      writer_.write(workbook_, record.cells);
    } else {
      writer_.set_header(record.cells);
      writer_.begin(workbook_);
    }
    return std::nullopt;
  }

  std::string csv_;
  std::size_t position_ = 0;
  transfer::CsvRecords records_{','};
  transfer::workbook::XlsxWriter writer_;
  bool has_header_ = false;
  transfer::TableDialect dialect_ = transfer::TableDialect::general;
  std::string workbook_;
  ipam::Revision revision_;
};

Body convert_table(const Call& call) {
  if (call.request.body.size() > converted_table_bytes_max)
    return Answer{problem(Problem::body_too_large,
                          fmt::format("the table must be at most {} bytes long. Use GET /export "
                                      "for more rows",
                                      converted_table_bytes_max))};
  // The conversion reads no stored data, so it needs no leader.
  return ReadList{Consistency::stale, std::make_shared<TableConversion>(call.request.body)};
}

}  // namespace

Routes table_workbook_routes() {
  using enum Problem;
  return {{.method = http::Method::post,
           .pattern = "/export/xlsx",
           .handler = convert_table,
           .access = for_viewers,
           .traits = Trait::reads_data | Trait::own_body,
           .group = "bulk",
           .summary = "Convert a CSV table into an Excel workbook",
           .body_types = "text/csv text/plain",
           .returns = "@application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
           .problems = {invalid_field, body_too_large}}};
}

}  // namespace api
