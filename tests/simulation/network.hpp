// The network of the simulation: every message is lost, doubled or delayed by chance, and links can
// be cut in one direction.
#pragma once

#include <array>
#include <map>
#include <memory>
#include <vector>

#include "base/random.hpp"
#include "events.hpp"
#include "state_machine.hpp"

namespace simulation {

inline constexpr std::size_t nodes_max = 24;  // ids 1 to 24 in one simulation

// This is the slowest link that the transport supports (raft/transport/limits.hpp).
inline constexpr std::uint64_t thin_link_bytes_per_second = 100'000;

struct LinkQuality {
  unsigned loss_permille = 0;
  unsigned duplicate_permille = 0;
  Time delay_min = 500;
  Time delay_max = 5 * millisecond;
  // Frames queue up in each direction of each link and leave at this rate. 0 means no limit.
  std::uint64_t bytes_per_second = 0;
  // No message overtakes an earlier one on its link, as on a TCP connection that never breaks.
  bool keeps_order = false;
};

struct InFlight {
  raft::Message message;
  std::shared_ptr<const State> snapshot;  // the bytes that go with an InstallSnapshot
  base::SharedBytes frame;                // the message as it is on the wire, for whole nodes
  bool is_lost = false;
};

class Network {
 public:
  Network(EventQueue& events, base::Random& random, Trace& trace)
      : events_(events), random_(random), trace_(trace) {}

  LinkQuality quality;
  bool lose_votes = false;  // pre-votes arrive, and no granted vote does

  void send(Time now, raft::Message message, std::shared_ptr<const State> snapshot = nullptr,
            base::SharedBytes frame = nullptr);
  // Empties the slot. The caller checks connected() again: the link may have been cut meanwhile.
  InFlight take(std::uint64_t slot);
  Time delay() { return random_.between(quality.delay_min, quality.delay_max); }

  bool connected(raft::NodeId from, raft::NodeId to) const {
    return (cut_[from.value()] >> to.value() & 1) == 0;
  }
  void cut(raft::NodeId from, raft::NodeId to) { cut_[from.value()] |= 1ull << to.value(); }
  void cut_both(raft::NodeId a, raft::NodeId b) {
    cut(a, b);
    cut(b, a);
  }
  void heal() { cut_.fill(0); }
  void lose_in_flight(raft::NodeId to) {
    for (InFlight& one : slots_) one.is_lost = one.is_lost || one.message.to == to;
  }

 private:
  bool lost_by_chance(const raft::Message& message);
  void schedule(Time now, InFlight in_flight);
  Time transmit(Time now, const InFlight& in_flight);

  EventQueue& events_;
  base::Random& random_;
  Trace& trace_;
  std::array<std::uint64_t, nodes_max + 1> cut_{};
  std::map<std::pair<raft::NodeId, raft::NodeId>, Time> busy_until_;
  std::map<std::pair<raft::NodeId, raft::NodeId>, Time> last_arrival_;
  std::vector<InFlight> slots_;
  std::vector<std::uint32_t> free_;
};

}  // namespace simulation
