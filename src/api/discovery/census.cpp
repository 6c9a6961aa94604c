#include "api/discovery/census.hpp"

#include <algorithm>
#include <tuple>

#include "api/filter/finding.hpp"

namespace api {
namespace {

// A write between two steps can give a stretch addresses that were already counted.
ipam::Stretch rest_of_stretch(const ipam::StateMachine& state, ipam::Stretch stretch,
                              const ipam::Address& from) {
  stretch.is_whole_network = false;
  std::erase_if(stretch.runs, [&](const ipam::FindingRun& run) { return run.last < from.value; });
  if (stretch.runs.empty()) return stretch;
  ipam::FindingRun& divided = stretch.runs.front();
  state.visit_observations(stretch.network->vrf, {from.family, divided.first},
                           [&](const ipam::Observation& seen) {
                             if (seen.address < from) --divided.observations;
                             return seen.address < from;
                           });
  return stretch;
}

void add_findings(FindingCounts& counts, FindingStatus status, std::uint64_t count) {
  if (status == FindingStatus::unknown) counts.unknown += count;
  if (status == FindingStatus::conflict) counts.conflict += count;
  if (status == FindingStatus::mismatch) counts.mismatch += count;
  if (status == FindingStatus::stale) counts.stale += count;
}

bool has_differences(const ipam::Stretch& whole) {
  using enum ipam::FindingStatus;
  return whole.statuses[number_of(unknown)] || whole.statuses[number_of(conflict)] ||
         whole.statuses[number_of(mismatch)] || whole.has_stale(whole.newest_scan);
}

}  // namespace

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
    const ipam::U128 end = ipam::Prefix{{next_.family, 0}, 0}.last().value;
    const auto take = [&](const ipam::Stretch& stretch) {
      if (stretch.first < next_.value)
        count(rest_of_stretch(state, stretch, next_));
      else
        count(stretch);
      is_paused = visits >= visits_max && stretch.last < end;
      if (is_paused) next_.value = stretch.last + 1;
      return !is_paused;
    };
    state.finding_index().visit(vrf_, next_, ipam::FindingIndex::Reach::observed, visits, take);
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

void Census::count(const ipam::Stretch& stretch) {
  if (stretch.observations == 0 || (stretch.is_whole_network && !has_differences(stretch))) {
    counts_.total += stretch.observations;
    return;
  }
  const ipam::Network* const network = stretch.network;
  const ipam::Address last{next_.family, stretch.last};
  while (!open_.empty() && !open_.back().prefix.contains(last)) close_network();
  if (open_.empty() || open_.back().findings.id != network->id)
    open_.push_back({{network->id}, network->prefix});
  OpenNetwork& current = open_.back();
  FindingCounts& here = current.findings.counts;
  current.newest = std::max(current.newest, stretch.newest_scan);
  for (const ipam::FindingRun& run : stretch.runs) {
    here.total += run.observations;
    if (run.can_be_stale())
      current.hosts[{run.last_seen, run.status}] += run.observations;
    else
      add_findings(here, run.status, run.observations);
  }
}

void Census::close_network() {
  OpenNetwork& closed = open_.back();
  FindingCounts& here = closed.findings.counts;
  for (const auto& [kind, addresses] : closed.hosts)
    add_findings(here, ipam::dated_status(kind.second, true, kind.first, closed.newest), addresses);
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
