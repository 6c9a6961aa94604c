// Reports once when a member's clock becomes wrong, and once when it is correct again. Node owns
// this object. This code does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "raft/core/types.hpp"

namespace raft {

// Returns a sentence such as "the clock of node 2 is 7200.0 s ahead of …".
std::string describe_clock(NodeId self, NodeId member, std::int64_t offset_ms);
// Returns true if the offset is large enough to report (ReplicatedClock::off_ms_max).
bool is_clock_off(std::int64_t offset_ms);

class ClockWatch {
 public:
  struct News {
    bool is_off = false;  // False if the clock has become correct again.
    std::string text;
  };

  // Returns a report for each clock that has become wrong, or correct again, since the last call.
  // `offsets_ms` has each member's offset from replicated time, if that offset is known.
  std::vector<News> look(NodeId self, const std::map<NodeId, std::int64_t>& offsets_ms);

 private:
  std::set<NodeId> off_;
};

}  // namespace raft
