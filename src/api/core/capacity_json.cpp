#include "api/core/capacity_json.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

namespace api {
namespace {

void write_capacity_date(JsonWriter& json, std::string_view name, std::int64_t day) {
  const std::string time = ipam::to_rfc3339(std::min(day * 86'400'000, ipam::time_ms_max));
  json.text(name, std::string_view(time).substr(0, time.find('T')));
}

void write_supply_list(JsonWriter& json, const std::vector<Supply>& supplies, ipam::Day today) {
  json.begin_array();
  for (const Supply& supply : supplies) {
    json.begin_object();
    json.text("kind", supply_name(supply.kind));
    json.count("size", supply.use.size);
    if (supply.is_known)
      json.count("used", supply.use.used);
    else
      json.null("used");
    if (supply.use.vacated > 0) json.count("vacated", supply.use.vacated);
    if (supply.reserved > 0) json.count("reserved", supply.reserved);
    if (supply.is_wholly_reserved) json.boolean("wholly_reserved", true);
    json.text("state", capacity_name(supply.state));
    write_forecast(json, &supply, today);
    json.end_object();
  }
  json.end_array();
}

}  // namespace

void write_capacity(JsonWriter& json, const Capacity& capacity) {
  json.key("capacity");
  json.begin_object();
  json.text("state", capacity_name(capacity.state()));
  json.key("supplies");
  write_supply_list(json, capacity.supplies, capacity.today);
  json.key("shown");
  write_supply_list(json, capacity.shown(), capacity.today);
  json.end_object();
}

void write_forecast(JsonWriter& json, const Supply* supply, ipam::Day today) {
  if (supply == nullptr || !supply->forecast) {
    json.null("growth_per_day");
    json.null("exhaustion_date");
    return;
  }
  json.key("growth_per_day");
  json.raw(fmt::format("{:.2f}", supply->forecast->growth_per_day));
  write_capacity_date(json, "exhaustion_date", today + std::llround(supply->forecast->days_left));
}

void write_usage(JsonWriter& json, const Capacity& capacity) {
  const auto found = std::ranges::find_if(
      capacity.supplies, [](const Supply& one) { return one.kind != SupplyKind::pools; });
  const Supply* const supply = found != capacity.supplies.end() ? &*found : nullptr;
  std::vector<ipam::U128> weeks;
  if (supply != nullptr) {
    json.text("supply", supply_name(supply->kind));
    weeks = supply->weeks();
  } else {
    json.null("supply");
  }
  json.count("size", supply != nullptr ? supply->use.size : 0);
  json.key("weeks");
  json.begin_array();
  std::int64_t day = capacity.today - 7 * std::ssize(weeks);
  for (const ipam::U128 used : weeks) {
    day += 7;
    json.begin_object();
    write_capacity_date(json, "date", day);
    json.count("used", used);
    json.end_object();
  }
  json.end_array();
  write_forecast(json, supply, capacity.today);
}

}  // namespace api
