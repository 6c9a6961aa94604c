#include "server/status/status_reporter.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <map>

#include "metrics/text_format.hpp"
#include "server/status/metrics_page.hpp"
#include "server/status/service_keeper.hpp"

namespace server {
namespace {

// The duration of a finished write to raft.db counts as evidence of a slow disk for this long.
constexpr std::chrono::seconds log_write_memory{10};
// A member is silent after this time, or after four heartbeats if they take longer.
constexpr std::chrono::milliseconds member_silent_after{2000};
constexpr int member_silent_after_ticks = 8;

std::string_view role_name(const raft::RaftCore& core) {
  switch (core.role()) {
    case raft::Role::leader: return "leader";
    case raft::Role::candidate:
    case raft::Role::pre_candidate: return "candidate";
    case raft::Role::follower: break;
  }
  return core.configuration().is_voter(core.id()) ? "follower" : "learner";
}

// Returns the value of the `raft_state` field. Clients rely on these names, so they must not
// change.
std::string_view raft_state_name(raft::Role role) {
  switch (role) {
    case raft::Role::leader: return "StateLeader";
    case raft::Role::candidate: return "StateCandidate";
    case raft::Role::pre_candidate: return "StatePreCandidate";
    case raft::Role::follower: break;
  }
  return "StateFollower";
}

// Returns true while the promotion of a node to a voter is not yet committed and complete. The
// status must not show the node as a voter before then, because the operator might stop an old
// voter too early.
bool is_being_promoted(const raft::RaftCore& core, raft::NodeId id) {
  const raft::Configuration& committed = core.configuration_at(core.commit());
  const auto member = committed.members.find(id);
  if (member == committed.members.end()) return false;
  return committed.joint ? !member->second.outgoing : !member->second.voter;
}

// Returns true if this node is a member whose vote does not count yet.
bool awaits_vote(const raft::RaftCore& core) {
  const raft::Configuration& committed = core.configuration_at(core.commit());
  const auto self = committed.members.find(core.id());
  return self != committed.members.end() &&
         (!raft::is_of(self->second, core.process()) || is_being_promoted(core, core.id()));
}

}  // namespace

void StatusReporter::start() {
  if (spec_.cluster_mode) readiness_.start();
}

ClusterJudge::Time StatusReporter::silence_limit(std::chrono::milliseconds tick) {
  return std::max(member_silent_after, member_silent_after_ticks * tick);
}

ClusterJudge::Time StatusReporter::running_time() const {
  return std::chrono::floor<ClusterJudge::Time>(std::chrono::steady_clock::now() - started_);
}

NodeReport StatusReporter::own_report(const std::vector<Problem>& problems) const {
  NodeReport report = report_of_problems(problems);
  report.version = IPAM_VERSION;
  report.term = node_.core().term().value();
  report.last_backup_seconds = static_cast<std::uint32_t>(metrics_.last_backup_seconds);
  return report;
}

void StatusReporter::send_report() {
  if (!spec_.cluster_mode) return;
  judge_.keep_only(node_.core().configuration());
  for (const raft::PeerStatus& peer : node_.peers())
    if (peer.is_reached) judge_.note_process(peer.id.value(), peer.process.run);
  const std::vector<Problem> current = problems();
  NodeReport report = own_report(current);
  if (node_.core().is_leader()) report.view = status_with(current).view;
  node_.broadcast(base::share(encode_node_report(report)));
}

void StatusReporter::receive_report(raft::NodeId from, base::BytesView bytes) {
  if (auto report = decode_node_report(bytes))
    judge_.receive(from.value(), *std::move(report), running_time());
}

http::Response StatusReporter::metrics_response() {
  NodeReadings readings;
  readings.problems = problems();
  readings.status = status_with(readings.problems);
  readings.certificates = certificates_;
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
  readings.services = &services_;
  readings.services_time = ServiceKeeper::now();
  http::Response response;
  response.content_type = metrics::content_type;
  response.body = metrics_page(metrics_, readings, fullest_);
  return response;
}

http::Response StatusReporter::perform(const api::UseServices& use) {
  return use.perform(services_, replica_.state_machine(), ServiceKeeper::now());
}

// The epoch shows whether the operator has chosen this data with a restore or a recovery.
bool StatusReporter::is_second_cluster() const {
  const raft::Configuration& members = node_.core().configuration();
  return members.members.size() == 1 && members.epoch == raft::Configuration().epoch &&
         !node_.claimed_by().empty();
}

std::string StatusReporter::lasting_outage() const {
  return spec_.cluster_mode && watch_.has_lasting_outage() ? read().not_ready_reason : "";
}

std::string StatusReporter::two_histories() const {
  if (is_second_cluster())
    return fmt::format("this node has bootstrapped a second cluster, although it is a voter in the "
                       "cluster of {}. It accepts no writes. Save its data with `ipam backup "
                       "FILE --stale --cluster`, and then repair the node (see "
                       "docs/run/recovery.md)",
                       node_.claimed_by());
  if (node_.core().leader() && !node_.is_set_back()) return {};
  const std::vector<raft::Fork> forks = node_.forks();
  std::string text;
  for (const raft::Fork& fork : forks) text += fork.describe() + ' ';
  for (const raft::NodeId id : node_.undecided_forks())
    if (!std::ranges::contains(forks, id, &raft::Fork::other))
      text += fmt::format("before its last restart, this node found that its Raft log has diverged "
                          "from that of node {}. One of the two nodes was rolled back to an old "
                          "disk snapshot, but ipam cannot tell which one. ",
                          id.value());
  if (text.empty() && node_.is_set_back())
    text = "before its last restart, this node found that it had been rolled back to an old disk "
           "snapshot, or that its data differs from that of a majority. ";
  if (text.empty()) return {};
  if (!forks.empty() && node_.undecided_forks().empty() &&
      std::ranges::all_of(forks, &raft::Fork::has_same_log))
    return text + "See docs/run/recovery.md";
  return text + "No writes are accepted until a majority of the nodes have matching Raft logs. To "
                "choose which node's data to keep, see docs/run/recovery.md";
}

Surroundings StatusReporter::surroundings() const {
  const raft::RaftCore& core = node_.core();
  const raft::Configuration& members = core.configuration();
  Surroundings now;
  now.own_address = spec_.raft_addr;
  now.is_member = members.members.contains(core.id());
  now.is_founding = core.log().last_index() == raft::Index();
  now.is_voter = members.is_voter(core.id());
  now.silent_peers = judge_.silent_peers(running_time());
  now.lacks_entries = core.lacks_entries();
  const auto has_new_directory = [&](raft::NodeId id, const raft::ProcessInfo& process) {
    return members.contains(id) && !raft::is_of(members.members.at(id), process);
  };
  now.has_new_directory = has_new_directory(core.id(), core.process());
  if (now.is_member) now.recorded_address = members.members.at(core.id()).address;
  for (const raft::PeerStatus& peer : node_.peers())
    now.peers.push_back({peer.id.value(), peer.address, members.is_voter(peer.id), peer.is_reached,
                         peer.reaches_us, peer.failure, has_new_directory(peer.id, peer.process),
                         peer.note, peer.id == node_.dropped_by(), peer.id == node_.outdated_by(),
                         peer.is_below_floor});
  return now;
}

std::vector<ProblemWatch::Line> StatusReporter::look_at_problems() {
  if (node_.stopping() || !replica_.failure().empty()) return {};
  return watch_.look(running_time(), diagnose(symptoms()));
}

bool StatusReporter::waits_for_disk() const {
  return std::max(node_.write_stall(), replica_.state_stall()) >= disk_slow_after;
}

Responsiveness StatusReporter::responsiveness() const {
  if (!spec_.cluster_mode || readiness_.answers()) return Responsiveness::prompt;
  return readiness_.has_succeeded() ? Responsiveness::late : Responsiveness::none;
}

Symptoms StatusReporter::symptoms() const {
  const raft::RaftCore& core = node_.core();
  Symptoms now;
  now.failure = replica_.failure();
  now.is_stopping = node_.stopping();
  now.divergence = two_histories();
  now.duplicates = node_.twins();
  now.dropped_callers = node_.dropped_callers();
  now.surroundings = surroundings();
  now.knows_members = !core.configuration().members.empty();
  now.awaits_vote = spec_.cluster_mode && awaits_vote(core);
  now.leader_id = core.leader().value();
  now.is_leader = core.is_leader();
  now.is_commit_stalled = node_.is_commit_stalled();
  now.responsiveness = responsiveness();
  now.applied_index = replica_.applied().value();
  now.awaited_index = node_.awaited().value();
  now.storage = replica_.storage_problems();
  now.snapshot = replica_.incoming_snapshot();
  now.is_disk_low = node_.is_disk_low();
  now.log_stall = node_.write_stall();
  if (std::chrono::steady_clock::now() - metrics_.last_log_write_end < log_write_memory)
    now.last_log_write = std::chrono::duration_cast<Symptoms::Duration>(metrics_.last_log_write);
  now.state_stall = replica_.state_stall();
  now.is_migrating = replica_.is_migrating();
  now.has_backlog = replica_.is_behind();
  now.queued_changes = replica_.store().queued_changes();
  now.ignored_settings = ignored_settings_;
  now.shared_settings = shared_settings_;
  now.clock_offset_ms = node_.clock_offset_ms(core.id()).value_or(0);
  now.certificates = certificates_;
  now.sign_in_failure = metrics_.provider.failure();
  now.directory_doubt = metrics_.directory_doubt;
  now.now = std::time(nullptr);
  return now;
}

api::NodeStatus StatusReporter::status_with(const std::vector<Problem>& problems) const {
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
  for (const Problem& problem : problems) {
    if (problem.stops_service())
      status.not_ready_reason = problem.message();
    else
      status.warnings.push_back(problem.message());
  }
  status.uptime_seconds = std::chrono::duration_cast<std::chrono::seconds>(
                              std::chrono::steady_clock::now() - started_)
                              .count();
  if (const auto age = readiness_.data_age(); age && !status.not_ready_reason.empty())
    status.data_age_seconds = static_cast<std::uint64_t>(age->count());
  fill_members(status);
  if (spec_.cluster_mode)
    status.view = judge_.view(
        {status, own_report(problems), core.configuration(), node_.is_commit_stalled()},
        running_time());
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
