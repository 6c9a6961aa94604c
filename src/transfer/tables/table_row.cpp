#include "transfer/tables/table_row.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/model/catalog/network_values.hpp"
#include "transfer/rows/columns.hpp"
#include "transfer/rows/range_set.hpp"
#include "transfer/rows/row_values.hpp"
#include "transfer/rows/source_texts.hpp"
#include "transfer/rows/tag_lists.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/tables/cell_values.hpp"
#include "transfer/tables/further_addresses.hpp"
#include "transfer/tables/lease_cells.hpp"
#include "transfer/tables/table_columns.hpp"
#include "transfer/tables/table_words.hpp"

namespace transfer {
namespace {

// The maximum number of addresses in one row. Each address gets a copy of the row's other fields,
// so this bounds the work.
constexpr std::size_t row_addresses_max = 16;

bool is_whole_number(std::string_view text) {
  return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
}

// Adds a leading dot to a last octet or a range of them, so "5" becomes ".5" and "100-200" becomes
// ".100-200".
std::string with_leading_dot(const std::string& text) {
  const std::string_view first = std::string_view(text).substr(0, text.find_first_of(" -\xe2"));
  return is_whole_number(first) ? "." + text : text;
}

// Splits "10.0.0.1 (core)" into the value and a remark, and "10.0.0.5, 10.0.0.6" into addresses.
void split_cell(Field& field, std::vector<Field>& more) {
  const std::size_t open = field.value.find('(');
  if (open != std::string::npos && open > 0 && field.value.ends_with(')')) {
    std::string value(base::trim(std::string_view(field.value).substr(0, open)));
    if (kind_of_cell(value) != CellKind::text || says_no_address(value)) {
      more.push_back({"", field.value.substr(open + 1, field.value.size() - open - 2),
                      field.label + " note"});
      field.value = std::move(value);
    }
  }
  if (!is_one_of(field.name, {"ip", "cidr", "gateway"}) || ipam::parse_address(field.value)) return;
  const std::vector<Mention> mentions = mentions_in(field.value);
  if (mentions.size() < 2 || std::ranges::any_of(mentions, &Mention::is_mask)) return;
  std::vector<Field> parts;
  std::size_t end = 0;
  for (const Mention& mention : mentions) {
    if (field.value.find_first_not_of(" ,;/\n", end) != mention.begin) return;
    end = mention.end;
    Field part{field.name, field.value.substr(mention.begin, end - mention.begin), field.label};
    // A network has only one gateway, so further addresses of the same family are not used as
    // gateways.
    if (field.name == "gateway" && !parts.empty() && mention.family() == mentions[0].family())
      part.name.clear();
    parts.push_back(std::move(part));
  }
  if (end != field.value.size() || parts.size() > row_addresses_max) return;
  field = parts.front();
  more.insert(more.end(), parts.begin() + 1, parts.end());
}

// Reads "VLAN 10", "10 (Office)" and "Office (10)".
void split_vlan_cell(Field& field, std::vector<Field>& more) {
  std::string_view number = field.value;
  std::string_view name;
  if (const std::size_t open = number.rfind('('); open != number.npos && number.ends_with(')')) {
    name = base::trim(number.substr(open + 1, number.size() - open - 2));
    number = base::trim(number.substr(0, open));
    if (is_whole_number(name)) std::swap(name, number);
  }
  if (base::equal_ignoring_case(number.substr(0, 4), "vlan")) number = base::trim(number.substr(4));
  if (number.size() == field.value.size() || !read_vid(number) || is_whole_number(name)) return;
  if (!name.empty()) more.push_back({"", std::string(name), "vlan_name"});
  field.value = std::string(number);
}

void split_cells(std::vector<Field>& fields) {
  std::vector<Field> more;
  for (Field& field : fields) {
    if (field.value.empty()) continue;
    if (field.name == "vlan") split_vlan_cell(field, more);
    if (!is_address_field(field.name) && !is_one_of(field.name, {"gateway", "mask", "end"}))
      continue;
    if (field.name == "gateway") put_virtual_router_first(field.value);
    split_cell(field, more);
    if (!ipam::parse_address(field.value) && !says_nothing(field.value) &&
        says_no_address(field.value))
      field.name.clear();
  }
  fields.append_range(more);
}

// Returns the address family of the field's value, or nothing if the field applies to both
// families.
std::optional<ipam::Family> family_of_field(const Field& field) {
  constexpr std::uint32_t ipv4_bits = 32;
  if (says_nothing(field.value)) return std::nullopt;
  if (field.name == "mask") {
    const auto length = read_vid(field.value.substr(field.value.starts_with('/') ? 1 : 0));
    return length.value_or(0) > ipv4_bits ? ipam::Family::ipv6 : ipam::Family::ipv4;
  }
  if (!is_address_field(field.name) && !field.name.starts_with("dhcp_") &&
      !is_one_of(field.name, {"gateway", "end", "end_ip"}))
    return std::nullopt;
  return !field.value.contains(':') ? ipam::Family::ipv4 : ipam::Family::ipv6;
}

bool has_both_families(const std::vector<Field>& fields) {
  bool has_ipv4 = false;
  bool has_ipv6 = false;
  for (const Field& field : fields) {
    if (!is_one_of(field.name, {"ip", "cidr"})) continue;
    if (field.value.contains(':'))
      has_ipv6 = true;
    else if (field.value.contains('.'))
      has_ipv4 = true;
  }
  return has_ipv4 && has_ipv6;
}

// Checks whether a column called Type states the type of the row. Such a column often holds the
// kind of a device or of a network instead.
void check_stated_type(std::vector<Field>& fields) {
  Field* const type = filled_field(fields, "type");
  if (type == nullptr) return;
  const std::string_view named = row_type_named(type->value);
  const Field* const ip = filled_field(fields, "ip");
  const Field* const mask = filled_field(fields, "mask");
  const bool has_addresses = ip != nullptr || filled_field(fields, "start") != nullptr ||
                             filled_field(fields, "range") != nullptr;
  if (named == "network" && ip != nullptr && !read_network(ip->value, mask ? mask->value : "")) {
    if (type->label != "type" || filled_field(fields, "cidr") == nullptr) type->name.clear();
  } else if (is_one_of(named, {"allocation", "reservation"}) && !has_addresses &&
             filled_field(fields, "cidr") != nullptr) {
    if (type->label != "type" || word_of(type->value) == "pool") type->name.clear();
  }
}

// Marks a row in a list of hosts as a DHCP pool if it has an address range and is described as
// DHCP.
void mark_dhcp_block(std::vector<Field>& fields) {
  const Field* const ip = filled_field(fields, "ip");
  if (ip == nullptr || kind_of_cell(ip->value) != CellKind::range) return;
  Field* const type = filled_field(fields, "type");
  const auto says_dhcp = [](const Field& field) {
    return word_of(field.value).contains("dhcp");
  };
  if ((type != nullptr && !row_type_named(type->value).empty()) ||
      std::ranges::none_of(fields, says_dhcp))
    return;
  if (type != nullptr) type->name.clear();
  fields.push_back({"type", "reservation", {}});
}

// Returns whether the heading of the row's range, or a complete cell, is a name such as "DHCP
// pool". A mere mention is not enough, because a DHCP server would then lease "static, no DHCP".
bool describes_dhcp_pool(const std::vector<Field>& fields) {
  // Another program's export states the type, and its free text is not interpreted.
  const bool is_exported = std::ranges::contains(fields, "revision", &Field::name);
  bool is_pool = false;
  for (const Field& field : fields) {
    if (field.value.empty()) continue;
    if (says_excluded(field.label) && mentions_address(field.value)) return false;
    if (is_exported && field.name != "type") continue;
    const std::string& text = is_address_field(field.name) ? field.label : field.value;
    if (table_field_of(text).starts_with("dhcp_") && !says_excluded(text)) is_pool = true;
  }
  return is_pool;
}

// Returns whether the row may be a range whose tags do not already say whether it is a pool.
bool may_be_untagged_pool(std::vector<Field>& fields) {
  const Field* const type = filled_field(fields, "type");
  if (type != nullptr && type->value == "reservation" && type->label == "type") return false;
  return filled_field(fields, "start") != nullptr || filled_field(fields, "range") != nullptr ||
         (type != nullptr && row_type_named(type->value) == "reservation");
}

// Returns the network with this mask if the range equals all of its addresses, or all of its usable
// addresses. A range of one address matches if that address begins the network.
std::optional<ipam::Prefix> network_fitting(const Range& range, std::string_view mask) {
  const auto interface = read_interface(ipam::to_string(range.first), mask);
  if (!interface || !interface->has_network) return std::nullopt;
  const ipam::Prefix& network = interface->network;
  if (range.first.value - network.base.value > 1 || !network.contains(range.last))
    return std::nullopt;
  const bool fits = range.first == range.last
                        ? network.length < ipam::bits_of(range.first.family) - 1
                        : network.last().value - range.last.value <= 1;
  return fits ? std::optional(network) : std::nullopt;
}

bool holds_dhcp_range(const Field& field) {
  return field.name.starts_with("dhcp_") && !says_excluded(field.label) &&
         mentions_address(with_leading_dot(field.value));
}

// Returns whether the field shows that its row is the scope of a DHCP server.
bool indicates_scope(const Field& field) {
  const std::string name = squeezed(field.label);
  if (field.name.starts_with("dhcp_") && name.contains("exclu")) return true;
  return folded_heading(field.label) == "startrange" ||
         is_one_of(name, {"scope", "scopename", "dhcpscope", "dhcpscopename", "leaseduration",
                          "leasetime"});
}

// Makes the start and the end in the row of a network a range for take_pools(), unless they are
// only the network's bounds. A DHCP scope can also name its network by a mask.
void mark_range_in_network(std::vector<Field>& fields) {
  Field* const start = filled_field(fields, "start");
  if (start == nullptr || filled_field(fields, "ip") != nullptr) return;
  Field* end = filled_field(fields, "end");
  if (end == nullptr) end = filled_field(fields, "end_ip");
  const Field* const type = filled_field(fields, "type");
  if (end == nullptr || (type != nullptr && !row_type_named(type->value).empty()) ||
      std::ranges::any_of(fields, holds_dhcp_range))
    return;
  const bool is_scope = std::ranges::any_of(fields, indicates_scope);
  const bool names_network = filled_field(fields, "cidr") != nullptr;
  std::optional<ipam::Prefix> network = network_of_row(fields);
  if (const Field* mask = filled_field(fields, "mask"); mask && is_scope && !names_network)
    if (const auto own = read_interface(start->value, mask->value); own && own->has_network)
      network = own->network;
  const std::string text = with_leading_dot(start->value + "-" + end->value);
  const std::vector<Mention> mentions = mentions_in(text);
  if (!network || mentions.size() != 1) return;
  const std::optional<AddressSpan> span = span_in(*network, mentions[0]);
  if (!span) return;
  // A column such as "First IP" may skip the addresses of the routers.
  const bool is_all = network->last().value - span->last.value <= 1 &&
                      (span->first.value - network->base.value <= 1 ||
                       squeezed(start->label).starts_with("first"));
  if (is_all && (!is_scope || span->first == network->base)) return;
  const bool is_pool = is_scope || describes_dhcp_pool(fields);
  *start = {"dhcp_range", text, is_pool ? "DHCP range" : "Reserved range"};
  *end = {std::string(shown_field), {}, end->label};
  if (names_network) return;
  fields.push_back({"cidr", ipam::to_string(*network), {}});
  if (!is_all) fields.push_back({"implied", "true", {}});
}

// Returns "2" for "Exclusion 2 start", "" for "Exclusion end", and nothing for a DHCP range.
std::optional<std::string> exclusion_number_of(std::string label) {
  if (!says_excluded(label)) return std::nullopt;
  std::erase_if(label, [](char c) { return c < '0' || c > '9'; });
  return label;
}

// Joins the start of the DHCP range, and that of each exclusion, with its end.
void join_range_ends(std::vector<Field>& fields) {
  for (Field& start : fields) {
    if (start.name != "dhcp_start") continue;
    const auto number = exclusion_number_of(start.label);
    const bool is_excluded = number.has_value();
    const auto end = std::ranges::find_if(fields, [&number](const Field& field) {
      return field.name == "dhcp_end" && exclusion_number_of(field.label) == number;
    });
    if (is_excluded) start.name = "dhcp_range";  // It may be a single address.
    if (end == fields.end()) continue;
    end->name.clear();
    if (says_nothing(start.value) || says_nothing(end->value)) continue;
    start = {"dhcp_range", start.value + "-" + end->value,
             is_excluded ? "Excluded range" : start.label};
    end->name = shown_field;
  }
}

// Removes the excluded ranges, which have no tag, from the DHCP pools and from each other.
std::vector<ReservationRow> apply_exclusions(const std::vector<ReservationRow>& ranges) {
  RangeSet excluded, added;
  for (const ReservationRow& row : ranges)
    if (row.tags.empty()) excluded.add({row.first, row.last});
  std::vector<ReservationRow> parts;
  for (const ReservationRow& row : ranges) {
    const Range all{row.first, row.last};
    for (const Range& part : row.tags.empty() ? added.add(all) : excluded.parts_outside(all))
      parts.push_back({row.vrf, part.first, part.last, row.reason, row.tags});
  }
  return parts;
}

// Turns the row into a subnet if its range or its first address matches the mask in the same row.
void take_range_as_subnet(std::vector<Field>& fields) {
  const Field* const mask = filled_field(fields, "mask");
  if (mask == nullptr || filled_field(fields, "cidr") != nullptr) return;
  const Field* const type = filled_field(fields, "type");
  if (type != nullptr && is_one_of(row_type_named(type->value), {"allocation", "reservation"}))
    return;
  Field* first = filled_field(fields, "ip");
  const bool is_host_column = first != nullptr;
  if (first == nullptr) first = filled_field(fields, "start");
  if (first == nullptr) first = filled_field(fields, "range");
  if (first == nullptr) return;
  Field* const last = filled_field(fields, is_host_column ? "end_ip" : "end");
  const auto range = read_range(first->value, last != nullptr ? last->value : "");
  const auto network = range ? network_fitting(*range, mask->value) : std::nullopt;
  if (!network) return;
  const bool is_single = range->first == range->last;
  // A single address does not become a subnet in two cases. Either the row gives it as both ends of
  // a range, or it is in a host column and is not the network address.
  if (is_single && (last != nullptr || (is_host_column && range->first != network->base))) return;
  *first = {"cidr", ipam::to_string(*network), first->label};
  if (last != nullptr) last->name = shown_field;
  // A network in a list of hosts is marked as implied, so that it is not a conflict if it already
  // exists.
  if (is_single && is_host_column) fields.push_back({"implied", "true", {}});
}

void translate_network_status(std::vector<Field>& fields, std::uint64_t line, Findings& findings) {
  Field* const status = filled_field(fields, "status");
  if (status == nullptr) return;
  if (const std::string_view named = network_status_named(status->value); !named.empty()) {
    status->value = named;
  } else if (status->label != "status" || says_free(status->value)) {
    findings.warn(line, fmt::format("the column {:?} has a value that is not a network status, so "
                                    "the network is active and keeps the value as metadata",
                                    status->label));
    status->name.clear();
  }
}

// Warns about a gateway cell that holds a word instead of an address, such as the router's name or
// "Reserved", and does not use it as the gateway.
void check_gateway_word(std::vector<Field>& fields, std::uint64_t line, Findings& findings) {
  Field* const gateway = filled_field(fields, "gateway");
  if (gateway == nullptr || gateway->label == "gateway" ||
      gateway->value.find_first_of(".:") != std::string::npos ||
      kind_of_cell(gateway->value) != CellKind::text)
    return;
  findings.warn(line, fmt::format("the column {:?} has a value that is not an address, so the "
                                  "network has no gateway", gateway->label));
  gateway->name.clear();
}

bool has_metadata_key(const Object& object, const std::string& key) {
  const auto has_key = [&key](const auto& row) {
    if constexpr (requires { row.metadata; })
      return row.metadata.contains(key);
    else
      return false;
  };
  return std::visit(has_key, object);
}

// A column that the user chose as the name of networks is displayed, and still names their VLANs.
void add_chosen_network_names(std::vector<Field>& fields, Findings& findings) {
  const auto is_name = [](const Field& field) { return metadata_key(field.label) == "name"; };
  if (const Field* cell = filled_field(fields, "name"); cell != nullptr &&
      is_mapped_to("name", *cell, findings) && std::ranges::none_of(fields, is_name))
    fields.push_back({"", cell->value, "name"});
  if (const Field* cell = filled_field(fields, "description");
      cell != nullptr && squeezed(cell->label) == "vlanname")
    fields.push_back({"", cell->value, cell->label});
  if (!is_mapped_to("description", {"", "", "vlan_name"}, findings)) return;
  auto split = std::ranges::find(fields, "vlan_name", &Field::label);
  if (split != fields.end() && !split->name.empty()) return;
  // A cell such as "10 Office" is not split, so all of it is the name.
  if (split == fields.end())
    split = std::ranges::find_if(fields, [](const Field& field) {
      return field.name == "vlan" && kind_of_cell(field.value) == CellKind::text;
    });
  if (split == fields.end()) return;
  findings.note_column({"vlan_name", "description"});
  if (filled_field(fields, "description") == nullptr)
    fields.insert(fields.begin(), Field{"description", split->value, {}});
}

// Returns how to protect the address in a subnet such as 10.0.0.1/24, which its correction loses.
std::string host_bits_remedy(std::vector<Field>& fields) {
  const Field* const cidr = filled_field(fields, "cidr");
  if (cidr == nullptr || network_of_row(fields)) return {};
  const Field* const mask_cell = filled_field(fields, "mask");
  const std::string mask = mask_cell != nullptr ? mask_cell->value : "";
  const auto host = read_interface(cidr->value, mask);
  if (!host || !host->has_network || host->address == host->network.base ||
      !read_network(ipam::to_string(host->network), mask))
    return {};
  return fmt::format(". If {} is in use, also enter it in a new column \"Reserved range\"",
                     ipam::to_string(host->address));
}

// Returns whether the row's address is unreadable because of other text, as in "10.0.0.50+".
bool has_text_in_address(std::vector<Field>& fields) {
  const Field* cell = filled_field(fields, "ip");
  if (cell == nullptr && filled_field(fields, "cidr") == nullptr)
    cell = filled_field(fields, "range");
  // split_cells() leaves only the remark of a cell such as "DHCP (10.0.0.50+)".
  if (cell == nullptr)
    return filled_field(fields, "cidr") == nullptr &&
           std::ranges::any_of(fields, [](const Field& f) { return f.label.ends_with(" note"); });
  return cell->value.find_first_not_of("0123456789abcdefABCDEF.:/-") != std::string::npos &&
         !read_interface(cell->value, "") && !read_range(cell->value, "");
}

// Returns the remedy for a subnet cell with a host, a range or words. A mistyped prefix needs none.
std::string_view no_subnet_remedy(std::vector<Field>& fields) {
  const Field* const cell = filled_field(fields, "cidr");
  if (cell == nullptr || filled_field(fields, "ip") || filled_field(fields, "mask") ||
      filled_field(fields, "start") || filled_field(fields, "range") || network_of_row(fields))
    return {};
  const std::size_t slash = cell->value.find('/');
  if (slash != std::string::npos && cell->value.find_first_of("-\xe2 ") > slash) return {};
  return ". If this is not a subnet, move addresses to a column \"IP\", their names to a column "
         "\"Name\", and other text to a column \"Notes\"";
}

// Passes a router on to the server, unless its cell has none. A network has a field for its own
// gateway, so only the further columns that the user has mapped count there. If `is_sheet_cell` is
// true, the address is all that a cell of a spreadsheet has for its family.
bool mark_router(const Field& cell, bool is_sheet_cell, Reading& reading, std::uint64_t line,
                 Findings& findings) {
  const auto* const host = std::get_if<AllocationRow>(&*reading.object);
  const auto* const network = std::get_if<NetworkRow>(&*reading.object);
  const bool is_mapped = is_mapped_to("gateway", cell, findings);
  if (host == nullptr && (network == nullptr || !is_mapped || !cell.name.empty())) return false;
  const std::vector<Mention> mentions = mentions_in(cell.value);
  if (mentions.size() != 1 || !mentions[0].last.empty()) return false;
  std::optional<ipam::Address> gateway = ipam::parse_address(mentions[0].first);
  if (host == nullptr || host->has_network)
    if (const auto span = span_in(host ? host->network : network->prefix, mentions[0]))
      gateway = span->first;
  if (!gateway) return false;
  const std::string text = ipam::to_string(*gateway);
  if (gateway->value == 0 || text.starts_with("fe80:")) return true;  // It is in no subnet.
  const std::string& vrf = host != nullptr ? host->vrf : network->vrf;
  reading.hints.routers.push_back({*gateway, is_mapped});
  findings.note_mention(line, SkippedAddresses::Kind::host_gateway, {*gateway, *gateway}, vrf);
  if (is_mapped) return true;
  if (is_sheet_cell && mentions[0].end - mentions[0].begin == cell.value.size())
    reading.hints.column_addresses.push_back({*gateway, cell.label});
  else
    findings.note_skipped(line, fmt::format("the column {:?}", cell.label), text, vrf);
  return true;
}

// Returns false if the row turns out to come from ipam or NetBox.
bool add_sheet_hints(const ipam::RowHints& hints, Reading& reading) {
  if (!reading.object || reading.netbox_id || !revision_in(*reading.object).empty()) return false;
  const auto* const host = std::get_if<AllocationRow>(&*reading.object);
  const auto* const range = std::get_if<ReservationRow>(&*reading.object);
  if (host == nullptr && range == nullptr && !std::holds_alternative<NetworkRow>(*reading.object))
    return false;
  reading.hints.column_addresses = hints.column_addresses;
  if (host == nullptr && range == nullptr) return true;
  const auto has = [&](std::string_view key) {
    return ipam::find_value(host ? host->metadata : range->metadata, key) != nullptr;
  };
  reading.hints.follows_network = std::ranges::any_of(ipam::network_value_keys, has) || has("vid");
  reading.hints.is_further_address = reading.hints.follows_network && hints.is_further_address;
  return true;
}

}  // namespace

Field* filled_field(std::vector<Field>& fields, std::string_view name) {
  for (Field& field : fields)
    if (field.name == name && !says_nothing(field.value)) return &field;
  return nullptr;
}

bool is_mapped_to(std::string_view name, const Field& cell, const Findings& findings) {
  return std::ranges::any_of(findings.options().columns, [&](const ColumnUse& use) {
    return use.field == name && is_same_heading(use.header, cell.label);
  });
}

std::optional<ipam::Prefix> network_of_row(std::vector<Field>& fields) {
  const Field* const mask = filled_field(fields, "mask");
  for (const Field& field : fields)
    if (field.name == "cidr")
      if (const auto network = read_network(field.value, mask != nullptr ? mask->value : ""))
        return *network;
  return std::nullopt;
}

void RowInterpreter::set_networks(std::vector<ipam::Prefix> networks) {
  networks_ = std::move(networks);
  for (const ipam::Prefix& network : networks_) strays_.add_network(network);
}

void RowInterpreter::expect_hosts(const std::vector<ipam::Address>& hosts) {
  for (const ipam::Address& host : hosts) strays_.add_host(host);
}

void RowInterpreter::add(std::vector<Field> fields, std::optional<ipam::RowHints> sheet_hints,
                         std::uint64_t line, Findings& findings) {
  sheet_hints_ = std::move(sheet_hints);
  split_cells(fields);
  if (!has_both_families(fields)) return add_part(std::move(fields), line, findings);
  for (const ipam::Family family : {ipam::Family::ipv4, ipam::Family::ipv6}) {
    std::vector<Field> part;
    for (const Field& field : fields)
      if (family_of_field(field).value_or(family) == family) part.push_back(field);
    add_part(std::move(part), line, findings);
  }
}

void RowInterpreter::add_part(std::vector<Field> fields, std::uint64_t line, Findings& findings) {
  if (has_lease_ended(fields, line, findings)) {
    if (sheet_hints_) warn_of_expired_host(fields, line, findings);
    return findings.ignore(std::string(ended_lease_kind));
  }
  mark_range_in_network(fields);
  take_range_as_subnet(fields);
  const std::vector<ReservationRow> pools = take_pools(fields, line, findings);
  if (!complete_addresses(fields, line, findings)) return;
  check_stated_type(fields);
  mark_dhcp_block(fields);
  if (filled_field(fields, "ip") == nullptr && network_of_row(fields)) {
    translate_network_status(fields, line, findings);
    check_gateway_word(fields, line, findings);
    add_chosen_network_names(fields, findings);
  }
  const std::vector<Field> further = take_further_addresses(fields);
  if (further.size() >= row_addresses_max)
    return findings.refuse(line, fmt::format("the row has more than {} addresses: split the row",
                                             row_addresses_max));
  std::vector<Field> shared;
  if (!further.empty())
    for (const Field& field : fields)
      if (!is_one_of(field.name, {"ip", "end_ip", "cidr", "mask"})) shared.push_back(field);
  if (withhold_mac(fields, columns_without_mac_) &&
      std::ranges::all_of(further, [this](const Field& address) {
        return columns_without_mac_.contains(address.label);
      }))
    findings.ignore("MAC address beside an empty address cell");
  if (sheet_hints_) sheet_hints_->is_further_address = false;
  add_plain(std::move(fields), line, findings);
  if (sheet_hints_) sheet_hints_->is_further_address = true;
  for (const Field& address : further) {
    std::vector<Field> copy = shared;
    copy.push_back(address);
    withhold_mac(copy, columns_without_mac_);
    add_plain(std::move(copy), line, findings);
  }
  for (const ReservationRow& pool : pools)
    if (ranges_ == nullptr || ranges_->add(pool))
      findings.add(line, pool, {}, {.derived = {"reason", "tags"}});
}

bool RowInterpreter::complete_addresses(std::vector<Field>& fields, std::uint64_t line,
                                        Findings& findings) const {
  const bool is_host = filled_field(fields, "ip") != nullptr;
  const bool is_network = !is_host && filled_field(fields, "cidr") != nullptr;
  for (Field& field : fields) {
    const bool is_used = is_network ? field.name == "gateway"
                         : is_host  ? is_one_of(field.name, {"ip", "end_ip"})
                                    : is_one_of(field.name, {"range", "start", "end"});
    if (!is_used || (field.name == "gateway" && field.value == "0")) continue;
    const std::string text = with_leading_dot(field.value);
    if (!text.starts_with('.') && !text.starts_with("::")) continue;
    const std::vector<Mention> mentions = mentions_in(text);
    if (mentions.size() != 1 || mentions[0].end != text.size() || !mentions[0].mask.empty())
      continue;
    std::optional<ipam::Prefix> network = network_of_row(fields);
    if (!network)
      for (const ipam::Prefix& titled : networks_)
        if (titled.base.family == mentions[0].family()) network = titled;
    if (!network) continue;
    const auto span = span_in(*network, mentions[0]);
    if (!span) {
      findings.refuse(line, fmt::format("{}: {:?} does not identify an address in {}: write the "
                                        "complete address",
                                        field.label, field.value, ipam::to_string(*network)));
      return false;
    }
    field.value = ipam::to_string(span->first);
    if (span->last != span->first) field.value += "-" + ipam::to_string(span->last);
  }
  return true;
}

std::vector<ReservationRow> RowInterpreter::take_pools(std::vector<Field>& fields,
                                                       std::uint64_t line, Findings& findings) {
  std::vector<ReservationRow> pools;
  const auto is_pool = [](const Field& field) { return field.name.starts_with("dhcp_"); };
  if (std::ranges::none_of(fields, is_pool)) return pools;
  const auto network = network_of_row(fields);
  const bool is_alone = std::ranges::none_of(fields, [](const Field& field) {
    return is_address_field(field.name) && !says_nothing(field.value);
  });
  const bool has_dhcp_range = std::ranges::any_of(fields, holds_dhcp_range);
  if (network) join_range_ends(fields);
  const Field* const vrf = filled_field(fields, "vrf");
  const std::string vrf_name =
      vrf == nullptr || vrf->value == ipam::vrf_default_name ? "" : cleaned(vrf->value);
  for (Field& field : fields) {
    if (!is_pool(field)) continue;
    const std::string name = std::exchange(field.name, {});
    const std::string text = with_leading_dot(cleaned(field.value));
    const bool is_dhcp = !says_excluded(field.label);
    // If the row has no network, the DHCP range itself is the object that the row describes.
    if (is_alone && mentions_address(text) && (is_dhcp || !has_dhcp_range))
      field.name = name.substr(name.find('_') + 1);
    if (!network || name != "dhcp_range") continue;
    for (const Mention& mention : mentions_in(text)) {
      std::optional<AddressSpan> span = span_in(*network, mention);
      if (const auto block = read_network(mention.first, mention.mask); block && span)
        span = block->length > network->length ? AddressSpan{block->base, block->last()} : *span;
      if (!span && !mention.last.empty())
        findings.warn(line, fmt::format("the range {:?} in the column {:?} is not clearly inside "
                                        "{}, so it is not reserved: write both addresses in full",
                                        field.value, field.label, ipam::to_string(*network)));
      // A single address under "DHCP" is the server, and a plain number may be a count.
      const bool takes_single = !is_dhcp && !is_whole_number(field.value);
      if (!span || (mention.last.empty() && span->first == span->last && !takes_single)) continue;
      pools.push_back({vrf_name, span->first, span->last, is_dhcp ? "DHCP range" : field.label});
      if (is_dhcp) pools.back().tags = {std::string(ipam::dhcp_pool_tag)};
      // If the cell has other text besides the range, the entire cell is also kept as metadata.
      const bool is_all = mention.end - mention.begin == text.size();
      field.name = is_all ? std::string(shown_field) : "metadata." + metadata_key(field.label);
    }
  }
  return apply_exclusions(pools);
}

void RowInterpreter::add_plain(std::vector<Field> fields, std::uint64_t line, Findings& findings) {
  std::vector<Field> suspects;
  for (const Field& field : fields)
    if (is_one_of(field.name,
                  {"", shown_field, "gateway", "range", "start", "end", "end_ip", "hostname"}) &&
        mentions_address(field.value))
      suspects.push_back(field);
  const Field* const type = filled_field(fields, "type");
  const bool is_stated = type != nullptr && type->label == "type";
  const bool may_be_pool = may_be_untagged_pool(fields);
  const bool is_pool = may_be_pool && describes_dhcp_pool(fields);
  const std::string remedy = filled_field(fields, "ip") ? "" : host_bits_remedy(fields);
  const bool has_text = has_text_in_address(fields);
  const std::string_view subnet_remedy = no_subnet_remedy(fields);
  const Field* const name = filled_field(fields, "name");
  const std::string chosen_name =
      name != nullptr && is_mapped_to("name", *name, findings) ? name->value : "";
  Reading reading = object_of(std::move(fields));
  if (!reading.errors.empty()) reading.errors.front() += subnet_remedy;
  if (has_text && !reading.errors.empty())
    reading.errors.front() += ". Write one address or one range (FIRST-LAST) in each row, and "
                              "move other text to another column";
  const Field* const gateway = filled_field(suspects, "gateway");
  for (const auto& [field, index] : reading.error_of_field) {
    std::string& error = reading.errors[index];
    if (field == "cidr") error += remedy;
    if (field == "gateway" && gateway != nullptr && kind_of_cell(gateway->value) == CellKind::text)
      error += ". Keep only one address in this cell, and move the rest to a column \"Details\"";
  }
  field_cells_.normalize(reading, line, findings);
  auto* const range = reading.object ? std::get_if<ReservationRow>(&*reading.object) : nullptr;
  // A range is displayed by its reason. As a derived field, this never replaces a recorded one.
  if (range != nullptr && range->reason.empty() && !chosen_name.empty() &&
      !std::ranges::contains(reading.resets, "reason")) {
    range->reason = description_from(chosen_name);
    reading.hints.derived.emplace_back("reason");
  }
  if (range != nullptr && may_be_pool) recognize_dhcp_tag(*range);
  if (range != nullptr && is_pool) {
    if (range->tags.empty() && std::erase(reading.resets, "tags") == 0)
      reading.hints.derived.emplace_back("tags");
    add_tag(range->tags, std::string(ipam::dhcp_pool_tag));
  }
  if (range != nullptr && ranges_ != nullptr && !is_stated && !ranges_->add(*range))
    return findings.ignore("repeated range");
  if (const auto* network = reading.object ? std::get_if<NetworkRow>(&*reading.object) : nullptr)
    strays_.add_network(network->prefix);
  const bool is_from_sheet = sheet_hints_ && add_sheet_hints(*sheet_hints_, reading);
  for (const Field& field : suspects) {
    if (!reading.object) break;
    // The further routers in a cell have only the label of the first one.
    const bool is_router = (gateway != nullptr && field.label == gateway->label) ||
                           is_mapped_to("gateway", field, findings);
    const bool is_sheet_cell =
        is_router && is_from_sheet && std::ranges::count(suspects, field.label, &Field::label) == 1;
    if (is_router && mark_router(field, is_sheet_cell, reading, line, findings)) continue;
    if (is_one_of(field.name, {"", shown_field}) ||
        has_metadata_key(*reading.object, metadata_key(field.label)))
      strays_.check(field, *reading.object, line, findings);
  }
  add_reading(std::move(reading), line, findings);
}

}  // namespace transfer
