#include "api/query/nearby_plan.hpp"

#include <algorithm>
#include <utility>

namespace api {

const ipam::StateMachine* NearbyPlan::state(const ListReader::View& view, ipam::Revision at) {
  if (wanted_ && !plan_) {
    if (view.plan_changed <= at) return &view.state;
    if (!find_networks(view.state, at) || !find_vrfs(view.state, at)) return nullptr;
    if (!load_unchanged(view.state, at)) {
      wanted_.reset();
    } else if (!blocks_.empty()) {
      // Query state.db only after reading from memory. The query then also returns any network that
      // changes between the two reads.
      question_ = ipam::AtQuery<ipam::Network>{
          .at = at, .visits_max = list_visits_max, .only_superseded = true};
    }
  }
  if (!wanted_) return complete_.state(view, at);
  return question_ ? nullptr : plan_.get();
}

ListReader::Step NearbyPlan::step() {
  return question_ ? ListReader::Ask{*question_} : complete_.step();
}

bool NearbyPlan::take(const ipam::HistoryAnswer& answer) {
  if (!question_) return complete_.take(answer);
  if (const auto* const vrfs = std::get_if<ipam::PieceAt<ipam::Vrf>>(&answer)) {
    for (const ipam::Vrf& vrf : vrfs->objects) vrfs_[vrf.id] = vrf;
    question_.reset();
    return true;
  }
  const auto* const piece = std::get_if<ipam::PieceAt<ipam::Network>>(&answer);
  if (piece == nullptr) return false;
  for (const ipam::Network& network : piece->objects) {
    const auto overlaps = [&network](const ipam::NetworkPlace& block) {
      return block.first == network.vrf &&
             (block.second.contains(network.prefix) || network.prefix.contains(block.second));
    };
    if (!plan_)
      networks_.push_back(network);
    else if (std::ranges::any_of(blocks_, overlaps))
      load(network);
  }
  auto& query = std::get<ipam::AtQuery<ipam::Network>>(*question_);
  query.from = piece->next;
  if (query.from >= query.to) question_.reset();
  return true;
}

bool NearbyPlan::find_networks(const ipam::StateMachine& now, ipam::Revision at) {
  while (!question_ && !wanted_->ids.empty()) {
    const ipam::NetworkId id = wanted_->ids.extract(wanted_->ids.begin()).value();
    const ipam::Network* const network = now.network(id);
    if (network != nullptr && network->revision <= at)
      networks_.push_back(*network);
    else if (id.value() < ipam::number_max)
      question_ = ipam::AtQuery<ipam::Network>{.at = at, .from = id, .to = id + 1};
  }
  return !question_;
}

bool NearbyPlan::find_vrfs(const ipam::StateMachine& now, ipam::Revision at) {
  std::set<ipam::VrfId> ids = wanted_->whole_vrfs;
  for (const ipam::Network& network : networks_) ids.insert(network.vrf);
  for (const ipam::VrfId id : ids) {
    if (!vrfs_.try_emplace(id).second) continue;
    const ipam::Vrf* const vrf = now.vrf(id);
    if (vrf == nullptr || vrf->revision > at) {
      question_ = ipam::AtQuery<ipam::Vrf>{.at = at, .from = id, .to = id + 1};
      return false;
    }
    vrfs_[id] = *vrf;
  }
  return true;
}

bool NearbyPlan::load_unchanged(const ipam::StateMachine& now, ipam::Revision at) {
  if (wanted_->has_relatives)
    for (const ipam::Network& network : networks_) blocks_.push_back(ipam::place_of(network));
  for (const ipam::VrfId vrf : wanted_->whole_vrfs)
    for (const ipam::Family family : {ipam::Family::ipv4, ipam::Family::ipv6})
      blocks_.emplace_back(vrf, ipam::Prefix{{family, 0}, 0});
  std::size_t count = 0;
  for (const auto& [vrf, prefix] : blocks_) count += now.network_count_within(vrf, prefix);
  if (count > nearby_networks_max) return false;

  plan_ = std::make_unique<ipam::StateMachine>();
  for (const auto& [id, vrf] : vrfs_)
    if (vrf) plan_->load_vrf(*vrf);
  for (const ipam::Network& network : networks_) load(network);
  const auto load_if_unchanged = [&](const ipam::Network& network) {
    if (network.revision <= at) load(network);
    return true;
  };
  for (const auto& [vrf, prefix] : blocks_) {
    now.for_each_network_containing(vrf, prefix, load_if_unchanged);
    now.visit_networks_within(vrf, prefix, load_if_unchanged);
  }
  return true;
}

// Adds the network to the plan, unless the plan already has it or lacks its VRF. The VRF is missing
// only if the history no longer reaches back to the revision, and then the read fails anyway.
void NearbyPlan::load(const ipam::Network& network) {
  if (plan_->network(network.id) == nullptr && plan_->vrf(network.vrf) != nullptr)
    plan_->load_network(network);
}

}  // namespace api
