// Checks whether this node can serve requests, by repeatedly making a read that the leader must
// confirm. It is not enough that the node knows the leader, because the node may still be catching
// up. StatusReporter owns this object and uses it on the io thread.
#pragma once

#include <asio/io_context.hpp>
#include <asio/steady_timer.hpp>
#include <chrono>
#include <optional>

#include "raft/node/node.hpp"

namespace server {

class Readiness {
 public:
  // `io` and `node` must outlive this object and every callback of the node.
  Readiness(asio::io_context& io, raft::Node& node) : node_(node), pause_(io) {}

  void start() { ask(); }
  void stop();
  // Returns true if a recent read succeeded quickly and the read in flight, if any, is not overdue.
  bool answers() const;
  // Returns true if the last read succeeded, however long it took.
  bool has_succeeded() const { return has_succeeded_; }
  // Returns the time since a leader last confirmed that this node is up to date. Only a quick
  // confirmation counts. Returns nullopt if there has been none since the process started.
  std::optional<std::chrono::seconds> data_age() const;

 private:
  using Clock = std::chrono::steady_clock;
  void ask();
  void on_answer(bool ok);

  raft::Node& node_;
  asio::steady_timer pause_;
  Clock::time_point answered_{};
  // The time at which the read in flight started.
  std::optional<Clock::time_point> waits_since_;
  bool has_succeeded_ = false;
  bool stopped_ = false;
};

}  // namespace server
