#include "ipam/model/imports/row_hints.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "base/text.hpp"
#include "ipam/model/imports/row_terms.hpp"

namespace ipam {
namespace {

struct HintFlag {
  std::string_view text;
  bool RowHints::*member;
};
constexpr std::array hint_flags{
    HintFlag{"permanent", &RowHints::is_permanent},
    HintFlag{"dynamic", &RowHints::is_dynamic},
    HintFlag{"vrf", &RowHints::is_moved},
    HintFlag{"only_prefix", &RowHints::is_only_prefix},
    HintFlag{"other_vrfs", &RowHints::has_compared_vrfs},
    HintFlag{"follows_network", &RowHints::follows_network},
    HintFlag{"further_address", &RowHints::is_further_address},
    HintFlag{"zone", &RowHints::is_from_zone},
    HintFlag{"other_ipam", &RowHints::is_from_other_ipam},
    HintFlag{"batch", &RowHints::is_in_batch},
    HintFlag{"quarantine_seconds=0", &RowHints::states_no_quarantine},
    HintFlag{"revision=reused", &RowHints::is_revision_reused},
    HintFlag{"holder=imported", &RowHints::is_holder_imported},
};

// A value follows each of these prefixes.
constexpr std::string_view status_hint = "status=";
constexpr std::string_view router_hint = "router=";
constexpr std::string_view mapped_router_hint = "mapped_router=";
constexpr std::string_view network_gateway_hint = "network_gateway=";
constexpr std::string_view column_hint = "column=";  // A space separates address and heading.
constexpr std::string_view optional_hint = "beside=";
constexpr std::string_view blank_hint = "blank=";

// The bits of BlankCells::columns. Clients and servers of different versions share this order.
constexpr auto clearable_columns = std::to_array<std::string_view>(
    {"name", "hostname", "description", "status", "owner", "reason", "strategy", "gateway",
     "quarantine_seconds", "threshold_percent", "tags", "metadata", "pool", "expires_at",
     "comments"});

template <class Hint>
void add_missing_hints(std::vector<Hint>& hints, const std::vector<Hint>& others) {
  for (const Hint& other : others)
    if (!std::ranges::contains(hints, other)) hints.push_back(other);
}

void decode_hint(std::string_view text, RowHints& hints) {
  const auto flag = std::ranges::find(hint_flags, text, &HintFlag::text);
  const std::string_view value = text.substr(text.find('=') + 1);
  if (flag != hint_flags.end()) {
    hints.*flag->member = true;
  } else if (text.starts_with(status_hint)) {
    if (hints.stated_status.empty()) hints.stated_status = value;
  } else if (text.starts_with(router_hint) || text.starts_with(mapped_router_hint)) {
    if (const auto address = parse_address(value))
      hints.routers.push_back({*address, text.starts_with(mapped_router_hint)});
  } else if (text.starts_with(network_gateway_hint)) {
    hints.network_gateway = parse_address(value);
  } else if (text.starts_with(column_hint)) {
    std::string_view heading = value;
    const auto address = parse_address(base::take_until(heading, ' '));
    if (address && !heading.empty())
      hints.column_addresses.push_back({*address, std::string(heading)});
  } else if (text.starts_with(optional_hint)) {
    hints.optional_address = parse_address(value);
  } else if (!text.starts_with(blank_hint)) {
    hints.derived.emplace_back(text);
  } else if (const auto bits = base::parse_integer<std::uint32_t>(value)) {
    hints.blanks.columns |= *bits;
  } else {
    hints.blanks.entries.emplace_back(value);
  }
}

}  // namespace

void BlankCells::add_column(std::string_view name) {
  const auto known = std::ranges::find(clearable_columns, name);
  if (known != clearable_columns.end()) columns |= 1U << (known - clearable_columns.begin());
}

std::vector<std::string> BlankCells::names() const {
  std::vector<std::string> all = entries;
  for (std::size_t i = 0; i < clearable_columns.size(); ++i)
    if ((columns >> i & 1U) != 0) all.emplace_back(clearable_columns[i]);
  return all;
}

bool RowHints::derives(std::string_view field) const {
  return std::ranges::contains(derived, field);
}

void RowHints::merge(const RowHints& later) {
  add_missing_hints(derived, later.derived);
  if (stated_status.empty()) stated_status = later.stated_status;
  add_missing_hints(routers, later.routers);
  add_missing_hints(column_addresses, later.column_addresses);
  if (!optional_address) optional_address = later.optional_address;
  if (!network_gateway) network_gateway = later.network_gateway;
  blanks.columns |= later.blanks.columns;
  add_missing_hints(blanks.entries, later.blanks.entries);
  for (const HintFlag& flag : hint_flags)
    if (later.*flag.member) this->*flag.member = true;
}

RowHints lease_hints() { return {.derived = {"hostname", "name", "metadata.mac", "expires_at"}}; }

RowHints server_hints(const Address& address) {
  return {.derived = {"reason", "tags", "metadata"}, .optional_address = address};
}

std::vector<std::string> encode_hints(const RowHints& hints) {
  std::vector<std::string> strings = hints.derived;
  const auto add = [&strings](std::string_view prefix, std::string_view value) {
    strings.emplace_back(prefix).append(value);
  };
  for (const HintFlag& flag : hint_flags)
    if (hints.*flag.member) strings.emplace_back(flag.text);
  for (const std::string& entry : hints.blanks.entries) add(blank_hint, entry);
  if (hints.blanks.columns != 0) add(blank_hint, std::to_string(hints.blanks.columns));
  if (!hints.stated_status.empty()) add(status_hint, hints.stated_status);
  if (hints.optional_address) add(optional_hint, to_string(*hints.optional_address));
  if (hints.network_gateway) add(network_gateway_hint, to_string(*hints.network_gateway));
  for (const RowRouter& router : hints.routers)
    add(router.is_mapped ? mapped_router_hint : router_hint, to_string(router.address));
  for (const ColumnAddress& cell : hints.column_addresses)
    add(column_hint, to_string(cell.address) + ' ' + cell.heading);
  return strings;
}

RowHints decode_hints(const std::vector<std::string>& strings) {
  RowHints hints;
  for (const std::string& text : strings) decode_hint(text, hints);
  return hints;
}

RowHints hints_of(const RowTerms& terms) { return decode_hints(terms.encoded_hints); }

void add_hints(RowTerms& terms, const RowHints& hints) {
  for (std::string& text : encode_hints(hints)) terms.encoded_hints.push_back(std::move(text));
}

}  // namespace ipam
