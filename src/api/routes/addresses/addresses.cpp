// GET /addresses/{ip} returns the status of an address, and its current and previous holders.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "api/core/field_parsers.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/core/warnings.hpp"
#include "api/discovery/client_history.hpp"
#include "api/filter/finding.hpp"
#include "api/query/past_plan.hpp"
#include "api/routes/addresses/nat_list.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/model/catalog/vlan.hpp"
#include "ipam/rules/addresses/twins.hpp"

namespace api {

namespace {

constexpr std::uint64_t history_limit_default = 100;
constexpr std::uint64_t history_limit_max = 1000;  // Such a response has about 2 MB.
// This limits one step of the search for a network's newest observation.
constexpr std::size_t observations_per_address_step_max = 20'000;

struct WantedAddress {
  ipam::Address address;
  ipam::VrfReference vrf;
  Caller caller;
  std::uint64_t limit = 0;
  bool is_at_date = false;
};

// The facts about an address, apart from its previous holders.
struct Known {
  std::string_view status = "unmanaged";
  std::optional<ipam::NetworkView> network;
  std::optional<ipam::Allocation> allocation;  // that holds it in this VRF
  std::vector<ipam::Allocation> twins = {};    // the other addresses of that host
  std::string nat = {};                        // a JSON array, if entries have an end here
  // The networks whose allocations belong to the history. Those of other VRFs are excluded. For a
  // VRF-limited caller, deleted networks are excluded too.
  ipam::NetworkFilter networks = {};
  bool vrf_exists = true;
  ipam::VrfId vrf = {};
  std::optional<ipam::TimeMs> quarantine_ends_at;
  std::optional<ipam::Reservation> reservation;  // that covers the address, whoever has it
  std::optional<ipam::VacatedRange> vacated;     // The same holds here.
  std::optional<Finding> finding;                // if the address was observed
  ipam::Day newest_day = 0;                      // of the network's observations
  ClientHistory clients = {};
};

// Returns the facts that follow from the VRFs and networks.
Known look_at_plan(const ipam::StateMachine& state, const ipam::Address& address,
                   const ipam::VrfReference& reference, const Caller& caller) {
  Known known;
  const ipam::Vrf* const vrf = state.vrf(reference);
  known.vrf_exists = vrf != nullptr && caller.may_see(vrf->id);
  if (!known.vrf_exists) return known;
  const ipam::Prefix alone{address, ipam::bits_of(address.family)};
  known.vrf = vrf->id;
  if (caller.is_limited()) {
    auto& here = known.networks.only_of.emplace();
    state.for_each_network_containing(
        vrf->id, alone, [&](const ipam::Network& network) { here.insert(network.id); });
  }
  state.for_each_vrf([&](const ipam::Vrf& other) {
    if (other.id == vrf->id) return;
    state.for_each_network_containing(
        other.id, alone,
        [&](const ipam::Network& network) { known.networks.not_of.insert(network.id); });
  });
  const ipam::Network* network = state.network_of(address, vrf->id);
  if (network == nullptr) return known;
  known.network = ipam::NetworkView{*network, state.context(*network)};
  known.status = "free";
  const ipam::UsableRange usable = ipam::usable_range(network->prefix, network->is_pool());
  if (address < usable.first || address > usable.last) known.status = "unusable";
  return known;
}

std::vector<ipam::Allocation> twins_shown_with(const ipam::Allocation& host,
                                               const ipam::StateMachine& state) {
  std::vector<ipam::Allocation> twins = state.twins().whole_host(host).allocations;
  std::erase(twins, host);
  twins.resize(std::min(twins.size(), ipam::twin_networks_max));
  return twins;
}

// Also returns the current allocation, reservation, quarantine and observation.
Known look_at(const ipam::StateMachine& state, const ipam::Address& address,
              const ipam::VrfReference& reference, const Caller& caller) {
  Known known = look_at_plan(state, address, reference, caller);
  if (!known.vrf_exists) return known;
  const ipam::VrfId vrf = known.vrf;
  if (const auto* const range = state.vacated_range_of(address, vrf)) known.vacated = *range;
  known.nat = nat_rows_at(state, caller, vrf, address);
  if (!known.network) return known;
  if (const ipam::Reservation* reservation = state.reservation_of(address, vrf))
    known.reservation = *reservation;
  if (auto seen = state.observation(address, vrf))
    known.finding = find_at(state, *known.network, address, std::move(seen));
  if ((known.allocation = state.allocation_of(address, vrf))) {
    known.status = "allocated";
    if (ipam::find_value(ipam::metadata_of(*known.network), ipam::vlan_key) != nullptr)
      known.twins = twins_shown_with(*known.allocation, state);
  } else if (const ipam::Quarantine* quarantine = state.quarantine_of(address, vrf)) {
    known.status = "quarantined";
    known.quarantine_ends_at = quarantine->ends_at;
  } else if (known.status == "free" && !state.is_free(address, vrf)) {
    known.status = "reserved";
  } else if (known.status == "free" && known.vacated) {
    known.status = "vacated";
  }
  return known;
}

// The query ignores the limit of the request, because it may also return holders in other VRFs.
constexpr std::uint64_t holders_asked = history_limit_max + 1;

// `holders` is ordered newest first, and may include the current holder.
std::string address_json(const ipam::Address& address, const Known& known,
                         const std::vector<ipam::Allocation>& holders, std::uint64_t limit,
                         const View& view) {
  std::string body;
  body.reserve(2 * object_bytes_usual);
  JsonWriter json(body);
  json.begin_object();
  json.address("ip", address);
  json.text("status", known.status);
  json.key("network");
  if (known.network)
    write_network(json, *known.network, known.network->context);
  else
    json.raw("null");
  json.key("allocation");
  if (known.allocation)
    write_allocation(json, *known.allocation);
  else
    json.raw("null");
  if (!known.nat.empty()) {
    json.key("nat");
    json.raw(known.nat);
  }
  if (!known.twins.empty()) {
    json.key("twins");
    write_allocations(json, known.twins);
  }
  if (known.quarantine_ends_at)
    json.moment("quarantine_ends_at", *known.quarantine_ends_at);
  else
    json.null("quarantine_ends_at");
  json.key("vacated");
  if (known.vacated)
    write_vacated(json, *known.vacated);
  else
    json.null();
  json.key("reservation");
  if (known.reservation)
    write_reservation(json, *known.reservation);
  else
    json.raw("null");
  json.key("observation");
  if (known.finding)
    write_finding(json, *known.finding, status_of(*known.finding, known.newest_day),
                  {view.state, view.vendors});
  else
    json.null();
  json.key("history");
  json.begin_array();
  for (const ipam::Allocation& allocation : holders) {
    if (limit == 0) break;
    const bool has_it = known.allocation && known.allocation->id == allocation.id;
    if (has_it || !known.networks.admits(allocation.network_id)) continue;
    write_allocation(json, allocation);
    --limit;
  }
  json.end_array();
  write_clients(json, known.clients);
  json.end_object();
  return body;
}

Task<http::Response> read_current_address(Steps& steps, const WantedAddress& wanted) {
  ipam::AddressQuery query{.address = wanted.address, .limit = holders_asked, .only_ended = true};
  NewestDay newest;
  bool is_crowded = false;  // The holders in other VRFs may have displaced some of this VRF.
  while (true) {
    // Memory is read in the step of the query, so that both describe the same revision.
    const ipam::StateMachine& state = steps.state();
    Known known = look_at(state, wanted.address, wanted.vrf, wanted.caller);
    if (!known.vrf_exists) co_return api::vrf_not_found(wanted.vrf);
    const ipam::Day today = ipam::day_of(state.counters().now);
    if (known.finding && status_of(*known.finding, today) == FindingStatus::stale &&
        !newest.advance(state, *state.network(known.network->id),
                        observations_per_address_step_max)) {
      co_await steps.yield();
      continue;
    }
    known.newest_day = newest.day();
    const bool has_clients = state.may_have_former_clients() || known.finding || !known.network;
    if (is_crowded) query.networks = known.networks;
    const auto holders = co_await steps.ask<std::vector<ipam::Allocation>>(query);
    if (is_crowded || holders.size() != holders_asked || !known.networks.is_given()) {
      if (has_clients)
        known.clients = co_await read_clients(steps, known.vrf, wanted.address, {}, wanted.limit);
      co_return json_response(
          200, address_json(wanted.address, known, holders, wanted.limit, steps.view()));
    }
    is_crowded = true;
    co_await steps.yield();
  }
}

// Returns the end of the quarantine that one of the holders caused in `network`, if it was still
// running. An allocation that ended before a split or a merge belongs to a deleted network.
Task<std::optional<ipam::TimeMs>> find_quarantine_end(
    Steps& steps, const PointInTime& when, const ipam::Network& network,
    const std::vector<ipam::Allocation>& holders, const Caller& caller) {
  const ipam::TimeMs time = when.time.value_or(steps.state().counters().now);
  std::set<ipam::NetworkId> examined;
  PlanAt plan;
  for (const ipam::Allocation& holder : holders) {
    const ipam::NetworkId id = holder.network_id;
    const ipam::TimeMs ends_at =
        holder.released_at.value_or(0) + ipam::TimeMs{network.quarantine_seconds} * 1000;
    if (holder.status == ipam::AllocationStatus::allocated || ends_at <= time) continue;
    if (id == network.id) co_return ends_at;
    plan = co_await plan_at(steps, when.revision);
    if (plan->network(id) != nullptr || !examined.insert(id).second) continue;
    const ipam::AtQuery<ipam::Network> query{
        .at = ipam::Revision(holder.revision.value() - 1), .from = id, .to = id + 1};
    const auto deleted = co_await steps.ask<ipam::PieceAt<ipam::Network>>(query);
    co_await require_history(steps, when.revision, deleted.oldest);
    // A network that has left the history counts as one of this VRF, unless the caller is limited.
    if (deleted.objects.empty() ? !caller.is_limited() : deleted.objects.front().vrf == network.vrf)
      co_return ends_at;
  }
  co_return std::nullopt;
}

struct PastReservation {
  std::optional<ipam::Reservation> found = {};
  bool is_known = true;  // The history of reservations can begin later than the rest.
};

// Finds the reservation that covered an address. Memory has it unless it has changed since then, so
// only the changed reservations are read from the history.
Task<PastReservation> find_reservation_at(Steps& steps, ipam::Revision at, ipam::NetworkId network,
                                          ipam::Address address) {
  PastReservation past;
  if (const ipam::Network* const current = steps.state().network(network)) {
    const ipam::Reservation* const one = steps.state().reservation_of(address, current->vrf);
    if (one != nullptr && one->network_id == network && one->revision <= at) past.found = *one;
  }
  ipam::AtQuery<ipam::Reservation> query{.at = at, .only_superseded = true};
  while (!past.found && query.from < query.to) {
    const auto piece = co_await steps.ask<ipam::PieceAt<ipam::Reservation>>(query);
    for (const ipam::Reservation& one : piece.objects)
      if (one.network_id == network && one.first <= address && address <= one.last)
        past.found = one;
    past.is_known = past.found.has_value() || piece.oldest <= at;
    query.from = piece.next;
  }
  co_return past;
}

Task<http::Response> read_address_at(Steps& steps, const WantedAddress& wanted, Moment moment) {
  const PointInTime when = co_await revision_at(steps, moment);
  const PlanAt plan = co_await plan_at(steps, when.revision);
  Known known = look_at_plan(*plan, wanted.address, wanted.vrf, wanted.caller);
  if (!known.vrf_exists) co_return api::vrf_not_found(wanted.vrf);
  // Holders in deleted networks are read even if they are not shown, since they cause quarantines.
  ipam::AddressQuery query{.address = wanted.address, .limit = holders_asked, .at = when.revision};
  query.networks.not_of = known.networks.not_of;
  const auto holders = co_await steps.ask<std::vector<ipam::Allocation>>(query);
  const auto active = std::ranges::find_if(holders, [&known](const ipam::Allocation& holder) {
    return known.network && holder.network_id == known.network->id &&
           holder.status == ipam::AllocationStatus::allocated;
  });
  PastReservation reservation;
  if (known.network)
    reservation =
        co_await find_reservation_at(steps, when.revision, known.network->id, wanted.address);
  known.reservation = reservation.found;
  if (active != holders.end()) {
    known.status = "allocated";
    known.allocation = *active;
  } else if (known.network) {
    const ipam::Network& network = *known.network;
    if (known.status == "free" && (known.reservation || network.gateway() == wanted.address))
      known.status = "reserved";
    known.quarantine_ends_at =
        co_await find_quarantine_end(steps, when, network, holders, wanted.caller);
    if (known.quarantine_ends_at) known.status = "quarantined";
  }
  const auto* const time = std::get_if<ipam::TimeMs>(&moment);
  const ipam::TimeMs last =
      time != nullptr ? *time : when.time.value_or(steps.state().counters().now);
  const AskedPeriod period{wanted.is_at_date ? last + 1 - ipam::day_ms : last, last};
  known.clients = co_await read_clients(steps, known.vrf, wanted.address, period, wanted.limit);
  http::Response response = list_head(when.revision);
  response.body = address_json(wanted.address, known, holders, wanted.limit, steps.view());
  if (known.status == "free" && !reservation.is_known)
    add_warnings(response, {"The address may have been reserved, because the history of "
                            "reservations begins later."});
  if (!known.allocation && known.reservation && ipam::is_dhcp_pool(*known.reservation) &&
      !known.clients.covers(period))
    add_warnings(response, {"The address was in a DHCP pool, but no imported lease covers that "
                            "time, so check the log of the DHCP server."});
  co_return response;
}

Body get_address(const Call& call) {
  const auto address = ipam::parse_address(call.id);
  if (!address)
    return Answer{problem(Problem::invalid_parameter,
                          fmt::format("the address must be an IPv4 or IPv6 address, not {}",
                                      quoted(call.id)))};
  const auto limit =
      call.query.whole_number("limit", history_limit_max, history_limit_default);
  if (!limit) return Answer{limit.error()};
  const std::string* const name = call.query.find("vrf");
  const ipam::VrfReference vrf = name ? parse_vrf(*name) : ipam::vrf_default;
  const auto moment = read_moment(call.query);
  if (!moment) return Answer{moment.error()};
  const bool is_at_date = *moment && is_date(*call.query.find("at"));
  auto start = [wanted = WantedAddress{*address, vrf, call.caller, *limit, is_at_date},
                at = *moment](Steps& steps) {
    return at ? read_address_at(steps, wanted, *at) : read_current_address(steps, wanted);
  };
  return Run{call.consistency, std::move(start), *moment ? Run::Kind::list : Run::Kind::query};
}

}  // namespace

Routes address_routes() {
  using enum Problem;
  return {
      {.method = http::Method::get,
       .pattern = "/addresses/{id}",
       .handler = get_address,
       .access = for_viewers,
       .traits = Trait::reads_data,
       .parameters = {"limit", "vrf", "at"},
       .group = "allocations",
       .summary = "Get the current and previous holders of an address",
       .returns = "AddressInfo",
       .problems = {invalid_parameter, vrf_not_found, revision_compacted}},
  };
}

}  // namespace api
