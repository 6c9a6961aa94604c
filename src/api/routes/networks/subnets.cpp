// What is below a network: its children, its free blocks, and new children in these.
#include <fmt/format.h>

#include "api/catalog/metadata_fields.hpp"
#include "api/catalog/similar_labels.hpp"
#include "api/core/field_parsers.hpp"
#include "api/core/json.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/core/steps/refused_warnings.hpp"
#include "api/filter/where.hpp"
#include "api/query/level_list.hpp"
#include "api/routes/networks/model_field.hpp"

namespace api {

namespace {

constexpr std::uint64_t free_blocks_max = 10'000;  // bounds the memory of one answer
constexpr std::uint64_t free_blocks_default = 100;

http::Response render_free_blocks(const ipam::StateMachine& state, const Caller& caller,
                                  ipam::NetworkId id, std::optional<int> length,
                                  std::size_t limit) {
  const ipam::Network* network = caller.network(state, id);
  if (!network) return network_not_found(ipam::to_string(id));
  const ipam::Prefix& whole = network->prefix;
  const int width = ipam::bits_of(whole.base.family);
  if (length && (*length <= whole.length || *length > width))
    return problem(Problem::invalid_parameter,
                   fmt::format("prefix_length must be greater than the prefix length of {}, and at "
                               "most {}",
                               ipam::to_string(whole), width));
  std::string body;
  JsonWriter json(body);
  json.begin_array();
  for (const ipam::Prefix& block : state.free_blocks(id, length, limit)) {
    json.begin_object();
    json.prefix("cidr", block);
    json.count("prefix_length", static_cast<unsigned>(block.length));
    json.end_object();
  }
  json.end_array();
  return json_response(200, std::move(body));
}

ipam::CarveStrategy read_carve_strategy(Fields& fields) {
  const std::string text = fields.unchecked_text("strategy").value_or("first");
  if (text == "best") return ipam::CarveStrategy::best;
  if (text != "first")
    fields.complain(Problem::invalid_field,
                    fmt::format("\"strategy\" must be first or best, not {}", quoted(text)));
  return ipam::CarveStrategy::first;
}

Body list_free_blocks(const Call& call) {
  const auto id = ipam::parse_network_id(call.id);
  if (!id) return Answer{network_not_found(call.id)};
  const auto limit = call.query.whole_number("limit", free_blocks_max, free_blocks_default);
  if (!limit) return Answer{limit.error()};
  std::optional<int> length;
  if (call.query.find("prefix_length")) {
    const auto number = call.query.whole_number("prefix_length", prefix_length_max, 1);
    if (!number) return Answer{number.error()};
    length = static_cast<int>(*number);
  }
  return Read{call.consistency,
              [id = *id, caller = call.caller, length,
               limit = *limit](const ipam::StateMachine& state) {
                return render_free_blocks(state, caller, id, length, limit);
              }};
}

Body carve_networks(const Call& call) {
  const auto id = call.id.empty() ? ipam::NetworkId() : ipam::parse_network_id(call.id);
  if (!id) return Answer{network_not_found(call.id)};
  Fields& fields = call.fields();
  ipam::CarveNetworks command;
  command.parent = *id;
  command.where = read_network_selector(fields);
  if (fields.has("where") != call.id.empty())
    fields.complain(Problem::invalid_field,
                    "select the parent either by its id or with where in POST /networks/subnets");
  const auto length = fields.whole_number("prefix_length", prefix_length_max);
  command.like = read_model_field(fields);
  if (!length && !command.like)
    fields.complain(Problem::invalid_field, "prefix_length is required");
  command.count = fields.whole_number("count", ipam::subnets_max).value_or(1);
  command.strategy = read_carve_strategy(fields);
  command.description = fields.text("description", ipam::description_bytes_max);
  command.tags = fields.tags("tags");
  command.metadata = fields.metadata("metadata");
  command.vlan = read_vlan_link(fields, command.metadata);
  command.gateway = read_gateway_field(fields, /*accepts_address=*/false).position;
  command.reuses = fields.boolean("reuse").value_or(false);
  command.nesting = read_nesting(fields);
  if (fields.problem()) return Answer{*fields.problem()};
  command.prefix_length = static_cast<std::uint8_t>(length.value_or(0));
  return warning_of_similar_metadata(
      fields, refusing_harm({{.body = std::move(command)}, render_created_networks}));
}

}  // namespace

Routes subnet_routes() {
  using enum Problem;
  return {
      {.method = http::Method::get,
       .pattern = "/networks/{id}/free",
       .handler = list_free_blocks,
       .access = for_viewers,
       .traits = Trait::reads_data,
       .parameters = {"prefix_length", "limit"},
       .group = "networks",
       .summary = "List the free blocks of a network, sorted by address",
       .returns = "[]FreeBlock",
       .problems = {network_not_found, invalid_parameter}},
      {.method = http::Method::post,
       .pattern = "/networks/{id}/subnets",
       .handler = carve_networks,
       .access = for_editors,
       .traits = Trait::plan_write,
       .body = {in_example("prefix_length"), "count", "strategy", "description", "tags", "metadata",
                "vlan", "gateway", "where", "reuse", "like", "keep_vlans", "force"},
       .operation = {"network.carve", "net-1"},
       .group = "networks",
       .summary = "Create subnets in the free space of a network",
       .status = 201,
       .returns = "[]Network",
       .problems = {invalid_field, invalid_argument, network_not_found, network_not_active,
                    network_full, network_exists, invalid_cidr, too_much_to_move,
                    network_in_the_way}},
      {.method = http::Method::post,
       .pattern = "/networks/subnets",
       .handler = carve_networks,
       .access = for_editors,
       .traits = Trait::plan_write,
       .body = {in_example("prefix_length"), "count", "strategy", "description", "tags", "metadata",
                "vlan", "gateway", required("where"), "reuse", "like", "keep_vlans", "force"},
       .group = "networks",
       .summary = "Create subnets in the first network that matches a filter and has room",
       .status = 201,
       .returns = "[]Network",
       .problems = {invalid_field, invalid_argument, vrf_not_found, network_not_found,
                    network_full, network_exists, invalid_cidr, too_much_to_move,
                    network_in_the_way}},
  };
}

}  // namespace api
