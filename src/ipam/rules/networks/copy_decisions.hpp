// Creates networks like an existing one, which is called their model. The command is expanded into
// a CreateNetwork or a CreateReservation for each part of the model, and each of them is checked
// like a client's own. docs/reference/copies.md has the rules. This code does no I/O.
#pragma once

#include <variant>

#include "ipam/rules/decision.hpp"

namespace ipam {

inline bool names_model(const CommandBody& body) {
  const auto* const add = std::get_if<CreateNetwork>(&body);
  const auto* const carve = std::get_if<CarveNetworks>(&body);
  return (add != nullptr && add->like) || (carve != nullptr && carve->like);
}

// REQUIRES: names_model(body).
Outcome decide_copy(Decision& decision, const CommandBody& body);

}  // namespace ipam
