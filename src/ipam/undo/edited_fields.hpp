// Reverts one edit of an object that later writes may have edited too. Tags and metadata are
// compared entry by entry. This code does no I/O.
#pragma once

#include <string>
#include <vector>

#include "ipam/model/plan_object.hpp"

namespace ipam {

struct Reverted {
  PlanObject object;
  // The fields that the edit changed and that a later write has changed again. If there are any,
  // `object` must not be used.
  std::vector<std::string> changed_again = {};
  // True if the edit extended a lease or made it permanent. That change is not reverted, because
  // the holder relies on it.
  bool keeps_lease = false;
};

// Returns `now` with the values of `earlier` in the fields in which `earlier` and `later` differ.
// REQUIRES: all three are of one kind.
Reverted revert_edit(PlanObject now, PlanObject earlier, PlanObject later);

// Empties the text that both versions of a network, allocation or reservation have in common, which
// keeps a command small. revert_edit() gives the same result afterwards.
void omit_unchanged_text(PlanObject& earlier, PlanObject& later);

}  // namespace ipam
