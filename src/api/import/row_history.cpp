#include "api/import/row_history.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "api/import/earlier_readings.hpp"
#include "base/ascii.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "ipam/model/imports/row_hints.hpp"
#include "ipam/model/released_text.hpp"
#include "ipam/rules/imports/row_review.hpp"

namespace api {
namespace {

// A lease can have any number of renewals. An older change counts as another person's.
constexpr std::size_t row_versions_read_max = 1000;

// Remembers for each revision whether it is an import by the actor.
struct OwnImports {
  const std::string& actor;
  std::map<ipam::Revision, bool> known = {};
};

// Releases up to 1.4.0 did not mark what an import created, and the log does not say which release
// wrote an entry. A write of several objects therefore counts, so that their files keep working.
Task<bool> resembles_import(Steps& steps, ipam::Revision revision) {
  ipam::AuditQuery query;
  query.revision = revision;
  const auto entries = co_await steps.ask<std::vector<ipam::AuditEntry>>(query);
  co_return std::ranges::count_if(entries, [](const ipam::AuditEntry& entry) {
    return ipam::is_creation_of_addresses(entry.action) || ipam::is_marked_as_imported(entry);
  }) > 1;
}

Task<bool> is_own_import(Steps& steps, ipam::ObjectId id, ipam::Revision revision,
                         OwnImports& own) {
  if (own.known.contains(revision)) co_return own.known.at(revision);
  ipam::AuditQuery query;
  query.resource = ipam::to_string(id);
  query.revision = revision;
  const auto entries = co_await steps.ask<std::vector<ipam::AuditEntry>>(query);
  for (const ipam::AuditEntry& entry : entries) {
    const bool is_creation = ipam::is_creation_of_addresses(entry.action);
    if (!is_creation && !entry.action.ends_with("_updated")) continue;
    bool is_own = entry.user == own.actor && ipam::is_marked_as_imported(entry);
    if (!is_own && is_creation && entry.user == own.actor)
      is_own = co_await resembles_import(steps, revision);
    co_return own.known[revision] = is_own;
  }
  co_return false;
}

// Returns those of the cells whose last change was an import by the actor. It reads the object's
// versions backwards, until it has found that change for each.
Task<ipam::Cells> own_cells_among(Steps& steps, const ipam::PlanObject& now, ipam::Cells cells,
                                  OwnImports& own) {
  const ipam::ObjectId id = ipam::object_id_of(now);
  ipam::Revision revision = ipam::revision_of(now);
  ipam::Cells found;
  for (std::size_t read = 0; read < row_versions_read_max && !cells.empty(); ++read) {
    ipam::ChangesQuery query;
    query.objects.emplace_back(id, revision);
    const auto answer = co_await steps.ask<ipam::ObjectChanges>(query);
    // The oldest version that the history has counts as the origin of all its cells.
    const std::optional<ipam::PlanObject>& before = answer.changes.at(0).before;
    const ipam::Cells earlier = before ? ipam::cells_of(*before) : ipam::Cells();
    const ipam::Cells open = std::exchange(cells, {});
    for (const auto& cell : open) {
      if (before && ipam::cell_in(earlier, cell.first) == cell.second) {
        cells.insert(cell);
        continue;
      }
      const bool is_own = co_await is_own_import(steps, id, revision, own);
      if (is_own) found.insert(cell);
    }
    if (before) revision = ipam::revision_of(*before);
  }
  co_return found;
}

// Returns the object that has the row's first address, VID or name.
std::optional<ipam::PlanObject> holder_at_row(const ipam::StateMachine& state,
                                              const ipam::CommandBody& row) {
  if (const auto* const host = std::get_if<ipam::Allocate>(&row)) {
    const std::optional<ipam::Address>& ip = host->options->ip;
    if (const ipam::Vrf* const vrf = state.vrf(host->vrf); vrf != nullptr && ip)
      if (auto held = state.allocation_of(*ip, vrf->id)) return *std::move(held);
  } else if (const auto* const network = std::get_if<ipam::CreateNetwork>(&row)) {
    if (const ipam::Vrf* const vrf = state.vrf(network->vrf))
      if (const auto* const held = state.network(network->prefix, vrf->id)) return *held;
  } else if (const auto* const range = std::get_if<ipam::CreateReservation>(&row)) {
    if (const ipam::Vrf* const vrf = state.vrf(range->vrf))
      if (const auto* const held = state.reservation_of(range->first, vrf->id)) return *held;
  } else if (const auto* const vlan = std::get_if<ipam::CreateVlan>(&row)) {
    if (const auto* const held = state.catalog().vlan(ipam::VlanPlace{vlan->group, vlan->vid}))
      return *held;
  } else if (const auto* const named = std::get_if<ipam::CreateVrf>(&row)) {
    if (const ipam::Vrf* const held = state.vrf(ipam::VrfReference(named->name))) return *held;
  } else if (const auto* const label = std::get_if<ipam::CreateLabel>(&row)) {
    if (const auto held = state.catalog().labels().find_name(label->kind, label->name))
      return *held;
  }
  return std::nullopt;
}

// Returns the columns for which the object has a value.
std::vector<std::string> filled_among(std::vector<std::string> columns,
                                      const ipam::PlanObject& object) {
  const ipam::Cells cells = ipam::cells_of(object);
  std::erase_if(columns, [&cells](const std::string& column) {
    const auto cell = cells.lower_bound(column);
    if (cell == cells.end()) return true;
    if (column == "metadata") return !cell->first.starts_with("metadata.");
    return cell->first != column || cell->second == ipam::empty_entry_cell;
  });
  return columns;
}

// Returns the cells of `now` whose last writer decides what the row does or reports.
ipam::Cells cells_to_follow(const ipam::Catalog& catalog, const ipam::PlanObject& now,
                            const ipam::CommandBody& row, const ipam::RowTerms& terms) {
  ipam::Cells cells;
  if (!terms.seen) {
    for (const ipam::RowLoss& loss : ipam::losses_to_row(catalog, now, row, terms))
      if (loss.spares_own_imports) cells.emplace(loss.cell.name, loss.cell.held);
  } else if (terms.stamp && ipam::revision_of(now) != terms.stamp->revision) {
    const ipam::Cells& seen = *terms.seen;
    for (const ipam::CellDifference& cell : ipam::differing_cells(now, row, terms))
      if (seen.contains(cell.name) ? seen.at(cell.name) != cell.held : cell.name != "expires_at")
        cells.emplace(cell.name, cell.held);
  }
  return cells;
}

bool is_former_holder(const ipam::Allocate& row, const ipam::Allocation& former) {
  const std::string* const text = ipam::find_value(row.options->metadata, ipam::mac_key);
  const auto mac = text != nullptr ? ipam::parse_mac(*text) : std::nullopt;
  if (const auto known = ipam::mac_of(former)) return mac == known;
  return !row.hostname.empty() && base::equal_ignoring_case(row.hostname, former.hostname) &&
         row.options->owner == former.extras.value_or_default().owner;
}

// Returns the allocation after which the row's address is in quarantine, or 0.
ipam::AllocationId quarantined_after(const ipam::StateMachine& state, const ipam::Allocate& row) {
  const ipam::Vrf* const vrf = state.vrf(row.vrf);
  const std::optional<ipam::Address>& ip = row.options->ip;
  const auto* const found = vrf != nullptr && ip ? state.quarantine_of(*ip, vrf->id) : nullptr;
  return found != nullptr ? found->allocation_id : ipam::AllocationId();
}

}  // namespace

Task<> follow_own_imports(Steps& steps, ipam::Import& command, const std::string& actor) {
  if (command.on_conflict == ipam::OnConflict::fail) co_return;
  const ipam::RowTerms no_terms;
  OwnImports own{actor};
  for (std::size_t row = 0; row < command.rows.size(); ++row) {
    const ipam::CommandBody& body = command.rows[row].body;
    const ipam::RowTerms& given = command.terms.empty() ? no_terms : command.terms[row];
    std::optional<ipam::PlanObject> now;
    if (given.seen && given.stamp) now = steps.state().find(given.stamp->id);
    else now = holder_at_row(steps.state(), body);
    if (!now) continue;
    const ipam::Cells open = cells_to_follow(steps.state().catalog(), *now, body, given);
    if (open.empty()) continue;
    const ipam::PlanObject& held = *now;
    ipam::Cells found = co_await own_cells_among(steps, held, open, own);
    // Whoever wrote a password, removing it replaces no holder.
    for (const auto& [name, value] : open)
      if (!given.seen && only_cuts_passwords(value, ipam::cell_in(ipam::cells_of_row(body), name)))
        found.emplace(name, value);
    command.terms.resize(command.rows.size());
    ipam::RowTerms& terms = command.terms[row];
    bool has_revert = false;
    for (const auto& [name, value] : found) {
      if (terms.seen && terms.seen->contains(name)) terms.seen->at(name) = value;
      else if (terms.seen) has_revert = true;
    }
    terms.own = found;
    terms.excuses_own_cells = !has_revert;
  }
}

Task<std::uint64_t> count_emptied_cells(Steps& steps, const ipam::Import& command,
                                        const std::vector<transfer::Row>& rows) {
  std::uint64_t count = 0;
  for (std::size_t row = 0; row < rows.size(); ++row) {
    const ipam::BlankCells& blanks = rows[row].hints.blanks;
    if (blanks.columns == 0 && blanks.entries.empty()) continue;
    const std::optional<ipam::PlanObject> now =
        holder_at_row(steps.state(), command.rows.at(row).body);
    if (!now) count += transfer::overruled_blanks(rows[row]).size();
    if (!now || command.terms.empty() || command.on_conflict != ipam::OnConflict::update) continue;
    const std::optional<ipam::ExportStamp>& stamp = command.terms[row].stamp;
    if (!stamp || !command.terms[row].seen || ipam::object_id_of(*now) != stamp->id) continue;
    std::vector<std::string> names = filled_among(blanks.names(), *now);
    if (!names.empty() && ipam::revision_of(*now) != stamp->revision) {
      ipam::ChangesQuery query;
      query.objects.emplace_back(stamp->id, stamp->revision);
      const auto answer = co_await steps.ask<ipam::ObjectChanges>(query);
      const std::optional<ipam::PlanObject>& exported = answer.changes.at(0).after;
      if (!exported) continue;
      names = filled_among(names, *exported);
    }
    count += names.size();
  }
  co_return count;
}

Task<> mark_imported_holders(Steps& steps, ipam::Import& command) {
  if (command.on_conflict == ipam::OnConflict::fail) co_return;
  std::set<ipam::Revision> imports;
  for (std::size_t row = 0; row < command.terms.size(); ++row) {
    ipam::RowTerms& terms = command.terms[row];
    if (!terms.stamp || terms.seen || terms.encoded_hints.size() >= ipam::resets_max) continue;
    const auto held = holder_at_row(steps.state(), command.rows[row].body);
    if (!held || !ipam::container_of(*held)) continue;
    const ipam::Revision revision = ipam::revision_of(*held);
    if (!imports.contains(revision)) {
      ipam::AuditQuery query;
      query.resource = ipam::to_string(ipam::object_id_of(*held));
      query.revision = revision;
      const auto entries = co_await steps.ask<std::vector<ipam::AuditEntry>>(query);
      if (std::ranges::none_of(entries, ipam::is_marked_as_imported)) continue;
      imports.insert(revision);
    }
    ipam::add_hints(terms, {.is_holder_imported = true});
  }
}

Task<> recognize_returning_hosts(Steps& steps, ipam::Import& command) {
  if (steps.state().quarantine_count() == 0) co_return;
  for (std::size_t row = 0; row < command.rows.size(); ++row) {
    const auto* const host = std::get_if<ipam::Allocate>(&command.rows[row].body);
    if (host == nullptr) continue;
    const ipam::AllocationQuery query{quarantined_after(steps.state(), *host)};
    if (!query.id) continue;
    const auto found = co_await steps.ask<std::vector<ipam::Allocation>>(query);
    if (found.empty() || !is_former_holder(*host, found.front())) continue;
    command.terms.resize(command.rows.size());
    command.terms[row].former_holder = query.id;
  }
}

}  // namespace api
