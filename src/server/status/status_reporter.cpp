#include "server/status/status_reporter.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "metrics/text_format.hpp"
#include "server/status/metrics_page.hpp"

namespace server {
namespace {

std::string_view role_name(const raft::RaftCore& core) {
  switch (core.role()) {
    case raft::Role::leader: return "leader";
    case raft::Role::candidate:
    case raft::Role::pre_candidate: return "candidate";
    case raft::Role::follower: break;
  }
  return core.configuration().is_voter(core.id()) ? "follower" : "learner";
}

// Clients rely on these names in the `raft_state` field.
std::string_view raft_state_name(raft::Role role) {
  switch (role) {
    case raft::Role::leader: return "StateLeader";
    case raft::Role::candidate: return "StateCandidate";
    case raft::Role::pre_candidate: return "StatePreCandidate";
    case raft::Role::follower: break;
  }
  return "StateFollower";
}

// An operator who sees a new voter may stop an old one, which is safe only after the promotion is
// committed and complete.
bool is_being_promoted(const raft::RaftCore& core, raft::NodeId id) {
  const raft::Configuration& committed = core.configuration_at(core.commit());
  const auto member = committed.members.find(id);
  if (member == committed.members.end()) return false;
  return committed.joint ? !member->second.outgoing : !member->second.voter;
}

}  // namespace

void StatusReporter::start() {
  if (spec_.cluster_mode) readiness_.start();
}

http::Response StatusReporter::metrics_response() {
  NodeReadings readings;
  readings.status = read();
  readings.plan = &replica_.state_machine();
  readings.http = connections_();
  readings.watchers = hub_.watchers();
  readings.log_lines_dropped = replica_.logger().dropped_lines();
  readings.proposals_pending = node_.pending_proposals();
  readings.state_changes_queued = replica_.store().queued_changes();
  readings.keys_evicted = replica_.keys_evicted();
  readings.refusals = node_.refusals();
  readings.snapshot = node_.snapshot_progress();
  readings.data_dir = spec_.data_dir;
  readings.other_histories = node_.forks().size();
  readings.findings = findings_.read(replica_.state_machine());
  http::Response response;
  response.content_type = metrics::content_type;
  response.body = metrics_page(metrics_, readings, fullest_);
  return response;
}

std::string StatusReporter::two_histories() const {
  if (node_.core().leader() && !node_.is_set_back()) return {};
  const std::vector<raft::Fork> forks = node_.forks();
  std::string text;
  for (const raft::Fork& fork : forks) text += fork.describe() + ' ';
  for (const raft::NodeId id : node_.undecided_forks())
    if (std::ranges::find(forks, id, &raft::Fork::other) == forks.end())
      text += fmt::format("before its last restart, this node found that its Raft log has diverged "
                          "from that of node {}. One of the two nodes was rolled back to an old "
                          "disk snapshot, but ipam cannot tell which one. ",
                          id.value());
  if (text.empty() && node_.is_set_back())
    text = "before its last restart, this node found that it had been rolled back to an old disk "
           "snapshot. ";
  if (text.empty()) return {};
  return text + "No writes are accepted until a majority of the nodes have matching Raft logs. To "
                "choose which node's data to keep, see docs/recovery.md";
}

Surroundings StatusReporter::surroundings() const {
  const raft::RaftCore& core = node_.core();
  const raft::Configuration& members = core.configuration();
  Surroundings now;
  now.own_address = spec_.raft_addr;
  now.is_member = members.members.contains(core.id());
  now.has_leader = static_cast<bool>(core.leader()) || members.members.empty();
  now.is_founding = core.log().last_index() == raft::Index();
  now.is_voter = members.is_voter(core.id());
  now.lacks_entries = core.lacks_entries();
  const auto has_new_directory = [&](raft::NodeId id, const raft::ProcessInfo& process) {
    return members.contains(id) && !raft::is_of(members.members.at(id), process);
  };
  now.has_new_directory = has_new_directory(core.id(), core.process());
  if (now.is_member) now.recorded_address = members.members.at(core.id()).address;
  for (const raft::PeerStatus& peer : node_.peers())
    now.peers.push_back({peer.id.value(), peer.address, members.is_voter(peer.id), peer.is_reached,
                         peer.reaches_us, peer.failure, has_new_directory(peer.id, peer.process)});
  return now;
}

std::vector<std::string> StatusReporter::look_at_peers() {
  if (node_.stopping() || !replica_.failure().empty()) return {};
  Surroundings now = surroundings();
  now.not_ready_reason = not_ready_reason();
  const auto uptime = std::chrono::steady_clock::now() - started_;
  return peer_watch_.look(std::chrono::duration_cast<PeerWatch::Time>(uptime), now);
}

std::string StatusReporter::not_ready_reason() const {
  if (!replica_.failure().empty()) return "storage failed: " + replica_.failure();
  if (node_.stopping()) return "shutting down";
  if (const std::string forked = two_histories(); !forked.empty()) return forked;
  const raft::RaftCore& core = node_.core();
  if (!readiness_.answers() && !replica_.catch_up_problem().empty())
    return replica_.catch_up_problem();
  if (core.configuration().members.empty())
    return "this node is not a member yet: add it with `ipam cluster add-node` or POST "
           "/api/v1/cluster/nodes";
  if (const std::string twins = node_.twins(); !core.leader() && !twins.empty()) return twins;
  if (!core.leader()) return why_no_leader(surroundings());
  if (node_.is_commit_stalled())
    return fmt::format("node {} is the leader but cannot commit, so writes time out. A majority of "
                       "the nodes must store each write: check their disks and the network between "
                       "them",
                       core.leader().value());
  if (!spec_.cluster_mode || readiness_.answers()) return "";
  if (const raft::Index wanted = node_.awaited(); wanted > replica_.applied())
    return fmt::format("this node is catching up: it has applied entry {} of {}",
                       replica_.applied().value(), wanted.value());
  return fmt::format("node {} is the leader, but has not responded to this node yet. If the "
                     "problem persists, check the leader's /health and the network connection to "
                     "the leader",
                     core.leader().value());
}

std::vector<std::string> StatusReporter::warnings() const {
  std::vector<std::string> warnings = peer_watch_.warnings();
  warnings.insert(warnings.end(), standing_warnings_.begin(), standing_warnings_.end());
  if (std::string twins = node_.twins(); !twins.empty()) warnings.push_back(std::move(twins));
  for (std::string& warning : replica_.storage_warnings()) warnings.push_back(std::move(warning));
  if (node_.is_disk_low())
    warnings.emplace_back("the disk is nearly full: free some space. While space is low, this node "
                          "avoids being the leader if another node can lead");
  return warnings;
}

api::NodeStatus StatusReporter::read() const {
  const raft::RaftCore& core = node_.core();
  api::NodeStatus status;
  status.cluster_mode = spec_.cluster_mode;
  status.node_id = spec_.node_id;
  status.cluster_id = spec_.cluster_id;
  status.role = role_name(core);
  status.raft_state = raft_state_name(core.role());
  status.leader_id = core.leader().value();
  status.term = core.term().value();
  status.commit_index = core.commit().value();
  status.applied_index = replica_.applied().value();
  status.digest = replica_.state_machine().counters().digest;
  status.last_log_index = core.log().last_index().value();
  status.snapshot_index = core.log().compacted().index.value();
  status.command_version = replica_.command_version();
  status.disk_low = node_.is_disk_low();
  status.not_ready_reason = not_ready_reason();
  status.warnings = warnings();
  status.uptime_seconds = std::chrono::duration_cast<std::chrono::seconds>(
                              std::chrono::steady_clock::now() - started_)
                              .count();
  fill_members(status);
  return status;
}

void StatusReporter::fill_members(api::NodeStatus& status) const {
  const raft::RaftCore& core = node_.core();
  std::map<raft::NodeId, raft::ProgressStatus> progress;
  for (const raft::ProgressStatus& peer : core.status().progress) progress.emplace(peer.id, peer);
  std::map<raft::NodeId, std::string> failures;
  for (const raft::PeerStatus& peer : node_.peers()) failures.emplace(peer.id, peer.failure);
  const std::uint64_t last = status.last_log_index;
  for (const auto& [id, member] : core.configuration().members) {
    api::MemberStatus out;
    out.node_id = id.value();
    out.address = member.address;
    out.voter = !member.learner() && !is_being_promoted(core, id);
    out.role = id == core.leader() ? "leader" : out.voter ? "follower" : "learner";
    out.command_version = member.command_version;
    out.clock_offset_ms = node_.clock_offset_ms(id);
    if (const auto found = failures.find(id); found != failures.end())
      out.connection_error = found->second;
    if (id == core.id() && core.is_leader()) {
      out.match_index = core.log().persisted().value();
      out.lag = last - out.match_index;
      out.last_heard_ms = 0;
    } else if (const auto it = progress.find(id); it != progress.end()) {
      out.match_index = it->second.match.value();
      out.lag = last - out.match_index;
      const auto milliseconds = [this](std::uint64_t ticks) {
        return static_cast<std::int64_t>(ticks) * tick_.count();
      };
      out.silent_ms = milliseconds(it->second.ticks_silent);
      if (it->second.ticks_since_heard)
        out.last_heard_ms = milliseconds(*it->second.ticks_since_heard);
    }
    status.members.push_back(std::move(out));
  }
}

}  // namespace server
