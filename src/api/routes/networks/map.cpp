// GET /networks/{id}/map divides a network into equal parts and reports how each part is used. The
// size of the response therefore does not grow with the network.
#include <algorithm>

#include "api/capacity/capacity.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "ipam/index/occupancy.hpp"

namespace api {
namespace {

constexpr std::uint64_t map_cells_max = 4096;
constexpr std::uint64_t map_cells_default = 1024;

// Returns count / size in thousandths. Any nonzero count gives at least 1.
std::uint64_t part_of(ipam::U128 count, ipam::U128 size) {
  if (count == 0) return 0;
  constexpr int bits = 20;  // The shift keeps the multiplication by 1000 from overflowing.
  const int shift = size >> (127 - bits) != 0 ? bits : 0;
  const auto part = static_cast<std::uint64_t>((count >> shift) * 1000 / (size >> shift));
  return std::clamp<std::uint64_t>(part, 1, 1000);
}

// The number of all IPv6 addresses, which is one more than the largest U128.
constexpr std::string_view two_to_the_128 = "340282366920938463463374607431768211456";
constexpr ipam::U128 half_of_ipv6 = ipam::U128{1} << 127;

// Combines the two halves of ::/0 into one cell. The counts are averaged, because their sum may not
// fit into a U128.
ipam::PartUse mean_of_halves(const std::vector<ipam::PartUse>& halves) {
  ipam::PartUse mean;
  for (const auto use : {&ipam::PartUse::allocated, &ipam::PartUse::delegated,
                         &ipam::PartUse::kept_back, &ipam::PartUse::observed})
    for (const ipam::PartUse& half : halves) mean.*use += (half.*use + 1) / 2;
  return mean;
}

struct Wanted {
  std::optional<ipam::Address> first, last;
  std::uint64_t cells = map_cells_default;
};

// The range of a map and its cells. A single cell for all of IPv6 is counted in two halves.
struct MapGrid {
  ipam::Address first, last;
  ipam::U128 size = 0;
  bool is_all_of_ipv6 = false;

