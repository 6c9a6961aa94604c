// Reads the tables of a Markdown document (GitHub Flavored Markdown §4.10). A heading or a line
// such as "Subnet: 10.0.0.0/24" names the network for the tables of its section. This code does no
// I/O.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/rows/format_reader.hpp"
#include "transfer/tables/address_table.hpp"

namespace transfer {

class MarkdownReader final : public FormatReader {
 public:
  void feed(std::string_view text, Findings& findings) override;
  void finish(Findings& findings) override;

  static Match match(std::string_view head);

 private:
  struct Section {
    std::size_t level = 0;
    std::vector<ipam::Prefix> networks = {};
  };

  void read_line(std::string_view line, Findings& findings);
  bool skips_line(std::string_view line);
  void note_header(Findings& findings);
  void read_row(CsvRecord row, Findings& findings);
  void read_running_text(std::uint64_t line, std::string_view text, Findings& findings) const;
  void read_previous(Findings& findings);
  void begin_section(std::size_t level, TitleLine heading, Findings& findings);
  void end_title(Findings& findings);
  void end_table(Findings& findings);

  KnownRanges ranges_;
  EarlierTables earlier_;
  std::string partial_line_;
  std::uint64_t line_ = 0;
  std::uint64_t last_table_line_ = 0;
  // The previous line, which is held back until the next line shows whether it is a table header.
  std::optional<TitleLine> previous_;
  std::string hidden_until_;  // The marker that ends the open code block or comment, or empty.
  // The open sections, from the document itself to the innermost section.
  std::vector<Section> sections_ = {Section()};
  std::vector<TitleLine> title_;
  std::optional<CsvRecord> header_;  // the header of the open table
  std::optional<AddressTable> table_;
  RowMentions mentions_;  // for the rows of the open table that are skipped
  bool has_properties_ = false;  // True if the open table lists labels with their values.
  bool has_table_ = false;
};

}  // namespace transfer
