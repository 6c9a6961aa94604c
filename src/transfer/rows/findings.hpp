// The result of reading a file: its rows, its errors and the values that were ignored. This code
// does no I/O.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "transfer/rows/row.hpp"
#include "transfer/rows/skipped_addresses.hpp"
#include "transfer/rows/workbook_options.hpp"

namespace transfer {

// An error that prevents the import, with its position in the file.
struct ReadError {
  std::uint64_t position = 0;  // Like Row::position. 0 means the entire file.
  std::string text;            // a sentence without an initial capital or a full stop
  std::string source = {};     // The sheet or included file, like Row::source.

  friend bool operator==(const ReadError&, const ReadError&) = default;
};

// Counts the contents of a file that ipam cannot store, by kind, as in "8 records of ipam.rir".
struct Ignored {
  std::string kind;
  std::uint64_t count = 0;

  friend bool operator==(const Ignored&, const Ignored&) = default;
};

// How one column of a table was read.
struct ColumnUse {
  std::string header;
  std::string field;  // a name that --column accepts, such as "ip", "metadata.rack" or "ignore"

  friend bool operator==(const ColumnUse&, const ColumnUse&) = default;
};

// Parses a correction such as "Notes=description". The error says what the text must look like.
base::Result<ColumnUse, std::string> parse_column_use(std::string_view text);

// Compares things that have a source and a position by their order in the file.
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
  // read. The server leaves this empty, because it never opens a file that an upload names.
  std::function<base::Result<std::string, std::string>(std::string_view path)> read_include = {};
  // Returns the sorted paths of the files in an included directory. The server leaves it empty.
  std::function<base::Result<std::vector<std::string>, std::string>(std::string_view path)>
      list_include = {};
  // True on the server, which applies lower limits than the CLI because it reads the file on its
  // I/O thread.
  bool is_upload = false;
};

class Findings {
 public:
  static constexpr std::size_t errors_max = 100;         // Reading stops at this many errors.
  static constexpr std::size_t ignored_kinds_max = 200;  // Further kinds are counted together.

  // At most `rows_max` rows are held at a time, because a short row takes many times its size in
  // memory. With `clears_empty`, an empty value in a record clears the existing value.
  explicit Findings(std::size_t rows_max, bool clears_empty = false)
      : rows_max_(rows_max), clears_empty_(clears_empty) {}

  void limit_rows_to(std::size_t bytes) { bytes_max_ = bytes; }
  void add(std::uint64_t position, Object object, std::vector<std::string> resets = {},
           std::vector<std::string> derived = {});
  // Counts the bytes of a column name that is copied into a field toward a limit, because the
  // copying takes time even if no row keeps the name.
  void count_column_name(std::uint64_t position, std::size_t bytes);
  void refuse(std::uint64_t position, std::string text);
  // Reports an error after which the rest of the file cannot be read.
  void stop(std::uint64_t position, std::string text);
  void ignore(std::string kind, std::uint64_t count = 1);
  // Reports something that was imported, but possibly not as the user meant it. Equal texts are
  // reported once. After errors_max warnings, a final warning says that there are more.
  void warn(std::uint64_t position, std::string text);
  // Records the addresses in a statement or cell that is not imported. warn_about_skipped() later
  // reports those that lie in a network of the file but that no row allocates or reserves. The
  // warning never quotes `text`. `place` is the subject of the warning, such as "a NAT rule". `vrf`
  // is nullopt if it is not known.
  void note_skipped(std::uint64_t position, std::string_view place, std::string_view text,
                    std::optional<std::string_view> vrf = std::nullopt);
  // Like note_skipped(), but for ranges and networks that are known to be in use. They are also
  // reported if they are outside the networks of the file.
  void note_dropped(std::uint64_t position, std::string_view place, std::string_view text,
                    std::optional<std::string_view> vrf = std::nullopt);
  // Reports the addresses from note_skipped() and note_dropped() that remain free. Reader calls
  // this once, after the last row.
  void warn_about_skipped();
  // Reports how a column was read. Equal uses in several tables are reported once.
  void note_column(ColumnUse use);
  // Sets the sheet or included file to which later positions refer. An empty string means the main
  // file.
  void set_source(std::string source);
  const std::string& source() const { return source_; }

  ReadOptions& options() { return options_; }
  const ReadOptions& options() const { return options_; }
  const std::vector<ReadError>& warnings() const { return warnings_; }
  const std::vector<ColumnUse>& columns() const { return columns_; }
  // Returns the entries of options().columns that matched no column header.
  std::vector<ColumnUse> unused_corrections() const;
  const SourceOrder& source_order() const { return source_order_; }

  bool is_over() const { return is_over_; }
  bool has_too_many_bytes() const {
    return bytes_ > bytes_max_ || column_name_bytes_ / column_names_factor > bytes_max_;
  }
  bool clears_empty() const { return clears_empty_; }
  const std::vector<Row>& rows() const { return rows_; }
  std::vector<Row> take_rows();
  // Also counts the rows that the caller has already taken.
  std::uint64_t row_count() const { return row_count_; }
  const std::vector<ReadError>& errors() const { return errors_; }
  std::uint64_t error_count() const { return error_count_; }
  std::vector<Ignored> ignored() const;

 private:
  // The total size of the copied column names may be this many times the size limit for the rows.
  static constexpr std::size_t column_names_factor = 4;

  const std::size_t rows_max_;
  const bool clears_empty_;
  std::size_t bytes_max_ = SIZE_MAX;
  std::size_t bytes_ = 0;  // the size of the strings in all rows so far
  std::size_t column_name_bytes_ = 0;
  std::vector<Row> rows_;
  std::vector<ReadError> errors_, warnings_;
  SkippedAddresses skipped_;
  std::vector<ColumnUse> columns_;
  std::set<std::size_t> used_corrections_;  // indexes of options_.columns
  std::string source_;
  SourceOrder source_order_;
  std::uint64_t row_count_ = 0;
  ReadOptions options_;
  std::uint64_t error_count_ = 0;
  std::map<std::string, std::uint64_t> ignored_;
  bool is_over_ = false;
};

}  // namespace transfer
