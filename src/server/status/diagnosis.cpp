#include "server/status/diagnosis.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <utility>

#include "raft/node/clock_watch.hpp"
#include "server/config/shared_settings.hpp"

namespace server {
namespace {

// If a node is not ready and one disk write has taken this long, the disk is reported as the cause.
// The value equals the constant `prompt` in readiness.cpp, which limits a readiness check.
constexpr std::chrono::seconds disk_blamed_after{2};
// A disk that makes no progress for this long counts as hung and not merely as slow. This is three
// times the time limit of a write request.
constexpr std::chrono::seconds disk_hung_after{15};
// state.db may be busy for this long while it installs a snapshot. The installation verifies the
// entire snapshot in one job, which takes long even on a healthy disk.
constexpr std::chrono::minutes installation_hung_after{30};
// A warning appears this long before a certificate expires, which leaves time to renew it manually.
constexpr std::chrono::seconds expiry_notice = std::chrono::days(14);

std::string log_stall_text(Symptoms::Duration time) {
  return fmt::format("a write to raft.db has waited {:.1f} s for the disk",
                     std::chrono::duration<double>(time).count());
}

std::string state_stall_text(Symptoms::Duration time) {
  return fmt::format(
      "state.db has finished no work for {:.1f} s, which delays retries, backups "
      "and reads of the history. Its disk is probably slow or hung",
      std::chrono::duration<double>(time).count());
}

std::string backlog_text(const Symptoms& now) {
  return fmt::format(
      "{} changes are waiting to be written to state.db, so this node refuses writes",
      now.queued_changes);
}

// Returns how long state.db has been stalled. Returns zero if the node is installing a snapshot or
// migrating the file, and is still within installation_hung_after.
Symptoms::Duration unexplained_state_stall(const Symptoms& now) {
  const bool is_explained =
      (now.snapshot.is_complete() || now.is_migrating) && now.state_stall < installation_hung_after;
  return is_explained ? Symptoms::Duration() : now.state_stall;
}

// Returns whether the node responds quickly enough to count as ready. A late response is accepted
// if a slow disk explains the delay. Without this exception, slow shared storage would make a load
// balancer remove every node, although the cluster still commits writes.
bool is_responsive(const Symptoms& now) {
  if (now.responsiveness != Responsiveness::late)
    return now.responsiveness == Responsiveness::prompt;
  return now.last_log_write >= disk_slow_after ||
         (now.is_leader && (now.log_stall >= disk_slow_after || now.has_backlog));
}

std::optional<Problem> hung_disk(const Symptoms& now) {
  const bool is_impaired = !is_responsive(now) || now.is_commit_stalled;
  if (now.log_stall >= (is_impaired ? disk_blamed_after : disk_hung_after))
    return Problem{Condition::raft_log_stalled, log_stall_text(now.log_stall)};
  // A leader that still accepts writes stays ready even if its state.db is stalled. It would have
  // transferred leadership if another node had faster storage, so it is the best node for a load
  // balancer to choose.
  const bool is_best_node = now.is_leader && !now.has_backlog;
  if (unexplained_state_stall(now) >= disk_hung_after && !is_best_node)
    return Problem{Condition::state_stalled, state_stall_text(now.state_stall)};
  return std::nullopt;
}

// Returns why clients or peers will reject the certificates of a port, or an empty string if they
// are valid.
std::string refusal_of(const PortCertificates& port, std::time_t now) {
  for (const net::Lifetime& lifetime : port.lifetimes)
    if (!lifetime.includes(now)) return lifetime.describe(now);
  return port.defect;
}

Problem why_leaderless(const Symptoms& now) {
  if (!now.duplicates.empty()) return {Condition::duplicate_refused, now.duplicates};
  const std::string refusal = refusal_of(now.certificates.raft, now.now);
  const std::string missing = missing_voters(now.surroundings);
  if (refusal.empty() || missing.empty())
    return {Condition::no_leader, why_no_leader(now.surroundings)};
  return {Condition::certificate_refused,
          fmt::format("no leader: this node cannot use TLS with the other nodes, because {}. In "
                      "addition, {}",
                      refusal, missing)};
}

Problem why_unresponsive(const Symptoms& now) {
  if (now.snapshot.is_complete())
    return {Condition::snapshot_in_progress,
            "this node is catching up: it is installing a snapshot from the leader"};
  if (now.snapshot.received_bytes > 0)
    return {Condition::snapshot_in_progress,
            fmt::format("this node is catching up: it has received {} of {} bytes of a snapshot",
                        now.snapshot.received_bytes, now.snapshot.total_bytes)};
  if (!now.knows_members)
    return {Condition::catching_up,
            fmt::format("this node is catching up: it is waiting for the log or a snapshot from "
                        "node {}", now.leader_id)};
  if (now.has_backlog) return {Condition::state_backlog, backlog_text(now)};
  if (now.awaited_index > now.applied_index)
    return {Condition::catching_up,
            fmt::format("this node is catching up: it has applied entry {} of {}",
                        now.applied_index, now.awaited_index)};
  return {
      Condition::leader_silent,
      fmt::format("node {} is the leader, but has not responded to this node yet", now.leader_id)};
}

// Returns the reason why the node cannot serve requests. Root causes are checked before their
// consequences, so that the root cause is reported.
std::optional<Problem> why_not_ready(const Symptoms& now) {
  if (!now.failure.empty())
    return Problem{Condition::storage_failed, "storage failed: " + now.failure};
  if (now.is_stopping) return Problem{Condition::shutting_down, "shutting down"};
  if (!now.divergence.empty()) return Problem{Condition::logs_diverged, now.divergence};
  if (auto hung = hung_disk(now)) return hung;
  if (!is_responsive(now) && !now.storage.receive_failure.empty())
    return Problem{Condition::snapshot_not_stored, now.storage.receive_failure};
  if (!is_responsive(now) && !now.storage.missing_log.empty())
    return Problem{Condition::raft_log_incomplete, now.storage.missing_log};
  if (!now.knows_members && now.leader_id == 0 && now.snapshot.received_bytes == 0)
    return Problem{Condition::not_a_member, "this node is not a member yet"};
  if (now.leader_id == 0) return why_leaderless(now);
  if (now.is_commit_stalled)
    return Problem{
        Condition::commit_stalled,
        fmt::format("node {} is the leader but cannot commit, so writes time out", now.leader_id)};
  if (!is_responsive(now) || !now.knows_members) return why_unresponsive(now);
  // Operators take 200 as permission to stop the next node.
  if (now.awaits_vote)
    return Problem{Condition::catching_up, "this node is catching up: it does not vote yet"};
  return std::nullopt;
}

// Collects problems, and skips those whose cause is empty.
class ProblemList {
 public:
  void add(Condition condition, std::string cause, std::string subject = {}) {
    if (!cause.empty()) problems_.push_back({condition, std::move(cause), std::move(subject)});
  }
  bool has(Condition condition) const {
    return std::ranges::contains(problems_, condition, &Problem::condition);
  }
  std::vector<Problem> take() { return std::move(problems_); }

