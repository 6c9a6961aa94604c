#include "api/discovery/census.hpp"

#include <algorithm>
#include <tuple>

#include "api/filter/finding.hpp"

namespace api {

bool NetworkFindings::operator<(const NetworkFindings& other) const {
  const auto urgency = [](const FindingCounts& of) {
    return std::tuple(of.conflict, of.unknown + of.mismatch, of.stale);
  };
  return std::tuple(urgency(other.counts), id) < std::tuple(urgency(counts), other.id);
}

bool Census::advance(const ipam::StateMachine& state, std::size_t visits_max) {
  for (std::size_t visits = 0; visits < visits_max; ++visits) {
    if (next_ == ipam::Address() && !select_vrf(state)) return true;
    bool is_paused = false;
    state.visit_observations(vrf_, next_, [&](const ipam::Observation& seen) {
      is_paused = visits++ == visits_max;
      if (is_paused) next_ = seen.address;
      else count(state, seen);
      return !is_paused;
    });
    if (is_paused) return false;
    while (!open_.empty()) close_network();
    if (next_.family == ipam::Family::ipv4) {
      next_ = {ipam::Family::ipv6, 0};
    } else {
      next_ = {};
      vrf_ = ipam::VrfId(vrf_.value() + 1);
    }
  }
  return false;
}

// Advances `vrf_` to the next VRF that is to be counted, which may be the current VRF. Returns
// false if none is left.
bool Census::select_vrf(const ipam::StateMachine& state) {
  if (!vrfs_.empty()) {
    const auto wanted = std::lower_bound(vrfs_.begin(), vrfs_.end(), vrf_);
    if (wanted != vrfs_.end()) vrf_ = *wanted;
    return wanted != vrfs_.end();
  }
  bool is_found = false;
  state.visit_vrfs(vrf_, [&](const ipam::Vrf& vrf) {
    vrf_ = vrf.id;
    is_found = true;
    return false;
  });
  return is_found;
}

void Census::count(const ipam::StateMachine& state, const ipam::Observation& seen) {
  const ipam::Network* const network = state.network_of(seen.address, vrf_);
  if (network == nullptr) return;
  while (!open_.empty() && !open_.back().prefix.contains(seen.address)) close_network();
  if (open_.empty() || open_.back().findings.id != network->id)
    open_.push_back({{network->id}, network->prefix});
  OpenNetwork& current = open_.back();
  FindingCounts& here = current.findings.counts;
  current.newest = std::max(current.newest, seen.last_scanned());
  ++here.total;
  const FindingStatus status =
      status_of(find_at(state, *network, seen.address, seen), seen.last_seen);
  if (status == FindingStatus::unknown) ++here.unknown;
  if (status == FindingStatus::conflict) ++here.conflict;
  if (status == FindingStatus::mismatch) ++here.mismatch;
  if (status == FindingStatus::ok) ++current.agreeing[seen.last_seen];
}

void Census::close_network() {
  OpenNetwork& closed = open_.back();
  FindingCounts& here = closed.findings.counts;
  for (const auto& [day, addresses] : closed.agreeing)
    if (!ipam::is_recent(day, closed.newest)) here.stale += addresses;
  counts_.total += here.total;
  counts_.unknown += here.unknown;
  counts_.conflict += here.conflict;
  counts_.mismatch += here.mismatch;
  counts_.stale += here.stale;
  if (here.unknown + here.conflict + here.mismatch + here.stale > 0)
    networks_.insert(closed.findings);
  if (networks_.size() > census_networks_max) networks_.erase(std::prev(networks_.end()));
  open_.pop_back();
}

}  // namespace api
