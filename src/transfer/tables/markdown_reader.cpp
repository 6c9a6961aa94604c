#include "transfer/tables/markdown_reader.hpp"

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/tables/cell_values.hpp"
#include "transfer/tables/stray_addresses.hpp"
#include "transfer/tables/table_stack.hpp"
#include "transfer/tables/table_words.hpp"
#include "transfer/text/limits.hpp"

namespace transfer {
namespace {

constexpr std::size_t heading_level_max = 6;

// Returns whether this is the line below a table header, such as "|---|:--:|".
bool is_delimiter_row(std::string_view line) {
  return line.find_first_not_of("|-: \t") == std::string_view::npos && line.contains('|') &&
         line.contains('-');
}

// Removes code marks, emphasis, escapes and the targets of links.
std::string without_markup(std::string_view text) {
  std::string plain;
  std::size_t link = std::string::npos;  // the position in `plain` of the last opening bracket
  while (!text.empty()) {
    std::size_t size = 1;
    if (text.size() > 1 && text[0] == '\\' && std::string_view("|*_`[]#<>.-").contains(text[1])) {
      plain += text[size++];
    } else if (text.starts_with("<br>") || text.starts_with("<br/>") ||
               text.starts_with("<br />")) {
      plain += '\n';
      size = text.find('>') + 1;
    } else if (text.starts_with("](") && link != std::string::npos) {
      plain.erase(std::exchange(link, std::string::npos), 1);
      size = std::min(text.find(')'), text.size() - 1) + 1;
    } else if (text.starts_with("**")) {
      size = 2;
    } else if (text[0] != '`') {
      if (text[0] == '[') link = plain.size();
      plain += text[0];
    }
    text.remove_prefix(size);
  }
  std::string_view inner = base::trim(plain);
  if (inner.size() > 2 && inner.front() == inner.back() && (inner[0] == '*' || inner[0] == '_'))
    inner = inner.substr(1, inner.size() - 2);
  return std::string(inner);
}

CsvRecord markdown_row_of(std::uint64_t line, std::string_view text) {
  CsvRecord row{line, {}, {}};
  std::size_t begin = text.starts_with('|') ? 1 : 0;
  for (std::size_t at = begin; begin < text.size(); ++at) {
    if (at < text.size() && (text[at] != '|' || (at > 0 && text[at - 1] == '\\'))) continue;
    if (row.cells.size() == columns_max) return {line, {}, "the row has more than 256 columns"};
    row.cells.push_back(without_markup(text.substr(begin, at - begin)));
    begin = at + 1;
  }
  return row;
}

// Returns whether the line is a label with a value, such as "- Gateway: 10.0.0.1".
bool is_labelled_line(std::string_view text) {
  const std::size_t colon = text.find(':');
  return colon != std::string_view::npos &&
         is_one_of(table_field_of(text.substr(0, colon)),
                   {"cidr", "mask", "gateway", "vlan", "dhcp_range"});
}

// A line outside the tables counts as a row if it could give an object or one of its values.
void note_prose(std::uint64_t line, std::string_view text, Findings& findings) {
  if (mentions_address(text) || is_labelled_line(text))
    findings.note_row(line, {std::string(text)}, true);
}

}  // namespace

void MarkdownReader::read_running_text(std::uint64_t line, std::string_view text,
                                       Findings& findings) const {
  note_mentions(line, text, findings);
  findings.note_skipped(line, "the text outside the tables", text);
  if (mentions_address(text))
    findings.warn(line, "the document has addresses outside its tables, which are not imported: "
                        "if they are in use, add them to a table with the columns Name and IP, or "
                        "Name and Subnet");
}

Match MarkdownReader::match(std::string_view head) {
  std::string_view previous;
  while (!head.empty()) {
    const std::string_view line = base::take_until(head, '\n');
    if (is_delimiter_row(line) && previous.contains('|')) return Match::certain;
    previous = line;
  }
  return Match::none;
}

void MarkdownReader::feed(std::string_view text, Findings& findings) {
  while (!text.empty() && !findings.is_over()) {
    const std::size_t end = text.find('\n');
    const std::string_view part = text.substr(0, end);
    if (partial_line_.size() + part.size() > record_bytes_max)
      return findings.stop(line_ + 1, "the line is longer than 64 KiB");
    partial_line_ += part;
    if (end == std::string_view::npos) return;
    text.remove_prefix(end + 1);
    read_line(std::exchange(partial_line_, {}), findings);
  }
}

void MarkdownReader::finish(Findings& findings) {
  read_line(std::exchange(partial_line_, {}), findings);
  read_line({}, findings);
  end_table(findings);
  end_title(findings);
  if (!has_table_)
    findings.refuse(0, "the document has no table of networks or addresses: add a table with a "
                       "column such as Subnet or IP address");
}

// Returns whether the line is in a code block or a comment. These are not imported, even if they
// contain tables.
bool MarkdownReader::skips_line(std::string_view line) {
  if (!hidden_until_.empty()) {
    if (line.contains(hidden_until_)) hidden_until_.clear();
    return true;
  }
  const bool is_fence = line.starts_with("```") || line.starts_with("~~~");
  if (is_fence && line.find(line[0], line.find_first_not_of(line[0])) == std::string_view::npos)
    hidden_until_ = line.substr(0, 3);
  if (line.starts_with("<!--") && !line.contains("-->")) hidden_until_ = "-->";
  return is_fence || line.starts_with("<!--");
}

void MarkdownReader::read_line(std::string_view line, Findings& findings) {
  if (++line_ == 1) check_column_corrections(findings);
  line = base::trim(line.substr(std::min(line.find_first_not_of("> \t"), line.size())));
  if (skips_line(line)) {
    read_previous(findings);
    note_prose(line_, line, findings);
    return read_running_text(line_, line, findings);
  }
  const std::size_t level = std::min(line.find_first_not_of('#'), line.size());
  const bool is_heading =
      level > 0 && level <= heading_level_max && line.substr(level).starts_with(' ') &&
      !line.substr(level).starts_with(" |");
  if (header_ && !is_heading && line.contains('|')) {
    if (!is_delimiter_row(line)) read_row(markdown_row_of(line_, line), findings);
    return;
  }
  end_table(findings);
  if (previous_ && is_delimiter_row(line)) {
    header_ = markdown_row_of(previous_->line, previous_->text);
    if (!header_->error.empty()) findings.stop(header_->line, header_->error);
    note_header(findings);
    TableColumns columns;
    for (const std::string& cell : header_->cells) {
      columns.push_back({cell, cell, {}});
      note_mentions(header_->line, cell, findings);
    }
    mentions_ = RowMentions(columns);
    return previous_.reset();
  }
  if (previous_ && line.size() > 2 && line.find_first_not_of(line[0]) == std::string_view::npos &&
      (line[0] == '=' || line[0] == '-')) {
    begin_section(line[0] == '=' ? 1 : 2, *previous_, findings);
    return previous_.reset();
  }
  read_previous(findings);
  if (is_heading)
    begin_section(level, {line_, std::string(line.substr(level))}, findings);
  else if (!line.empty())
    previous_ = TitleLine{line_, std::string(line)};
}

// The table counts as unrecognized until an AddressTable reports its columns.
void MarkdownReader::note_header(Findings& findings) {
  if (!header_->is_empty()) findings.note_row(header_->line, header_->cells);
  RowLedger::Table table{.start = std::exchange(last_table_line_, line_) + 1,
                         .heading = header_->is_empty() ? 0 : header_->line};
  for (const std::string& cell : header_->cells)
    table.columns.push_back({column_header(cell, table.columns.size()), {}});
  findings.ledger().add_table(std::move(table));
}

void MarkdownReader::read_previous(Findings& findings) {
  if (!previous_) return;
  const TitleLine line{previous_->line, without_markup(previous_->text)};
  const bool is_bold = previous_->text.starts_with("**") && previous_->text.ends_with("**");
  previous_.reset();
  note_prose(line.line, line.text, findings);
  if (is_labelled_line(line.text) || (is_bold && names_network(line.text))) {
    if (title_.size() >= title_rows_max) end_title(findings);
    title_.push_back(line);
  } else {
    read_running_text(line.line, line.text, findings);
  }
}

void MarkdownReader::read_row(CsvRecord row, Findings& findings) {
  if (!header_) return;
  if (!row.is_empty() || !row.error.empty()) findings.note_row(row.line, row.cells);
  last_table_line_ = row.line;
  const auto is_struck = [](const std::string& cell) {
    return cell.starts_with("~~") && cell.ends_with("~~") && mentions_address(cell);
  };
  if (std::ranges::any_of(row.cells, is_struck)) return findings.ignore("row that is struck out");
  if (!table_ && row.error.empty() && !match_header(header_->cells, findings.options()).is_clear) {
    // The header has unknown column names. A row with a label and a value is read as part of the
    // title. Any other row is skipped unless exactly one cell has an address, because a row with
    // several addresses is probably a route or a firewall rule.
    const bool is_property = has_labelled_values(row) || (row.cells.size() == 2 && has_properties_);
    if (is_property && title_.size() < title_rows_max) {
      has_properties_ = true;
      return title_.push_back(title_line_of(row));
    }
    if (std::ranges::count_if(row.cells, mentions_address) != 1) {
      if (std::ranges::any_of(row.cells, mentions_address))
        findings.warn(row.line, "a table with addresses is not imported, because its column names "
                                "are unknown: " + mapping_remedy(*header_, row));
      note_skipped_row(row, findings);
      mentions_.note(row, findings);
      return findings.ignore("row of a table without addresses");
    }
  }
  if (!table_) {
    end_title(findings);
    table_.emplace(*header_, TableSetting{.is_embedded = true,
                                          .networks = sections_.back().networks,
                                          .ranges = &ranges_,
                                          .earlier = &earlier_});
  }
  table_->add(std::move(row), findings);
}

void MarkdownReader::begin_section(std::size_t level, TitleLine heading, Findings& findings) {
  end_title(findings);
  while (sections_.back().level >= level) sections_.pop_back();
  sections_.push_back({level, sections_.back().networks});
  heading.text = without_markup(heading.text);
  note_prose(heading.line, heading.text, findings);
  title_.push_back(std::move(heading));
}

void MarkdownReader::end_title(Findings& findings) {
  const std::vector<TitleLine> title = std::exchange(title_, {});
  const auto has_address = [](const TitleLine& line) { return mentions_address(line.text); };
  if (std::ranges::none_of(title, has_address)) return;
  std::vector<ipam::Prefix> networks = add_title(title, {.ranges = &ranges_}, findings);
  if (networks.empty()) return;
  sections_.back().networks = std::move(networks);
  has_table_ = true;
}

void MarkdownReader::end_table(Findings& findings) {
  if (table_ && table_->finish(findings)) has_table_ = true;
  table_.reset();
  header_.reset();
  has_properties_ = false;
}

}  // namespace transfer
