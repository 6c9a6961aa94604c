// PATCH /allocations/{id}, its renewal and its release, alone or with all others of its network:
// the request into one command.
#include "api/catalog/metadata_fields.hpp"
#include "api/core/field_parsers.hpp"
#include "api/core/handlers.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"

namespace api {

namespace {

http::Response render_changed(const ipam::Outcome& outcome) {
  if (const auto* error = std::get_if<ipam::Error>(&outcome)) return problem(*error);
  const auto* allocation = std::get_if<ipam::Allocation>(&outcome);
  ASSERT(allocation);
  return with_entity_tag(json_response(200, allocation_json(*allocation)), allocation->revision);
}

http::Response render_report(const ipam::Outcome& outcome) {
  if (const auto* error = std::get_if<ipam::Error>(&outcome)) return problem(*error);
  const auto* report = std::get_if<ipam::ReleaseReport>(&outcome);
  ASSERT(report);
  std::string body;
  JsonWriter json(body);
  write_release_report(json, *report);
  return json_response(200, std::move(body));
}

http::Response render_released(const ipam::Outcome& outcome) {
  if (const auto* error = std::get_if<ipam::Error>(&outcome)) return problem(*error);
  return no_content();
}

}  // namespace

Body update_allocation(const Call& call) {
  const auto id = ipam::parse_allocation_id(call.id);
  if (!id) return Answer{allocation_not_found(call.id)};
  auto fields = Fields::read(call, {"hostname", "description", "tags", "metadata", "mac",
                                    "expires_at", "unique_hostname", "fence"},
                             json_body_bytes_max, ipam::attributes);
  if (!fields) return Answer{std::move(fields.error())};
  ipam::UpdateAllocation command{.id = *id};
  if (fields->given("hostname")) command.hostname = fields->hostname("hostname");
  if (fields->given("description"))
    command.description = fields->text("description", ipam::description_bytes_max);
  if (fields->given("tags")) command.tags = fields->tags("tags");
  if (fields->given("metadata")) command.metadata = fields->metadata_patch("metadata");
  read_mac(*fields, command.metadata);
  for (const ipam::Attribute& one : ipam::attributes)
    if (fields->given(one.name))
      command.attributes[one.member] = fields->text(one.name, one.bytes_max);
  if (fields->given("expires_at")) command.expires_at = read_expires_at(*fields);
  command.unique_hostname = fields->boolean("unique_hostname").value_or(false);
  command.fence = fields->whole_number("fence", UINT64_MAX);
  if (fields->problem()) return Answer{*fields->problem()};
  return warning_of_duplicate_mac(
      *fields, refusing_mac_on_block(*fields, {{.body = std::move(command)}, render_changed}));
}

Body renew_allocation(const Call& call) {
  const auto id = ipam::parse_allocation_id(call.id);
  if (!id) return Answer{allocation_not_found(call.id)};
  auto fields = Fields::read(call, {"ttl", "ttl_hours", "fence"});
  if (!fields) return Answer{std::move(fields.error())};
  const auto ttl = read_ttl(*fields);
  const auto fence = fields->whole_number("fence", UINT64_MAX);
  if (!ttl) fields->complain(Problem::invalid_field,
      "either ttl or ttl_hours is required: give the new lease duration in seconds (ttl) or in "
      "hours (ttl_hours)");
  if (fields->problem()) return Answer{*fields->problem()};
  return Write{{.body = ipam::RenewLease{*id, *ttl, fence}}, render_changed};
}

Body release_allocation(const Call& call) {
  const auto id = ipam::parse_allocation_id(call.id);
  if (!id) return Answer{allocation_not_found(call.id)};
  auto fields = Fields::read_or_empty(call, {"fence"});
  if (!fields) return Answer{fields.error()};
  const auto fence = fields->whole_number("fence", UINT64_MAX);
  if (fields->problem()) return Answer{*fields->problem()};
  return Write{{.body = ipam::Release{*id, fence}}, render_released};
}

Body release_network(const Call& call) {
  const auto id = ipam::parse_network_id(call.id);
  if (!id) return Answer{network_not_found(call.id)};
  auto fields = Fields::read_or_empty(call, {"dry_run"});
  if (!fields) return Answer{fields.error()};
  const bool dry_run = fields->boolean("dry_run").value_or(false);
  if (fields->problem()) return Answer{*fields->problem()};
  return write_or_dry_run(dry_run, {{.body = ipam::ReleaseNetwork{*id}}, render_report});
}

}  // namespace api
