// The result of reading a file: its rows, its errors and the values that were ignored. This code
// does no I/O.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "ipam/model/imports/warning_kind.hpp"
#include "transfer/rows/omitted_rows.hpp"
#include "transfer/rows/row.hpp"
#include "transfer/rows/row_ledger.hpp"
#include "transfer/rows/skipped_addresses.hpp"
#include "transfer/rows/workbook_options.hpp"
#include "transfer/text/encoding.hpp"

namespace transfer {

// What a warning reports about one column. tables/column_remedies.hpp gives the mappings for it.
enum class ColumnConcern : std::uint8_t { none, guess, secret, addresses };

// The reason of the error about a column that has free addresses.
inline constexpr std::string_view unmapped_column_reason = "COLUMN_UNMAPPED";

// The existing host that a row seems to repeat at another address.
struct EarlierHost {
  std::string ip;
  std::string vrf;
  bool can_move = false;  // The option move_hosts would move this host to the row's address.

  friend bool operator==(const EarlierHost&, const EarlierHost&) = default;
};

// An error that prevents the import, with its position in the file.
struct ReadError {
  // The position of the error, as in Row::position. The value 0 refers to the entire file.
  std::uint64_t position = 0;
  // The message, which is a sentence without an initial capital or a full stop.
  std::string text;
  std::string source = {};  // The sheet or included file, like Row::source.
  // A warning that stops a strict import has a reason, such as "ADDRESS_UNPROTECTED". Among
  // errors, only "WRONG_ENCODING" and "COLUMN_UNMAPPED" have one.
  std::string reason = {};
  ipam::WarningKind kind = ipam::WarningKind::other;
  std::string column = {};  // The heading of the column that a warning is about.
  ColumnConcern concern = ColumnConcern::none;
  std::optional<EarlierHost> earlier_host = {};

  friend bool operator==(const ReadError&, const ReadError&) = default;
};

// Counts one kind of content that the file has but ipam cannot store, such as "8 records of
// ipam.rir".
struct Ignored {
  std::string kind;
  std::uint64_t count = 0;

  friend bool operator==(const Ignored&, const Ignored&) = default;
};

// Parses the value of a --column option, such as "Notes=description". The error message describes
// the expected syntax.
std::expected<ColumnUse, std::string> parse_column_use(std::string_view text);

// A comparator that sorts rows and errors into file order. It compares their `source` (sheet or
// included file) first, and then their `position`.
class SourceOrder {
 public:
  void note(const std::string& source) { numbers_.try_emplace(source, numbers_.size()); }
  bool operator()(const auto& a, const auto& b) const {
    if (a.source == b.source) return a.position < b.position;
    return numbers_.at(a.source) < numbers_.at(b.source);
  }

 private:
  std::map<std::string, std::size_t> numbers_ = {{"", 0}};
};

// Information from the caller that the file itself does not contain.
struct ReadOptions {
  // The user's choices of which field a column fills (--column).
  std::vector<ColumnUse> columns = {};
  std::optional<ipam::TimeMs> now = {};  // The current time, which decides which leases have ended.
  transfer::workbook::Options workbook = {};
  // Returns the decoded text of a file that the input includes, or the reason why it cannot be
  // read. The server does not set this callback, because it must never open a file that an upload
  // names.
  std::function<std::expected<std::string, std::string>(std::string_view path)> read_include = {};
  // Returns the sorted paths of the files in an included directory. The server does not set this
  // callback.
  std::function<std::expected<std::vector<std::string>, std::string>(std::string_view path)>
      list_include = {};
  // True if the server is reading an upload. The server applies lower limits than the CLI, because
  // it reads the file on its I/O thread.
  bool is_upload = false;
  // Returns the custom fields. It is called only for a table with a column that might name one.
  // They must stay unchanged while the file is read.
  std::function<const std::vector<ipam::CustomField>&()> custom_fields = {};
  // Returns whether a stored object has this metadata key. It is called only for a secret column
  // in one of ipam's own exports.
  std::function<bool(const std::string& key)> is_key_in_use = {};
  SkippedAddresses::Lengths subnet_lengths = {};  // The value of --create-subnets.
  OmittedRows omitted = {};
  bool accepts_missing_pages = false;     // True in the conflict mode `skip`.
  std::optional<Encoding> encoding = {};  // Reader sets this to the one that the user has named.
};

class Findings {
 public:
  static constexpr std::size_t errors_max = 100;  // Reading stops at this many errors.
  // The maximum number of kinds that ignore() counts separately. Further kinds share one count.
  static constexpr std::size_t ignored_kinds_max = 200;

  // `rows_max` limits the number of rows that are held at a time, because a row takes many times
  // more memory than its text in the file. If `clears_empty` is true, an empty value in the file
  // clears the stored value.
  explicit Findings(std::size_t rows_max, bool clears_empty = false)
      : rows_max_(rows_max), clears_empty_(clears_empty) {}

