// Decides the CutAudit command, which deletes the oldest part of the audit log. The state machine
// stores only a checkpoint that marks the cut. state.db deletes the older entries in the
// background.
#include <fmt/format.h>

#include "ipam/rules/decision.hpp"

namespace ipam {

Outcome Decision::decide(const CutAudit& command) {
  const AuditCut& cut = command.cut;
  // An outdated cut is ignored, because two leaders may each have proposed one.
  if (cut.id <= counters.audit_cut.id || cut.id.value() >= counters.next_audit)
    return std::monostate();
  counters.audit_cut = cut;
  audit(std::string(audit_cut_action), "cluster",
        fmt::format("Deleted the audit log up to {} of {}, whose hash is {}", to_string(cut.id),
                    to_rfc3339(cut.time), base::to_hex(cut.hash)));
  return std::monostate();
}

}  // namespace ipam
