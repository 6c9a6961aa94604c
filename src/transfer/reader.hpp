// Reads a file into rows. The reader detects the format (detection), converts the bytes to text
// unless the format is binary (text_reader), and passes them to the format's own reader. The file
// arrives in pieces of any size, so a line-based file can be larger than memory. Pure.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/detection.hpp"
#include "transfer/syntax/text_reader.hpp"
#include "transfer/text/invisible.hpp"

namespace transfer {

class Reader {
 public:
  // `encoding` is nullptr unless the user named one. Findings explains `clears_empty`, which only
  // tables and JSON support. A workbook is read as a workbook even if `format` is a text format.
  explicit Reader(Format format, std::size_t rows_max = std::vector<Row>().max_size(),
                  const Encoding* encoding = nullptr, bool clears_empty = false,
                  FormatTable table = formats());

  // Reading stops when the strings of all rows together exceed this size.
  void limit_rows_to(std::size_t bytes) { findings_.limit_rows_to(bytes); }
  ReadOptions& options() { return findings_.options(); }
  void feed(std::string_view bytes);
  void finish();

  // So far. After an error the rows are of no use, but there may be more errors to tell.
  const Findings& findings() const { return findings_; }
  Findings& findings() { return findings_; }
  bool has_read_table() const {
    return format_ == Format::csv || format_ == Format::phpipam || format_ == Format::markdown ||
           format_ == Format::xlsx || format_ == Format::ods || format_ == Format::xls;
  }
  std::vector<Row> take_rows();
  Format format() const { return format_; }  // `automatic` until one has been detected

 private:
  enum class Input : std::uint8_t { undecided, bytes, text };

  void choose_input();
  void take_bytes(std::string_view bytes);
  void take_text(std::string_view text);
  void begin_text();
  void feed_text(std::string_view text);
  const FormatEntry& entry() const;
  void check_omissions();
  void check_result();

  const FormatTable table_;
  Format format_;
  const std::optional<Encoding> encoding_;
  Findings findings_;
  TextReader text_reader_;
  InvisibleFilter filter_;
  Input input_ = Input::undecided;
  std::string head_;  // the first bytes, and then the first text, until there is enough to decide
  std::unique_ptr<FormatReader> format_reader_;
  bool is_foreign_ = false;  // The text has content that does not resemble its format.
};

}  // namespace transfer