  void limit_rows_to(std::size_t bytes) { bytes_max_ = bytes; }
  // Records a nonempty row of a table. A reader calls this before it judges the row.
  void note_row(std::uint64_t position, const std::vector<std::string>& cells,
                bool is_prose = false);
  // Returns whether the user has left out this row of the current sheet. The functions below drop
  // its objects, errors and warnings, so a reader must ask only if a row can affect other rows.
  bool omits(std::uint64_t position) const { return options_.omitted.contains(source_, position); }
  void add(std::uint64_t position, Object&& object, std::vector<std::string> resets = {},
           ipam::RowHints hints = {}, std::optional<ipam::NetboxId> netbox_id = {},
           ipam::Metadata column_values = {});
  // Adds `bytes` to the total size of the column names that were copied into fields, and stops the
  // import if the total is too large. The limit exists because copying takes time even if no row
  // keeps the name.
  void count_column_name(std::uint64_t position, std::size_t bytes);
  void refuse(std::uint64_t position, std::string text);
  // Reports an error that remains even if its row is omitted.
  void refuse_file(std::uint64_t position, std::string text, std::string reason = {});
  // Reports an error after which the rest of the file cannot be read.
  void stop(std::uint64_t position, std::string text, std::string reason = {});
  void ignore(std::string kind, std::uint64_t count = 1);
  // If the setting was ignored, the report adds that its addresses are reserved nevertheless.
  void note_reserved_addresses(const std::string& setting);
  // Adds a warning about something that was imported, but possibly not as the user intended. A
  // repeated warning is reported only once. After errors_max warnings, a final warning says that
  // there are more.
  void warn(std::uint64_t position, std::string text);
  // Like warn(), for an include that cannot be read. Its hosts remain free, so the warning stops a
  // strict import, and has a limit of its own.
  void warn_about_include(std::uint64_t position, std::string text);
  // Like warn(), but that limit never drops the warning about a secret.
  void warn_about_column(std::uint64_t position, std::string text, std::string header,
                         ColumnConcern concern);
  // Adds a warning of the server about a row. It does not count toward that limit.
  void add_warning(ReadError warning) { warnings_.push_back(std::move(warning)); }
  // Records the addresses in `text`, which is a statement or a cell that is not imported.
  // warn_about_skipped() later warns about each address that lies in a network of the file and is
  // neither allocated nor reserved. The warning never quotes `text`. `place` is the subject of the
  // warning, such as "a NAT rule". `vrf` is nullopt if the VRF is not known. `remedy` is a
  // sentence that ends the warning.
  void note_skipped(std::uint64_t position, std::string_view place, std::string_view text,
                    std::optional<std::string_view> vrf = std::nullopt,
                    std::string_view remedy = {});
  // Like note_skipped(), but for ranges and networks that are known to be in use. They are also
  // reported if they are outside the networks of the file.
  void note_dropped(std::uint64_t position, std::string_view place, std::string_view text,
                    std::optional<std::string_view> vrf = std::nullopt);
  // Records addresses that any text mentions. Their warning never stops a strict import. An empty
  // `vrf` means the default VRF.
  void note_mention(std::uint64_t position, SkippedAddresses::Kind kind, const Range& range,
                    std::string_view vrf);
  // Reports the noted addresses that remain free. Reader calls this once, after the last row.
  void warn_about_skipped();
  // Records which field a column was mapped to. If several tables have the same mapping, it is
  // recorded only once.
  void note_column(ColumnUse use);
  // Records that a table with the column `use.header` also has a column for `use.field`.
  void note_neighbor(ColumnUse use);
  bool has_neighbor(const std::string& header, std::string_view field) const;
  // Sets the sheet or included file to which later positions refer. An empty string means the main
  // file.
  void set_source(std::string source);
  const std::string& source() const { return source_; }
  // Replaces each position other than 0 in the rows, errors and warnings so far with a source and
  // a position in that source.
  void translate_positions(
      const std::function<std::pair<std::string, std::uint64_t>(std::uint64_t)>& translate);

  RowLedger& ledger() { return ledger_; }
  const RowLedger& ledger() const { return ledger_; }
  ReadOptions& options() { return options_; }
  const ReadOptions& options() const { return options_; }
  const std::vector<ReadError>& warnings() const { return warnings_; }
  const std::vector<ColumnUse>& columns() const { return columns_; }
  // Returns the entries of options().columns that matched no column header.
  std::vector<ColumnUse> unused_corrections() const;
  const SourceOrder& source_order() const { return source_order_; }

  bool is_over() const { return is_over_; }
  bool has_file_error() const { return has_file_error_; }
  bool has_too_many_bytes() const {
    return bytes_ > bytes_max_ || column_name_bytes_ / column_names_factor > bytes_max_;
  }
  bool clears_empty() const { return clears_empty_; }
  const std::vector<Row>& rows() const { return rows_; }
  std::vector<Row> take_rows();
  // Returns the number of rows added so far, including those that the caller has already taken.
  std::uint64_t row_count() const { return row_count_; }
  const std::vector<ReadError>& errors() const { return errors_; }
  std::uint64_t error_count() const { return error_count_; }
  std::vector<Ignored> ignored() const;

 private:
  // The copied column names may take at most column_names_factor * bytes_max_ bytes in total.
  static constexpr std::size_t column_names_factor = 4;

  const std::size_t rows_max_;
  const bool clears_empty_;
  std::size_t bytes_max_ = SIZE_MAX;
  std::size_t bytes_ = 0;  // the size of the strings in all rows so far
  std::size_t column_name_bytes_ = 0;
  std::vector<Row> rows_;
  std::vector<ReadError> errors_, warnings_;
  std::set<std::string> secret_warnings_;  // These are also in warnings_.
  SkippedAddresses skipped_;
  RowLedger ledger_;
  std::vector<ColumnUse> columns_;
  std::set<std::pair<std::string, std::string>> neighbors_;
  // The indexes of the entries in options_.columns that have matched a column header.
  std::set<std::size_t> used_corrections_;
  std::string source_;
  SourceOrder source_order_;
  std::uint64_t row_count_ = 0;
  ReadOptions options_;
  std::uint64_t error_count_ = 0;
  std::size_t include_warning_count_ = 0;
  std::map<std::string, std::uint64_t> ignored_;
  bool is_over_ = false;
  bool has_file_error_ = false;
};

}  // namespace transfer
