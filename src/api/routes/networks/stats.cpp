// GET /stats and GET /networks/{id}/stats return the utilization of networks, and
// GET /networks/{id}/usage returns its history.
#include "api/core/capacity_json.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/filter/candidates.hpp"
#include "api/query/pages.hpp"

namespace api {
namespace {

using WriteFigures = void(JsonWriter&, const ipam::StateMachine&, ipam::NetworkId);

Body read_figures(const Call& call, WriteFigures* write) {
  const auto id = ipam::parse_network_id(call.id);
  if (!id) return Answer{network_not_found(call.id)};
  return Read{call.consistency,
              [id = *id, caller = call.caller, write](const ipam::StateMachine& state) {
                if (!caller.network(state, id)) return network_not_found(ipam::to_string(id));
                std::string body;
                JsonWriter json(body);
                write(json, state, id);
                return json_response(200, std::move(body));
              }};
}

Body get_network_stats(const Call& call) {
  const auto write = [](JsonWriter& json, const ipam::StateMachine& state, ipam::NetworkId id) {
    write_stats(json, state.stats_within(id), state);
  };
  return read_figures(call, write);
}

Body get_network_usage(const Call& call) {
  const auto write = [](JsonWriter& json, const ipam::StateMachine& state, ipam::NetworkId id) {
    json.begin_object();
    write_usage(json, capacity_of(state, id));
    json.end_object();
  };
  return read_figures(call, write);
}

Task<http::Response> read_all_stats(Steps& steps, const Caller& caller) {
  const PinnedPlan plan(steps);
  const Candidates candidates(ipam::Table::networks, {}, caller.vrfs);
  ListBody body(plan.revision());
  for (std::uint64_t position = 1;;) {
    std::size_t visits = 0;
    const auto visit = [&](const ipam::Network& network) {
      position = network.id.value();
      if (++visits > list_objects_max) return false;
      if (!caller.may_see(network.vrf)) return true;
      std::string text;
      JsonWriter json(text);
      const ipam::NetworkStats stats = plan.stats_within(network.id);
      write_stats(json, stats, plan.current(), ipam::to_string(network.prefix));
      return body.add({}, text);
    };
    candidates.visit<ipam::Network>(plan.current(), plan, position, visit);
    if (visits <= list_objects_max) co_return body.finish();
    co_await body.end_step(steps);
  }
}

Body list_stats(const Call& call) {
  return Run{call.consistency,
             [caller = call.caller](Steps& steps) { return read_all_stats(steps, caller); }};
}

}  // namespace

Routes network_stats_routes() {
  using enum Problem;
  return {
      {.method = http::Method::get,
       .pattern = "/networks/{id}/stats",
       .handler = get_network_stats,
       .access = for_viewers,
       .traits = Trait::reads_data,
       .group = "networks",
       .summary = "Get the utilization of a network",
       .returns = "Stats",
       .problems = {network_not_found}},
      {.method = http::Method::get,
       .pattern = "/networks/{id}/usage",
       .handler = get_network_usage,
       .access = for_viewers,
       .traits = Trait::reads_data,
       .group = "networks",
       .summary = "Get the weekly usage of a network for up to a year",
       .returns = "Usage",
       .problems = {network_not_found}},
      {.method = http::Method::get,
       .pattern = "/stats",
       .handler = list_stats,
       .access = for_viewers,
       .traits = Trait::reads_data,
       .group = "networks",
       .summary = "Get the utilization of all networks",
       .returns = "[]Stats"},
  };
}

}  // namespace api
