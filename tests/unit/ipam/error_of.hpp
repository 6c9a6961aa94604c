// Returns the error of a rejected command, or nothing if the command succeeded.
#pragma once

#include <optional>
#include <variant>

#include "ipam/state_machine.hpp"

inline std::optional<ipam::ErrorCode> error_of(const ipam::Outcome& outcome) {
  const auto* error = std::get_if<ipam::Error>(&outcome);
  return error != nullptr ? std::optional(error->code) : std::nullopt;
}
