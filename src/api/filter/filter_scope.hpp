// Describes the list that a filter applies to, which determines the meaning of its names.
#pragma once

#include <optional>

#include "api/filter/filter_keys.hpp"

namespace api {

struct FilterScope {
  unsigned types = listed::mixed;
  std::optional<ipam::Table> table = std::nullopt;  // It determines the values of `status`.
  bool is_past = false;                             // The request has `at`.
  // A search changes nothing, so it takes any unknown name as a metadata key.
  bool is_search = false;
  // The source of the custom fields, if any. It is valid only until the end of the step.
  const ipam::Catalog* catalog = nullptr;
};

}  // namespace api
