#include "transfer/rows/findings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/text.hpp"
#include "transfer/rows/columns.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/text/limits.hpp"

namespace transfer {
namespace {

std::size_t string_bytes(const std::vector<std::string>& strings) {
  std::size_t bytes = 0;
  for (const std::string& one : strings) bytes += one.size();
  return bytes;
}

template <class AnyRow>
std::size_t string_bytes(const AnyRow& row) {
  std::size_t bytes = 0;
  if constexpr (requires { row.description; }) bytes += row.description.size();
  if constexpr (requires { row.reason; }) bytes += row.reason.size();
  if constexpr (requires { row.hostname; }) {
    bytes += row.hostname.size();
    for (const ipam::Attribute& one : ipam::attributes) bytes += (row.*one.member).size();
  } else {
    if constexpr (requires { row.name; }) bytes += row.name.size();
    if constexpr (requires { row.comments; }) bytes += row.comments.size();
  }
  if constexpr (requires { row.vrf; }) bytes += row.vrf.size();
  if constexpr (requires { row.group; }) bytes += row.group.size();
  if constexpr (requires { row.slug; }) bytes += row.slug.size();
  if constexpr (requires { row.tags; }) bytes += string_bytes(row.tags);
  if constexpr (requires { row.metadata; })
    for (const auto& [key, value] : row.metadata) bytes += key.size() + value.size();
  return bytes;
}

}  // namespace

std::expected<ColumnUse, std::string> parse_column_use(std::string_view text) {
  const std::size_t equals = text.rfind('=');
  if (equals != std::string_view::npos) {
    ColumnUse use{std::string(base::trim(text.substr(0, equals))),
                  std::string(base::trim(text.substr(equals + 1)))};
    if (!use.header.empty() && !use.field.empty()) return use;
  }
  return std::unexpected(
      fmt::format("must be a column name and a field, such as Notes=description, "
                  "not {:?}",
                  text));
}

void Findings::note_row(std::uint64_t position, const std::vector<std::string>& cells,
                        bool is_prose) {
  const bool is_omitted = omits(position);
  if (is_omitted) ++ignored_["omitted row"];
  ledger_.add_row({position, is_omitted ? RowState::omitted : RowState::unused, is_prose}, cells);
}

void Findings::add(std::uint64_t position, Object&& object, std::vector<std::string> resets,
                   ipam::RowHints hints, std::optional<ipam::NetboxId> netbox_id,
                   ipam::Metadata column_values) {
  if (is_over_ || omits(position)) return;
  if (rows_.size() >= rows_max_)
    return stop(position, fmt::format("the file has more than {} rows: split the file", rows_max_));
  bytes_ += string_bytes(resets) + string_bytes(hints.derived) +
            string_bytes(hints.blanks.entries) + hints.stated_status.size();
  for (const ipam::ColumnAddress& cell : hints.column_addresses) bytes_ += cell.heading.size();
  for (const auto& [key, value] : column_values) bytes_ += key.size() + value.size();
  bytes_ += std::visit([](const auto& row) { return string_bytes(row); }, object);
  if (has_too_many_bytes())
    return stop(position, fmt::format("the text in the rows exceeds the limit of {} bytes: split "
                                      "the file", bytes_max_));
  ledger_.mark(position, RowState::used);
  skipped_.add_row(object);
  rows_.push_back(
      {position, std::move(object), std::move(resets), source_, std::move(hints), netbox_id});
  rows_.back().column_values = std::move(column_values);
  ++row_count_;
}

void Findings::count_column_name(std::uint64_t position, std::size_t bytes) {
  column_name_bytes_ += bytes;
  if (has_too_many_bytes()) stop(position, "the import is too large, because column names count "
                                           "toward its size in every row: shorten the column "
                                           "names, or split the file");
}

void Findings::refuse(std::uint64_t position, std::string text) {
  if (is_over_ || omits(position)) return;
  ledger_.mark(position, RowState::refused);
  errors_.push_back({position, std::move(text), source_});
  is_over_ = ++error_count_ == errors_max;
}

void Findings::refuse_file(std::uint64_t position, std::string text, std::string reason) {
  if (is_over_) return;
  has_file_error_ = true;
  errors_.push_back({position, std::move(text), source_, std::move(reason)});
  is_over_ = ++error_count_ == errors_max;
}

void Findings::stop(std::uint64_t position, std::string text, std::string reason) {
  refuse_file(position, std::move(text), std::move(reason));
  is_over_ = true;
}

void Findings::ignore(std::string kind, std::uint64_t count) {
  const bool is_known = ignored_.contains(kind);
  if (!is_known && ignored_.size() >= ignored_kinds_max) kind = "other things";
  ignored_[std::move(kind)] += count;
}

void Findings::note_reserved_addresses(const std::string& setting) {
  if (const auto entry = ignored_.extract(setting))
    ignored_[setting + ", apart from reserving its addresses"] += entry.mapped();
}

void Findings::warn(std::uint64_t position, std::string text) {
  if (omits(position)) return;
  const std::size_t count = warnings_.size() - secret_warnings_.size() - include_warning_count_;
  if (count > errors_max || std::ranges::contains(warnings_, text, &ReadError::text)) return;
  if (count == errors_max)
    text = fmt::format("there are more than {} warnings, and those from here on are not shown",
                       errors_max);
  warnings_.push_back({position, std::move(text), source_});
}

void Findings::warn_about_include(std::uint64_t position, std::string text) {
  if (include_warning_count_ == errors_max ||
      std::ranges::contains(warnings_, text, &ReadError::text))
    return;
  ++include_warning_count_;
  warnings_.push_back({position, std::move(text), source_, "ADDRESS_UNPROTECTED"});
}

void Findings::warn_about_column(std::uint64_t position, std::string text, std::string header,
                                 ColumnConcern concern) {
  const std::size_t count = warnings_.size();
  if (concern != ColumnConcern::secret)
    warn(position, text);
  else if (secret_warnings_.size() < columns_max && secret_warnings_.insert(text).second)
    warnings_.push_back({position, text, source_, "SECRET_COLUMN"});
  if (warnings_.size() == count || warnings_.back().text != text) return;
  warnings_.back().column = std::move(header);
  warnings_.back().concern = concern;
}

void Findings::note_skipped(std::uint64_t position, std::string_view place, std::string_view text,
                            std::optional<std::string_view> vrf, std::string_view remedy) {
  if (omits(position)) return;
  skipped_.add_text({position, source_, place, vrf, remedy}, text, false);
}

void Findings::note_dropped(std::uint64_t position, std::string_view place, std::string_view text,
                            std::optional<std::string_view> vrf) {
  if (omits(position)) return;
  skipped_.add_text({position, source_, place, vrf}, text, true);
}

void Findings::note_mention(std::uint64_t position, SkippedAddresses::Kind kind, const Range& range,
                            std::string_view vrf) {
  if (omits(position)) return;
  // One column "Range" would not do, because a range that equals a prefix becomes a network there.
  constexpr std::string_view remedy =
      "to protect those in use, list them in a new table with the columns \"Start\", \"End\" and "
      "\"Reason\"";
  const std::string in_vrf =
      vrf.empty() ? "" : fmt::format("{}, and with {:?} in a column \"VRF\"", remedy, vrf);
  constexpr std::string_view subject = "the file mentions";
  skipped_.add_note({position, source_, subject, vrf, vrf.empty() ? remedy : in_vrf}, kind, range);
}

// Adds the warnings about skipped addresses. They have a separate limit, so they are reported even
// if other warnings have reached theirs.
void Findings::warn_about_skipped() {
  for (SkippedAddresses::Warning& warning :
       std::exchange(skipped_, {}).warnings(errors_max, options_.subnet_lengths))
    warnings_.push_back({warning.position, std::move(warning.text), std::move(warning.source),
                         warning.stops_strict_import ? "ADDRESS_UNPROTECTED" : ""});
}

void Findings::set_source(std::string source) {
  // The name is truncated at a character boundary, because every row gets a copy of it.
  constexpr std::size_t source_bytes_max = 256;
  std::size_t end = std::min(source.size(), source_bytes_max);
  while (end > 0 && end < source.size() && (source[end] & 0xc0) == 0x80) --end;
  source.resize(end);
  source_ = std::move(source);
  source_order_.note(source_);
}

void Findings::translate_positions(
    const std::function<std::pair<std::string, std::uint64_t>(std::uint64_t)>& translate) {
  const auto translate_all = [&](auto& items) {
    for (auto& item : items) {
      if (item.position != 0) std::tie(item.source, item.position) = translate(item.position);
      source_order_.note(item.source);
    }
  };
  translate_all(rows_);
  translate_all(errors_);
  translate_all(warnings_);
}

std::vector<ColumnUse> Findings::unused_corrections() const {
  std::vector<ColumnUse> unused;
  for (std::size_t i = 0; i < options_.columns.size(); ++i)
    if (!used_corrections_.contains(i)) unused.push_back(options_.columns[i]);
  return unused;
}

void Findings::note_column(ColumnUse use) {
  for (std::size_t i = 0; i < options_.columns.size(); ++i)
    if (is_same_heading(options_.columns[i].header, use.header)) used_corrections_.insert(i);
  const auto known = std::ranges::find(columns_, use);
  if (known == columns_.end()) {
    // Other columns must not use up the limit, because only a recorded secret is masked.
    if (columns_.size() < (use.is_secret ? 2 : 1) * columns_max) columns_.push_back(std::move(use));
    return;
  }
  known->is_guessed = known->is_guessed || use.is_guessed;
  known->is_tentative = known->is_tentative || use.is_tentative;
  known->may_list_hosts = known->may_list_hosts && use.may_list_hosts;
  known->names_other_devices = known->names_other_devices || use.names_other_devices;
  known->sets_gateway = known->sets_gateway || use.sets_gateway;
  known->is_secret = known->is_secret || use.is_secret;
  known->is_left_out = known->is_left_out || use.is_left_out;
}

void Findings::note_neighbor(ColumnUse use) {
  if (std::ranges::contains(columns_, use.header, &ColumnUse::header))
    neighbors_.emplace(std::move(use.header), std::move(use.field));
}

bool Findings::has_neighbor(const std::string& header, std::string_view field) const {
  return neighbors_.contains({header, std::string(field)});
}

std::vector<Row> Findings::take_rows() { return std::exchange(rows_, {}); }

std::vector<Ignored> Findings::ignored() const {
  std::vector<Ignored> ignored;
  ignored.reserve(ignored_.size());
  for (const auto& [kind, count] : ignored_) ignored.push_back({kind, count});
  return ignored;
}

}  // namespace transfer
