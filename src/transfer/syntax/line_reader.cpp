#include "transfer/syntax/line_reader.hpp"

#include <fmt/format.h>

#include <utility>
#include <vector>

#include "base/text.hpp"
#include "transfer/rows/fields.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/text/limits.hpp"

namespace transfer {

void LineReader::feed(std::string_view text, Findings& findings) {
  while (!text.empty() && !findings.is_over()) {
    const std::size_t end = text.find('\n');
    unfinished_ += text.substr(0, end);
    if (unfinished_.size() > record_bytes_max)
      return findings.stop(number_ + 1,
                           fmt::format("the line is longer than {} bytes", record_bytes_max));
    if (end == std::string_view::npos) return;
    text.remove_prefix(end + 1);
    take(std::exchange(unfinished_, {}), findings);
  }
}

void LineReader::finish(Findings& findings) {
  if (!unfinished_.empty()) take(std::exchange(unfinished_, {}), findings);
  if (!findings.is_over()) end(findings);
}

void LineReader::take(std::string_view text, Findings& findings) {
  ++number_;
  text = base::trim(text);
  if (text.starts_with(';') || text.starts_with("//")) return;
  const std::size_t mark = text.find('#');
  const std::string_view comment = mark == text.npos ? "" : base::trim(text.substr(mark + 1));
  text = base::trim(text.substr(0, mark));
  if (!text.empty()) line(text, comment, number_, findings);
}

void PrefixReader::line(std::string_view text, std::string_view, std::uint64_t number,
                        Findings& findings) {
  NetworkRow row;
  auto prefix = read_network(text);
  const std::size_t end = text.find_first_of(" \t,;");
  if (!prefix && end != std::string_view::npos && text.substr(0, end).contains('/')) {
    // A line has the form "10.0.0.0/24 Office", "10.0.0.0/24, Office" or "10.0.0.0/24 - Office".
    prefix = read_network(text.substr(0, end));
    const std::size_t start = text.find_first_not_of(" \t,;-", end);
    if (start != std::string_view::npos) row.description = cleaned(text.substr(start));
  }
  if (!prefix) return findings.refuse(number, prefix.error());
  row.prefix = *prefix;
  findings.add(number, std::move(row));
}

}  // namespace transfer
