// Renders an allocation that a request with `reuse` has found. This code does no I/O.
#pragma once

#include "api/core/render.hpp"
#include "ipam/model/change.hpp"

namespace api {

inline void write_reused(JsonWriter& json, const ipam::ReusedAllocation& allocation) {
  json.begin_object();
  write_allocation_fields(json, allocation);
  json.boolean("reused", true);
  json.end_object();
}

}  // namespace api
