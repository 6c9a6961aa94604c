// Classifies the actions of audit entries.
#pragma once

#include <string_view>

namespace api {

// Returns true if a write with this audit action can be undone.
bool is_undoable_action(std::string_view action);
// Returns true if the action reports a crossed threshold or a low pool. Such an entry is a
// consequence of a write and changes no object.
bool is_threshold_action(std::string_view action);

}  // namespace api
