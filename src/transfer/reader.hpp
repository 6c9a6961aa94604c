// Files that people bring, as rows: bytes become text (text_reader), the text records by its format
// (*_reader), their fields ours by the names that people and tools use (columns), and these rows.
// A file comes in pieces of any size, so that one larger than memory can be read where its format
// is made of lines. Pure; owned by who reads.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/formats.hpp"
#include "transfer/text_reader.hpp"

namespace transfer {

std::string_view to_string(Format format);
std::optional<Format> parse_format(std::string_view text);
inline constexpr std::string_view format_names =  // for who named another
    "auto, prefixes, csv, json, netbox, phpipam, hosts, dnsmasq, dhcpd or kea";

// The format that a text of this beginning has.
Format recognise(std::string_view head);

class Reader {
 public:
  // `page`: of a file that is not Unicode; nullptr: what it says itself. `clears_empty`: Findings;
  // tables and `json` alone know what they leave empty.
  explicit Reader(Format format, std::size_t rows_max = std::vector<Row>().max_size(),
                  const CodePage* page = nullptr, bool clears_empty = false);

  // Reading stops when the strings of all rows together exceed this size.
  void limit_rows_to(std::size_t bytes) { findings_.limit_rows_to(bytes); }
  ReadOptions& options() { return findings_.options(); }
  void feed(std::string_view bytes);
  void finish();

  // So far. After an error the rows are of no use, but there may be more errors to tell.
  const Findings& findings() const { return findings_; }
  std::vector<Row> take_rows() { return findings_.take_rows(); }
  Format format() const { return format_; }  // the one that was recognised

 private:
  void read(std::string_view text);
  void begin();

  Format format_;
  Findings findings_;
  TextReader text_reader_;
  std::string head_;  // the text, before there is enough of it to begin
  std::unique_ptr<FormatReader> format_reader_;
};

}  // namespace transfer
