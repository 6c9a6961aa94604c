// Imported files in every format. A first line "#format NAME" selects the format, which is
// otherwise detected. The rows must not depend on the size of the pieces, and must be valid.
// The comparison of DHCP files gets the same input, because it shares the syntax readers.
#include <algorithm>
#include <cstdint>
#include <string_view>

#include "base/assert.hpp"
#include "syncer/dhcp/comparison/differences.hpp"
#include "syncer/dhcp/comparison/own_file.hpp"
#include "transfer/reader.hpp"
#include "transfer/rows/plan.hpp"
#include "transfer/tables/row_account.hpp"

namespace {

// Each field is named after its type.
const std::vector<ipam::CustomField>& typed_fields() {
  using enum ipam::FieldType;
  static const std::vector<ipam::CustomField> fields = {{{}, "text", {"allocation"}, text},
                                                        {{}, "integer", {"allocation"}, integer},
                                                        {{}, "boolean", {"allocation"}, boolean},
                                                        {{}, "date", {"allocation"}, date}};
  return fields;
}

// None where the file has errors: its rows are of no use then.
std::vector<transfer::Row> read(transfer::Format format, std::string_view text,
                                std::size_t piece) {
  transfer::Reader reader(format);
  reader.options().custom_fields = typed_fields;
  while (!text.empty()) {
    reader.feed(text.substr(0, piece));
    text.remove_prefix(std::min(piece, text.size()));
  }
  reader.finish();
  return reader.findings().error_count() > 0 ? std::vector<transfer::Row>() : reader.take_rows();
}

// The last line also serves as the value of --omit. The small limit truncates longer tables.
void preview(transfer::Format format, std::string_view text) {
  transfer::Reader reader(format);
  reader.findings().ledger().enable_preview(8192);
  const std::string last_line(text.substr(text.rfind('\n') + 1));
  if (auto omitted = transfer::OmittedRows::parse({last_line})) reader.options().omitted = *omitted;
  reader.feed(text);
  reader.finish();
  for (const transfer::Row& row : reader.findings().rows())
    ASSERT(!reader.options().omitted.contains(row.source, row.position));
  for (const auto detail : {transfer::RowDetail::log, transfer::RowDetail::tables}) {
    const auto account = transfer::account_for_rows(reader.findings().ledger(), {}, detail);
    std::uint64_t listed = 0;
    for (const auto& run : account.unused) listed += run.count;
    ASSERT(listed == account.count(transfer::RowState::unused) ||
           account.unused.size() == transfer::unused_runs_max);
  }
}

struct Check {
  void operator()(const transfer::VlanRow& row) const {
    ASSERT(row.vid >= ipam::vid_min && row.vid <= ipam::vid_max);
  }
  void operator()(const transfer::FieldRow& row) const { ASSERT(ipam::is_valid(row.field.type)); }
  void operator()(const transfer::LabelRow& row) const { ASSERT(!row.name.empty()); }
  void operator()(const transfer::VrfRow& row) const { ASSERT(row.name.size() <= (1u << 20)); }
  void operator()(const transfer::NetworkRow& row) const { ASSERT(ipam::is_valid(row.prefix)); }
  void operator()(const transfer::AllocationRow& row) const {
    ASSERT(row.first.family == row.last.family && row.first <= row.last);
    if (row.has_network) ASSERT(ipam::is_valid(row.network));
  }
  void operator()(const transfer::ReservationRow& row) const {
    ASSERT(row.first.family == row.last.family && row.first <= row.last);
  }
};

// A form feed separates the present file from the new one. A file never differs from itself, and
// nothing is lost if it replaces an empty file.
void compare_as_dhcp_files(std::string_view text) {
  using enum transfer::ExportFormat;
  using syncer::dhcp::compare_files;
  const std::string_view present = text.substr(0, text.find('\f'));
  const std::string_view wanted = text.substr(std::min(present.size() + 1, text.size()));
  syncer::dhcp::is_exported_file(present);
  for (const transfer::ExportFormat format : {kea, dhcpd, dnsmasq}) {
    if (const auto own = compare_files(format, present, present, {}); !own.empty()) {
      ASSERT(own.size() == 1 && own.front().change.starts_with("cannot be parsed"));
      continue;
    }
    for (const auto& one : compare_files(format, "", present, {})) ASSERT(!one.is_loss);
    compare_files(format, present, wanted, {});
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  std::string_view text(reinterpret_cast<const char*>(data), size);
  transfer::Format format = transfer::Format::automatic;
  constexpr std::string_view mark = "#format ";
  if (const std::size_t end = text.find('\n'); text.starts_with(mark) && end != text.npos) {
    format = transfer::parse_format(text.substr(mark.size(), end - mark.size())).value_or(format);
    text.remove_prefix(end + 1);
  }
  compare_as_dhcp_files(text);
  preview(format, text);
  const std::size_t piece = 1 + size % 256;
  auto rows = read(format, text, text.size() + 1);
  for (const transfer::Row& row : rows) std::visit(Check(), row.object);
  ASSERT(read(format, text, piece) == rows);
  transfer::arrange(rows);
  for (const transfer::Row& row : rows) std::visit(Check(), row.object);
  return 0;
}
