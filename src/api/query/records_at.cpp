#include "api/query/records_at.hpp"

#include <map>

#include "api/core/render.hpp"
#include "api/core/steps/step_work.hpp"
#include "api/query/expansion.hpp"
#include "api/query/nearby_plan.hpp"
#include "api/query/pages.hpp"

namespace api {
namespace {

Task<http::Response> show_vrf_at(Steps& steps, Moment moment, const Caller& caller,
                                 const ipam::VrfReference& name) {
  const PointInTime when = co_await revision_at(steps, moment);
  const PlanAt plan = co_await plan_at(steps, when.revision);
  const ipam::Vrf* const vrf = plan->vrf(name);
  if (vrf == nullptr || !caller.may_see(vrf->id)) co_return vrf_not_found(name);
  http::Response response = list_head(when.revision);
  JsonWriter json(response.body);
  write_vrf(json, *vrf, plan->network_count_in(vrf->id));
  co_return response;
}

// Returns a plan that has the network with its parent and its subnets.
Task<Refusable<PlanAt>> plan_around(Steps& steps, ipam::Revision at, ipam::NetworkId id) {
  WantedNetworks wanted{.has_relatives = true};
  wanted.ids.insert(id);
  co_return co_await nearby_plan_at(steps, at, wanted);
}

Task<http::Response> show_network_at(Steps& steps, Moment moment, const Caller& caller,
                                     ipam::NetworkId id) {
  const PointInTime when = co_await revision_at(steps, moment);
  const Refusable<PlanAt> plan = co_await plan_around(steps, when.revision, id);
  if (!plan) co_return plan.error();
  const ipam::Network* const network = caller.network(**plan, id);
  if (network == nullptr) co_return network_not_found(ipam::to_string(id));
  http::Response response = list_head(when.revision);
  JsonWriter json(response.body);
  write_network(json, *network, (*plan)->context(*network));
  co_return response;
}

Task<http::Response> show_allocation_at(Steps& steps, Moment moment, const Caller& caller,
                                        ipam::AllocationId id, bool expands) {
  const PointInTime when = co_await revision_at(steps, moment);
  const ipam::AtQuery<ipam::Allocation> query{.at = when.revision, .from = id, .to = id + 1};
  const auto piece = co_await steps.ask<ipam::PieceAt<ipam::Allocation>>(query);
  co_await require_history(steps, when.revision, piece.oldest);
  // The VRF of a deleted network is unknown, so a VRF-limited caller sees none of its allocations.
  if (piece.objects.empty() ||
      (caller.is_limited() && !caller.network(steps.state(), piece.objects.front().network_id)))
    co_return allocation_not_found(ipam::to_string(id));
  http::Response response = list_head(when.revision);
  const ipam::Allocation& allocation = piece.objects.front();
  if (!expands) {
    response.body = allocation_json(allocation);
    co_return response;
  }
  const Refusable<PlanAt> plan = co_await plan_around(steps, when.revision, allocation.network_id);
  if (!plan) co_return plan.error();
  response.body = Expansion{caller, plan->get()}.json_of(allocation);
  co_return response;
}

using ReservationsByAddress = std::map<ipam::Address, ipam::Reservation>;

// Collects the matching reservations of a network, because the history is ordered by id but the
// response is ordered by address. A network has at most ipam::reservations_max reservations.
Task<Refusable<ReservationsByAddress>> find_reservations_at(
    Steps& steps, const Caller& caller, ipam::NetworkId network_id, Filter& filter,
    ipam::AtQuery<ipam::Reservation> query) {
  const PlanAt plan = co_await plan_at(steps, query.at);
  if (!caller.network(*plan, network_id))
    co_return std::unexpected(network_not_found(ipam::to_string(network_id)));
  const ipam::Network network = *plan->network(network_id);
  co_await filter.resolve_at(steps, *plan, query.at);
  ReservationsByAddress found;
  while (query.from < query.to) {
    const auto piece = co_await steps.ask<ipam::PieceAt<ipam::Reservation>>(query);
    if (piece.oldest > query.at)
      co_return std::unexpected(history_begins_later("reservations", piece.oldest));
    for (const ipam::Reservation& one : piece.objects) {
      if (is_step_spent()) co_await steps.yield();
      if (one.network_id == network_id && filter.admits(one, &network))
        found.emplace(one.first, one);
    }
    query.from = piece.next;
  }
  co_return found;
}

Task<http::Response> show_reservation_at(Steps& steps, Moment moment, const Caller& caller,
                                         ipam::NetworkId network, ipam::ReservationId id,
                                         const http::Response& not_found) {
  const PointInTime when = co_await revision_at(steps, moment);
  const ipam::AtQuery<ipam::Reservation> query{
      .at = when.revision, .from = id, .to = id.value() < ipam::number_max ? id + 1 : id};
  Filter all;
  const auto found = co_await find_reservations_at(steps, caller, network, all, query);
  if (!found) co_return found.error();
  if (found->empty()) co_return not_found;
  http::Response response = list_head(when.revision);
  JsonWriter json(response.body);
  write_reservation(json, found->begin()->second);
  co_return response;
}

Task<http::Response> show_reservations_at(Steps& steps, Moment moment, const Caller& caller,
                                          ipam::NetworkId network, Filter filter) {
  const PointInTime when = co_await revision_at(steps, moment);
  const ipam::AtQuery<ipam::Reservation> query{.at = when.revision};
  auto found = co_await find_reservations_at(steps, caller, network, filter, query);
  if (!found) co_return found.error();
  ListBody body(when.revision);
  for (std::size_t count = 0; !found->empty(); ++count) {
    if (count > 0 && count % list_objects_max == 0) co_await body.end_step(steps);
    std::string text;
    JsonWriter json(text);
    write_reservation(json, found->extract(found->begin()).mapped());
    body.add({}, text);
  }
  co_return body.finish();
}

}  // namespace

Body read_vrf_at(const Call& call, Moment moment, const ipam::VrfReference& vrf) {
  return Run{call.consistency, [=, caller = call.caller](Steps& steps) {
               return show_vrf_at(steps, moment, caller, vrf);
             }};
}

Body read_network_at(const Call& call, Moment moment, ipam::NetworkId id) {
  return Run{call.consistency, [=, caller = call.caller](Steps& steps) {
               return show_network_at(steps, moment, caller, id);
             }};
}

Body read_allocation_at(const Call& call, Moment moment, ipam::AllocationId id, bool expands) {
  return Run{call.consistency, [=, caller = call.caller](Steps& steps) {
               return show_allocation_at(steps, moment, caller, id, expands);
             }};
}

Body read_reservation_at(const Call& call, Moment moment, ipam::NetworkId network,
                         ipam::ReservationId id, const http::Response& not_found) {
  return Run{call.consistency, [=, caller = call.caller](Steps& steps) {
               return show_reservation_at(steps, moment, caller, network, id, not_found);
             }};
}

Body list_reservations_at(const Call& call, Moment moment, ipam::NetworkId network,
                          const Filter& filter) {
  return Run{call.consistency, [=, caller = call.caller](Steps& steps) {
               return show_reservations_at(steps, moment, caller, network, filter);
             }};
}

}  // namespace api
