#include "network.hpp"

#include <algorithm>

namespace simulation {

void Network::send(Time now, raft::Message message, std::shared_ptr<const State> snapshot,
                   base::SharedBytes frame) {
  trace_.message(now, TraceKind::sent, message);
  if (!connected(message.from, message.to) || lost_by_chance(message)) {
    trace_.message(now, TraceKind::lost, message);
    return;
  }
  // A connection delivers at most once, and the driver relies on that for what it forwards.
  const bool once = std::holds_alternative<raft::ForwardProposals>(message.body);
  if (!once && quality.duplicate_permille > 0 && random_.below(1000) < quality.duplicate_permille)
    schedule(now, {message, snapshot, frame});
  schedule(now, {std::move(message), std::move(snapshot), std::move(frame)});
}

bool Network::lost_by_chance(const raft::Message& message) {
  const auto* vote = std::get_if<raft::RequestVoteResponse>(&message.body);
  if (lose_votes && vote != nullptr && vote->granted && !vote->pre_vote) return true;
  return random_.below(1000) < quality.loss_permille;
}

// Returns the time at which the last byte of the frame leaves its sender.
Time Network::transmit(Time now, const InFlight& in_flight) {
  if (quality.bytes_per_second == 0 || !in_flight.frame) return now;
  constexpr Time read_interval = 50 * millisecond;
  const raft::Message& message = in_flight.message;
  Time& busy_until = busy_until_[{message.from, message.to}];
  const Time begin = std::max(now, busy_until);
  busy_until = begin + in_flight.frame->size() * second / quality.bytes_per_second;
  for (Time at = begin + read_interval; at < busy_until; at += read_interval)
    events_.push(at + quality.delay_min, EventKind::bytes_arrive, message.to, message.from.value());
  return busy_until;
}

void Network::schedule(Time now, InFlight in_flight) {
  const raft::NodeId to = in_flight.message.to;
  Time arrival = transmit(now, in_flight) + delay();
  if (quality.keeps_order) {
    Time& last = last_arrival_[{in_flight.message.from, to}];
    arrival = last = std::max(last, arrival);
  }
  std::uint32_t slot;
  if (free_.empty()) {
    slot = static_cast<std::uint32_t>(slots_.size());
    slots_.push_back(std::move(in_flight));
  } else {
    slot = free_.back();
    free_.pop_back();
    slots_[slot] = std::move(in_flight);
  }
  events_.push(arrival, EventKind::deliver, to, slot);
}

InFlight Network::take(std::uint64_t slot) {
  InFlight in_flight = std::move(slots_[slot]);
  free_.push_back(static_cast<std::uint32_t>(slot));
  return in_flight;
}

}  // namespace simulation
