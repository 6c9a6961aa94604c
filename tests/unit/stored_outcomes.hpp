// Replaces the table `outcomes` of state.db in tests that use a state machine without a store.
#pragma once

#include <map>
#include <string>

#include "ipam/model/change.hpp"
#include "ipam/model/outcome_codec.hpp"
#include "ipam/state_machine.hpp"

namespace unit {

class StoredOutcomes {
 public:
  // Stores the outcomes that the applied changes contain. If the command is a retry, it fills in
  // the stored outcome, and throws if that outcome has been removed.
  ipam::Applied complete(ipam::Applied applied) {
    for (const ipam::Change& change : applied.changes) {
      if (const auto* stored = std::get_if<ipam::KeyStored>(&change))
        outcomes_[stored->record.revision] = stored->record.outcome;
      if (const auto* removed = std::get_if<ipam::KeyRemoved>(&change))
        outcomes_.erase(removed->revision);
    }
    if (applied.needs_stored_outcome)
      applied.outcome = ipam::decode_outcome(outcomes_.at(applied.first_revision)).value();
    return applied;
  }

 private:
  std::map<ipam::Revision, std::string> outcomes_;
};

// A state machine whose apply() also returns the outcome of a retry.
struct MachineWithOutcomes : ipam::StateMachine {
  ipam::Applied apply(ipam::Revision revision, ipam::TimeMs timestamp, const ipam::Command& command,
                      ipam::CommandVersion version = ipam::command_version_latest) {
    return outcomes.complete(StateMachine::apply(revision, timestamp, command, version));
  }
  StoredOutcomes outcomes;
};

}  // namespace unit
