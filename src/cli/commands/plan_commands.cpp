// Implements `ipam tree` and `ipam map`. The rendering is defined in drawing.hpp.
#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <set>
#include <tuple>

#include "cli/commands.hpp"
#include "cli/support/drawing.hpp"
#include "ipam/model/address.hpp"

namespace cli {

namespace {

constexpr std::uint64_t depth_max = 129;        // of prefixes within one another
constexpr std::size_t free_blocks_shown = 16;   // of a network, the largest ones
constexpr std::size_t free_blocks_asked = 1000;

Canvas canvas_of(const Io& io) { return {io.width, io.has_colors}; }

double number_of(const boost::json::object& object, std::string_view key) {
  const std::string text = text_of(object, key);  // beyond 2^53 it is one
  return text.empty() ? 0 : std::strtod(text.c_str(), nullptr);
}

struct PlanNetwork {
  std::string vrf;
  ipam::Prefix prefix;
  std::uint64_t depth = 1;  // in how many of the others it lies, and itself
  boost::json::object record;

  bool contains(const PlanNetwork& other) const {
    return vrf == other.vrf && prefix.contains(other.prefix);
  }
};

// Each before those that lie in it.
base::Result<std::vector<PlanNetwork>, CommandError> read_plan(boost::json::array networks,
                                                               std::uint64_t depth) {
  std::vector<PlanNetwork> plan;
  for (boost::json::value& network : networks) {
    boost::json::object& record = network.as_object();
    const auto prefix = ipam::parse_prefix(text_of(record, "cidr"));
    if (!prefix) return base::fail(failed(prefix.error()));
    plan.push_back({text_of(record, "vrf"), *prefix, 1, std::move(record)});
  }
  std::sort(plan.begin(), plan.end(), [](const PlanNetwork& a, const PlanNetwork& b) {
    return std::tie(a.vrf, a.prefix) < std::tie(b.vrf, b.prefix);
  });
  std::vector<const PlanNetwork*> around;
  for (PlanNetwork& network : plan) {
    while (!around.empty() && !around.back()->contains(network)) around.pop_back();
    around.push_back(&network);
    network.depth = around.size();
  }
  std::erase_if(plan, [depth](const PlanNetwork& network) { return network.depth > depth; });
  return plan;
}

// Makes the rows of the tree: the networks, and between those within another what is free there.
class TreeReader {
 public:
  TreeReader(Client& client, const std::vector<PlanNetwork>& plan) : client_(client), plan_(plan) {}

  base::Result<std::vector<TreeRow>, CommandError> read() {
    std::set<std::string> vrfs;
    for (const PlanNetwork& network : plan_) vrfs.insert(network.vrf);
    const bool has_headings = vrfs.size() > 1;
    while (at_ < plan_.size()) {
      if (has_headings && (at_ == 0 || plan_[at_ - 1].vrf != plan_[at_].vrf))
        rows_.push_back({0, "VRF " + printable(plan_[at_].vrf)});
      if (auto added = add_network(has_headings ? 1 : 0); !added) return base::fail(added.error());
    }
    return std::move(rows_);
  }

 private:
  CommandResult add_network(std::size_t depth) {
    const PlanNetwork& network = plan_[at_++];
    add_row(depth, network);
    if (!has_next_in(network)) return base::Ok{};
    auto free = free_blocks(network);
    if (!free) return base::fail(free.error());
    auto block = free->shown.begin();
    const auto add_free = [&](auto is_before) {
      for (; block != free->shown.end() && is_before(*block); ++block)
        rows_.push_back({depth + 1, ipam::to_string(*block), std::nullopt, "free"});
    };
    while (has_next_in(network)) {
      add_free([this](const ipam::Prefix& it) { return it < plan_[at_].prefix; });
      if (auto added = add_network(depth + 1); !added) return added;
    }
    add_free([](const ipam::Prefix&) { return true; });
    if (free->others > 0)
      rows_.push_back({depth + 1, "…", std::nullopt,
                       fmt::format("{}{} smaller free blocks: ipam network free {}",
                                   free->others, free->are_all ? "" : " or more",
                                   text_of(network.record, "id"))});
    return base::Ok{};
  }

