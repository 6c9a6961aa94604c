// Finds out whether this node can serve requests, by repeating a read that the leader must confirm.
// Knowing the leader is not enough, because a node that is catching up knows it long before it can
// respond. It is owned by StatusReporter and runs on the io thread.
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
  // Returns true if a recent read succeeded promptly and no later read has waited for long.
  bool answers() const;
  // Returns true if the last read succeeded, however long it took.
  bool has_succeeded() const { return has_succeeded_; }
  // The time since a leader last confirmed promptly that this node is up to date. It is empty if
  // that has not happened since the start.
  std::optional<std::chrono::seconds> data_age() const;

 private:
  using Clock = std::chrono::steady_clock;
  void ask();
  void on_answer(bool ok);

  raft::Node& node_;
  asio::steady_timer pause_;
  Clock::time_point answered_{};
  std::optional<Clock::time_point> waits_since_;  // the start of the read that is in flight
  bool has_succeeded_ = false;
  bool stopped_ = false;
};

}  // namespace server
