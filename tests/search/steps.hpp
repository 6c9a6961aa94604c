// The steps that a search can take, and the bounds on how often it takes them (README.md).
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace search {

inline constexpr std::uint8_t node_count = 3;

enum class Action : std::uint8_t {
  timeout,     // A leader steps down, and any other node campaigns.
  disconnect,  // The node notices that the connection from its leader has closed.
  heartbeat,
  write,
  forward,  // The node appends a write for whose commit the peer waits.
  read,
  restart,   // The node loses its memory, its pending writes and the messages on their way to it.
  wipe,      // It also loses its disk, and starts as an initial member again.
  transfer,  // The node transfers leadership to the peer.
  remove,    // The node removes the peer, which may be itself.
  lose,      // The oldest message from the peer is lost.
  delay,     // The link from the peer stalls or resumes. A node's link to itself is its disk.
  // The remaining actions have no budget.
  deliver,  // The oldest message from the peer arrives.
  persist,  // The oldest pending write becomes durable.
};
inline constexpr std::array<std::string_view, 14> action_names = {
    "timeout", "disconnect", "heartbeat", "write", "forward", "read",    "restart",
    "wipe",    "transfer",   "remove",    "lose",  "delay",   "deliver", "persist"};
inline constexpr auto budget_count = static_cast<std::size_t>(Action::deliver);

// Nodes are counted from 0 here, and their ids are counted from 1.
struct Step {
  Action action{};
  std::uint8_t node = 0;
  std::uint8_t peer = 0;  // This equals `node` if the action has no peer.
};

struct Budgets {
  std::array<std::uint8_t, budget_count> counts{};

  std::uint8_t& operator[](Action action) { return counts[static_cast<std::size_t>(action)]; }
  std::uint8_t operator[](Action action) const { return counts[static_cast<std::size_t>(action)]; }
};

struct Bounds {
  Budgets budgets;
  bool bootstraps = false;      // The disks are empty at the start. Otherwise, node 1 leads.
  bool has_slow_disks = false;  // Each disk write is a step. Otherwise, it finishes at once.
  bool skips_terms = false;     // See Machine.
  std::size_t states_max = 40'000'000;  // A larger search would need several GiB.

  // Without a budget for delays, every order of the steps is tried.
  bool limits_delays() const { return budgets[Action::delay] > 0; }
};

}  // namespace search
