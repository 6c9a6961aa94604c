#include "server/status/cluster_judge.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace server {
namespace {

using api::MemberState;

// A member that lacks more entries is catching up, whatever it reports. The example alert on
// ipam_raft_member_lag_entries uses the same number.
constexpr std::uint64_t current_lag_entries_max = 10'000;

bool is_member_up(const api::MemberView& member) { return member.state == MemberState::up; }

bool may_respond(const api::MemberView& member) {
  return member.state != MemberState::down && member.state != MemberState::silent;
}

// Returns by how many the voters that satisfy `counts` exceed a majority. During a change of
// members, both the old and the new voters need a majority (Raft §6).
int spare_voters(const api::ClusterView& view, const raft::Configuration& configuration,
                 bool (*counts)(const api::MemberView&)) {
  const auto spare_in = [&](bool raft::Member::*votes) {
    int voters = 0;
    int counted = 0;
    for (const api::MemberView& member : view.members) {
      if (!(configuration.members.at(raft::NodeId(member.id)).*votes)) continue;
      ++voters;
      if (counts(member)) ++counted;
    }
    return counted - ((voters / 2) + 1);
  };
  const int spare = spare_in(&raft::Member::voter);
  return configuration.joint ? std::min(spare, spare_in(&raft::Member::outgoing)) : spare;
}

// Judges a member that responds. `report` is null until the first one arrives.
void judge_responding(api::MemberView& member, const NodeReport* report, bool has_leader) {
  member.state = MemberState::up;
  if (report != nullptr) {
    member.state = report->state;
    member.problems = report->problems;
  }
  if (member.state != MemberState::up) return;
  const auto catches_up = [&](const char* cause) {
    member.state = MemberState::catching_up;
    member.problems.push_back({cause, "Wait before you stop another node. If this lasts, check its "
                                      "disk and its connection to the leader"});
  };
  if (member.role == "learner")
    catches_up("it does not vote until it has caught up");
  else if (member.lag.value_or(0) > current_lag_entries_max)
    catches_up("it is far behind the leader");
  else if (has_leader && member.role != "leader" && report != nullptr && report->awaits_leader)
    catches_up("the leader has not confirmed its data yet");
}

}  // namespace

NodeReport report_of_problems(const std::vector<Problem>& problems) {
  NodeReport report;
  for (const Problem& problem : problems) {
    const Condition condition = problem.condition;
    // These conditions concern the cluster, so they are not held against the node.
    if (condition == Condition::no_leader || condition == Condition::leader_silent ||
        condition == Condition::commit_stalled) {
      report.awaits_leader = condition != Condition::commit_stalled;
      continue;
    }
    if (condition == Condition::catching_up || condition == Condition::snapshot_in_progress)
      report.state = MemberState::catching_up;
    else if (problem.stops_service())
      report.state = MemberState::not_ready;
    auto& list = condition == Condition::peer_unreachable ? report.peer_problems : report.problems;
    if (list.size() < reported_problems_max)
      list.push_back({problem.cause.substr(0, reported_cause_bytes_max),
                      std::string(row_of(condition).advice)});
  }
  return report;
}

void ClusterJudge::receive(std::uint64_t from, NodeReport report, Time now) {
  Received& last = received_[from];
  last.report = std::move(report);
  last.at = now;
}

void ClusterJudge::note_process(std::uint64_t id, std::uint64_t run) {
  const auto found = received_.find(id);
  if (found != received_.end() && std::exchange(found->second.run, run).value_or(run) != run)
    received_.erase(found);
}

std::vector<std::uint64_t> ClusterJudge::silent_peers(Time now) const {
  std::vector<std::uint64_t> ids;
  for (const auto& [id, last] : received_)
    if (now - last.at > silent_after_) ids.push_back(id);
  return ids;
}

void ClusterJudge::keep_only(const raft::Configuration& configuration) {
  std::erase_if(received_,
                [&](const auto& one) { return !configuration.contains(raft::NodeId(one.first)); });
}

