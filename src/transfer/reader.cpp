#include "transfer/reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/assert.hpp"

namespace transfer {

namespace {

constexpr std::size_t listed_names_max = 20;  // in an error message

// These formats hold free text that must arrive unchanged, for example from an export. Their
// readers remove invisible characters only from addresses and keywords.
bool has_verbatim_text(Format format) {
  return format == Format::csv || format == Format::json || format == Format::netbox ||
         format == Format::phpipam;
}

template <class Item, class Describe>
std::string first_items(const std::vector<Item>& items, Describe describe) {
  std::string text;
  for (std::size_t i = 0; i < std::min(items.size(), listed_names_max); ++i)
    text += (i == 0 ? "" : ", ") + describe(items[i]);
  return items.size() > listed_names_max ? text + " and others" : text;
}

}  // namespace

Reader::Reader(Format format, std::size_t rows_max, const Encoding* encoding, bool clears_empty,
               FormatTable table)
    : table_(table),
      format_(format),
      encoding_(encoding != nullptr ? std::optional(*encoding) : std::nullopt),
      findings_(rows_max, clears_empty),
      text_reader_(encoding) {}

void Reader::feed(std::string_view bytes) {
  while (!bytes.empty() && !findings_.is_over()) {
    const bool is_head = input_ == Input::undecided;
    const std::string_view piece =
        bytes.substr(0, FormatReader::head_bytes - (is_head ? head_.size() : 0));
    bytes.remove_prefix(piece.size());
    if (!is_head) {
      take_bytes(piece);
      continue;
    }
    head_ += piece;
    if (head_.size() == FormatReader::head_bytes) choose_input();
  }
}

void Reader::finish() {
  if (input_ == Input::undecided) choose_input();
  if (input_ == Input::text && !findings_.is_over()) {
    std::string text;
    text_reader_.finish(text, findings_);
    take_text(text);
    if (!format_reader_ && !findings_.is_over()) begin_text();
  }
  if (findings_.is_over()) return;
  format_reader_->finish(findings_);
  findings_.set_source({});
  if (findings_.is_over()) return;
  findings_.ledger().finish();
  check_omissions();
  if (findings_.error_count() == 0) check_result();
  if (findings_.error_count() == 0) findings_.warn_about_skipped();
}

std::vector<Row> Reader::take_rows() {
  std::vector<Row> rows = findings_.take_rows();
  // People write only tables, JSON rows and lists of prefixes for ipam.
  if (!has_read_table() && format_ != Format::json && format_ != Format::prefixes)
    for (Row& row : rows) set_revision(row.object, unknown_revision);
  if (format_ == Format::netbox)
    for (Row& row : rows) mark_as_from_other_ipam(row);
  return rows;
}

const FormatEntry& Reader::entry() const {
  const auto found = std::ranges::find(table_, format_, &FormatEntry::format);
  ASSERT(found != table_.end());
  return *found;
}

void Reader::choose_input() {
  const std::string head = std::exchange(head_, {});
  input_ = Input::text;
  if (auto checked = check_file_type(head); !checked) return findings_.stop(0, checked.error());
  if (format_ == Format::automatic || !entry().is_binary) {
    const Candidates candidates = binary_candidates(head, table_);
    if (candidates.size() > 1) return findings_.stop(0, undecided_format({}, candidates));
    if (candidates.empty()) {
      if (auto checked = check_container_type(head); !checked)
        return findings_.stop(0, checked.error());
      if (format_ == Format::automatic && !encoding_ && looks_binary(head))
        return findings_.stop(0, "this is a binary file of a kind that cannot be imported: export "
                                 "its data as CSV or .xlsx");
      return take_bytes(head);
    }
    format_ = candidates.front()->format;
  }
  // FreeXL parses a complex legacy format in C, so the server never exposes it to uploads.
  if (format_ == Format::xls && findings_.options().is_upload)
    return findings_.stop(0, "the server does not read .xls workbooks: import the file with "
                             "`ipam import`, or save it as .xlsx");
  input_ = Input::bytes;
  format_reader_ = entry().make(head);
  take_bytes(head);
}

void Reader::take_bytes(std::string_view bytes) {
  if (input_ == Input::bytes) return format_reader_->feed(bytes, findings_);
  std::string text;
  text_reader_.feed(bytes, text, findings_);
  take_text(text);
}

void Reader::take_text(std::string_view text) {
  if (format_reader_) return feed_text(text);
  head_ += text;
  if (head_.size() >= FormatReader::head_bytes && !findings_.is_over()) begin_text();
}

void Reader::begin_text() {
  const std::string text = std::exchange(head_, {});
  // The sample does not depend on the sizes of the pieces, and it ends with a whole character.
  std::size_t end = std::min(text.size(), FormatReader::head_bytes);
  while (end < text.size() && (text[end] & 0xc0) == 0x80) ++end;
  const std::string_view head = std::string_view(text).substr(0, end);
  const std::string sample = InvisibleFilter().clean(head);
  const bool is_blank = text.size() < FormatReader::head_bytes && !has_content(sample);
  if (format_ == Format::automatic) {
    const Candidates candidates = text_candidates(sample, table_);
    if (candidates.size() != 1 && !is_blank)
      return findings_.stop(0, undecided_format(sample, candidates));
    format_ = candidates.size() == 1 ? candidates.front()->format : Format::prefixes;
  } else {
    is_foreign_ = !is_blank && entry().match(sample) == Match::none &&
                  !(has_verbatim_text(format_) && recognise(sample) == Format::csv);
  }
  if (!has_read_table() && !findings_.options().omitted.empty())
    return findings_.stop(0, fmt::format("rows can be omitted only from a table, but the file was "
                                         "read as {}: remove them from the file", entry().name));
  findings_.options().encoding = encoding_;
  format_reader_ = entry().make(sample);
  feed_text(head);
  feed_text(std::string_view(text).substr(end));
}

void Reader::feed_text(std::string_view text) {
  if (findings_.is_over() || text.empty()) return;
  if (has_verbatim_text(format_)) return format_reader_->feed(text, findings_);
  format_reader_->feed(filter_.clean(text), findings_);
}

// A mistyped selection would import the rows that the user wants to leave out.
void Reader::check_omissions() {
  std::vector<std::string> names;
  std::map<std::string, std::uint64_t> ends = {{"", 0}};
  std::size_t filled_count = 0;
  for (const RowLedger::Sheet& sheet : findings_.ledger().sheets()) {
    if (!sheet.name.empty()) names.push_back(sheet.name);
    if (sheet.last_position > 0) ++filled_count;
    ends[sheet.name] = sheet.last_position;
    ends[""] = std::max(ends[""], sheet.last_position);
  }
  const auto in_quotes = [](const std::string& name) { return fmt::format("{:?}", name); };
  const std::string known = names.empty() ? "It is not a workbook, so give only rows, such as 3,7-9"
                                          : "Its sheets are " + first_items(names, in_quotes);
  for (const auto& [name, start] : findings_.options().omitted.last_starts()) {
    if (!ends.contains(name))
      findings_.refuse_file(0, fmt::format("the file has no sheet {:?} to omit. {}", name, known));
    else if (name.empty() && filled_count > 1)
      findings_.refuse_file(0, "the workbook has several sheets: write SHEET:ROWS to omit rows, or "
                               "SHEET: to omit a sheet. " + known);
    else if (start > ends[name])
      findings_.refuse_file(
          0, fmt::format("row {} cannot be omitted, because the last row of {} is {}: correct the "
                         "number", start, name.empty() ? "the file" : in_quotes(name), ends[name]));
  }
}

void Reader::check_result() {
  const std::string columns = first_items(
      findings_.columns(), [](const ColumnUse& use) { return fmt::format("{:?}", use.header); });
  for (const ColumnUse& correction : findings_.unused_corrections())
    findings_.refuse(0, fmt::format("the file has no column {:?}. {}", correction.header,
                                    columns.empty() ? "Columns can be corrected only in a table"
                                                    : "Its columns are " + columns));
  if (findings_.error_count() > 0 || findings_.row_count() > 0) return;
  const std::vector<Ignored> ignored = findings_.ignored();
  // The hosts reader refuses what it does not understand, and a stock hosts file has no rows.
  const bool has_skipped = format_ != Format::hosts && !ignored.empty();
  if (!has_skipped && !is_foreign_ && (format_ == Format::hosts || findings_.warnings().empty()))
    return;
  const std::string kinds = first_items(
      ignored, [](const Ignored& one) { return fmt::format("{} ({})", one.kind, one.count); });
  findings_.refuse(0, fmt::format("the file was read as {}, but nothing in it can be imported: "
                                  "check the file and its format{}{}",
                                  entry().name, kinds.empty() ? "" : ". Ignored: ", kinds));
}

}  // namespace transfer