  bool has_next_in(const PlanNetwork& network) const {
    return at_ < plan_.size() && network.contains(plan_[at_]);
  }

  void add_row(std::size_t depth, const PlanNetwork& network) {
    TreeRow row{depth, ipam::to_string(network.prefix)};
    row.text = text_of(network.record, "description");
    const auto* const stats = network.record.if_contains("stats");
    if (stats != nullptr && stats->is_object()) {
      const boost::json::object& numbers = stats->get_object();
      const double total = std::max(1.0, number_of(numbers, "total_ips"));
      const double delegated = number_of(numbers, "delegated_ips");
      row.use = Use{number_of(numbers, "allocated_ips") / total, delegated / total,
                    (number_of(numbers, "reserved_ips") - delegated) / total};
    }
    rows_.push_back(std::move(row));
  }

  struct FreeBlocks {
    std::vector<ipam::Prefix> shown;  // by address
    std::size_t others = 0;
    bool are_all = true;  // else there are more than were asked for
  };
  base::Result<FreeBlocks, CommandError> free_blocks(const PlanNetwork& network) {
    auto answer = client_.get("/networks/" + text_of(network.record, "id") + "/free",
                              {{"limit", std::to_string(free_blocks_asked)}});
    if (!answer) return base::fail(answer.error());
    auto list = client_.list(*answer);
    if (!list) return base::fail(list.error());
    FreeBlocks free;
    for (const boost::json::value& block : *list) {
      const auto prefix = ipam::parse_prefix(text_of(block.as_object(), "cidr"));
      if (!prefix) return base::fail(failed(prefix.error()));
      free.shown.push_back(*prefix);
    }
    free.are_all = free.shown.size() < free_blocks_asked;
    if (free.shown.size() <= free_blocks_shown) return free;
    std::sort(free.shown.begin(), free.shown.end(),
              [](const ipam::Prefix& a, const ipam::Prefix& b) {
                return a.length != b.length ? a.length < b.length : a < b;
              });
    free.others = free.shown.size() - free_blocks_shown;
    free.shown.resize(free_blocks_shown);
    std::sort(free.shown.begin(), free.shown.end());
    return free;
  }

  Client& client_;
  const std::vector<PlanNetwork>& plan_;
  std::size_t at_ = 0;
  std::vector<TreeRow> rows_;
};

std::vector<Column> tree_columns() {
  const auto stat = [](std::string key) {
    return [key = std::move(key)](const boost::json::object& network) {
      const auto* const stats = network.if_contains("stats");
      return stats != nullptr && stats->is_object() ? text_of(stats->get_object(), key) : "";
    };
  };
  return {{"ID", field("id")},
          {"CIDR", field("cidr")},
          {"Parent ID", field("parent_id")},
          {"VRF", field("vrf")},
          {"Description", field("description")},
          {"Total IPs", stat("total_ips")},
          {"Allocated", stat("allocated_ips")},
          {"Available", stat("available_ips")},
          {"Reserved", stat("reserved_ips")}};
}

CommandResult check_tree(const Arguments& arguments) {
  const auto depth = parse_number("--depth", arguments.get("depth").value_or("1"), 1, depth_max);
  if (!depth) return base::fail(usage(depth.error()));
  return base::Ok{};
}

CommandResult tree(Context& context) {
  Query query{{"stats", "true"}};
  if (!context.arguments.positionals().empty())
    query.emplace_back("within", context.arguments.positional(0));
  if (const auto vrf = context.arguments.get("vrf")) query.emplace_back("vrf", *vrf);
  auto answer = context.client.get("/networks", query);
  if (!answer) return base::fail(answer.error());
  const auto depth = context.arguments.get("depth");
  if (context.format == OutputFormat::json && !depth) {
    print_json(context.io, *answer);
    return base::Ok{};
  }
  auto networks = context.client.list(*answer);
  if (!networks) return base::fail(networks.error());
  auto plan = read_plan(*std::move(networks),
                        depth ? *parse_number("--depth", *depth, 1, depth_max) : depth_max);
  if (!plan) return base::fail(plan.error());
  if (context.format == OutputFormat::table) {
    if (plan->empty()) {
      context.io.out << "No networks found\n";
      return base::Ok{};
    }
    auto rows = TreeReader(context.client, *plan).read();
    if (!rows) return base::fail(rows.error());
    context.io.out << draw_tree(*rows, canvas_of(context.io));
    return base::Ok{};
  }
  boost::json::array records;
  for (PlanNetwork& network : *plan) records.emplace_back(std::move(network.record));
  if (context.format == OutputFormat::json)
    print_json(context.io, boost::json::serialize(records));
  else
    print_rows(context, tree_columns(), records);
  return base::Ok{};
}

// ---- ipam map ----

base::Result<AddressMap, CommandError> read_map(const ipam::Prefix& network,
                                                const boost::json::object& answer) {
  AddressMap map{network, text_of(answer, "states")};
  const auto parts = [&answer](std::string_view key) {
    const auto* const list = answer.if_contains(key);
    return list != nullptr && list->is_array() ? list->get_array() : boost::json::array();
  };
  const auto allocated = parts("allocated"), delegated = parts("delegated"),
             reserved = parts("reserved");
  const auto part = [](const boost::json::value& value) {
    return value.is_number() ? value.to_number<double>() / 1000 : 0;
  };
  const std::size_t count = map.states.empty() ? allocated.size() : map.states.size();
  const bool is_whole = delegated.size() == allocated.size() && reserved.size() == allocated.size();
  if (!std::has_single_bit(count) || !is_whole)
    return base::fail(failed("cannot draw the map that the server sent; check that the CLI and the "
                             "server have the same version"));
  for (std::size_t i = 0; i < allocated.size(); ++i)
    map.cells.push_back({part(allocated[i]), part(delegated[i]), part(reserved[i])});
  return map;
}

// A line for each cell.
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
    } else {
      row["state"] = std::string(1, map.states[i]);
    }
    rows.emplace_back(std::move(row));
  }
  return rows;
}

