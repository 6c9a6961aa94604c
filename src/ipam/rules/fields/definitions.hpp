// What imports and undo share with the decisions about custom fields. This code does no I/O.
#pragma once

#include <cstddef>
#include <optional>

#include "ipam/rules/decision.hpp"

namespace ipam {

// Returns an error if one of the field's kinds has another field with its key, or has no room.
Checked check_room_for_field(const Catalog& catalog, const CustomField& field);

// Decides and counts a row that defines a field. A failure is only a warning, because the rows with
// addresses must still arrive. REQUIRES: the row is a CreateCustomField.
void import_definition(Decision& decision, const Import& command, std::size_t row,
                       ImportReport& report);

}  // namespace ipam
