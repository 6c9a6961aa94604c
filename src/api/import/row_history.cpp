#include "api/import/row_history.hpp"

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "base/ascii.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "ipam/rules/imports/cells.hpp"

namespace api {
namespace {

// A lease can have any number of renewals. An older change counts as another person's.
constexpr std::size_t row_versions_read_max = 1000;

// Remembers for each revision whether it is an import by the actor.
struct OwnImports {
  const std::string& actor;
  std::map<ipam::Revision, bool> known = {};
};

Task<bool> is_own_import(Steps& steps, ipam::ObjectId id, ipam::Revision revision,
                         OwnImports& own) {
  if (own.known.contains(revision)) co_return own.known.at(revision);
  ipam::AuditQuery query;
  query.resource = ipam::to_string(id);
  query.revision = revision;
  const auto entries = co_await steps.ask<std::vector<ipam::AuditEntry>>(query);
  for (const ipam::AuditEntry& entry : entries)
    if (entry.action.ends_with("_updated"))
      co_return own.known[revision] =
          entry.user == own.actor && entry.details.ends_with(ipam::imported_mark);
  co_return false;
}

// Reads the object's versions backwards, until it has found the last change of each cell that both
// the row and a later write have changed.
Task<> follow_row(Steps& steps, const ipam::CommandBody& row, ipam::RowTerms& terms,
                  OwnImports& own) {
  if (!terms.stamp || !terms.seen) co_return;
  const ipam::ExportStamp stamp = *terms.stamp;
  ipam::Cells& seen = *terms.seen;
  const std::optional<ipam::PlanObject> now = steps.state().find(stamp.id);
  if (!now) co_return;
  ipam::Cells contested;
  for (const ipam::CellDifference& cell : ipam::differing_cells(*now, row, terms))
    if (seen.contains(cell.name) && seen.at(cell.name) != cell.held)
      contested.emplace(cell.name, cell.held);
  ipam::Revision revision = ipam::revision_of(*now);
  for (std::size_t read = 0;
       read < row_versions_read_max && !contested.empty() && revision > stamp.revision; ++read) {
    ipam::ChangesQuery query;
    query.objects.emplace_back(stamp.id, revision);
    const auto answer = co_await steps.ask<ipam::ObjectChanges>(query);
    const std::optional<ipam::PlanObject>& before = answer.changes.at(0).before;
    if (!before) co_return;
    const ipam::Cells earlier = ipam::cells_of(*before);
    const ipam::Cells open = std::exchange(contested, {});
    for (const auto& cell : open) {
      if (ipam::cell_in(earlier, cell.first) == cell.second) {
        contested.insert(cell);
        continue;
      }
      const bool is_own = co_await is_own_import(steps, stamp.id, revision, own);
      if (is_own) seen[cell.first] = cell.second;
    }
    revision = ipam::revision_of(*before);
  }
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
  OwnImports own{actor};
  for (std::size_t row = 0; row < command.terms.size(); ++row) {
    ipam::RowTerms& terms = command.terms[row];
    if (terms.seen && !terms.seen->empty())
      co_await follow_row(steps, command.rows[row].body, terms, own);
  }
}

Task<> recognize_returning_hosts(Steps& steps, ipam::Import& command) {
  if (!ipam::rules_of(steps.view().version).imported_hosts_return ||
      steps.state().quarantine_count() == 0)
    co_return;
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
