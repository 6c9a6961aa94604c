#include "transfer/tables/mentioned_addresses.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "transfer/rows/secret_headings.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/tables/cell_values.hpp"
#include "transfer/tables/table_words.hpp"

namespace transfer {
namespace {

// This quick test spares most cells the search for addresses.
bool may_have_address(std::string_view text) {
  int dots = 0;
  for (std::size_t at = 0; (at = text.find('.', at)) != text.npos && at + 1 < text.size(); ++at)
    if (base::is_digit(text[at + 1])) ++dots;
  if (dots >= 3) return true;
  constexpr int ipv6_colons = 7;
  return text.contains(':') &&
         (text.contains("::") || std::ranges::count(text, ':') >= ipv6_colons);
}

// Returns the addresses of a complete mention. "10.0.0.5/24" is a host, and not its network.
std::optional<Range> mentioned_range(const Mention& mention) {
  const auto first = ipam::parse_address(mention.first);
  if (!first) return std::nullopt;
  if (!mention.mask.empty())
    if (const auto block = read_network(mention.first, mention.mask))
      return Range{block->base, block->last()};
  if (!mention.last.empty())
    if (const auto span = span_in(prefix_around(*first, 0), mention))
      return Range{span->first, span->last};
  return Range{*first, *first};
}

// Rewrites notations that no column of addresses accepts.
std::string in_known_notation(std::string_view text) {
  std::string known = base::lower_case(text);
  for (const std::string_view word :
       {" through ", " thru ", " a ", " à ", " hasta ", " até ", "～"})
    for (std::size_t at = 0; (at = known.find(word, at)) != known.npos;) {
      known.replace(at, word.size(), word.size(), ' ');
      known[at] = '-';
    }
  return known;
}

}  // namespace

void note_mentions(std::uint64_t line, std::string_view text, Findings& findings,
                   std::string_view vrf) {
  if (!may_have_address(text)) return;
  // The words before the first dot or colon have no address, and searching them is slow.
  text.remove_prefix(text.rfind(' ', std::min(text.find('.'), text.find(':'))) + 1);
  if (is_one_of(vrf, {ipam::vrf_default_name, "-"})) vrf = {};
  for (const Mention& mention : mentions_in(in_known_notation(text)))
    if (const auto range = mentioned_range(mention); range && !mention.is_mask())
      findings.note_mention(line, SkippedAddresses::Kind::mention, *range, vrf);
}

RowMentions::RowMentions(const TableColumns& columns) {
  for (const TableColumn& column : columns) {
    if (column.field == "vrf") vrf_column_ = roles_.size();
    roles_.push_back(role_of(column));
    labels_.push_back(column.label);
  }
}

RowMentions::Role RowMentions::role_of(const TableColumn& column) {
  if (is_address_field(column.field) || is_one_of(column.field, {"gateway", "mask", "mac"}))
    return Role::value;
  if (column.secrecy >= Secrecy::possible || column.is_secret || is_secret_heading(column.header) ||
      !bound_field_of(column.header).empty())
    return Role::unchecked;
  for (const std::string_view word : base::split(column.header, " _"))
    if (says_free(word) || says_broadcast(word)) return Role::unchecked;
  return Role::text;
}

void RowMentions::note(const CsvRecord& row, Findings& findings,
                       const std::set<std::string>& warned) const {
  for (std::size_t i = 0; i < std::min(row.cells.size(), roles_.size()); ++i) {
    const std::string& cell = row.cells[i];
    const bool is_read = roles_[i] != Role::text && !cell.ends_with(')');
    if (roles_[i] == Role::unchecked || is_read || !may_have_address(cell)) continue;
    if (warned.contains(labels_[i])) continue;
    const std::string vrf = vrf_column_ < row.cells.size() ? cleaned(row.cells[vrf_column_]) : "";
    note_mentions(row.line, cell, findings, vrf);
  }
}

}  // namespace transfer
