#include "ipam/gap.hpp"

#include <fmt/format.h>

#include <utility>

#include "base/assert.hpp"
#include "ipam/state_machine.hpp"

namespace ipam {
namespace {

// An audit entry depends only on the counters, so an empty state machine can make it.
void record_in_gap(Gap& gap, Revision revision, std::string_view action, std::string details) {
  StateMachine machine;
  machine.load_counters(gap.counters);
  const RecordEvent event{std::string(action), "database", std::move(details)};
  Applied applied = machine.apply(revision, gap.counters.now, {"system", event});
  ASSERT(applied.changes.size() == 1);
  gap.changes.push_back(std::move(applied.changes.front()));
  gap.counters = machine.counters();
}

}  // namespace

Gap make_gap(const Counters& counters, Revision last, std::uint64_t size, std::string_view cause) {
  ASSERT(size >= 1 && size <= gap_max);
  Gap gap{counters, last + size + 1, {}};
  record_in_gap(gap, last + 1, gap_begin_action,
                fmt::format("Any writes after revision {} are lost because {}", last.value(),
                            cause));
  Counters& next = gap.counters;
  for (std::uint64_t* counter : {&next.next_vrf, &next.next_network, &next.next_allocation,
                                 &next.next_reservation, &next.next_token, &next.next_vlan,
                                 &next.next_label})
    *counter += size;
  record_in_gap(gap, gap.revision, gap_end_action,
                fmt::format("Skipped {} revisions and {} ids of each kind", size, size));
  return gap;
}

}  // namespace ipam
