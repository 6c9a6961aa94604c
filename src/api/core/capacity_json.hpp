// Writes the capacity of a network into an open JSON object. This code does no I/O.
#pragma once

#include "api/capacity/capacity.hpp"
#include "api/core/json_writer.hpp"

namespace api {

// Writes the member `capacity`.
void write_capacity(JsonWriter& json, const Capacity& capacity);
// Writes `growth_per_day` and `exhaustion_date`, which are null without a supply or a forecast.
void write_forecast(JsonWriter& json, const Supply* supply, ipam::Day today);
// Writes the members of GET /networks/{id}/usage.
void write_usage(JsonWriter& json, const Capacity& capacity);

}  // namespace api
