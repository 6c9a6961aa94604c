// Decides between the column of a custom field and the cell `metadata`, if a row has both and they
// disagree (transfer::Row::column_values).
#pragma once

#include <vector>

#include "api/core/steps/steps.hpp"
#include "api/import/import_plan.hpp"

namespace api {

// Gives each row the value that differs from its exported version. If the revision cannot tell,
// the entry stays in `column_values`. The arguments must outlive the coroutine.
Task<> choose_edited_values(Steps& steps, ImportPlan& plan);

// Leaves the remaining entries to the state machine (RowTerms::rivals). `terms` is empty or has one
// element for each row.
void pass_on_rival_values(ImportPlan& plan, std::vector<ipam::RowTerms>& terms);

}  // namespace api
