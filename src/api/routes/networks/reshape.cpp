// Writes to a whole network: splitting it, releasing all of its allocations, and merging several.
// Growing or shrinking a network is a PATCH (networks.cpp).
#include <fmt/format.h>

#include "api/core/json.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/core/steps/refused_warnings.hpp"

namespace api {

namespace {

http::Response render_report(const ipam::Outcome& outcome) {
  if (const auto* error = std::get_if<ipam::Error>(&outcome)) return problem(*error);
  const auto* report = std::get_if<ipam::ReleaseReport>(&outcome);
  ASSERT(report);
  std::string body;
  JsonWriter json(body);
  write_release_report(json, *report);
  return json_response(200, std::move(body));
}

Body split_network(const Call& call) {
  const auto id = ipam::parse_network_id(call.id);
  if (!id) return Answer{network_not_found(call.id)};
  Fields& fields = call.fields();
  const auto length = fields.whole_number("prefix_length", prefix_length_max);
  if (!length) fields.complain(Problem::invalid_field, "prefix_length is required");
  if (fields.problem()) return Answer{*fields.problem()};
  const ipam::SplitNetwork command{*id, static_cast<std::uint8_t>(*length)};
  return Write{{.body = command}, render_created_networks};
}

Body release_network(const Call& call) {
  const auto id = ipam::parse_network_id(call.id);
  if (!id) return Answer{network_not_found(call.id)};
  return Write{{.body = ipam::ReleaseNetwork{*id}}, render_report};
}

Body merge_networks(const Call& call) {
  Fields& fields = call.fields();
  const auto texts = fields.texts("ids", ipam::subnets_max);
  if (texts.empty())
    fields.complain(Problem::invalid_field, "ids is required: list the networks to merge");
  if (fields.has("vrf"))  // networks_by_cidr.cpp removes it together with the CIDRs.
    fields.complain(Problem::invalid_field, "vrf can be used only if ids contains a CIDR");
  if (fields.problem()) return Answer{*fields.problem()};
  ipam::MergeNetworks command;
  for (const std::string& text : texts) {
    const auto id = ipam::parse_network_id(text);
    if (!id) return Answer{network_not_found(text)};
    command.ids.push_back(*id);
  }
  return refusing_harm({{.body = std::move(command)}, render_created_network});
}

}  // namespace

Routes reshape_routes() {
  using enum Problem;
  return {
      {.method = http::Method::post,
       .pattern = "/networks/{id}/split",
       .handler = split_network,
       .access = for_editors,
       .traits = Trait::plan_write | Trait::if_match,
       .body = {required("prefix_length")},
       .operation = {"network.split", "net-1"},
       .group = "networks",
       .summary = "Split a network into smaller networks of equal size",
       .status = 201,
       .returns = "[]Network",
       .problems = {invalid_field, invalid_argument, network_not_found, allocation_in_the_way,
                    network_in_the_way, address_reserved, address_in_quarantine, too_much_to_move}},
      {.method = http::Method::post,
       .pattern = "/networks/{id}/release",
       .handler = release_network,
       .access = for_allocators,
       .traits = Trait::plan_write | Trait::if_match,
       .operation = {"network.release", "net-1"},
       .group = "networks",
       .summary = "Release all allocations of a network",
       .returns = "ReleaseReport",
       .problems = {invalid_field, network_not_found}},
      {.method = http::Method::post,
       .pattern = "/networks/merge",
       .handler = merge_networks,
       .access = for_editors,
       .traits = Trait::plan_write,
       .body = {required("ids"), "vrf"},
       .operation = {"network.merge"},
       .networks = {.in_field = "ids"},
       .group = "networks",
       .summary = "Merge adjacent networks into one network",
       .status = 201,
       .returns = "Network",
       .problems = {invalid_field, invalid_argument, network_not_found, networks_not_mergeable,
                    network_exists, too_many_reservations, allocation_in_the_way,
                    network_in_the_way, address_in_quarantine, too_much_to_move}},
  };
}

}  // namespace api
