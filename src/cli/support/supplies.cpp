#include "cli/support/supplies.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>

#include "cli/common/table.hpp"
#include "ipam/model/address.hpp"

namespace cli {
namespace {

double approximate_count(const std::string& count) { return std::strtod(count.c_str(), nullptr); }

const boost::json::value& capacity_in(const boost::json::object& network) {
  if (const boost::json::value* const own = network.if_contains("capacity")) return *own;
  return client::member(client::member(network, "stats"), "capacity");
}

std::vector<ShownSupply> supplies_in(const boost::json::object& network, std::string_view list) {
  const auto prefix = ipam::parse_prefix(text_of(network, "cidr"));
  const bool has_64s = prefix && prefix->base.family == ipam::Family::ipv6 && prefix->length < 64;
  std::vector<ShownSupply> supplies;
  for (const auto& one : client::elements_of(client::member(capacity_in(network), list))) {
    if (!one.is_object()) continue;
    const auto text = [&one](const char* key) { return text_of(one.get_object(), key); };
    supplies.push_back({text("kind"), text("state"), text("used"), text("size"),
                        text("exhaustion_date"), text("reserved"),
                        text("wholly_reserved") == "true", has_64s && text("kind") == "subnets"});
  }
  return supplies;
}

std::string usage_cell(const boost::json::object& network) {
  const auto supply = main_supply(network);
  return supply ? supply->figure() : "";
}

std::string narrow_usage_cell(const boost::json::object& network) {
  const auto supply = main_supply(network);
  return supply ? supply->narrow_figure() : "";
}

std::string usage_sort_text(const boost::json::object& network) {
  const auto supply = main_supply(network);
  if (!supply || supply->used.empty()) return "";
  return fmt::format("{:E}", supply->share_of(supply->used) + (supply->is_running_out() ? 1 : 0));
}

}  // namespace

double ShownSupply::share_of(const std::string& count) const {
  const double vacant = is_wholly_reserved ? approximate_count(reserved) : 0;
  const double share = approximate_count(count) / (approximate_count(size) + vacant);
  return share > 0 ? std::min(share, 1.0) : 0;
}

std::string ShownSupply::counts(std::string_view note) const {
  if (used.empty()) return "no recent data";
  if (size == "0") return fmt::format("all {} reserved", figure_count(reserved));
  const auto text = [this](const std::string& count) {
    const double subnets = std::ceil(std::ldexp(approximate_count(count), -64));
    return figure_count(is_in_64s ? fmt::format("{:.0f}", subnets) : count);
  };
  return fmt::format("{}{} of {}{}{}{}", text(used), state == "unknown" ? "+" : "", text(size),
                     is_in_64s ? " /64s" : "", note,
                     reserved.empty() ? "" : fmt::format(", {} reserved", text(reserved)));
}

std::string ShownSupply::figure() const {
  if (used.empty()) return "no DHCP data";
  const std::string unit = kind == "dhcp" ? " DHCP" : "";
  return counts(is_running_out() ? fmt::format("{} ({})", unit, state) : unit);
}

std::string ShownSupply::narrow_figure() const {
  ShownSupply narrow = *this;
  if (used != size) narrow.reserved.clear();
  return narrow.figure();
}

std::vector<ShownSupply> shown_supplies(const boost::json::object& network) {
  return supplies_in(network, "shown");
}

std::optional<ShownSupply> main_supply(const boost::json::object& network) {
  const std::vector<ShownSupply> supplies = shown_supplies(network);
  return supplies.empty() ? std::nullopt : std::optional(supplies.front());
}

std::optional<ShownSupply> measured_main_supply(const boost::json::object& network) {
  const auto shown = main_supply(network);
  for (const ShownSupply& supply : supplies_in(network, "supplies"))
    if (shown && supply.kind == shown->kind) return supply;
  return std::nullopt;
}

Column usage_column() {
  return {.title = "Usage", .text = usage_cell, .hidden_if_empty = true,
          .sort_text = usage_sort_text, .narrow_text = narrow_usage_cell};
}

std::string figure_count(const std::string& count) {
  constexpr double abbreviated_min = 100'000;
  double rest = approximate_count(count);
  if (rest < abbreviated_min || short_count(count) != count) return short_count(count);
  std::size_t unit = 0;
  for (; rest >= 1000; ++unit) rest /= 1000;
  const char letter = std::string_view(" kMGTP").at(unit);
  return rest < 100 ? fmt::format("{:.1f} {}", rest, letter)
                    : fmt::format("{:.0f} {}", std::floor(rest), letter);
}

std::string short_count(const std::string& count) {
  constexpr int exponent_min = 50;
  // The margin makes up for the few addresses that hosts cannot use.
  const int exponent = std::ilogb(std::max(1.0, approximate_count(count) * 1.001));
  return exponent < exponent_min ? count : fmt::format("2^{}", exponent);
}

}  // namespace cli
