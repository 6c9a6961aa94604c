// Reverts one edit of an object, and preserves what later writes have changed in the same object.
// Tags and metadata are compared entry by entry. This code does no I/O.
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

// Reverts the edit that changed `earlier` into `later`. The result is `now`, with each field that
// the edit changed restored to its value in `earlier`.
// REQUIRES: all three objects are of the same kind.
Reverted revert_edit(PlanObject now, PlanObject earlier, PlanObject later);

// Clears the text fields that are equal in both versions of a network, allocation or reservation.
// This keeps the Undo command small, and does not change the result of revert_edit().
void omit_unchanged_text(PlanObject& earlier, PlanObject& later);

}  // namespace ipam