CommandResult map(Context& context) {
  auto id = find_network(context, context.arguments.positional(0));
  if (!id) return base::fail(id.error());
  auto found = context.client.get("/networks/" + *id);
  if (!found) return base::fail(found.error());
  const auto record = context.client.object(*found);
  if (!record) return base::fail(record.error());
  const auto network = ipam::parse_prefix(text_of(*record, "cidr"));
  if (!network) return base::fail(failed(network.error()));
  Query query;
  if (context.format == OutputFormat::table)
    query.emplace_back("cells", std::to_string(map_cells(*network, canvas_of(context.io))));
  auto answer = context.client.get("/networks/" + *id + "/map", query);
  if (!answer) return base::fail(answer.error());
  if (context.format == OutputFormat::json) {
    print_json(context.io, *answer);
    return base::Ok{};
  }
  const auto cells = context.client.object(*answer);
  if (!cells) return base::fail(cells.error());
  const auto drawn = read_map(*network, *cells);
  if (!drawn) return base::fail(drawn.error());
  if (context.format == OutputFormat::table) {
    context.io.out << draw_map(*drawn, canvas_of(context.io));
  } else if (drawn->states.empty()) {
    print_rows(context,
               {{"First", field("first")}, {"Allocated", field("allocated")},
                {"Delegated", field("delegated")}, {"Reserved", field("reserved")}},
               map_rows(*drawn));
  } else {
    print_rows(context, {{"Address", field("first")}, {"State", field("state")}}, map_rows(*drawn));
  }
  return base::Ok{};
}

}  // namespace

std::vector<Command> plan_commands() {
  return {
      {{"tree",
        "Show the network hierarchy with free blocks and utilization.",
        {{.name = "CIDR",
       .help = "show only networks inside this CIDR, including an exact "
               "match", .is_optional = true}},
        {{"vrf", 0, "VRF", "show only this VRF, given by id or name"},
         {"depth", 0, "N", "number of levels to show; 1 shows only top-level networks"}},
        {"ipam tree", "ipam tree 10.0.0.0/8 --depth 2"}},
       check_tree,
       tree},
      {{"map",
        "Draw a map of how a network's addresses are used.",
        {{"ID", "the network's id (net-1) or CIDR"}},
        {},
        {"ipam map 192.168.1.0/24"}},
       nullptr,
       map},
  };
}

}  // namespace cli
