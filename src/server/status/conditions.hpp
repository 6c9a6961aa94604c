// The table of everything that can be wrong with a node. /health, the cluster status, the log and
// the metric ipam_condition are all derived from the same list of problems. This code does no I/O.
//
// To add a condition, add an enumerator and a row, and report it in diagnosis.cpp. The end-to-end
// test `every_condition_has_an_alert_and_a_guide_entry` then asks for its alert rule and its entry
// in docs/run/troubleshooting.md.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace server {

// The enumerators must be in the same order as the rows of the table of conditions.
enum class Condition : std::uint8_t {
  storage_failed,
  shutting_down,
  logs_diverged,
  raft_log_stalled,
  state_stalled,
  snapshot_not_stored,
  raft_log_incomplete,
  not_a_member,
  duplicate_refused,
  certificate_refused,
  no_leader,
  commit_stalled,
  snapshot_in_progress,
  state_backlog,
  catching_up,
  leader_silent,
  peer_unreachable,
  duplicate_node,
  dropped_node_running,
  setting_ignored,
  settings_differ,
  clock_differs,
  state_damaged,
  raft_log_damaged,
  snapshot_not_created,
  disk_low,
  raft_log_slow,
  state_slow,
  certificate_expiring,
  certificate_invalid,
  certificate_not_reloaded,
  sign_in_failing,
  directory_incomplete,
};

enum class Effect : std::uint8_t {
  not_ready,  // /health returns 503.
  warning,    // /health reports a warning immediately.
  // /health reports a warning only if the condition persists. A restart or a short burst of load
  // therefore causes no warning.
  lasting_warning,
  // A warning that was already logged by the code that detected the condition. ProblemWatch logs
  // only the periodic reminders.
  known_warning,
};

struct ConditionRow {
  Condition condition;
  // The condition's label value in the metric ipam_condition. It must not change, because alert
  // rules depend on it.
  std::string_view name;
  Effect effect;
  // What the operator should do, without a final full stop. This is empty if the advice depends on
  // the details. Problem::cause then includes the advice.
  std::string_view advice = {};
};

std::span<const ConditionRow> condition_table();
const ConditionRow& row_of(Condition condition);

// One occurrence of a condition.
struct Problem {
  Condition condition;
  std::string cause;
  std::string subject = {};  // Distinguishes occurrences of one condition, such as "node 2".

  bool stops_service() const { return row_of(condition).effect == Effect::not_ready; }
  // Returns the cause followed by the condition's advice.
  std::string message() const;
};

}  // namespace server
