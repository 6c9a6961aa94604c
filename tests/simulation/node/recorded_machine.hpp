// A copyable wrapper for the state machine, which Oracle uses. The real state machine cannot be
// copied, so a copy is made by replaying all commands.
#pragma once

#include <utility>
#include <vector>

#include "ipam/state_machine.hpp"

namespace simulation {

class RecordedMachine {
 public:
  RecordedMachine() = default;
  RecordedMachine(const RecordedMachine& other) {
    for (const Step& step : other.steps_)
      (void)apply(step.revision, step.timestamp_ms, step.command, step.version);
  }
  RecordedMachine& operator=(const RecordedMachine& other) = delete;

  ipam::Applied apply(ipam::Revision revision, ipam::TimeMs timestamp_ms,
                      const ipam::Command& command, ipam::CommandVersion version) {
    steps_.push_back({revision, timestamp_ms, command, version});
    return machine_.apply(revision, timestamp_ms, command, version);
  }
  const ipam::StateMachine* operator->() const { return &machine_; }
  const ipam::StateMachine& operator*() const { return machine_; }

 private:
  struct Step {
    ipam::Revision revision;
    ipam::TimeMs timestamp_ms = 0;
    ipam::Command command;
    ipam::CommandVersion version = 0;
  };

  ipam::StateMachine machine_;
  std::vector<Step> steps_;
};

}  // namespace simulation
