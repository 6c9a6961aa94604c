// Specifies `ipam tree` and `ipam map`, and implements the map. The rendering is in drawing.hpp.
#include <fmt/format.h>

#include <algorithm>
#include <bit>

#include "base/try.hpp"
#include "cli/commands.hpp"
#include "cli/commands/tree_command.hpp"
#include "cli/piped/columns.hpp"
#include "cli/support/drawing.hpp"
#include "cli/support/lookup.hpp"
#include "cli/view.hpp"
#include "ipam/model/address.hpp"

namespace cli {

namespace {

std::expected<AddressMap, CommandError> read_map(const ipam::Prefix& network,
                                                 const boost::json::object& answer) {
  AddressMap map{network, text_of(answer, "states")};
  const auto parts = [&answer](std::string_view key) {
    return client::elements_of(client::member(answer, key));
  };
  const auto allocated = parts("allocated"), delegated = parts("delegated"),
             reserved = parts("reserved");
  const auto part = [](const boost::json::value& value) {
    return value.is_number() ? value.to_number<double>() / 1000 : 0;
  };
  const std::size_t count = map.states.empty() ? allocated.size() : map.states.size();
  const bool is_whole = delegated.size() == allocated.size() && reserved.size() == allocated.size();
  if (!std::has_single_bit(count) || !is_whole)
    return std::unexpected(
        failed("cannot draw the map that the server sent; check that the CLI and the "
               "server have the same version"));
  for (std::size_t i = 0; i < allocated.size(); ++i)
    map.cells.push_back({part(allocated[i]), part(delegated[i]), part(reserved[i])});
  const auto observed = parts("observed");
  for (std::size_t i = 0; i < std::min(count, observed.size()); ++i) {
    if (map.states.empty()) map.cells[i].observed = part(observed[i]);
    else if (part(observed[i]) > 0) map.states[i] = '?';
  }
  return map;
}

// Converts the map to output rows, one for each cell of the map.
boost::json::array map_rows(const AddressMap& map) {
  const std::size_t count = std::max(map.cells.size(), map.states.size());
  const ipam::U128 size = (map.network.last().value - map.network.base.value) / count + 1;
  boost::json::array rows;
  for (std::size_t i = 0; i < count; ++i) {
    const ipam::Address first{map.network.base.family, map.network.base.value + size * i};
    boost::json::object row{{"first", ipam::to_string(first)}};
    if (map.states.empty()) {
      row["allocated"] = map.cells[i].allocated;
      row["delegated"] = map.cells[i].delegated;
      row["reserved"] = map.cells[i].kept_back;
      row["observed"] = map.cells[i].observed;
    } else {
      row["state"] = std::string(1, map.states[i]);
    }
    rows.emplace_back(std::move(row));
  }
  return rows;
}

CommandResult map(Context& context) {
  TRY(auto id, find_network(context, context.arguments.positional(0)));
  TRY(auto found, context.client.get("/networks/" + id));
  TRY(const auto record, context.client.object(found));
  const auto network = ipam::parse_prefix(text_of(record, "cidr"));
  if (!network) return std::unexpected(failed(network.error()));
  const std::string path = "/networks/" + id + "/map";
  const auto csv = [&]() -> std::expected<std::string, CommandError> {
    TRY(const auto cells, get_object(context, path));
    TRY(const auto drawn, read_map(*network, cells));
    const auto columns = piped::map_columns(!drawn.states.empty(), cells.contains("observed"));
    return render_csv(columns, map_rows(drawn));
  };
  const auto drawing = [&]() -> std::expected<std::string, CommandError> {
    const Canvas canvas = context.io.canvas();
    TRY(const auto cells,
        get_object(context, path, {{"cells", std::to_string(map_cells(*network, canvas))}}));
    TRY(const auto drawn, read_map(*network, cells));
    return draw_map(drawn, canvas);
  };
  return print(context,
               {.json = [&] { return context.client.get(path); }, .csv = csv, .piped = drawing});
}

}  // namespace

std::vector<Command> plan_commands() {
  return {
      {{"tree",
        "Show the network hierarchy and its usage. Free blocks are shown between the "
        "networks.",
        {{.name = "NETWORK",
          .help = "show only this network and its subnets, or the networks inside any CIDR",
          .is_optional = true}},
        {{"vrf", 0, "VRF", "show only this VRF, given by id or name"},
         {"depth", 0, "N", "number of levels to show; 1 shows only top-level networks"}},
        {"ipam tree", "ipam tree 10.0.0.0/8 --depth 2"}},
       check_tree,
       print_tree},
      {{"map",
        "Draw a map of how a network's addresses are used.",
        {{"NETWORK", "the network, given as a CIDR or as an id such as net-1"}},
        {},
        {"ipam map 192.168.1.0/24"}},
       nullptr,
       map},
  };
}

}  // namespace cli