 private:
  std::vector<Problem> problems_;
};

void add_cluster_warnings(const Symptoms& now, ProblemList& list) {
  for (const PeerView& peer : now.surroundings.peers) {
    const std::string node = fmt::format("node {}", peer.node_id);
    list.add(Condition::peer_unreachable, connection_problem(peer, now.surroundings), node);
    list.add(Condition::settings_differ,
             describe_differences(now.shared_settings, node, peer.shared_settings), node);
  }
  if (raft::is_clock_off(now.clock_offset_ms))
    list.add(Condition::clock_differs,
             fmt::format("new records are dated {:.1f} s {} the clock of this machine",
                         static_cast<double>(std::abs(now.clock_offset_ms)) / 1000,
                         now.clock_offset_ms < 0 ? "ahead of" : "behind"));
  list.add(Condition::duplicate_node, now.duplicates);
  for (const std::string& node : now.dropped_callers)
    list.add(Condition::dropped_node_running,
             node + " is still running, although a recovery has dropped it", node);
  for (const std::string& ignored : now.ignored_settings)
    list.add(Condition::setting_ignored, ignored, ignored);
}

void add_storage_warnings(const Symptoms& now, ProblemList& list) {
  list.add(Condition::state_damaged, now.storage.state_damage);
  list.add(Condition::raft_log_damaged, now.storage.log_damage);
  list.add(Condition::snapshot_not_created, now.storage.send_failure);
  if (now.is_disk_low) list.add(Condition::disk_low, "the disk is nearly full");
  const auto log_write = std::max(now.log_stall, now.last_log_write);
  if (log_write >= disk_slow_after && !list.has(Condition::raft_log_stalled))
    list.add(Condition::raft_log_slow, log_stall_text(log_write));
  if (list.has(Condition::state_stalled) || list.has(Condition::state_backlog)) return;
  if (now.has_backlog)
    list.add(Condition::state_slow, backlog_text(now));
  else if (unexplained_state_stall(now) >= disk_slow_after)
    list.add(Condition::state_slow, state_stall_text(now.state_stall));
}

void add_certificate_warnings(const PortCertificates& port, const std::string& name,
                              std::time_t now, ProblemList& list) {
  list.add(Condition::certificate_not_reloaded, port.reload_failure, name);
  if (std::string refusal = refusal_of(port, now); !refusal.empty())
    return list.add(Condition::certificate_invalid, std::move(refusal), name);
  const auto first = std::ranges::min_element(port.lifetimes, {}, &net::Lifetime::not_after);
  if (first != port.lifetimes.end() && first->not_after - now < expiry_notice.count())
    list.add(Condition::certificate_expiring, first->describe(now), name);
}

}  // namespace

std::vector<Problem> diagnose(const Symptoms& symptoms) {
  ProblemList list;
  if (auto cause = why_not_ready(symptoms)) list.add(cause->condition, std::move(cause->cause));
  add_cluster_warnings(symptoms, list);
  add_storage_warnings(symptoms, list);
  add_certificate_warnings(symptoms.certificates.http, "the HTTP port", symptoms.now, list);
  add_certificate_warnings(symptoms.certificates.raft, "the Raft port", symptoms.now, list);
  list.add(Condition::sign_in_failing, symptoms.sign_in_failure);
  list.add(Condition::directory_incomplete, symptoms.directory_doubt);
  return list.take();
}

}  // namespace server
