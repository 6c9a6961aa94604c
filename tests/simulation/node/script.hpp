// A list of steps in virtual time. Each step waits for a condition or causes an event. The owner
// calls advance() every few milliseconds.
#pragma once

#include <deque>
#include <functional>
#include <utility>

#include "tests/simulation/world.hpp"

namespace simulation {

class Script {
 public:
  // `world` must outlive the script.
  explicit Script(const World& world) : world_(world) {}

  // These three functions append a step.
  void until(std::function<bool()> is_done) { steps_.push_back(std::move(is_done)); }
  void then(std::function<void()> action) {
    until([action = std::move(action)] {
      action();
      return true;
    });
  }
  void wait(Time duration) {
    until([this, duration] { return step_age() >= duration; });
  }

  // Runs steps until one has to wait, or until `can_continue` returns false.
  void advance(const std::function<bool()>& can_continue) {
    while (!steps_.empty() && can_continue() && steps_.front()()) {
      steps_.pop_front();
      step_began_ = world_.now;
    }
  }
  // The time since the previous step ended.
  Time step_age() const { return world_.now - step_began_; }
  bool empty() const { return steps_.empty(); }
  void clear() { steps_.clear(); }

 private:
  const World& world_;
  std::deque<std::function<bool()>> steps_;
  Time step_began_ = 0;
};

}  // namespace simulation
