// VRFs: requests into commands and queries. {id} is the id or the name.
#include <memory>

#include "api/catalog/record_handlers.hpp"
#include "api/core/field_parsers.hpp"
#include "api/core/new_secrets.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/core/token_secret.hpp"
#include "api/query/plan_list.hpp"
#include "api/query/records_at.hpp"

namespace api {

namespace {

std::string vrf_json(const ipam::Vrf& vrf, std::uint64_t network_count) {
  std::string body;
  JsonWriter json(body);
  write_vrf(json, vrf, network_count);
  return body;
}

void check_name_of_vrf(Fields& fields) {
  const std::string name = fields.unchecked_text("name").value_or("");
  if (auto checked = check_tag("name", name); !checked)
    fields.refuse("name", checked.error());
  else if (name.size() > ipam::vrf_name_bytes_max)
    fields.refuse("name", "name must have at most 128 bytes");
  else if (ipam::parse_vrf_id(name))
    fields.refuse("name", "name must not look like an id (vrf-7)");
  else if (name.find('/') != std::string::npos)  // /vrfs/{id} could not name it
    fields.refuse("name", "name must not have a slash");
}

}  // namespace

http::Response vrf_not_found(const ipam::VrfReference& vrf) {
  const auto* id = std::get_if<ipam::VrfId>(&vrf);
  if (id == nullptr && has_secret(std::get<std::string>(vrf)))
    return problem(Problem::invalid_parameter, secret_complaint("vrf"));
  return problem(Problem::vrf_not_found,
                 "VRF not found: " +
                     (id ? ipam::to_string(*id)
                         : std::get<std::string>(vrf).substr(0, quoted_bytes_max)));
}

namespace {

Body list_vrfs(const Call& call) {
  const auto page = PageRequest::read(call, list_sorts);
  if (!page) return Answer{page.error()};
  const auto moment = read_moment(call.query);
  if (!moment) return Answer{moment.error()};
  return vrf_list(call, *page, *moment);
}

Body create_vrf(const Call& call) {
  check_name_of_vrf(call.fields());
  return create_record<ipam::Vrf>(call);
}

Body get_vrf(const Call& call) {
  const auto moment = read_moment(call.query);
  if (!moment) return Answer{moment.error()};
  if (const std::optional<Moment>& at = *moment)
    return read_vrf_at(call, *at, parse_vrf(call.id));
  return Read{call.consistency,
              [reference = parse_vrf(call.id),
               caller = call.caller](const ipam::StateMachine& state) {
                const ipam::Vrf* vrf = state.vrf(reference);
                if (!vrf || !caller.may_see(vrf->id)) return vrf_not_found(reference);
                return with_entity_tag(
                    json_response(200, vrf_json(*vrf, state.network_count_in(vrf->id))),
                    vrf->revision);
              }};
}

Body update_vrf(const Call& call) {
  if (call.fields().given("name")) check_name_of_vrf(call.fields());
  ipam::UpdateVrf command{parse_vrf(call.id), std::nullopt, std::nullopt};
  read_update(call.fields(), command);
  return submit(std::move(command));
}

Body delete_vrf(const Call& call) {
  const ipam::VrfReference vrf = parse_vrf(call.id);
  // A name that is longer than any is not found; the state machine would say that it is invalid.
  if (call.id.size() > ipam::vrf_name_bytes_max) return Answer{vrf_not_found(vrf)};
  return submit(ipam::DeleteVrf{vrf});
}

}  // namespace

Routes vrf_routes() {
  using enum Problem;
  return {
      {.method = http::Method::get,
       .pattern = "/vrfs",
       .handler = list_vrfs,
       .access = for_viewers,
       .traits = Trait::reads_data,
       .parameters = {"limit", "cursor", "sort", "count", "at"},
       .group = "vrfs",
       .summary = "List VRFs, sorted by ID",
       .returns = "[]Vrf",
       .problems = {invalid_parameter, revision_compacted}},
      {.method = http::Method::post,
       .pattern = "/vrfs",
       .handler = create_vrf,
       .access = for_editors_of_all_vrfs,
       .traits = Trait::plan_write,
       .body = create_body<ipam::Vrf>(),
       .operation = {"vrf.create"},
       .group = "vrfs",
       .summary = "Create a VRF",
       .status = 201,
       .returns = "Vrf",
       .problems = {invalid_field, vrf_exists, too_many_vrfs}},
      {.method = http::Method::get,
       .pattern = "/vrfs/{id}",
       .handler = get_vrf,
       .access = for_viewers,
       .traits = Trait::reads_data | Trait::if_match,
       .parameters = {"at"},
       .group = "vrfs",
       .summary = "Get a VRF by ID or name",
       .returns = "Vrf",
       .problems = {vrf_not_found, revision_compacted}},
      {.method = http::Method::patch,
       .pattern = "/vrfs/{id}",
       .handler = update_vrf,
       .access = for_editors_of_all_vrfs,
       .traits = Trait::plan_write | Trait::if_match,
       .body = update_body<ipam::Vrf>("description"),
       .operation = {"vrf.update", "vrf-2"},
       .group = "vrfs",
       .summary = "Update a VRF (JSON merge patch)",
       .returns = "Vrf",
       .problems = {invalid_field, vrf_not_found, vrf_exists, vrf_is_default}},
      {.method = http::Method::delete_,
       .pattern = "/vrfs/{id}",
       .handler = delete_vrf,
       .access = for_editors_of_all_vrfs,
       .traits = Trait::plan_write | Trait::if_match,
       .operation = {"vrf.delete", "vrf-2"},
       .group = "vrfs",
       .summary = "Delete a VRF that has no networks",
       .status = 204,
       .problems = {vrf_not_found, vrf_has_networks, vrf_is_default}},
  };
}

}  // namespace api
