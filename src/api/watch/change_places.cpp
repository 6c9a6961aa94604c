#include "api/watch/change_places.hpp"

#include <map>

namespace api {
namespace {

struct NetworkOf {
  using Id = ipam::NetworkId;

  Id operator()(const ipam::NetworkPut& put) const { return put.network.id; }
  Id operator()(const ipam::NetworkDeleted& deleted) const { return deleted.id; }
  Id operator()(const ipam::AllocationPut& put) const { return put.allocation.network_id; }
  Id operator()(const ipam::QuarantinePut& put) const { return put.quarantine.network_id; }
  Id operator()(const ipam::QuarantineEnded& ended) const { return ended.network_id; }
  Id operator()(const ipam::ReservationPut& put) const { return put.reservation.network_id; }
  Id operator()(const ipam::ReservationDeleted& deleted) const { return deleted.network_id; }
  Id operator()(const ipam::ThresholdCrossed& crossed) const { return crossed.network_id; }
  Id operator()(const auto&) const { return {}; }
};

}  // namespace

ipam::NetworkId network_of(const ipam::Change& change) { return std::visit(NetworkOf(), change); }

ipam::VrfId vrf_left_by(const ipam::Change& change) {
  const auto* const put = std::get_if<ipam::NetworkPut>(&change);
  return put != nullptr ? put->left : ipam::VrfId();
}

// Visits the changes from last to first, to track networks that moved. A change belongs to its
// network's current VRF, unless a later change moved the network.
std::vector<ipam::VrfId> places_of(const std::vector<ipam::Change>& changes,
                                   const ipam::StateMachine& after) {
  std::vector<ipam::VrfId> places(changes.size());
  std::map<ipam::NetworkId, ipam::VrfId> earlier;
  for (std::size_t i = changes.size(); i-- > 0;) {
    const ipam::Change& change = changes[i];
    if (const auto* put = std::get_if<ipam::VrfPut>(&change)) places[i] = put->vrf.id;
    if (const auto* gone = std::get_if<ipam::VrfDeleted>(&change)) places[i] = gone->id;
    if (std::holds_alternative<ipam::RecordPut<ipam::CustomField>>(change) ||
        std::holds_alternative<ipam::RecordDeleted<ipam::CustomField>>(change))
      places[i] = every_vrf;
    const ipam::NetworkId id = network_of(change);
    if (!id) continue;
    if (const auto* gone = std::get_if<ipam::NetworkDeleted>(&change)) earlier[id] = gone->left;
    if (const auto* put = std::get_if<ipam::NetworkPut>(&change)) places[i] = put->network.vrf;
    else if (const auto was = earlier.find(id); was != earlier.end()) places[i] = was->second;
    else if (const ipam::Network* const network = after.network(id)) places[i] = network->vrf;
    if (const ipam::VrfId left = vrf_left_by(change)) earlier[id] = left;
  }
  return places;
}

}  // namespace api
