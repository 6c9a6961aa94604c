// Turns the update, the renewal and the release of an allocation into one command each.
#include "api/catalog/metadata_fields.hpp"
#include "api/core/field_parsers.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"

namespace api {

namespace {

http::Response render_changed(const ipam::Outcome& outcome) {
  if (const auto* error = std::get_if<ipam::Error>(&outcome)) return problem(*error);
  const auto* allocation = std::get_if<ipam::Allocation>(&outcome);
  ASSERT(allocation);
  return with_entity_tag(json_response(200, allocation_json(*allocation)), allocation->revision);
}

http::Response render_released(const ipam::Outcome& outcome) {
  if (const auto* error = std::get_if<ipam::Error>(&outcome)) return problem(*error);
  return no_content();
}

Body update_allocation(const Call& call) {
  const auto id = ipam::parse_allocation_id(call.id);
  if (!id) return Answer{allocation_not_found(call.id)};
  Fields& fields = call.fields();
  ipam::UpdateAllocation command{.id = *id};
  if (fields.given("hostname")) command.hostname = fields.hostname("hostname");
  if (fields.given("description"))
    command.description = fields.text("description", ipam::description_bytes_max);
  if (fields.given("tags")) command.tags = fields.tags("tags");
  if (fields.given("metadata")) command.metadata = fields.metadata_patch("metadata");
  read_mac(fields, command.metadata);
  for (const ipam::Attribute& one : ipam::attributes)
    if (fields.given(one.name))
      command.attributes[one.member] = fields.text(one.name, one.bytes_max);
  if (fields.given("expires_at")) command.expires_at = read_expires_at(fields);
  command.ttl_seconds = fields.whole_number("ttl", ipam::ttl_seconds_max);
  if (command.ttl_seconds && command.expires_at)
    fields.complain(Problem::invalid_field, "give ttl or expires_at, not both");
  command.unique_hostname = fields.boolean("unique_hostname").value_or(false);
  command.fence = fields.whole_number("fence", UINT64_MAX);
  if (fields.problem()) return Answer{*fields.problem()};
  Write write{{.body = std::move(command)}, render_changed};
  refuse_mac_on_block(fields, write);
  return write;
}

Body renew_allocation(const Call& call) {
  const auto id = ipam::parse_allocation_id(call.id);
  if (!id) return Answer{allocation_not_found(call.id)};
  Fields& fields = call.fields();
  const auto ttl = read_ttl(fields);
  const auto fence = fields.whole_number("fence", UINT64_MAX);
  if (!ttl) fields.complain(Problem::invalid_field,
      "either ttl or ttl_hours is required: give the new lease duration in seconds (ttl) or in "
      "hours (ttl_hours)");
  if (fields.problem()) return Answer{*fields.problem()};
  return Write{{.body = ipam::RenewLease{*id, *ttl, fence}}, render_changed};
}

Body release_allocation(const Call& call) {
  const auto id = ipam::parse_allocation_id(call.id);
  if (!id) return Answer{allocation_not_found(call.id)};
  Fields& fields = call.fields();
  const auto fence = fields.whole_number("fence", UINT64_MAX);
  if (fields.problem()) return Answer{*fields.problem()};
  return Write{{.body = ipam::Release{*id, fence}}, render_released};
}

}  // namespace

Routes allocation_change_routes() {
  using enum Problem;
  return {
      {.method = http::Method::patch,
       .pattern = "/allocations/{id}",
       .handler = update_allocation,
       .access = for_allocators,
       .traits = Trait::plan_write | Trait::if_match,
       .body = with_attribute_fields({in_example("hostname"), "description", "tags", "metadata",
                                      "mac", "ttl", "expires_at", "unique_hostname", "fence"}),
       .operation = {"allocation.update", "alloc-1"},
       .group = "allocations",
       .summary = "Update an allocation (JSON merge patch)",
       .returns = "Allocation",
       .problems = {invalid_field, invalid_argument, allocation_not_found, already_released,
                    hostname_in_use, stale_fence, nat_port_in_use}},
      {.method = http::Method::post,
       .pattern = "/allocations/{id}/renew",
       .handler = renew_allocation,
       .access = for_allocators,
       .traits = Trait::plan_write | Trait::if_match,
       .body = {in_example("ttl"), "ttl_hours", "fence"},
       .operation = {"allocation.renew", "alloc-1"},
       .group = "allocations",
       .summary = "Renew a lease for a duration that starts now",
       .returns = "Allocation",
       .problems = {invalid_field, allocation_not_found, already_released, stale_fence}},
      {.method = http::Method::post,
       .pattern = "/allocations/{id}/release",
       .handler = release_allocation,
       .access = for_allocators,
       .traits = Trait::plan_write | Trait::if_match,
       .body = {"fence"},
       .operation = {"allocation.release", "alloc-1"},
       .group = "allocations",
       .summary = "Release an allocation",
       .status = 204,
       .problems = {allocation_not_found, already_released, stale_fence}},
  };
}

}  // namespace api
