// One node's judgment of the cluster and of each member. server/status decides it, and the API, the
// metrics, the CLI and the web UI only display it. This code does no I/O.
//
// The order of the enumerators and of fields() is part of a format between nodes (see
// server/status/node_report.hpp).
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace api {

enum class MemberState : std::uint8_t { unknown, up, catching_up, not_ready, silent, down };

inline constexpr auto member_state_names = std::to_array<std::string_view>(
    {"unknown", "up", "catching_up", "not_ready", "silent", "down"});

constexpr bool is_valid(MemberState state) { return state <= MemberState::down; }
constexpr std::string_view member_state_name(MemberState state) {
  return member_state_names.at(static_cast<std::size_t>(state));
}

// Neither string ends with a full stop.
struct MemberProblem {
  std::string cause = {};
  std::string advice = {};  // It is empty if the cause includes the next step, or none is needed.

  static void fields(auto& it, auto visit) { visit(it.cause, it.advice); }
};

struct MemberView {
  std::uint64_t id = 0;
  std::string address = {};
  std::string role = {};  // leader, follower, learner
  MemberState state = MemberState::unknown;
  std::optional<std::uint64_t> lag = {};  // The number of the leader's log entries that it lacks.
  std::optional<std::uint64_t> last_contact_ms = {};
  std::string version = {};  // It is empty if the member has not reported one.
  std::vector<MemberProblem> problems = {};

  static void fields(auto& it, auto visit) {
    visit(it.id, it.address, it.role, it.state, it.lag, it.last_contact_ms, it.version);
    visit(it.problems);
  }
};

struct ClusterView {
  bool is_from_leader = false;  // Otherwise, it contains only what this node sees itself.
  std::uint64_t age_ms = 0;
  bool accepts_changes = false;
  // How many more voters can fail before changes pause. It is absent if that is not known.
  std::optional<std::uint64_t> failures_tolerated = {};
  std::uint64_t last_log_index = 0;
  std::uint32_t last_backup_seconds = 0;  // A Unix time, or 0 if no member has reported a backup.
  std::vector<MemberView> members = {};

  static void fields(auto& it, auto visit) {
    visit(it.is_from_leader, it.age_ms, it.accepts_changes, it.failures_tolerated);
    visit(it.last_log_index, it.last_backup_seconds, it.members);
  }
};

}  // namespace api
