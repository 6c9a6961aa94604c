#include "ipam/rules/imports/mistyped_rows.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "base/ascii.hpp"
#include "ipam/model/imports/row_hints.hpp"
#include "ipam/rules/imports/cells.hpp"

namespace ipam {
namespace {

// Returns the cell if the row and the host have different values for it.
const CellDifference* contradiction_in(const std::vector<CellDifference>& cells,
                                       std::string_view name) {
  const auto has_value = [](const std::string& text) {
    return !text.empty() && text != empty_entry_cell;
  };
  const auto found = std::ranges::find_if(cells, [&](const CellDifference& cell) {
    return cell.name == name && has_value(cell.held) && has_value(cell.wanted) &&
           !is_same_holder(cell) && !differs_only_by_domain(cell);
  });
  return found != cells.end() ? &*found : nullptr;
}

bool has_mac_of(const Allocation& held, const CommandBody& row) {
  const std::string name = "metadata.mac";
  const CellDifference mac{name, cell_in(cells_of(PlanObject(held)), name),
                           cell_in(cells_of_row(row), name)};
  return !mac.held.empty() && is_same_holder(mac);
}

}  // namespace

Checked MistypedRows::check(const Allocation& held, const CommandBody& row, const RowTerms& terms) {
  if (!decision_.rules.imports_respect_hosts_and_lans || held.expires_at || held.hostname.empty() ||
      terms.stamp || terms.netbox_id)
    return {};
  const RowHints hints = hints_of(terms);
  if (hints.is_lease() || hints.is_from_other_ipam) return {};
  const std::vector<CellDifference> cells = differing_cells(held, row, terms);
  const CellDifference* const hostname = contradiction_in(cells, "hostname");
  if (hostname == nullptr) return {};
  const std::string stays = fmt::format(
      "{} stays with the host {}", held_range(held.first, held.last), shown_cell(held.hostname));
  if (contradiction_in(cells, "metadata.mac") != nullptr)
    return std::unexpected(
        Error{ErrorCode::address_in_use,
              stays + ", because the row has another hostname and another MAC address: correct "
                      "the row's address or, if that host was replaced, release the address "
                      "first"});
  if (!decision_.rules.imports_refuse_taken_hostnames || has_mac_of(held, row)) return {};
  const auto other = unlisted_host_named(held.network_id, hostname->wanted);
  if (!other) return {};
  return std::unexpected(
      Error{ErrorCode::address_in_use,
            fmt::format("{}, because the row's hostname {} belongs to {}: correct the row's "
                        "address or, to rename the host, run `ipam allocation edit {} "
                        "--hostname {}`",
                        stays, shown_cell(hostname->wanted), to_string(*other), to_string(held.id),
                        hostname->wanted)});
}

std::optional<Address> MistypedRows::unlisted_host_named(NetworkId network,
                                                         const std::string& hostname) {
  if (!std::exchange(is_file_read_, true)) read_file();
  if (is_batch_) return std::nullopt;  // Another batch may list the host.
  const auto [entry, is_new] = unlisted_.try_emplace({network, base::lower_case(hostname)});
  if (!is_new) return entry->second;
  AddressPlan& plan = decision_.plan;
  const VrfId vrf = plan.network(network)->network.vrf;
  for (auto one = plan.hostname_holder(network, hostname); one && !entry->second;
       one = plan.hostname_holder(network, hostname, one.id(), one.id()))
    if (!listed_.contains({vrf, one.first()}) && !one.unpacked().expires_at)
      entry->second = one.first();
  return entry->second;
}

void MistypedRows::read_file() {
  is_batch_ = std::ranges::any_of(
      command_.terms, [](const RowTerms& terms) { return hints_of(terms).is_in_batch; });
  for (const Operation& row : command_.rows)
    if (const auto* const host = std::get_if<Allocate>(&row.body);
        host != nullptr && host->options && host->options->ip)
      if (const VrfState* const vrf = decision_.plan.vrf(host->vrf))
        listed_.emplace(vrf->vrf.id, *host->options->ip);
}

}  // namespace ipam