  std::size_t cell_of(ipam::U128 value) const {
    return static_cast<std::size_t>((value - first.value) / size);
  }
};

// The networks without children that overlap one cell.
struct CellLeaves {
  ipam::U128 covered = 0;
  std::uint64_t running_out = 0;
};

void add_leaf(const MapGrid& grid, const ipam::Prefix& leaf, bool is_running_out,
              std::vector<CellLeaves>& cells) {
  const ipam::U128 first = std::max(leaf.base, grid.first).value;
  const ipam::U128 last = std::min(leaf.last(), grid.last).value;
  for (std::size_t i = grid.cell_of(first); i <= grid.cell_of(last); ++i) {
    const ipam::U128 begin = grid.first.value + i * grid.size;
    const ipam::U128 end = begin + std::min(last - begin, grid.size - 1);
    cells[i].covered += end - std::max(first, begin) + 1;
    if (is_running_out) ++cells[i].running_out;
  }
}

// REQUIRES: the grid lies in a network of the VRF.
Task<std::vector<CellLeaves>> find_leaves(Steps& steps, ipam::VrfId vrf, MapGrid grid) {
  const PinnedPlan plan(steps);
  std::vector<CellLeaves> cells(grid.cell_of(grid.last.value) + 1);
  // Networks are visited by address, so one has no children if the next one lies outside it.
  const ipam::Network* const innermost = plan.network_of(grid.first, vrf);
  ipam::NetworkId previous;
  ipam::Prefix from = innermost->prefix;
  if (plan.context(*innermost).children_count > 0)
    from = {grid.first, ipam::bits_of(grid.first.family)};
  const auto add_previous = [&] {
    add_leaf(grid, from, capacity_of(plan.current(), previous).is_running_out(), cells);
  };
  while (true) {
    std::size_t visits = 0;
    const auto visit = [&](const ipam::Network& network) {
      if (previous && !from.contains(network.prefix)) add_previous();
      from = network.prefix;
      previous = from.base <= grid.last ? network.id : ipam::NetworkId();
      return previous && ++visits < list_visits_max;
    };
    plan.visit_networks_from(vrf, ipam::Prefix(from), visit);
    if (visits < list_visits_max) break;
    co_await steps.yield();
  }
  if (previous) add_previous();
  co_return cells;
}

void write_leaves(JsonWriter& json, const MapGrid& grid, std::vector<CellLeaves> cells) {
  if (grid.is_all_of_ipv6) {
    cells[0] = {(cells[0].covered + 1) / 2 + (cells[1].covered + 1) / 2,
                cells[0].running_out + cells[1].running_out};
    cells.pop_back();
  }
  json.key("covered");
  json.begin_array();
  for (const CellLeaves& cell : cells) json.number(part_of(cell.covered, grid.size));
  json.end_array();
  json.key("running_out");
  json.begin_array();
  for (const CellLeaves& cell : cells) json.number(cell.running_out);
  json.end_array();
}

void write_own_cells(JsonWriter& json, const ipam::StateMachine& state, ipam::NetworkId id,
                     const MapGrid& grid) {
  const auto& [first, last, size, is_all_of_ipv6] = grid;
  json.address("first", first);
  json.address("last", last);
  json.text("addresses_per_cell",
            is_all_of_ipv6 ? std::string(two_to_the_128) : ipam::to_string(size));
  auto parts = state.uses_of_parts(id, first.value, last.value, size);
  if (is_all_of_ipv6) parts = {mean_of_halves(parts)};
  const auto write = [&](std::string_view name, ipam::U128 ipam::PartUse::*use) {
    json.key(name);
    json.begin_array();
    for (const ipam::PartUse& part : parts) json.number(part_of(part.*use, grid.size));
    json.end_array();
  };
  if (size == 1) {
    json.text("states", state.states_of_addresses(id, first.value, last.value));
  } else {
    write("allocated", &ipam::PartUse::allocated);
    write("delegated", &ipam::PartUse::delegated);
    write("reserved", &ipam::PartUse::kept_back);
  }
  if (std::ranges::any_of(parts, [](const ipam::PartUse& part) { return part.observed > 0; }))
    write("observed", &ipam::PartUse::observed);
}

Task<http::Response> read_network_map(Steps& steps, const Caller& caller, ipam::NetworkId id,
                                      const Wanted& wanted) {
  const ipam::Network* const network = caller.network(steps.state(), id);
  if (!network) co_return network_not_found(ipam::to_string(id));
  const ipam::Prefix whole = network->prefix;
  MapGrid grid{wanted.first.value_or(whole.base), wanted.last.value_or(whole.last())};
  if (!whole.contains(grid.first) || !whole.contains(grid.last) || grid.last < grid.first)
    co_return invalid_parameter("first and last must be addresses of " + ipam::to_string(whole) +
                                ", and first must not be greater than last");
  const ipam::U128 size_less_one = (grid.last.value - grid.first.value) / wanted.cells;
  grid.is_all_of_ipv6 = size_less_one == ~ipam::U128{0};
  grid.size = grid.is_all_of_ipv6 ? half_of_ipv6 : size_less_one + 1;
  http::Response response = list_head(steps.view().applied);
  JsonWriter json(response.body);
  json.begin_object();
  write_own_cells(json, steps.state(), id, grid);
  if (steps.state().context(*network).children_count > 0) {
    std::vector<CellLeaves> cells = co_await find_leaves(steps, network->vrf, grid);
    write_leaves(json, grid, std::move(cells));
  }
  json.end_object();
  co_return response;
}

Body get_network_map(const Call& call) {
  const auto id = ipam::parse_network_id(call.id);
  if (!id) return Answer{network_not_found(call.id)};
  Wanted wanted;
  for (const auto& [name, address] : {std::pair("first", &wanted.first),
                                      std::pair("last", &wanted.last)}) {
    const std::string* const text = call.query.find(name);
    if (!text) continue;
    *address = ipam::parse_address(*text);
    if (!*address)
      return Answer{invalid_parameter(std::string(name) + " must be an address, not " +
                                      quoted(*text))};
  }
  const auto cells = call.query.whole_number("cells", map_cells_max, map_cells_default);
  if (!cells) return Answer{cells.error()};
  wanted.cells = *cells;
  return Run{call.consistency, [id = *id, caller = call.caller, wanted](Steps& steps) {
               return read_network_map(steps, caller, id, wanted);
             }};
}

}  // namespace

Routes network_map_routes() {
  using enum Problem;
  return {
      {.method = http::Method::get,
       .pattern = "/networks/{id}/map",
       .handler = get_network_map,
       .access = for_viewers,
       .traits = Trait::reads_data,
       .parameters = {"first", "last", "cells"},
       .group = "networks",
       .summary = "Get a usage map of a network, divided into equal cells",
       .returns = "NetworkMap",
       .problems = {network_not_found, invalid_parameter}},
  };
}

}  // namespace api