api::ClusterView ClusterJudge::view(const OwnEvidence& own, Time now) const {
  const NodeReport* const leader = fresh_report(own.status.leader_id, own, now);
  if (leader == nullptr || !leader->view || leader->term != own.status.term)
    return own_view(own, now);
  api::ClusterView relayed = *leader->view;
  const Time age = now - received_.at(own.status.leader_id).at;
  relayed.age_ms = static_cast<std::uint64_t>(age.count());
  return relayed;
}

const NodeReport* ClusterJudge::fresh_report(std::uint64_t id, const OwnEvidence& own,
                                             Time now) const {
  if (id == own.status.node_id) return &own.report;
  const auto found = received_.find(id);
  if (found == received_.end() || now - found->second.at > silent_after_) return nullptr;
  return &found->second.report;
}

api::ClusterView ClusterJudge::own_view(const OwnEvidence& own, Time now) const {
  api::ClusterView out;
  out.is_from_leader = own.status.leader_id == own.status.node_id;
  out.last_log_index = own.status.last_log_index;
  out.last_backup_seconds = own.report.last_backup_seconds;
  for (const auto& [id, one] : received_)
    out.last_backup_seconds = std::max(out.last_backup_seconds, one.report.last_backup_seconds);
  for (const api::MemberStatus& member : own.status.members)
    out.members.push_back(judge(member, own, now));
  // If a member is missing, that already explains why the others cannot reach it.
  if (std::ranges::all_of(out.members, may_respond))
    for (api::MemberView& member : out.members)
      if (const NodeReport* const report = fresh_report(member.id, own, now))
        member.problems.append_range(report->peer_problems);
  const bool has_majority = out.is_from_leader
                                ? spare_voters(out, own.configuration, may_respond) >= 0
                                : own.status.leader_id != 0 && !own.report.awaits_leader;
  out.accepts_changes = has_majority && !own.is_commit_stalled;
  if (!out.accepts_changes)
    out.failures_tolerated = 0;
  else if (out.is_from_leader)
    out.failures_tolerated = std::max(0, spare_voters(out, own.configuration, is_member_up));
  return out;
}

api::MemberView ClusterJudge::measure(const api::MemberStatus& member, const OwnEvidence& own,
                                      Time now) const {
  api::MemberView out{.id = member.node_id, .address = member.address, .role = member.role};
  if (out.id == own.status.node_id) {
    out.version = own.report.version;
    out.last_contact_ms = 0;
  } else if (const auto found = received_.find(out.id); found != received_.end()) {
    out.version = found->second.report.version;
    out.last_contact_ms = (now - found->second.at).count();
  }
  // A response to the leader is better evidence than a report, because it proves both directions.
  if (member.last_heard_ms >= 0) out.last_contact_ms = member.last_heard_ms;
  // A new leader does not know a member's log until that member has acknowledged an entry.
  if (member.match_index > 0) out.lag = member.lag;
  return out;
}

api::MemberView ClusterJudge::judge(const api::MemberStatus& member, const OwnEvidence& own,
                                    Time now) const {
  api::MemberView out = measure(member, own, now);
  const bool has_leader = own.status.leader_id != 0;
  const Time silence = std::max(Time(member.silent_ms), Time(out.last_contact_ms.value_or(0)));
  if (!member.connection_error.empty()) {
    out.state = MemberState::down;
    out.problems.push_back({member.connection_error,
                            "Start or restart the node, or repair its network. If it is lost for "
                            "good, replace it (see docs/run/membership.md)"});
  } else if (silence > silent_after_) {
    out.state = MemberState::silent;
    out.problems.push_back({"it is frozen, overloaded or cut off",
                            "Check its machine and its network, and restart it if it hangs"});
  } else if (out.last_contact_ms || (out.role == "leader" && !own.report.awaits_leader)) {
    judge_responding(out, fresh_report(out.id, own, now), has_leader);
  }
  return out;
}

}  // namespace server
