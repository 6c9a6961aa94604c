#include "ipam/rules/imports/row_review.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <span>

#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/rules/decision.hpp"
#include "ipam/rules/imports/derived_fields.hpp"

namespace ipam {
namespace {

constexpr std::array<const char*, 3> identifying_cells = {"hostname", "name", "metadata.mac"};

std::vector<RowLoss> losses_of_host(const Allocation& held, const CommandBody& row,
                                    const RowTerms& terms,
                                    const std::vector<CellDifference>& cells) {
  const Cells before = cells_of(PlanObject(held));
  const Cells wanted = cells_of_row(row);
  const Allocate& host = std::get<Allocate>(row);
  const bool is_identified = std::ranges::any_of(identifying_cells, [&](const char* name) {
    return before.contains(name) && is_same_holder({name, before.at(name), cell_in(wanted, name)});
  });
  const bool only_adds_tags = std::ranges::all_of(
      held.tags, [&](const std::string& tag) { return has_field(host.tags, tag); });
  std::vector<RowLoss> losses;
  bool gives_name = false;
  for (const CellDifference& cell : cells) {
    if (replaces_holder(cell))
      losses.push_back({cell, RowConcern::replaces, false});
    else if (cell.held.empty())
      gives_name |=
          (cell.name == "hostname" || cell.name == "name") && !hints_of(terms).derives(cell.name);
    else if (!is_identified && cell.name != "expires_at" &&
             (cell.name != "tags" || !only_adds_tags))
      losses.push_back({cell});
  }
  // A new name also takes over a host that is known by something else, without overwriting that.
  if (!gives_name || is_identified || !losses.empty()) return losses;
  for (const char* const name : {"hostname", "name", "metadata.mac", "description", "owner"})
    if (before.contains(name) && !wanted.contains(name))
      return {RowLoss{{name, before.at(name), before.at(name)}}};
  return losses;
}

RowConcern concern_of_network_cell(const Network& held, const RowTerms& terms,
                                   const CellDifference& cell) {
  if (cell.held.empty()) return RowConcern::none;
  if (cell.name == "metadata.site" || cell.name == "metadata.tenant") return RowConcern::replaces;
  const bool is_protection =
      cell.name == "gateway" ||
      (cell.name == "quarantine_seconds" && !hints_of(terms).states_no_quarantine) ||
      (cell.name == "status" && !hands_out_addresses(held.status()) && !terms.is_status_stated);
  return is_protection && cell.wanted.empty() ? RowConcern::unprotected : RowConcern::none;
}

bool is_own_cell(const RowTerms& terms, const CellDifference& cell) {
  const auto own = terms.own.find(cell.name);
  return own != terms.own.end() && own->second == cell.held;
}

std::string loss_text(const CommandBody& row, const CellDifference& cell) {
  const std::string name = cell.name == "metadata.mac" ? "MAC address" : cell.name;
  if (cell.held == cell.wanted)
    return fmt::format("the row names {}, which may be another host: it has the {} {}",
                       subject_of_row(row), name, shown_cell(cell.held));
  return fmt::format("the row {} the {} {} of {}", cell.wanted.empty() ? "removes" : "replaces",
                     name, shown_cell(cell.held), subject_of_row(row));
}

RowWarning loss_warning(std::uint32_t number, const CommandBody& row, const CellDifference& cell,
                        RowConcern concern = RowConcern::none) {
  return {.row = number,
          .detail = loss_text(row, cell),
          .concern = concern,
          .kind = cell.held == cell.wanted ? WarningKind::other : WarningKind::lost_value};
}

// Returns the differences that are more than another spelling.
std::vector<CellDifference> edits_of_row(const Catalog& catalog, const PlanObject& held,
                                         const CommandBody& row, const RowTerms& terms) {
  std::vector<CellDifference> cells = differing_cells(held, row, terms);
  std::erase_if(cells, [&](const CellDifference& cell) {
    return is_respelled(catalog, object_id_of(held).kind, cell) ||
           (cell.name == "metadata.mac" && is_same_holder(cell));
  });
  return cells;
}

}  // namespace

std::vector<RowLoss> losses_to_row(const Catalog& catalog, const PlanObject& held,
                                   const CommandBody& row, const RowTerms& terms) {
  const std::vector<CellDifference> cells = edits_of_row(catalog, held, row, terms);
  if (cells.empty()) return {};
  if (const auto* const host = std::get_if<Allocation>(&held))
    return losses_of_host(*host, row, terms, cells);
  const auto* const network = std::get_if<Network>(&held);
  const auto* const range = std::get_if<Reservation>(&held);
  const bool ends_pool = range != nullptr && is_dhcp_pool(*range) &&
                         !has_field(std::get<CreateReservation>(row).tags, dhcp_pool_tag);
  std::vector<RowLoss> losses;
  for (const CellDifference& cell : cells) {
    if (ends_pool && cell.name == "tags") losses.push_back({cell, RowConcern::unprotected});
    if (network == nullptr) continue;
    const RowConcern concern = concern_of_network_cell(*network, terms, cell);
    if (concern != RowConcern::none) losses.push_back({cell, concern});
  }
  return losses;
}

void RowReview::updated(const PlanObject& after) const {
  const std::vector<CellDifference> cells = edits_of_row(catalog, before, row, terms);
  if (cells.empty()) return;
  const Cells result = cells_of(after);
  const auto warn_of_own = [&](const CellDifference& cell) {
    if (!names_every_loss && !terms.excuses_own_cells) return;
    warnings.push_back(loss_warning(number, row, cell));
    warnings.back().detail += ", which an earlier import may have written";
  };
  for (const CellDifference& cell : cells) {
    if (cell_in(result, cell.name) != cell.held) {
      if (is_identified && is_own_cell(terms, cell)) warn_of_own(cell);
      if (names_every_loss && !is_identified && cell.name == "quarantine_seconds" &&
          hints_of(terms).states_no_quarantine)
        warnings.push_back(loss_warning(number, row, cell));
      continue;
    }
    const bool is_explained = std::ranges::contains(std::span(warnings).subspan(first_warning),
                                                    cell.name, &RowWarning::kept_field);
    if (!is_explained && (!terms.seen || terms.seen->contains(cell.name)))
      warnings.push_back(
          {number, kept_cell_text(row, cell), false, cell.name, RowConcern::differs});
  }
  if (is_identified) return;
  for (const RowLoss& loss : losses_to_row(catalog, before, row, terms)) {
    const CellDifference& cell = loss.cell;
    if (cell.held != cell.wanted && cell_in(result, cell.name) == cell.held) continue;
    if (loss.spares_own_imports && is_own_cell(terms, cell))
      warn_of_own(cell);
    else
      warnings.push_back(loss_warning(number, row, cell, loss.concern));
  }
}

void RowReview::skipped() const {
  if (is_identified) return;
  for (const RowLoss& loss : losses_to_row(catalog, before, row, terms)) {
    const CellDifference& cell = loss.cell;
    if (loss.concern != RowConcern::replaces ||
        (!names_every_loss && loss.spares_own_imports && is_own_cell(terms, cell)))
      continue;
    if (names_every_loss && differs_only_by_domain(cell)) continue;
    warnings.push_back(
        {number,
         fmt::format("the row is skipped, and {} may have another holder: its {} is {}",
                     subject_of_row(row), cell.name, shown_cell(cell.held)),
         false,
         {},
         RowConcern::differs});
    return;
  }
}

}  // namespace ipam
