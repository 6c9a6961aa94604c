#include "raft/node/member_clocks.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace raft {
namespace {

std::optional<std::int64_t> agreed(const Configuration& members, const ClockBase& says,
                                   const std::function<bool(std::int64_t, std::int64_t)>& agrees) {
  std::optional<std::int64_t> best;
  for (const auto& [candidate, member] : members.members) {
    const auto value = member.learner() ? std::nullopt : says(candidate);
    if (!value || (best && agrees(*best, *value))) continue;
    const auto supports = [&](NodeId id) {
      const auto said = says(id);
      return said && agrees(*said, *value);
    };
    if (has_quorum(members, supports)) best = value;
  }
  return best;
}

}  // namespace

void MemberClocks::hear(NodeId from, const MemberClock& clock, std::int64_t monotonic_ms) {
  const std::int64_t wall_base = clock.wall_ms - monotonic_ms;
  const auto [it, is_new] = heard_.try_emplace(from);
  Heard& heard = it->second;
  // Discard the member's earlier reports if its wall clock was set back. A delayed message cannot
  // explain a drop of more than silent_after_ms.
  const bool is_set_back = wall_base < heard.wall_base - silent_after_ms;
  if (is_new || is_set_back || monotonic_ms >= heard.at_ms + silent_after_ms) {
    heard.wall_base = heard.wall_base_before = wall_base;
    heard.span_end_ms = monotonic_ms + silent_after_ms / 2;
  } else if (monotonic_ms >= heard.span_end_ms) {
    heard.wall_base_before = std::exchange(heard.wall_base, wall_base);
    heard.span_end_ms = monotonic_ms + silent_after_ms / 2;
  }
  heard.wall_base = std::max(heard.wall_base, wall_base);
  heard.time_base = clock.time_ms - monotonic_ms;
  heard.ahead_ms = clock.time_ms - clock.wall_ms;
  heard.is_known = clock.is_known;
  heard.at_ms = monotonic_ms;
}

std::optional<std::int64_t> MemberClocks::wall_base(NodeId id, std::int64_t monotonic_ms) const {
  const auto it = heard_.find(id);
  if (it == heard_.end() || monotonic_ms >= it->second.at_ms + silent_after_ms)
    return std::nullopt;
  return std::max(it->second.wall_base, it->second.wall_base_before);
}

std::optional<std::int64_t> MemberClocks::time_base(NodeId id, std::int64_t monotonic_ms,
                                                    bool known) const {
  const auto it = heard_.find(id);
  if (it == heard_.end() || monotonic_ms >= it->second.at_ms + silent_after_ms ||
      (known && !it->second.is_known))
    return std::nullopt;
  return it->second.time_base;
}

std::optional<std::int64_t> MemberClocks::ahead_ms(NodeId id, std::int64_t monotonic_ms) const {
  if (!time_base(id, monotonic_ms, true)) return std::nullopt;
  return heard_.at(id).ahead_ms;
}

std::optional<std::int64_t> agreed_at_least(const Configuration& members, const ClockBase& says) {
  return agreed(members, says, std::greater_equal<>());
}

std::optional<std::int64_t> agreed_at_most(const Configuration& members, const ClockBase& says) {
  return agreed(members, says, std::less_equal<>());
}

}  // namespace raft
