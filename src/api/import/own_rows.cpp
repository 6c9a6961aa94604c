#include "api/import/own_rows.hpp"

#include <array>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "ipam/model/imports/row_hints.hpp"
#include "ipam/rules/imports/cells.hpp"

namespace api {
namespace {

ipam::ExportStamp stamp_of_version(const ipam::PlanObject& version) {
  return std::visit([](const auto& record) { return ipam::export_stamp_of(record); }, version);
}

// Returns nullptr if the row's object is in no VRF.
const ipam::VrfReference* vrf_of_row(const ipam::CommandBody& body) {
  if (const auto* const network = std::get_if<ipam::CreateNetwork>(&body)) return &network->vrf;
  if (const auto* const range = std::get_if<ipam::CreateReservation>(&body)) return &range->vrf;
  const auto* const host = std::get_if<ipam::Allocate>(&body);
  return host != nullptr ? &host->vrf : nullptr;
}

// Returns whether `version` has the addresses of the row, in whichever VRF.
bool is_at_row(const ipam::PlanObject& version, const ipam::CommandBody& body) {
  if (const auto* const network = std::get_if<ipam::Network>(&version)) {
    const auto* const row = std::get_if<ipam::CreateNetwork>(&body);
    return row != nullptr && row->prefix == network->prefix;
  }
  if (const auto* const range = std::get_if<ipam::Reservation>(&version)) {
    const auto* const row = std::get_if<ipam::CreateReservation>(&body);
    return row != nullptr && row->first == range->first && row->last == range->last;
  }
  if (const auto* const vlan = std::get_if<ipam::Vlan>(&version)) {
    const auto* const row = std::get_if<ipam::CreateVlan>(&body);
    return row != nullptr && row->group == vlan->group && row->vid == vlan->vid;
  }
  const auto* const host = std::get_if<ipam::Allocation>(&version);
  const auto* const row = std::get_if<ipam::Allocate>(&body);
  return host != nullptr && row != nullptr && row->options->ip == host->first;
}

// Returns whether the stamp can belong to this database, and its object may have left the row's
// place. The contents of a network or a VRF keep their revisions when it is moved or renamed.
bool may_have_left(const View& view, const ipam::ExportStamp& stamp,
                   const ipam::VrfReference* named) {
  if (stamp.revision > view.applied || stamp.id.number >= ipam::number_max) return false;
  const auto current = view.state.find(stamp.id);
  if (!current) return true;
  if (!stamp_of_version(*current).is_same_object(stamp)) return false;
  if (ipam::revision_of(*current) != stamp.revision) return true;
  const auto container = ipam::container_of(*current);
  if (!container || named == nullptr) return false;
  const ipam::Network* const network = container->kind == ipam::ObjectKind::network
                                           ? view.state.network(ipam::NetworkId(container->number))
                                           : std::get_if<ipam::Network>(&*current);
  if (network == nullptr) return false;
  const ipam::Vrf* const vrf = view.state.vrf(network->vrf);
  return network->revision > stamp.revision ||
         (vrf->revision > stamp.revision && vrf != view.state.vrf(*named));
}

// The part of a VRF's history that has been read so far, from the present backwards.
struct FormerNames {
  ipam::Revision next_change;
  std::map<std::string, ipam::Revision> last_used_until = {};
};
using FormerNamesOfVrfs = std::map<ipam::VrfId, FormerNames>;

// Returns whether `named` refers to the VRF now, or did at some time after the revision `since`.
Task<bool> has_referred_to(Steps& steps, const ipam::VrfReference& named, ipam::VrfId id,
                           ipam::Revision since, FormerNamesOfVrfs& known) {
  const ipam::Vrf* const vrf = steps.state().vrf(id);
  // A VRF that does not exist yet holds a copy, unless the exported VRF has been deleted.
  if (vrf == steps.state().vrf(named)) co_return true;
  const auto* const name = std::get_if<std::string>(&named);
  if (vrf == nullptr || name == nullptr) co_return false;
  FormerNames& former = known.try_emplace(id, FormerNames{vrf->revision}).first->second;
  while (former.next_change > since) {
    const ipam::Revision change = std::exchange(former.next_change, ipam::Revision());
    ipam::ChangesQuery query;
    query.objects.emplace_back(ipam::object_id_of(id), change);
    const auto answer = co_await steps.ask<ipam::ObjectChanges>(query);
    if (const auto& before = answer.changes.at(0).before) {
      former.last_used_until.emplace(std::get<ipam::Vrf>(*before).name, change);
      former.next_change = ipam::revision_of(*before);
    }
  }
  const auto found = former.last_used_until.find(*name);
  co_return found != former.last_used_until.end() && found->second > since;
}

using ExportedVrfs = std::map<ipam::NetworkId, ipam::VrfId>;

// Returns the VRF that a version probably had at the export. The history has only the VRF in which
// it was written, so this looks at the row of its network, and then at the network itself.
ipam::VrfId vrf_at_export(const ipam::StateMachine& state, const ipam::ObjectChange& change,
                          const ExportedVrfs& exported) {
  const auto container = ipam::container_of(*change.after);
  if (!container || container->kind != ipam::ObjectKind::network) return change.vrf_after;
  const ipam::NetworkId id(container->number);
  if (const auto found = exported.find(id); found != exported.end()) return found->second;
  const ipam::Network* const network = state.network(id);
  return network != nullptr ? network->vrf : change.vrf_after;
}

// Sets RowTerms::seen if `version` is the one that the row was exported from.
void note_seen_version(const View& view, ipam::Import& command, std::size_t row,
                       const std::optional<ipam::PlanObject>& version) {
  ipam::RowTerms& terms = command.terms[row];
  if (command.on_conflict == ipam::OnConflict::fail || !version || !terms.stamp ||
      !ipam::is_stamped_version(*version, *terms.stamp))
    return;
  if (stamp_of_version(*version) != *terms.stamp && terms.encoded_hints.size() < ipam::resets_max)
    ipam::add_hints(terms, {.is_revision_reused = true});
  const ipam::ObjectKind kind = terms.stamp->id.kind;
  ipam::Cells& seen = terms.seen.emplace();
  for (ipam::CellDifference& cell : ipam::differing_cells(*version, command.rows[row].body, terms))
    if (!ipam::is_respelled(view.state.catalog(), kind, cell))
      seen.emplace(std::move(cell.name), std::move(cell.held));
}

}  // namespace

Task<HostsOfRows> recognize_own_rows(Steps& steps, ipam::Import& command) {
  HostsOfRows ended;
  ExportedVrfs exported;
  FormerNamesOfVrfs names;
  for (std::size_t next = 0; next < command.terms.size();) {
    ipam::ChangesQuery query;
    std::vector<std::pair<std::size_t, ipam::ExportStamp>> asked;
    for (; next < command.terms.size() && asked.size() < list_objects_max; ++next) {
      const std::optional<ipam::ExportStamp>& stamp = command.terms[next].stamp;
      if (!stamp) continue;
      // A current row needs it too, because a write may come before the import's log entry.
      note_seen_version(steps.view(), command, next, steps.state().find(stamp->id));
      if (!may_have_left(steps.view(), *stamp, vrf_of_row(command.rows[next].body))) continue;
      query.objects.emplace_back(stamp->id, stamp->revision);
      asked.emplace_back(next, *stamp);
    }
    if (asked.empty()) break;
    const auto answer = co_await steps.ask<ipam::ObjectChanges>(query);
    for (std::size_t i = 0; i < asked.size(); ++i) {
      const ipam::ObjectChange& change = answer.changes.at(i);
      const auto& [row, stamp] = asked[i];
      if (!change.after || !stamp_of_version(*change.after).is_same_object(stamp)) continue;
      note_seen_version(steps.view(), command, row, change.after);
      if (const auto* const network = std::get_if<ipam::Network>(&*change.after))
        exported[network->id] = network->vrf;
      const ipam::CommandBody& body = command.rows[row].body;
      if (!is_at_row(*change.after, body)) continue;
      const ipam::VrfReference* const named = vrf_of_row(body);
      bool is_in_vrf = named == nullptr;
      for (const ipam::VrfId vrf :
           std::array{change.vrf_after, vrf_at_export(steps.state(), change, exported)}) {
        if (is_in_vrf) break;
        is_in_vrf = co_await has_referred_to(steps, *named, vrf, stamp.revision, names);
      }
      command.terms[row].is_from_here = is_in_vrf;
      const auto* const host = std::get_if<ipam::Allocation>(&*change.after);
      if (is_in_vrf && host != nullptr && !steps.state().allocation(host->id))
        ended.emplace(row, host->host().first);
    }
  }
  co_return ended;
}

}  // namespace api
