// The result of a command, as the node that proposed it receives it.
#pragma once

#include <string>
#include <vector>

#include "ipam/state_machine.hpp"

namespace ipam {

// A dry run has only an outcome and warnings.
struct Decided {
  Outcome outcome;
  bool replayed = false;
  Revision revision = {};        // This is the revision of the command's log entry.
  Revision first_revision = {};  // In a replay, this is the revision of the first request.
  std::string last_action = {};  // See last_audit_action().
  std::vector<Warning> warnings = {};
};

// Returns the action of the last audit entry among the changes, or an empty string.
inline std::string last_audit_action(const std::vector<Change>& changes) {
  for (auto it = changes.rbegin(); it != changes.rend(); ++it)
    if (const auto* const audited = std::get_if<AuditAppended>(&*it)) return audited->entry.action;
  return {};
}

}  // namespace ipam
