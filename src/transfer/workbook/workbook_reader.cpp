#include "transfer/workbook/workbook_reader.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "transfer/tables/sheet_reader.hpp"
#include "transfer/text/limits.hpp"
#include "transfer/workbook/ods_reader.hpp"
#include "transfer/workbook/xls_reader.hpp"
#include "transfer/workbook/xlsx_reader.hpp"

namespace transfer::workbook {

namespace {

constexpr std::string_view zip_entry_signature = "PK\3\4";
constexpr std::size_t unstored_rows_max = 4096;

class TableSink final : public RowSink {
 public:
  explicit TableSink(Findings& findings) : findings_(findings) {}

  bool has_table() const { return has_table_; }

  void begin_sheet(const std::string& name) override {
    sheet_ = std::make_unique<SheetReader>(name, &earlier_);
  }
  void add(CsvRecord record) override {
    sheet_->add(std::move(record), findings_);
    store_rows();
  }
  void end_sheet() override {
    sheet_->finish(findings_);
    has_table_ = has_table_ || sheet_->has_table();
    store_rows();
  }

 private:
  void store_rows() {
    const auto& store = findings_.options().workbook.store_rows;
    if (store && findings_.rows().size() >= unstored_rows_max && !store())
      findings_.stop(0, "there is not enough disk space for temporary files");
  }

  Findings& findings_;
  EarlierTables earlier_;
  std::unique_ptr<SheetReader> sheet_;
  bool has_table_ = false;
};

}  // namespace

// Matches every ZIP archive except an ODS file. An archive that is not a workbook matches too, so
// that this reader can give the user a helpful error.
Match match_xlsx(std::string_view head) {
  const bool is_match = head.starts_with(zip_entry_signature) && match_ods(head) == Match::none;
  return is_match ? Match::certain : Match::none;
}

// An ODS file should begin with the entry "mimetype". Other entry names also match, because some
// programs write the entries in another order.
Match match_ods(std::string_view head) {
  constexpr std::size_t first_name_at = 30;
  if (!head.starts_with(zip_entry_signature) || head.size() < first_name_at) return Match::none;
  for (const std::string_view name : {"mimetype", "content.xml", "styles.xml", "meta.xml",
                                      "settings.xml", "META-INF/", "Configurations2/"})
    if (head.substr(first_name_at).starts_with(name)) return Match::certain;
  return Match::none;
}

Match match_xls(std::string_view head) {
  return head.starts_with(xls_signature) ? Match::certain : Match::none;
}

void read_rows(std::string_view bytes, RowSink& sink, Findings& findings) {
  const std::size_t bytes_max =
      std::min(findings.options().workbook.unpacked_bytes_max,
               std::max(small_unpacked_bytes, bytes.size() * unpacked_ratio_max));
  Grid grid(sink, findings, bytes_max);
  if (bytes.starts_with(xls_signature)) return read_xls(bytes, grid);
  ZipReader zip(bytes, bytes_max);
  if (zip.has("content.xml") || zip.has("encrypted-package"))
    read_ods(zip, grid);
  else
    read_xlsx(zip, grid);
  if (!zip.error().empty()) grid.stop(zip.error());
}

void WorkbookReader::feed(std::string_view bytes, Findings& findings) {
  if (bytes_.size() + bytes.size() > document_bytes_max)
    return findings.stop(0, too_large("its file has", document_bytes_max));
  bytes_ += bytes;
}

void WorkbookReader::finish(Findings& findings) {
  TableSink sink(findings);
  read_rows(bytes_, sink, findings);
  findings.set_source({});
  if (!sink.has_table() && findings.error_count() == 0)
    findings.refuse(0, "no visible sheet of the workbook has a table of networks or addresses: "
                       "add a row of column names above the values, such as cidr, ip and hostname");
}

}  // namespace transfer::workbook
