#include "transfer/tables/mentioned_addresses.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/tables/cell_values.hpp"
#include "transfer/tables/table_words.hpp"

namespace transfer {
namespace {

// These two quick tests spare most cells the search for addresses.
bool has_abbreviation(std::string_view text) {
  for (std::size_t at = 0; (at = text.find('.', at)) != text.npos && at + 1 < text.size(); ++at)
    if (base::is_digit(text[at + 1]) && (at == 0 || !base::is_digit(text[at - 1]))) return true;
  return false;
}

bool may_have_address(std::string_view text) {
  int dots = 0;
  for (std::size_t at = 0; (at = text.find('.', at)) != text.npos && at + 1 < text.size(); ++at)
    if (base::is_digit(text[at + 1])) ++dots;
  if (dots >= 3 || (dots > 0 && has_abbreviation(text))) return true;
  constexpr int ipv6_colons = 7;
  return text.find(':') != text.npos &&
         (text.find("::") != text.npos || std::ranges::count(text, ':') >= ipv6_colons);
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

// Completes an abbreviated mention with the leading octets of `neighbor`.
std::optional<Range> completed_range(Mention mention, const ipam::Address& neighbor) {
  if (neighbor.family != ipam::Family::ipv4) return std::nullopt;
  std::string start = ipam::to_string(neighbor);
  for (auto dots = std::ranges::count(mention.first, '.'); dots > 0; --dots)
    start.erase(start.rfind('.'));
  mention.first.insert(0, start);
  return mentioned_range(mention);
}

// Rewrites notations that no column of addresses accepts. "10.0.x.1" becomes an abbreviation.
std::string in_known_notation(std::string_view text) {
  std::string known = base::lower_case(text);
  for (std::size_t at = 0; (at = known.find(".x.", at)) != known.npos;) known[++at] = ' ';
  for (const std::string_view word :
       {" through ", " thru ", " a ", " à ", " hasta ", " até ", "～"})
    for (std::size_t at = 0; (at = known.find(word, at)) != known.npos;) {
      known.replace(at, word.size(), word.size(), ' ');
      known[at] = '-';
    }
  return known;
}

}  // namespace

void note_mentions(std::uint64_t line, std::string_view text,
                   std::span<const ipam::Prefix> networks, Findings& findings,
                   std::string_view vrf) {
  using Kind = SkippedAddresses::Kind;
  constexpr unsigned octet_max = 255;
  if (!may_have_address(text)) return;
  // The words before the first dot or colon have no address, and searching them is slow.
  text.remove_prefix(text.rfind(' ', std::min(text.find('.'), text.find(':'))) + 1);
  if (is_one_of(vrf, {ipam::vrf_default_name, "-"})) vrf = {};
  std::optional<ipam::Address> previous;
  for (const ipam::Prefix& network : networks)
    if (network.base.family == ipam::Family::ipv4) previous = network.base;
  for (const Mention& mention : mentions_in(in_known_notation(text))) {
    if (mention.is_mask()) continue;
    const ipam::Address neighbor = previous.value_or(ipam::Address{ipam::Family::ipv4, 0});
    const auto range =
        mention.is_partial() ? completed_range(mention, neighbor) : mentioned_range(mention);
    if (!range) continue;
    if (!mention.is_partial() || previous) {
      findings.note_mention(line, Kind::mention, *range, vrf);
      if (range->first.family == ipam::Family::ipv4) previous = range->first;
    } else if (range->last.value <= octet_max) {
      findings.note_mention(line, Kind::last_octets, *range, vrf);
    }
  }
}

RowMentions::RowMentions(const TableColumns& columns) {
  for (const TableColumn& column : columns) {
    if (column.field == "vrf") vrf_column_ = roles_.size();
    roles_.push_back(role_of(column));
  }
}

RowMentions::Role RowMentions::role_of(const TableColumn& column) {
  if (is_address_field(column.field)) return Role::place;
  if (is_one_of(column.field, {"gateway", "mask", "mac"})) return Role::value;
  if (is_secret_name(column.header) || !bound_field_of(column.header).empty())
    return Role::unchecked;
  for (const std::string_view word : base::split(column.header, " _"))
    if (says_free(word) || says_broadcast(word)) return Role::unchecked;
  return Role::text;
}

std::vector<ipam::Prefix> RowMentions::own_network(const CsvRecord& row) const {
  for (const Role role : {Role::place, Role::text})
    for (std::size_t i = 0; i < std::min(row.cells.size(), roles_.size()); ++i) {
      if (roles_[i] != role) continue;
      for (const Mention& mention : mentions_in(row.cells[i]))
        if (const auto address = ipam::parse_address(mention.first);
            address && address->family == ipam::Family::ipv4 && !mention.is_mask())
          return {prefix_around(*address, ipam::bits_of(address->family))};
    }
  return {};
}

void RowMentions::note(const CsvRecord& row, std::span<const ipam::Prefix> networks,
                       Findings& findings) const {
  std::optional<std::vector<ipam::Prefix>> own;
  for (std::size_t i = 0; i < std::min(row.cells.size(), roles_.size()); ++i) {
    const std::string& cell = row.cells[i];
    const bool is_read = roles_[i] != Role::text && !cell.ends_with(')');
    if (roles_[i] == Role::unchecked || is_read || !may_have_address(cell)) continue;
    if (!own && has_abbreviation(cell)) own = own_network(row);
    if (own && !own->empty()) networks = *own;
    const std::string vrf = vrf_column_ < row.cells.size() ? cleaned(row.cells[vrf_column_]) : "";
    note_mentions(row.line, cell, networks, findings, vrf);
  }
}

}  // namespace transfer
