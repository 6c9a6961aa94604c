// The routes for the reservations of a network. An operation of a transaction names a reservation
// by its id, without the network.
#include <fmt/format.h>

#include "api/core/field_parsers.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/core/steps/step_work.hpp"
#include "api/filter/filter_parameters.hpp"
#include "api/query/pages.hpp"
#include "api/query/records_at.hpp"

namespace api {

namespace {

std::string reservation_json(const ipam::Reservation& reservation) {
  std::string body;
  JsonWriter json(body);
  write_reservation(json, reservation);
  return body;
}

http::Response reservation_not_found(std::string_view id) {
  return problem(Problem::reservation_not_found,
                 "reservation not found: " + std::string(id.substr(0, quoted_bytes_max)));
}

// The reservation that a path names.
struct Named {
  ipam::NetworkId network;  // 0 in a transaction
  ipam::ReservationId id;
};
std::expected<Named, http::Response> read_name(const Call& call) {
  Named named;
  if (!call.id.empty()) {
    const auto network = ipam::parse_network_id(call.id);
    if (!network) return std::unexpected(network_not_found(call.id));
    named.network = *network;
  }
  const auto id = ipam::parse_reservation_id(call.inner_id);
  if (!id) return std::unexpected(reservation_not_found(call.inner_id));
  named.id = *id;
  return named;
}

http::Response render_created_reservation(const ipam::Outcome& outcome) {
  if (const auto* error = std::get_if<ipam::Error>(&outcome)) return problem(*error);
  const auto* reservation = std::get_if<ipam::Reservation>(&outcome);
  ASSERT(reservation);
  return with_entity_tag(created(fmt::format("/api/v1/networks/{}/reservations/{}",
                                             ipam::to_string(reservation->network_id),
                                             ipam::to_string(reservation->id)),
                                 reservation_json(*reservation)),
                         reservation->revision);
}

http::Response render_updated_reservation(const ipam::Outcome& outcome) {
  if (const auto* error = std::get_if<ipam::Error>(&outcome)) return problem(*error);
  const auto* reservation = std::get_if<ipam::Reservation>(&outcome);
  ASSERT(reservation);
  return with_entity_tag(json_response(200, reservation_json(*reservation)),
                         reservation->revision);
}

http::Response render_deleted_reservation(const ipam::Outcome& outcome) {
  if (const auto* error = std::get_if<ipam::Error>(&outcome)) return problem(*error);
  return no_content();
}

// The list is ordered by address. It has no pages, because a network has at most reservations_max
// reservations.
Task<http::Response> read_current_reservations(Steps& steps, ipam::NetworkId id, Filter filter,
                                               const Caller& caller) {
  const PinnedPlan plan(steps);
  if (!caller.network(plan, id)) co_return network_not_found(ipam::to_string(id));
  filter.resolve(plan.current());
  ListBody body(plan.revision());
  for (ipam::U128 position = 0;;) {
    std::size_t visits = 0;
    bool is_paused = false;
    plan.visit_reservations_in(id, position, [&](const ipam::Reservation& one) {
      position = one.first.value;
      is_paused = is_step_over(visits++, list_objects_max);
      if (is_paused) return false;
      if (filter.admits_in(plan, one)) body.add({}, reservation_json(one));
      return true;
    });
    if (!is_paused) co_return body.finish();
    co_await body.end_step(steps);
  }
}

Body list_reservations(const Call& call) {
  const auto id = ipam::parse_network_id(call.id);
  if (!id) return Answer{network_not_found(call.id)};
  const auto filter = read_filter(call.query.pairs(), call.catalog, ipam::Table::reservations);
  if (!filter) return Answer{filter.error()};
  const auto moment = read_moment(call.query);
  if (!moment) return Answer{moment.error()};
  if (const std::optional<Moment>& at = *moment)
    return list_reservations_at(call, *at, *id, *filter);
  return Run{call.consistency, [id = *id, filter = *filter, caller = call.caller](Steps& steps) {
               return read_current_reservations(steps, id, filter, caller);
             }};
}

Body create_reservation(const Call& call) {
  const auto id = ipam::parse_network_id(call.id);
  if (!id) return Answer{network_not_found(call.id)};
  Fields& fields = call.fields();
  const auto first = read_address(fields, "start");
  const auto last = read_address(fields, "end");
  if (!first) fields.complain(Problem::invalid_field,
      "start is required: give the first IP address to reserve");
  ipam::CreateReservation command;
  command.network_id = *id;
  command.reason = fields.text("reason", ipam::description_bytes_max);
  command.tags = fields.tags("tags");
  command.metadata = fields.metadata("metadata");
  if (fields.problem()) return Answer{*fields.problem()};
  command.first = *first;
  command.last = last.value_or(*first);
  return Write{{.body = std::move(command)}, render_created_reservation};
}

Body get_reservation(const Call& call) {
  const auto named = read_name(call);
  if (!named) return Answer{named.error()};
  const auto moment = read_moment(call.query);
  if (!moment) return Answer{moment.error()};
  if (const std::optional<Moment>& at = *moment)
    return read_reservation_at(call, *at, named->network, named->id,
                               reservation_not_found(call.inner_id));
  return Read{call.consistency,
              [named = *named, caller = call.caller](const ipam::StateMachine& state) {
                if (!caller.network(state, named.network))
                  return network_not_found(ipam::to_string(named.network));
                const ipam::Reservation* const one = state.reservation(named.id);
                if (!one || one->network_id != named.network)
                  return reservation_not_found(ipam::to_string(named.id));
                return with_entity_tag(json_response(200, reservation_json(*one)), one->revision);
              }};
}

Body update_reservation(const Call& call) {
  const auto named = read_name(call);
  if (!named) return Answer{named.error()};
  Fields& fields = call.fields();
  ipam::UpdateReservation command{.id = named->id, .network_id = named->network};
  command.first = read_address(fields, "start");
  command.last = read_address(fields, "end");
  if ((fields.given("start") && !command.first) || (fields.given("end") && !command.last))
    fields.complain(Problem::invalid_field,
                    "start and end cannot be cleared. To reserve one address, set both to it");
  if (fields.given("reason"))
    command.reason = fields.text("reason", ipam::description_bytes_max);
  if (fields.given("tags")) command.tags = fields.tags("tags");
  if (fields.given("metadata")) command.metadata = fields.metadata_patch("metadata");
  command.ignores_leases = fields.boolean("force").value_or(false);
  if (fields.problem()) return Answer{*fields.problem()};
  return Write{{.body = std::move(command)}, render_updated_reservation};
}

Body delete_reservation(const Call& call) {
  const auto named = read_name(call);
  if (!named) return Answer{named.error()};
  auto force = call.query.boolean("force");
  if (!force) return Answer{force.error()};
  if (call.object) {  // An operation of a transaction has fields in place of a query.
    force = call.fields().boolean("force").value_or(false);
    if (call.fields().problem()) return Answer{*call.fields().problem()};
  }
  return Write{{.body = ipam::DeleteReservation{named->id, named->network, *force}},
               render_deleted_reservation};
}

}  // namespace

Routes reservation_routes() {
  using enum Problem;
  return {
      filtered({.method = http::Method::get,
                .pattern = "/networks/{id}/reservations",
                .handler = list_reservations,
                .access = for_viewers,
                .traits = Trait::reads_data,
                .parameters = {"at"},
                .group = "reservations",
                .summary = "List the reservations of a network, sorted by address",
                .returns = "[]Reservation",
                .problems = {network_not_found, revision_compacted}},
               {"tag", "reason"}),
      {.method = http::Method::post,
       .pattern = "/networks/{id}/reservations",
       .handler = create_reservation,
       .access = for_editors,
       .traits = Trait::plan_write,
       .body = {required("start"), "end", "reason", "tags", "metadata"},
       .operation = {"reservation.create", "net-1", "network_id"},
       .group = "reservations",
       .summary = "Reserve addresses to exclude them from automatic allocation",
       .status = 201,
       .returns = "Reservation",
       .problems = {invalid_field, invalid_argument, network_not_found, address_not_usable,
                    reservation_overlaps, too_many_reservations}},
      {.method = http::Method::get,
       .pattern = "/networks/{id}/reservations/{reservation_id}",
       .handler = get_reservation,
       .access = for_viewers,
       .traits = Trait::reads_data | Trait::if_match | Trait::if_none_match,
       .parameters = {"at"},
       .group = "reservations",
       .summary = "Get a reservation",
       .returns = "Reservation",
       .problems = {network_not_found, reservation_not_found, revision_compacted}},
      {.method = http::Method::patch,
       .pattern = "/networks/{id}/reservations/{reservation_id}",
       .handler = update_reservation,
       .access = for_editors,
       .traits = Trait::plan_write | Trait::if_match,
       .body = {"start", "end", in_example("reason"), "tags", "metadata", "force"},
       .operation = {"reservation.update", "res-1"},
       .group = "reservations",
       .summary = "Update a reservation (JSON merge patch)",
       .returns = "Reservation",
       .problems = {invalid_field, invalid_argument, network_not_found, reservation_not_found,
                    address_not_usable, reservation_overlaps}},
      {.method = http::Method::delete_,
       .pattern = "/networks/{id}/reservations/{reservation_id}",
       .handler = delete_reservation,
       .access = for_editors,
       .traits = Trait::plan_write | Trait::if_match,
       .parameters = {"force"},
       .operation = {"reservation.delete", "res-1"},
       .group = "reservations",
       .summary = "Delete a reservation",
       .status = 204,
       .problems = {invalid_parameter, network_not_found, reservation_not_found}},
  };
}

}  // namespace api
