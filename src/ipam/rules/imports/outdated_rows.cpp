#include "ipam/rules/imports/outdated_rows.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/rules/addresses/gateways.hpp"
#include "ipam/rules/imports/cells.hpp"
#include "ipam/rules/imports/derived_fields.hpp"

namespace ipam {
namespace {

// Returns true if the cell is a bound of a reservation, and the row moves it inwards.
bool shrinks_reservation(const PlanObject& held, const CommandBody& row, const std::string& cell) {
  const auto* const range = std::get_if<Reservation>(&held);
  const auto* const wanted = std::get_if<CreateReservation>(&row);
  if (range == nullptr || wanted == nullptr) return false;
  return (cell == "start" && range->first < wanted->first) ||
         (cell == "end" && wanted->last < range->last);
}

}  // namespace

RowAge age_of_row(const AddressPlan& plan, const RowTerms& terms,
                  const std::optional<ExportStamp>& held) {
  if (!terms.stamp) {
    return terms.is_generated || hints_of(terms).is_lease() ? RowAge::unknown : RowAge::stated;
  }
  const ExportStamp& stamp = *terms.stamp;
  if (held && held->is_same_object(stamp)) {
    if (held->revision == stamp.revision) return RowAge::current;
    // The file is newer than the database if a backup was restored.
    if (held->revision < stamp.revision || held->edited_at < stamp.edited_at)
      return RowAge::unknown;
    const bool is_renewed =
        stamp.id.kind == ObjectKind::allocation && held->edited_at == stamp.edited_at;
    return is_renewed ? RowAge::renewed : RowAge::changed;
  }
  if (terms.is_from_here) return RowAge::gone;
  // The history may have dropped the stamped version. Its successor is later in every respect.
  const bool is_replaced = held && held->id > stamp.id && held->revision > stamp.revision &&
                           held->created_at >= stamp.created_at && !plan.find(stamp.id);
  return is_replaced ? RowAge::gone : RowAge::unknown;
}

void RowGuard::warn_outdated(const CommandBody& row, bool is_skipped, bool is_edited) {
  // A new export helps only somebody who has an edit to repeat.
  const char* const skipped =
      is_edited || !decision_.rules.imports_name_both_holders
          ? "so the row is skipped: export again, or clear the row's revision to apply it"
          : "so the row is skipped: clear the row's revision to apply it";
  std::string detail = fmt::format(
      "{} was {} after the export, {}", subject_of_row(row),
      age_ == RowAge::changed ? "changed" : "removed, moved or replaced",
      is_skipped ? skipped : "and the row creates it again");
  warn(is_skipped && is_edited ? RowConcern::differs : RowConcern::none, std::move(detail));
  report_.warnings.back().is_skipped = is_skipped;
  if (is_skipped) report_.warnings.back().kind = WarningKind::outdated_row;
}

void RowGuard::warn(RowConcern concern, std::string detail, std::string kept_field) {
  if (!decision_.rules.imports_report_concerns) concern = RowConcern::none;
  report_.warnings.push_back({row_, std::move(detail), false, std::move(kept_field), concern});
}

std::optional<Cells> RowGuard::merge(const PlanObject& held, const CommandBody& row,
                                     const RowTerms& terms) {
  const Cells seen = terms.seen.value_or(Cells());
  const std::vector<CellDifference> cells = differing_cells(held, row, terms);
  Cells kept;
  bool is_edit_lost = false;
  for (const CellDifference& cell : cells) {
    const auto edit = seen.find(cell.name);
    if (edit == seen.end() && decision_.rules.imports_have_one_rule) {
      if (is_respelled(decision_.plan.catalog(), object_id_of(held).kind, cell)) continue;
      kept.emplace(cell.name, cell.held);
      // Somebody who takes back an imported edit leaves a cell that looks untouched.
      const bool is_own = terms.own.contains(cell.name);
      const bool is_any_actor = decision_.rules.imports_name_every_loss;
      const bool is_lost = is_own && (is_any_actor || !terms.excuses_own_cells);
      std::string cause = ", because it was imported after the export";
      if (is_any_actor) cause += ": export again, and repeat your edit";
      warn(is_lost ? RowConcern::differs : RowConcern::none,
           is_own ? kept_cell_text(row, cell) + cause : "", cell.name);
      continue;
    }
    std::string cause = ", because it was changed after the export";
    if (edit != seen.end()) {
      if (shrinks_reservation(held, row, cell.name))
        cause = ": to shrink it, use `ipam reservation edit`";
      else if (edit->second != cell.held)
        cause += ": export again, and repeat your edit";
      else
        continue;
    }
    kept.emplace(cell.name, cell.held);
    is_edit_lost = true;
    warn(RowConcern::differs, kept_cell_text(row, cell) + cause, cell.name);
  }
  if (kept.size() < cells.size()) return kept;
  const bool is_skipped = is_edit_lost && is_outdated();
  if (is_skipped) report_.warnings.back().is_skipped = true;
  ++(is_skipped ? report_.skipped : report_.unchanged);
  return std::nullopt;
}

void RowGuard::review_created(const CommandBody& row, const RowTerms& terms) {
  if (is_outdated()) warn_outdated(row, false);
  const auto* const host = std::get_if<Allocate>(&row);
  if (host == nullptr || !terms.stamp || !decision_.rules.imports_report_concerns) return;
  const AddressPlan& plan = decision_.plan;
  const PackedAllocation original = plan.allocation(AllocationId(terms.stamp->id.number));
  if (!original || original.first() == host->options->ip || original.hostname() != host->hostname ||
      !export_stamp_of(original.unpacked()).is_same_object(*terms.stamp) ||
      plan.vrf(plan.network(original.network_id())->network.vrf) != plan.vrf(host->vrf))
    return;
  warn(RowConcern::none,
       fmt::format("{} is a copy of {}, which stays allocated: to change the address of a host, "
                   "{}use `ipam move`",
                   subject_of_row(row), held_range(original),
                   decision_.rules.imports_name_every_loss ? "remove the copy and " : ""));
}

void RowGuard::review_updated(const Allocation& before, const Allocate& row,
                              const RowTerms& terms) {
  if (age_ != RowAge::stated && age_ != RowAge::unknown) return;
  const Allocation after = decision_.plan.allocation(before.id).unpacked();
  bool is_other_host = false;
  if (after != before) {
    const std::string addresses = held_range(after.first, after.last);
    for (const CellDifference& cell : differing_cells(before, row, terms)) {
      if (!replaces_holder(cell)) continue;
      is_other_host = true;
      if (decision_.rules.imports_have_one_rule) break;
      warn(RowConcern::replaces,
           fmt::format("the row replaces the {} {} of {}",
                       cell.name == "metadata.mac" ? "MAC address" : cell.name,
                       shown_cell(cell.held), addresses));
    }
    if (after.expires_at && (!before.expires_at || after.expires_at < before.expires_at))
      warn(RowConcern::replaces,
           fmt::format("the row shortens the allocation of {}, which was {}", addresses,
                       before.expires_at ? "to end at " + to_rfc3339(*before.expires_at)
                                         : "permanent"));
  }
  warn_of_short_lease(after, row, terms, is_other_host);
}

// A row that only annotates a lease says nothing about its end.
void RowGuard::warn_of_short_lease(const Allocation& held, const Allocate& row,
                                   const RowTerms& terms, bool is_other_host) {
  if (!held.expires_at) return;
  const std::optional<TimeMs> wanted = row.options->expires_at;
  const bool is_foreign_export = terms.netbox_id || (terms.stamp && age_ == RowAge::unknown);
  const bool is_permanent_host =
      is_other_host || is_foreign_export || has_field(terms.resets, "expires_at");
  if (wanted ? *wanted <= *held.expires_at : !is_permanent_host) return;
  warn(RowConcern::unprotected,
       fmt::format("{} still expires at {}, although the row has {} expiry",
                   held_range(held.first, held.last), to_rfc3339(*held.expires_at),
                   wanted ? "a later" : "no"));
}

void RowGuard::review_skipped(const PlanObject& held, const CommandBody& row, const RowTerms& terms,
                              bool names_cells) {
  std::vector<CellDifference> cells = differing_cells(held, row, terms);
  if (terms.seen && decision_.rules.imports_have_one_rule)
    std::erase_if(cells, [&](const auto& cell) { return !terms.seen->contains(cell.name); });
  const auto* const network = std::get_if<Network>(&held);
  const auto* const wanted = std::get_if<CreateNetwork>(&row);
  const bool is_network = network != nullptr && wanted != nullptr;
  for (const CellDifference& cell : cells) {
    const bool is_weaker =
        is_network && (cell.name == "quarantine_seconds"
                           ? network->quarantine_seconds < wanted->quarantine_seconds
                           : cell.name == "status" && hands_out_addresses(network->status()));
    if (is_weaker || names_cells)
      warn(is_weaker ? RowConcern::unprotected : RowConcern::differs,
           kept_cell_text(row, cell) + ", because the row is skipped");
    if (is_network && cell.name == "gateway")
      if (const auto router = wanted->extras.value_or_default().gateway)
        reserve_router(network->id, *router);
  }
  if (const auto* const host = std::get_if<Allocation>(&held))
    warn_of_short_lease(*host, std::get<Allocate>(row), terms,
                        std::ranges::any_of(cells, replaces_holder));
  const auto* const range = std::get_if<Reservation>(&held);
  if (range != nullptr && is_dhcp_pool(*range) &&
      !has_field(std::get<CreateReservation>(row).tags, dhcp_pool_tag))
    warn(RowConcern::unprotected,
         subject_of_row(row) + " is skipped, and its addresses stay in a DHCP pool");
}

Outcome RowGuard::update(CommandBody command) {
  const std::size_t changes_before = decision_.changes.size();
  auto* const network = std::get_if<UpdateNetwork>(&command);
  std::optional<Address> router;
  if (decision_.rules.imports_keep_protections) {
    if (auto* const host = std::get_if<UpdateAllocation>(&command); host && !limit(*host)) {
      ++report_.skipped;
      return std::monostate();
    }
    if (auto* const range = std::get_if<UpdateReservation>(&command)) limit(*range);
    if (network != nullptr) router = limit(*network);
  }
  Outcome outcome = decision_.decide_any(command);
  if (std::holds_alternative<Error>(outcome)) return outcome;
  if (router) reserve_router(network->id, *router);
  ++(decision_.changes.size() > changes_before ? report_.updated : report_.unchanged);
  return outcome;
}

bool RowGuard::limit(UpdateAllocation& command) {
  if (!command.expires_at || age_ == RowAge::stated || age_ == RowAge::current) return true;
  const std::optional<TimeMs> wanted = *command.expires_at;
  const Allocation held = decision_.plan.allocation(command.id).unpacked();
  if (wanted == held.expires_at) return true;
  const std::string addresses = held_range(held.first, held.last);
  if (age_ == RowAge::renewed) {
    command.expires_at.reset();
    warn(RowConcern::differs, addresses + " was renewed after the export, so it keeps its expiry",
         "expires_at");
    return true;
  }
  if (!wanted || (held.expires_at && *wanted > *held.expires_at)) return true;
  if (age_ == RowAge::changed) {
    if (keeps("expires_at", "the expiry of " + addresses)) command.expires_at.reset();
    return true;
  }
  // The other fields are left out too, because they may describe an earlier holder.
  warn(RowConcern::differs,
       fmt::format("the row is skipped, because it would end the allocation of {} earlier and the "
                   "file may be outdated: if the row is right, edit the allocation",
                   addresses));
  report_.warnings.back().is_skipped = true;
  return false;
}

std::optional<Address> RowGuard::limit(UpdateNetwork& command) {
  const Network& held = decision_.plan.network(command.id)->network;
  if (command.quarantine_seconds && *command.quarantine_seconds < held.quarantine_seconds &&
      keeps("quarantine_seconds", fmt::format("the quarantine period of {} seconds in {}",
                                              held.quarantine_seconds, to_string(held.prefix)),
            *command.quarantine_seconds == 0))
    command.quarantine_seconds.reset();
  const std::optional<Address> gateway = held.gateway();
  if (!gateway || !command.gateway) return std::nullopt;
  const std::optional<Address> wanted = *command.gateway;
  if (wanted == gateway || (wanted && !held.prefix.contains(*wanted)) ||
      !keeps("gateway", "the gateway " + to_string(*gateway), !wanted))
    return std::nullopt;
  command.gateway.reset();
  return wanted;
}

void RowGuard::limit(UpdateReservation& command) {
  const Reservation& held = *decision_.plan.reservation(command.id);
  if (!command.tags) return;
  const bool wants_pool = std::ranges::contains(*command.tags, dhcp_pool_tag);
  if (wants_pool == is_dhcp_pool(held)) return;
  const std::string addresses = held_range(held.first, held.last);
  if (wants_pool)
    report_.warnings.push_back(
        {row_, fmt::format("the reservation {} becomes a DHCP pool, so DHCP clients may lease its "
                           "addresses: if that is wrong, remove its tag dhcp", addresses)});
  else if (keeps("tags", "the tags of the DHCP pool " + addresses, true))
    command.tags.reset();
}

bool RowGuard::keeps(const std::string& field, const std::string& protection, bool is_removed) {
  const bool is_reviewed = is_removed && decision_.rules.imports_have_one_rule;
  // The JSON exports of earlier releases look like rows that a person wrote.
  if (age_ == RowAge::stated && !is_reviewed)
    report_.warnings.push_back(
        {.row = row_, .detail = "the row replaces " + protection, .kind = WarningKind::lost_value});
  if (age_ != RowAge::unknown && age_ != RowAge::changed) return false;
  warn(RowConcern::differs,
       fmt::format("the row does not replace {}, because the file may be outdated: if the row is "
                   "right, make that change directly",
                   protection),
       field);
  return true;
}

void RowGuard::reserve_router(NetworkId id, const Address& router) {
  const AddressPlan& plan = decision_.plan;
  const NetworkState& state = *plan.network_of(plan.network(id)->network.vrf, router);
  const PackedAllocation holder = state.first_allocation_in(router.value, router.value);
  const Reservation* const range = state.first_reservation_in(router.value, router.value);
  if ((holder && !holder.unpacked().expires_at) || (range != nullptr && !is_dhcp_pool(*range)))
    return;
  const bool is_like_gateway = decision_.rules.imported_routers_are_gateways;
  if (is_like_gateway && state.network.gateway() == router) return;
  const Outcome outcome = decision_.decide_any(CreateReservation{
      state.network.id, router, router,
      is_like_gateway ? gateway_reason(plan.network(id)->network.prefix) : "router"});
  const bool is_reserved = !std::holds_alternative<Error>(outcome);
  warn(is_reserved ? RowConcern::none : RowConcern::unprotected,
       fmt::format("the row's gateway {} is not set, {}", to_string(router),
                   is_reserved ? "but is reserved instead" : "and cannot be reserved"));
}

}  // namespace ipam
