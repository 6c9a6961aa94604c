#include "raft/node/clock_watch.hpp"

#include <fmt/format.h>

#include <cstdlib>

#include "raft/node/replicated_clock.hpp"

namespace raft {
namespace {

std::string whose(NodeId self, NodeId member) {
  return member == self ? "this machine" : fmt::format("node {}", member.value());
}

}  // namespace

std::string describe_clock(NodeId self, NodeId member, std::int64_t offset_ms) {
  return fmt::format(
      "the clock of {} is {:.1f} s {} the time of the cluster. Leases and timestamps use the "
      "cluster time, which follows the clocks of a majority of the nodes. Synchronize that node's "
      "clock with NTP",
      whose(self, member), static_cast<double>(std::abs(offset_ms)) / 1000,
      offset_ms > 0 ? "ahead of" : "behind");
}

bool is_clock_off(std::int64_t offset_ms) {
  return std::abs(offset_ms) > ReplicatedClock::off_ms_max;
}

std::vector<ClockWatch::News> ClockWatch::look(NodeId self,
                                               const std::map<NodeId, std::int64_t>& offsets_ms) {
  std::vector<News> news;
  for (const auto& [id, offset_ms] : offsets_ms) {
    if (is_clock_off(offset_ms) && off_.insert(id).second)
      news.push_back({true, describe_clock(self, id, offset_ms)});
    // Report a clock as correct again only when its offset is at most half of the limit. Otherwise,
    // an offset close to the limit would cause repeated reports.
    if (std::abs(offset_ms) <= ReplicatedClock::off_ms_max / 2 && off_.erase(id) > 0)
      news.push_back({false, fmt::format("the clock of {} is correct again", whose(self, id))});
  }
  return news;
}

}  // namespace raft
