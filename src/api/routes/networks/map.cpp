// GET /networks/{id}/map divides a network into equal parts and reports how each part is used. The
// size of the response therefore does not grow with the network.
#include <algorithm>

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

http::Response render_map(const ipam::StateMachine& state, const Caller& caller,
                          ipam::NetworkId id, const Wanted& wanted) {
  const ipam::Network* const network = caller.network(state, id);
  if (!network) return network_not_found(ipam::to_string(id));
  const ipam::Prefix& whole = network->prefix;
  const ipam::Address first = wanted.first.value_or(whole.base);
  const ipam::Address last = wanted.last.value_or(whole.last());
  if (!whole.contains(first) || !whole.contains(last) || last < first)
    return invalid_parameter("first and last must be addresses of " + ipam::to_string(whole) +
                             ", and first must not be greater than last");
  const ipam::U128 size_less_one = (last.value - first.value) / wanted.cells;
  const bool is_all_of_ipv6 = size_less_one == ~ipam::U128{0};
  const ipam::U128 size = is_all_of_ipv6 ? half_of_ipv6 : size_less_one + 1;
  std::string body;
  JsonWriter json(body);
  json.begin_object();
  json.address("first", first);
  json.address("last", last);
  json.text("addresses_per_cell",
            is_all_of_ipv6 ? std::string(two_to_the_128) : ipam::to_string(size));
  auto parts = state.uses_of_parts(id, first.value, last.value, size);
  if (is_all_of_ipv6) parts = {mean_of_halves(parts)};
  const auto write = [&](std::string_view name, ipam::U128 ipam::PartUse::*use) {
    json.key(name);
    json.begin_array();
    for (const ipam::PartUse& part : parts) json.number(part_of(part.*use, size));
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
  json.end_object();
  return json_response(200, std::move(body));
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
  return Read{call.consistency,
              [id = *id, caller = call.caller, wanted](const ipam::StateMachine& state) {
                return render_map(state, caller, id, wanted);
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
