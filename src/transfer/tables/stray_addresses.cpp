#include "transfer/tables/stray_addresses.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "transfer/rows/columns.hpp"
#include "transfer/rows/nat_rows.hpp"
#include "transfer/rows/secret_headings.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/tables/table_words.hpp"

namespace transfer {
namespace {

// At most this many networks are remembered, which bounds the memory. Forgetting a network can only
// cause an unnecessary warning.
constexpr std::size_t remembered_networks_max = 10'000;

std::optional<ipam::Prefix> network_of_object(const Object& object) {
  if (const auto* const network = std::get_if<NetworkRow>(&object)) return network->prefix;
  const auto* const host = std::get_if<AllocationRow>(&object);
  return host != nullptr && host->has_network ? std::optional(host->network) : std::nullopt;
}

std::optional<std::string_view> vrf_of_object(const Object& object) {
  const auto vrf_of_row = [](const auto& row) -> std::optional<std::string_view> {
    if constexpr (requires { row.vrf; })
      return row.vrf;
    else
      return std::nullopt;
  };
  return std::visit(vrf_of_row, object);
}

// Returns whether the addresses are just the first or last addresses of the network, such as a
// subnet calculator prints. Such a cell does not show that an address is in use.
bool describes_bounds(const AddressSpan& span, const ipam::Prefix& network,
                      std::string_view label) {
  const bool is_start = span.first.value - network.base.value <= 1;
  const bool is_end = network.last().value - span.last.value <= 1;
  if (span.first != span.last) return is_start && is_end;
  if (span.first == network.base || span.first == network.last()) return true;
  const std::string_view bound = bound_field_of(label);
  return (is_start && bound == "start") || (is_end && bound == "end");
}

// Returns whether the row of a network or a VLAN mentions a subnet other than its own supernet.
bool names_other_subnet(const Mention& mention, std::string_view label, const Object& object) {
  const auto* const own = std::get_if<NetworkRow>(&object);
  if (own == nullptr && !std::holds_alternative<VlanRow>(object)) return false;
  if (mention.mask.empty()) return table_field_of(label) == "cidr";
  const auto subnet = read_network(mention.first, mention.mask);
  return subnet && (own == nullptr || !subnet->contains(own->prefix));
}

// Returns whether the address is public and far from the row's host, as a public resolver is.
bool is_outside_site(const ipam::Address& address, const Object& object) {
  constexpr int site_length = 16;
  const auto* const host = std::get_if<AllocationRow>(&object);
  if (host != nullptr && prefix_around(host->first, site_length).contains(address)) return false;
  constexpr auto private_blocks = std::to_array<std::string_view>(
      {"10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "fc00::/7"});
  return std::ranges::none_of(private_blocks, [&address](std::string_view block) {
    return ipam::parse_prefix(block)->contains(address);
  });
}

}  // namespace

void note_skipped_row(const CsvRecord& row, Findings& findings) {
  for (const std::string& cell : row.cells)
    findings.note_skipped(row.line, "a row that is not imported", cell);
}

std::string mapping_remedy(const CsvRecord& header, const CsvRecord& row) {
  constexpr std::string_view remedy = "map its columns to fields";
  const auto is_ipv4_subnet = [](const std::string& cell) {
    return kind_of_cell(cell) == CellKind::prefix && !cell.contains(':') && !cell.ends_with("/32");
  };
  if (std::ranges::count_if(row.cells, is_ipv4_subnet) > 1)
    return "to import several subnets from one row, give each one a row in a table with the "
           "columns \"Subnet\" and \"Name\", or " + std::string(remedy);
  for (std::size_t i = 0; i < std::min(header.cells.size(), row.cells.size()); ++i) {
    if (header.cells[i].empty() || !is_address_kind(kind_of_cell(row.cells[i]))) continue;
    return fmt::format("{0}. If it lists hosts, map {1:?} to ip. If it lists only subnets, map "
                       "{1:?} to cidr", remedy, header.cells[i]);
  }
  return std::string(remedy);
}

void StrayAddresses::add_network(const ipam::Prefix& network) {
  if (networks_.size() >= remembered_networks_max) return;
  networks_.insert(network);
  lengths_.insert(network.length);
}

bool StrayAddresses::is_imported(const ipam::Address& address) const {
  return hosts_.contains(address) || std::ranges::any_of(lengths_, [&](int length) {
           return length <= ipam::bits_of(address.family) &&
                  networks_.contains(prefix_around(address, length));
         });
}

void StrayAddresses::check(const Field& cell, const Object& object, std::uint64_t line,
                           Findings& findings) {
  if (is_secret_heading(cell.label) || says_broadcast(cell.label) || mentions_version(cell.label))
    return;
  const std::optional<ipam::Prefix> network = network_of_object(object);
  const bool may_warn = cell.name != shown_field && !std::holds_alternative<NetworkRow>(object);
  const std::string place = fmt::format("the column {:?}", cell.label);
  for (const Mention& mention : mentions_in(cell.value)) {
    const auto address = ipam::parse_address(mention.first);
    if (mention.is_mask() || (address && is_outside_address(object, *address))) continue;
    const auto span = network ? span_in(*network, mention) : std::nullopt;
    const bool is_prefix = !mention.mask.empty() && read_network(mention.first, mention.mask);
    if (span && !is_prefix && describes_bounds(*span, *network, cell.label)) continue;
    const std::string text = span && !is_prefix
                                 ? range_text({span->first, span->last})
                                 : cell.value.substr(mention.begin, mention.end - mention.begin);
    const bool can_be_reserved = span && !is_prefix && std::holds_alternative<NetworkRow>(object) &&
                                 cell.name.empty() && table_field_of(cell.label) != "gateway" &&
                                 !cell.label.ends_with(" note");
    const std::string remedy =
        can_be_reserved ? fmt::format("To reserve the addresses of the column, rename it to "
                                      "{:?} and map it to dhcp_range", "Reserved " + cell.label)
                        : "";
    findings.note_skipped(line, place, text, vrf_of_object(object), remedy);
    const bool is_subnet = cell.name != shown_field && !span &&
                           names_other_subnet(mention, cell.label, object);
    if (!is_subnet && (!may_warn || is_prefix)) continue;
    const auto* const host = std::get_if<AllocationRow>(&object);
    if (host != nullptr && address == host->first && mention.last.empty()) continue;
    if (address && mentions_service(cell.label) && is_outside_site(*address, object)) continue;
    if ((address && is_imported(*address)) || !warned_.insert(cell.label).second) continue;
    const bool can_be_mapped = address && mention.last.empty() && host != nullptr;
    constexpr std::string_view mappings =
        ", or map the column to ip (for a host's own addresses, where the first column gets the "
        "DNS name), reserve or gateway. If each row is a range, map its two columns to start and "
        "end";
    findings.warn_about_column(
        line,
        fmt::format("the {} in {}, such as {}, are stored only as text, which protects none of "
                    "them: if they are in use and not yet in ipam, give each one a row of its "
                    "own{}",
                    is_subnet ? "subnets" : "addresses", place, text,
                    can_be_mapped ? mappings : ""),
        cell.label, can_be_mapped ? ColumnConcern::addresses : ColumnConcern::none);
  }
}

}  // namespace transfer
