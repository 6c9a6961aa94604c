#include "transfer/tables/secret_spans.hpp"

#include <algorithm>
#include <string>

#include "base/text.hpp"
#include "transfer/rows/columns.hpp"
#include "transfer/rows/values.hpp"

namespace transfer {
namespace {

// A secret cell, and the columns from `first` to before `end` that it may stand for.
struct SecretSpan {
  std::string_view text;
  std::size_t first = 0;
  std::size_t end = 0;
  bool is_merged = false;
};

std::vector<SecretSpan> secret_spans_in(const CsvRecord& row, std::size_t column_count) {
  constexpr std::string_view key_prefix = "metadata.";
  std::vector<SecretSpan> spans;
  for (std::size_t i = 0; i < std::min(row.cells.size(), column_count); ++i) {
    std::string_view text = row.cells[i];
    if (text.starts_with(key_prefix)) text.remove_prefix(key_prefix.size());
    if (secrecy_of_heading(text) == Secrecy::none) continue;
    const auto merge = std::ranges::find(row.merges, i, &CsvRecord::Merge::first);
    const bool is_merged = merge != row.merges.end();
    const std::size_t limit = is_merged ? std::min(merge->end, column_count) : column_count;
    std::size_t end = i + 1;
    while (end < limit && (end >= row.cells.size() || row.cells[end].empty())) ++end;
    spans.push_back({text, i, end, is_merged});
  }
  return spans;
}

// Returns true if the cell is placed like the title of the whole table.
bool stands_above_table(const SecretSpan& span, const JudgedHeader& header) {
  if (span.is_merged) return span.first <= header.key && header.key < span.end;
  const auto names = header.record.cells.begin();
  return span.first <= header.key && std::all_of(names, names + std::ptrdiff_t(span.first),
                                                 [](const auto& name) { return name.empty(); });
}

// Returns true for a note such as "Passwords are in the vault" or "Wi-Fi password: abc".
bool reads_like_note(std::string_view text) {
  constexpr std::size_t heading_words_max = 3;
  text = base::trim(text.substr(0, text.find('(')));
  return text.find(':') < text.size() - 1 || base::split(text, " \n").size() > heading_words_max;
}

// Nobody lists these among passwords, so a heading of unknown width has ended before them.
bool ends_secret_span(std::string_view field) {
  return is_one_of(field, {"cidr", "ip", "start", "range", "mask", "gateway", "mac", "vlan", "vid",
                           "hostname", "description", "comments"});
}

void cover_columns_below(const SecretSpan& span, bool may_be_title, const JudgedHeader& header,
                         std::vector<Secrecy>& secrecy) {
  const std::vector<std::string>& names = header.record.cells;
  // The cell is the name of a single column, which has no lower heading.
  if (!span.is_merged && names[span.first] == span.text) return;
  const bool is_above_table = stands_above_table(span, header);
  const bool is_explicit = names_only_secrets(span.text);
  if (may_be_title && !is_explicit &&
      (is_above_table || (!span.is_merged && reads_like_note(span.text))))
    return;
  for (std::size_t i = span.first; i < span.end; ++i) {
    const bool is_surely_spanned = !is_above_table && (span.is_merged || i == span.first);
    if (may_be_title && !is_above_table && !is_surely_spanned && ends_secret_span(header.fields[i]))
      return;
    const bool names_field = !header.fields[i].empty() && !field_of(names[i]).empty();
    if (names_field && !(is_explicit && is_surely_spanned)) continue;
    secrecy[i] = std::max(secrecy[i], secrecy_in_group(span.text, names[i]));
  }
}

}  // namespace

std::vector<Secrecy> secrecy_of_columns(const JudgedHeader& header,
                                        const std::vector<UpperRow>& above) {
  std::vector<Secrecy> secrecy(header.record.cells.size());
  for (const SecretSpan& span : secret_spans_in(header.record, secrecy.size()))
    std::fill_n(&secrecy[span.first], span.end - span.first, secrecy_of_heading(span.text));
  for (const UpperRow& row : above)
    for (const SecretSpan& span : secret_spans_in(row.record, secrecy.size()))
      cover_columns_below(span, row.may_be_title, header, secrecy);
  return secrecy;
}

}  // namespace transfer
