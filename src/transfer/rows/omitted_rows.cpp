#include "transfer/rows/omitted_rows.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "base/text.hpp"

namespace transfer {
namespace {

using RowRange = std::pair<std::uint64_t, std::uint64_t>;

// Returns the name of the sheet and the list of rows. Either may be empty.
std::pair<std::string_view, std::string_view> sheet_and_rows_of(std::string_view value) {
  const std::size_t end = value.find_last_not_of("0123456789,- ");
  if (end == std::string_view::npos) return {{}, value};
  if (value[end] != ':') return {value, {}};
  return {value.substr(0, end), value.substr(end + 1)};
}

std::optional<RowRange> parse_row_range(std::string_view text) {
  const bool has_dash = text.contains('-');
  const auto first = base::parse_integer<std::uint32_t>(base::trim(base::take_until(text, '-')));
  if (!first || *first == 0) return std::nullopt;
  if (text.empty()) return RowRange(*first, has_dash ? UINT64_MAX : *first);
  const auto last = base::parse_integer<std::uint32_t>(base::trim(text));
  if (!last || *last < *first) return std::nullopt;
  return RowRange(*first, *last);
}

}  // namespace

std::expected<OmittedRows, std::string> OmittedRows::parse(const std::vector<std::string>& values) {
  OmittedRows omitted;
  std::size_t count = 0;
  for (const std::string& value : values) {
    const auto [sheet, rows] = sheet_and_rows_of(value);
    for (const std::string_view item : base::split(rows, ",")) {
      std::optional<RowRange> range = parse_row_range(base::trim(item));
      if (rows.empty() && !sheet.empty()) range = RowRange(0, UINT64_MAX);
      if (!range)
        return std::unexpected(
            fmt::format("must name rows or a sheet, such as '3,7-9,20-', 'Hosts:3' "
                        "or 'Hosts:', not {:?}",
                        value));
      if (++count > omitted_ranges_max)
        return std::unexpected(
            fmt::format("lists more than {} rows, ranges and sheets: join rows into "
                        "ranges such as 7-90, or remove them from the file",
                        omitted_ranges_max));
      std::uint64_t& last = omitted.ranges_[std::string(sheet)][range->first];
      last = std::max(last, range->second);
    }
  }
  for (auto& [sheet, ranges] : omitted.ranges_) {
    std::uint64_t highest = 0;
    for (auto& [first, last] : ranges) last = highest = std::max(highest, last);
  }
  return omitted;
}

std::string OmittedRows::value_for(const std::string& sheet, const std::set<std::uint64_t>& rows) {
  std::string text;
  for (const std::uint64_t row : rows) {
    if (!rows.contains(row - 1))
      text += fmt::format("{}{}", text.empty() ? "" : ",", row);
    else if (!rows.contains(row + 1))
      text += fmt::format("-{}", row);
  }
  return sheet.empty() ? text : fmt::format("{}:{}", sheet, text);
}

bool OmittedRows::contains(const std::string& sheet, std::uint64_t position) const {
  if (const auto found = ranges_.find(sheet); found != ranges_.end()) {
    const auto next = found->second.upper_bound(position);
    if (next != found->second.begin() && position <= std::prev(next)->second) return true;
  }
  return !sheet.empty() && contains({}, position);
}

std::map<std::string, std::uint64_t> OmittedRows::last_starts() const {
  std::map<std::string, std::uint64_t> starts;
  for (const auto& [sheet, ranges] : ranges_) starts[sheet] = ranges.rbegin()->first;
  return starts;
}

}  // namespace transfer
