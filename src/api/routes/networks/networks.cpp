// Networks: requests into commands and queries.
#include <fmt/format.h>

#include <memory>

#include "api/catalog/metadata_fields.hpp"
#include "api/catalog/similar_labels.hpp"
#include "api/core/conditions.hpp"
#include "api/core/field_parsers.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/core/steps/refused_warnings.hpp"
#include "api/filter/filter_parameters.hpp"
#include "api/query/level_list.hpp"
#include "api/query/network_name.hpp"
#include "api/query/plan_list.hpp"
#include "api/query/records_at.hpp"
#include "api/routes/networks/model_field.hpp"

namespace api {

namespace {

std::string network_json(const ipam::Network& network, const ipam::NetworkContext& context) {
  std::string body;
  body.reserve(object_bytes_usual);
  JsonWriter json(body);
  write_network(json, network, context);
  return body;
}

std::string network_json(const ipam::NetworkView& network) {
  std::string body;
  body.reserve(object_bytes_usual);
  JsonWriter json(body);
  write_network(json, network);
  return body;
}

std::optional<ipam::NetworkStatus> read_status(Fields& fields) {
  const auto text = fields.unchecked_text("status");
  const auto status = text ? ipam::parse_network_status(*text) : std::nullopt;
  if (text && !status)
    fields.complain(Problem::invalid_field,
                    fmt::format("\"status\" must be {}, not {}", ipam::network_status_names,
                                quoted(*text)));
  return status;
}

std::uint32_t read_small(Fields& fields, std::string_view name, std::uint32_t max) {
  return static_cast<std::uint32_t>(fields.whole_number(name, max).value_or(0));
}

std::uint32_t read_period(Fields& fields) {
  return static_cast<std::uint32_t>(
      fields.whole_number("quarantine_seconds", ipam::quarantine_seconds_max, 0).value_or(0));
}

ipam::NetworkExtras read_extras(Fields& fields, const ipam::Prefix* prefix) {
  ipam::NetworkExtras extras;
  extras.status = read_status(fields).value_or(ipam::NetworkStatus::active);
  extras.strategy = read_strategy(fields).value_or(ipam::Strategy::first);
  const GatewayField gateway = read_gateway_field(fields);
  extras.gateway = gateway.address;
  if (gateway.position && prefix != nullptr)
    extras.gateway = ipam::gateway_at(*gateway.position, *prefix);
  extras.threshold_percent = read_small(fields, "threshold_percent", 100);
  extras.metadata = fields.metadata("metadata");
  extras.is_pool = fields.boolean("pool").value_or(false);
  extras.comments = fields.text("comments", ipam::comments_bytes_max);
  return extras;
}

http::Response render_updated_network(const ipam::Outcome& outcome) {
  if (const auto* error = std::get_if<ipam::Error>(&outcome)) return problem(*error);
  const auto* network = std::get_if<ipam::NetworkView>(&outcome);
  ASSERT(network);
  return with_entity_tag(json_response(200, network_json(*network)),
                         network->revision);
}

http::Response render_deleted_network(const ipam::Outcome& outcome) {
  if (const auto* error = std::get_if<ipam::Error>(&outcome)) return problem(*error);
  return no_content();
}

}  // namespace

http::Response render_created_network(const ipam::Outcome& outcome) {
  if (const auto* error = std::get_if<ipam::Error>(&outcome)) return problem(*error);
  const auto* network = std::get_if<ipam::NetworkView>(&outcome);
  ASSERT(network);
  return with_entity_tag(created("/api/v1/networks/" + ipam::to_string(network->id),
                                 network_json(*network)),
                         network->revision);
}

http::Response render_created_networks(const ipam::Outcome& outcome) {
  if (const auto* error = std::get_if<ipam::Error>(&outcome)) return problem(*error);
  const auto* networks = std::get_if<std::vector<ipam::NetworkView>>(&outcome);
  ASSERT(networks);
  std::string body;
  JsonWriter json(body);
  write_networks(json, *networks);
  return json_response(networks->front().is_reused ? 200 : 201, std::move(body));
}

http::Response network_not_found(std::string_view id) {
  return problem(Problem::network_not_found,
                 "network not found: " + std::string(id.substr(0, quoted_bytes_max)));
}

http::Response invalid_cidr(std::string_view detail) {
  return problem(Problem::invalid_cidr, detail);
}

namespace {

// `parent=none`: those of one VRF that lie in no other network.
Body list_outermost(const Call& call) {
  if (*call.query.find("parent") != "none")
    return Answer{invalid_parameter("the parent parameter accepts only the value none, which lists "
                                    "top-level networks. To list the children of a network, use "
                                    "/networks/{id}/children")};
  for (const auto& [other, value] : call.query.pairs())
    if (other == "sort" || other == filter_parameter || (other != "vrf" && is_filter_name(other)))
      return Answer{invalid_parameter(fmt::format("parent and {} cannot be used together", other))};
  if (call.query.all("vrf").size() > 1) return Answer{invalid_parameter(
      "the parent parameter can be used with only one vrf parameter")};
  const std::string* const vrf = call.query.find("vrf");
  return list_level(call, {{}, vrf ? parse_vrf(*vrf) : ipam::VrfReference(ipam::vrf_default)});
}

Body list_networks(const Call& call) {
  const auto details = read_network_details(call.query);
  if (!details) return Answer{details.error()};
  if (call.query.find("parent")) return list_outermost(call);
  if (call.query.find("from"))
    return Answer{invalid_parameter("the from parameter requires parent=none. Without parent=none, "
                                    "networks are ordered by id instead of by address")};
  const auto filter = read_filter(call.query.pairs(), call.catalog, ipam::Table::networks);
  if (!filter) return Answer{filter.error()};
  const auto moment = read_moment(call.query);
  if (!moment) return Answer{moment.error()};
  const auto page = PageRequest::read(call, list_sorts);
  if (!page) return Answer{page.error()};
  return network_list(call, *filter, *details, *page, *moment);
}

Body create_network(const Call& call) {
  Fields& fields = call.fields();
  ipam::CreateNetwork command;
  const std::string cidr = fields.unchecked_text("cidr").value_or("");
  command.description = fields.text("description", ipam::description_bytes_max);
  command.tags = fields.tags("tags");
  command.quarantine_seconds = read_period(fields);
  command.states_quarantine = fields.has("quarantine_seconds");
  const auto prefix = parse_cidr(cidr);
  ipam::NetworkExtras extras = read_extras(fields, prefix ? &*prefix : nullptr);
  command.vlan = read_vlan_link(fields, extras.metadata);
  command.extras = std::move(extras);
  command.like = read_model_field(fields);
  command.nesting = read_nesting(fields);
  if (const auto vrf = fields.unchecked_text("vrf")) command.vrf = parse_vrf(*vrf);
  if (cidr.empty()) fields.complain(Problem::invalid_field, "cidr is required");
  if (!prefix) fields.complain(Problem::invalid_cidr, prefix.error());
  if (fields.problem()) return Answer{*fields.problem()};
  command.prefix = *prefix;
  return warning_of_similar_metadata(
      fields, refusing_harm({{.body = std::move(command)}, render_created_network}));
}

Body get_network(const Call& call) {
  const auto name = NetworkName::read(call);
  if (!name) return Answer{name.error()};
  const auto moment = read_moment(call.query);
  if (!moment) return Answer{moment.error()};
  if (*moment) {
    const ipam::NetworkId id = ipam::parse_network_id(call.id).value();
    return read_network_at(call, **moment, id);
  }
  auto render = [name = *name, known = Conditions::read(call.request)->if_none_match](
                    const ipam::StateMachine& state) {
    const auto found = name.find(state);
    if (!found) return found.error();
    const ipam::Network& network = **found;
    http::Response response = json_response(200, network_json(network, state.context(network)));
    response.headers.push_back(
        {"ETag", known ? entity_tag_for(*known, state, network) : entity_tag(network.revision)});
    return response;
  };
  return Read{call.consistency, std::move(render)};
}

Body update_network(const Call& call) {
  const auto id = ipam::parse_network_id(call.id);
  if (!id) return Answer{network_not_found(call.id)};
  Fields& fields = call.fields();
  ipam::UpdateNetwork command{.id = *id};
  if (fields.given("cidr")) {
    const auto prefix = parse_cidr(fields.unchecked_text("cidr").value_or(""));
    if (!prefix) fields.complain(Problem::invalid_cidr, prefix.error());
    else command.prefix = *prefix;
  }
  if (fields.given("description"))
    command.description = fields.text("description", ipam::description_bytes_max);
  if (fields.given("tags")) command.tags = fields.tags("tags");
  if (fields.given("status"))
    command.status = read_status(fields).value_or(ipam::NetworkStatus::active);
  if (fields.given("strategy"))
    command.strategy = read_strategy(fields).value_or(ipam::Strategy::first);
  const GatewayField gateway = read_gateway_field(fields);
  command.gateway_position = gateway.position;
  if (fields.given("gateway") && !gateway.position) command.gateway = gateway.address;
  if (fields.given("quarantine_seconds")) command.quarantine_seconds = read_period(fields);
  if (fields.given("threshold_percent"))
    command.threshold_percent = read_small(fields, "threshold_percent", 100);
  if (fields.given("metadata")) command.metadata = fields.metadata_patch("metadata");
  command.vlan = read_vlan_link(fields, command.metadata);
  if (fields.given("vrf")) {
    const auto vrf = fields.unchecked_text("vrf");
    command.vrf = vrf ? parse_vrf(*vrf) : ipam::VrfReference(ipam::vrf_default);
  }
  if (fields.given("pool")) command.is_pool = fields.boolean("pool").value_or(false);
  if (fields.given("comments"))
    command.comments = fields.text("comments", ipam::comments_bytes_max);
  command.nesting = read_nesting(fields);
  if (fields.problem()) return Answer{*fields.problem()};
  Write write = refusing_harm({{.body = std::move(command)}, render_updated_network});
  return warning_of_similar_metadata(fields, keeping_vlan_name(fields, std::move(write)));
}

Body delete_network(const Call& call) {
  const auto id = ipam::parse_network_id(call.id);
  if (!id) return Answer{network_not_found(call.id)};
  auto allocations = call.query.text("allocations");
  if (call.object) {  // An operation of a transaction has fields in place of a query.
    allocations = call.fields().unchecked_text("allocations");
    if (call.fields().problem()) return Answer{*call.fields().problem()};
  }
  if (allocations && *allocations != "to_parent")
    return Answer{invalid_parameter("the allocations parameter must be to_parent, not " +
                                    quoted(*allocations))};
  return Write{{.body = ipam::DeleteNetwork{*id, allocations.has_value()}}, render_deleted_network};
}

Body list_children(const Call& call) {
  const auto id = ipam::parse_network_id(call.id);
  if (!id) return Answer{network_not_found(call.id)};
  return list_level(call, {*id});
}

}  // namespace

Routes network_routes() {
  using enum Problem;
  return {
      filtered({.method = http::Method::get,
                .pattern = "/networks",
                .handler = list_networks,
                .access = for_viewers,
                .traits = Trait::reads_data,
                .parameters = {"vrf", "cidr", "within", "contains", "family", "tag", "status", "q",
                               "limit", "cursor", "sort", "at", "parent", "from", "stats", "count",
                               "free_blocks"},
                .filters = {"vrf", "cidr", "within", "contains", "family", "tag", "status", "q"},
                .group = "networks",
                .summary = "List networks, sorted by ID",
                .returns = "[]Network",
                .problems = {invalid_cidr, invalid_parameter, vrf_not_found, revision_compacted}},
               {"description"}),
      {.method = http::Method::post,
       .pattern = "/networks",
       .handler = create_network,
       .access = for_editors,
       .traits = Trait::plan_write,
       .body = {required("cidr"), "description", "tags", "vrf", "status", "strategy", "gateway",
                "quarantine_seconds", "threshold_percent", "metadata", "vlan", "pool", "comments",
                "like", "keep_vlans", "force"},
       .operation = {"network.create"},
       .group = "networks",
       .summary = "Create a network",
       .status = 201,
       .returns = "Network",
       .problems = {invalid_cidr, invalid_field, invalid_argument, vrf_not_found, network_exists,
                    child_holds_allocations, address_in_quarantine, address_reserved,
                    too_much_to_move, network_not_found, network_in_the_way}},
      {.method = http::Method::get,
       .pattern = "/networks/{id}",
       .handler = get_network,
       .access = for_viewers,
       .traits = Trait::reads_data | Trait::if_match | Trait::if_none_match,
       .parameters = {"at"},
       .group = "networks",
       .summary = "Get a network by ID or CIDR",
       .returns = "Network",
       .problems = {invalid_cidr, vrf_not_found, network_not_found, invalid_parameter,
                    revision_compacted}},
      {.method = http::Method::patch,
       .pattern = "/networks/{id}",
       .handler = update_network,
       .access = for_editors,
       .traits = Trait::plan_write | Trait::if_match,
       .body = {"cidr", in_example("description"), "tags", "vrf", "status", "strategy", "gateway",
                "quarantine_seconds", "threshold_percent", "metadata", "vlan", "pool", "comments",
                "force"},
       .operation = {"network.update", "net-1"},
       .group = "networks",
       .summary = "Update a network (JSON merge patch)",
       .returns = "Network",
       .problems = {invalid_cidr, invalid_field, invalid_argument, network_not_found, vrf_not_found,
                    network_exists, child_holds_allocations, allocation_in_the_way,
                    network_in_the_way, address_in_quarantine, address_reserved,
                    too_many_reservations, too_much_to_move}},
      {.method = http::Method::delete_,
       .pattern = "/networks/{id}",
       .handler = delete_network,
       .access = for_editors,
       .traits = Trait::plan_write | Trait::if_match,
       .parameters = {"allocations"},
       .operation = {"network.delete", "net-1"},
       .group = "networks",
       .summary = "Delete a network that has no active allocations, along with its reservations",
       .status = 204,
       .problems = {invalid_parameter, network_not_found, network_has_allocations,
                    too_many_reservations, too_much_to_move}},
      {.method = http::Method::get,
       .pattern = "/networks/{id}/children",
       .handler = list_children,
       .access = for_viewers,
       .traits = Trait::reads_data,
       .parameters = {"limit", "cursor", "at", "from", "stats", "free", "count"},
       .group = "networks",
       .summary = "List the direct children of a network, sorted by address",
       .returns = "[]Network",
       .problems = {network_not_found, invalid_parameter, revision_compacted}},
  };
}

}  // namespace api
