// GET /networks/{id}/observations and GET /observations/summary. Observations have no history, so
// each step reads the current state.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "api/core/field_parsers.hpp"
#include "api/core/refusable.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/discovery/census.hpp"
#include "api/filter/finding.hpp"
#include "api/query/pages.hpp"
#include "base/try.hpp"

namespace api {
namespace {

struct FindingFilter {
  FindingStatuses statuses;
  std::optional<ipam::Address> from;
  std::optional<ipam::Address> to;
  std::optional<ipam::Address> after;  // the last address of the previous page

  Refusable<> check_family(const ipam::Prefix& network) const {
    for (const auto& bound : {from, to, after})
      if (bound && bound->family != network.base.family)
        return std::unexpected(
            invalid_parameter(fmt::format("{} is not of the same address family as {}",
                                          ipam::to_string(*bound), ipam::to_string(network))));
    return {};
  }
};

std::expected<FindingFilter, http::Response> read_finding_filter(const Query& query,
                                                                 const PageRequest& page) {
  FindingFilter filter;
  TRY(filter.statuses, read_finding_statuses(query));
  for (const auto& [name, bound] : {std::pair("from", &filter.from), std::pair("to", &filter.to)}) {
    const std::string* const text = query.find(name);
    if (text == nullptr) continue;
    *bound = ipam::parse_address(*text);
    if (!*bound)
      return std::unexpected(invalid_parameter(
          fmt::format("{} must be an IPv4 or IPv6 address, not {}", name, quoted(*text))));
  }
  if (page.cursor) {
    filter.after = ipam::parse_address(page.cursor->key);
    if (!filter.after) return std::unexpected(page.refuse_cursor());
  }
  return filter;
}

// Returns the next addresses to examine. These are the observed addresses and, if needed, the
// first address of each allocation.
std::vector<ipam::Address> addresses_to_examine(const ipam::StateMachine& state,
                                                const ipam::Network& network,
                                                const FindingFilter& filter) {
  const ipam::Address base = network.prefix.base;
  const ipam::Address first =
      std::max({base, filter.from.value_or(base), filter.after.value_or(base)});
  const ipam::Address last =
      std::min(network.prefix.last(), filter.to.value_or(network.prefix.last()));
  // Include allocations without an observation only if the filter includes `unseen`. Such
  // allocations cannot have any other status.
  const bool has_unseen = filter.statuses.test(static_cast<std::size_t>(FindingStatus::unseen));
  return addresses_with_findings(state, network, {first, last}, has_unseen, list_objects_max);
}

Task<http::Response> read_findings(Steps& steps, ipam::NetworkId id, FindingFilter filter,
                                   const PageRequest& page, const Caller& caller) {
  ListBody body(steps.view().applied, page);
  NewestDay newest;
  while (true) {
    const ipam::StateMachine& state = steps.state();
    const ipam::Network* const network = caller.network(state, id);
    if (network == nullptr) co_return network_not_found(ipam::to_string(id));
    if (auto checked = filter.check_family(network->prefix); !checked) co_return checked.error();
    if (!newest.advance(state, *network, list_visits_max)) {
      co_await steps.yield();
      continue;
    }
    const std::vector<ipam::Address> addresses = addresses_to_examine(state, *network, filter);
    for (const ipam::Address& address : addresses) {
      if (std::exchange(filter.after, address) == address) continue;
      if (state.network_of(address, network->vrf) != network) continue;
      const Finding finding =
          find_at(state, *network, address, state.observation(address, network->vrf));
      const FindingStatus status = status_of(finding, newest.day());
      if (!filter.statuses.test(static_cast<std::size_t>(status))) continue;
      std::string object;
      JsonWriter json(object);
      write_finding(json, finding, status, {state, steps.view().vendors});
      if (!body.add(ipam::to_string(address), object)) break;
    }
    if (body.is_full() || addresses.size() < list_objects_max) co_return body.finish();
    co_await body.end_step(steps);
  }
}

void write_finding_counts(JsonWriter& json, const FindingCounts& counts) {
  json.count("unknown", counts.unknown);
  json.count("conflict", counts.conflict);
  json.count("mismatch", counts.mismatch);
  json.count("stale", counts.stale);
}

Task<http::Response> count_findings(Steps& steps, const std::optional<ipam::VrfReference>& wanted,
                                    const Caller& caller) {
  std::vector<ipam::VrfId> vrfs = caller.vrfs;
  if (wanted) {
    const ipam::Vrf* const vrf = steps.state().vrf(*wanted);
    if (vrf == nullptr || !caller.may_see(vrf->id)) co_return vrf_not_found(*wanted);
    vrfs.assign(1, vrf->id);
  }
  Census census(vrfs);
  while (!census.advance(steps.state(), list_visits_max)) co_await steps.yield();

  const ipam::StateMachine& state = steps.state();
  http::Response response = list_head(steps.view().applied);
  JsonWriter json(response.body);
  json.begin_object();
  json.count("total", census.counts().total);
  write_finding_counts(json, census.counts());
  json.key("networks");
  json.begin_array();
  for (const NetworkFindings& findings : census.networks()) {
    const ipam::Network* const network = caller.network(state, findings.id);
    if (network == nullptr) continue;
    json.begin_object();
    json.id("network_id", network->id);
    json.prefix("cidr", network->prefix);
    json.text("vrf", state.context(*network).vrf);
    write_finding_counts(json, findings.counts);
    json.end_object();
  }
  json.end_array();
  json.end_object();
  co_return response;
}

Body list_observations(const Call& call) {
  const auto id = ipam::parse_network_id(call.id);
  if (!id) return Answer{network_not_found(call.id)};
  auto page = PageRequest::read(call, {});
  if (!page) return Answer{page.error()};
  const auto filter = read_finding_filter(call.query, *page);
  if (!filter) return Answer{filter.error()};
  return Run{call.consistency,
             [id = *id, filter = *filter, page = *std::move(page), caller = call.caller](
                 Steps& steps) { return read_findings(steps, id, filter, page, caller); }};
}

Body summarize_observations(const Call& call) {
  std::optional<ipam::VrfReference> vrf;
  if (const std::string* const name = call.query.find("vrf")) vrf = parse_vrf(*name);
  return Run{call.consistency, [vrf, caller = call.caller](Steps& steps) {
               return count_findings(steps, vrf, caller);
             }};
}

}  // namespace

Routes observation_read_routes() {
  using enum Problem;
  return {
      {.method = http::Method::get,
       .pattern = "/observations/summary",
       .handler = summarize_observations,
       .access = for_viewers,
       .traits = Trait::reads_data,
       .parameters = {"vrf"},
       .group = "observations",
       .summary = "Count the observed addresses that differ from the address plan",
       .returns = "ObservationSummary",
       .problems = {vrf_not_found}},
      {.method = http::Method::get,
       .pattern = "/networks/{id}/observations",
       .handler = list_observations,
       .access = for_viewers,
       .traits = Trait::reads_data,
       .parameters = {"status", "from", "to", "limit", "cursor"},
       .group = "observations",
       .summary = "Compare the observed hosts of a network with its allocations, sorted by address",
       .returns = "[]Observation",
       .problems = {network_not_found, invalid_parameter}},
  };
}

}  // namespace api
