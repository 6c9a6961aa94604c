#include "server/status/conditions.hpp"

#include <fmt/format.h>

#include <array>

namespace server {
namespace {

constexpr std::string_view hung_disk_advice =
    "Check the disk of this node. The node continues automatically when the disk responds (see "
    "docs/run/recovery.md)";
constexpr std::string_view slow_disk_advice =
    "Check the disk of this node for errors and for other load, or move the data directory to a "
    "faster disk";
constexpr std::string_view renewal_advice =
    "Replace the file, and reload or restart the node (see docs/run/tls.md)";

constexpr auto condition_rows = std::to_array<ConditionRow>({
    {Condition::storage_failed, "storage_failed", Effect::not_ready},
    {Condition::shutting_down, "shutting_down", Effect::not_ready},
    {Condition::logs_diverged, "logs_diverged", Effect::not_ready},
    {Condition::raft_log_stalled, "raft_log_stalled", Effect::not_ready, hung_disk_advice},
    {Condition::state_stalled, "state_stalled", Effect::not_ready, hung_disk_advice},
    {Condition::snapshot_not_stored, "snapshot_not_stored", Effect::not_ready},
    {Condition::raft_log_incomplete, "raft_log_incomplete", Effect::not_ready},
    {Condition::not_a_member, "not_a_member", Effect::not_ready,
     "If it was invited or has lost its data, it waits for the leader, so check that the other "
     "nodes run, reach its Raft port and have the same keys (see docs/run/recovery.md). Only a "
     "node that `ipam cluster status` on a member does not list needs `ipam cluster add-node`"},
    {Condition::duplicate_refused, "duplicate_refused", Effect::not_ready},
    {Condition::certificate_refused, "certificate_refused", Effect::not_ready,
     "Replace the file, and reload or restart the node. If the certificates of a majority of the "
     "nodes have expired, renew them without waiting for /health (see docs/run/tls.md)"},
    {Condition::no_leader, "no_leader", Effect::not_ready},
    {Condition::commit_stalled, "commit_stalled", Effect::not_ready,
     "A majority of the nodes must store each write, so check their disks and the network between "
     "them"},
    {Condition::snapshot_in_progress, "snapshot_in_progress", Effect::not_ready,
     "Wait until it has finished, because a restart would start the transfer again"},
    {Condition::state_backlog, "state_backlog", Effect::not_ready,
     "Reduce the rate of writes, or check the disk of this node"},
    {Condition::catching_up, "catching_up", Effect::not_ready},
    {Condition::leader_silent, "leader_silent", Effect::not_ready,
     "If the problem persists, check the leader's /health and the network connection to the "
     "leader"},
    {Condition::peer_unreachable, "peer_unreachable", Effect::lasting_warning},
    {Condition::duplicate_node, "duplicate_node", Effect::warning},
    {Condition::dropped_node_running, "dropped_node_running", Effect::warning,
     "Stop that node, save its data and empty it, because the old nodes could form a second "
     "cluster and allocate the same addresses. If the recovery was a mistake or a drill, follow "
     "'Reverse a mistaken recovery' in docs/run/recovery.md instead"},
    {Condition::setting_ignored, "setting_ignored", Effect::warning},
    {Condition::settings_differ, "settings_differ", Effect::warning,
     "Restart the nodes one at a time with the same values (see docs/reference/configuration.md)"},
    {Condition::clock_differs, "clock_differs", Effect::lasting_warning,
     "Check NTP on all nodes. The cluster's time follows a majority of the clocks, but it goes "
     "back only if all nodes run ipam 1.3 or later"},
    {Condition::state_damaged, "state_damaged", Effect::known_warning},
    {Condition::raft_log_damaged, "raft_log_damaged", Effect::known_warning},
    {Condition::snapshot_not_created, "snapshot_not_created", Effect::warning},
    {Condition::disk_low, "disk_low", Effect::known_warning,
     "Free some space. While space is low, this node avoids being the leader if another node can "
     "lead"},
    {Condition::raft_log_slow, "raft_log_slow", Effect::lasting_warning, slow_disk_advice},
    {Condition::state_slow, "state_slow", Effect::lasting_warning, slow_disk_advice},
    {Condition::certificate_expiring, "certificate_expiring", Effect::warning, renewal_advice},
    {Condition::certificate_invalid, "certificate_invalid", Effect::warning, renewal_advice},
    {Condition::certificate_not_reloaded, "certificate_not_reloaded", Effect::known_warning,
     "Check the files, because a restart would use them as they are. If they are correct and "
     "systemd passes one with LoadCredential=, restart the service"},
    {Condition::sign_in_failing, "sign_in_failing", Effect::warning,
     "Sessions and tokens keep working (see docs/run/troubleshooting.md)"},
    {Condition::directory_incomplete, "directory_incomplete", Effect::warning,
     "Check --ldap-base and what the service account may read. If the people in this node's log "
     "have really left, run `ipam token revoke --user` (see docs/reference/directory-rules.md)"},
});

constexpr bool is_in_order() {
  for (std::size_t i = 0; i < condition_rows.size(); ++i)
    if (static_cast<std::size_t>(condition_rows.at(i).condition) != i) return false;
  return true;
}
static_assert(is_in_order());

}  // namespace

std::span<const ConditionRow> condition_table() { return condition_rows; }

const ConditionRow& row_of(Condition condition) {
  return condition_rows.at(static_cast<std::size_t>(condition));
}

std::string Problem::message() const {
  const std::string_view advice = row_of(condition).advice;
  return advice.empty() ? cause : fmt::format("{}. {}", cause, advice);
}

}  // namespace server
