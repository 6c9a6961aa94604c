// Fuzzes the workbook readers. The input is read as a file. It is also packed into a valid ZIP
// archive, because ZIP checksums would otherwise keep mutations from reaching the XML parser. A
// line of the form "#part NAME" begins an entry of that archive.
#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/assert.hpp"
#include "transfer/text/limits.hpp"
#include "transfer/workbook/grid.hpp"
#include "transfer/workbook/workbook_reader.hpp"
#include "transfer/workbook/zip_writer.hpp"

namespace {

class CheckedRows final : public transfer::workbook::RowSink {
 public:
  void begin_sheet(const std::string& /*name*/) override { line_ = 0; }
  void add(transfer::CsvRecord record) override {
    ASSERT(record.line > line_ && !record.cells.empty());
    ASSERT(record.cells.size() <= transfer::columns_max);
    line_ = record.line;
  }
  void end_sheet() override {}

 private:
  std::uint64_t line_ = 0;
};

void read(std::string_view bytes) {
  transfer::Findings findings(0);
  findings.options().workbook.unpacked_bytes_max = 256u << 10;
  CheckedRows rows;
  transfer::workbook::read_rows(bytes, rows, findings);
}

std::string_view take_until(std::string_view& text, std::string_view end) {
  const std::string_view taken = text.substr(0, text.find(end));
  text.remove_prefix(std::min(taken.size() + end.size(), text.size()));
  return taken;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  constexpr std::string_view mark = "#part ";
  std::string_view text(reinterpret_cast<const char*>(data), size);
  read(text);
  std::string archive;
  transfer::workbook::ZipWriter zip;
  take_until(text, mark);
  while (!text.empty()) {
    const std::string_view name = take_until(text, "\n");
    zip.add_entry(archive, name, take_until(text, mark));
  }
  zip.end(archive);
  read(archive);
  return 0;
}
