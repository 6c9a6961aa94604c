#include "api/catalog/catalog_routes.hpp"

#include "api/catalog/catalog_json.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"

namespace api {

http::Response render_changed_record(const ipam::Outcome& outcome) {
  if (const auto* const error = std::get_if<ipam::Error>(&outcome)) return problem(*error);
  std::string body;
  JsonWriter json(body);
  if (const auto* const vlan = std::get_if<ipam::Vlan>(&outcome)) {
    write_vlan(json, *vlan);
    return with_entity_tag(json_response(200, std::move(body)), vlan->revision);
  }
  if (const auto* const label = std::get_if<ipam::Label>(&outcome)) {
    write_label(json, *label);
    return with_entity_tag(json_response(200, std::move(body)), label->revision);
  }
  return no_content();
}

http::Response render_created_record(const ipam::Outcome& outcome) {
  http::Response response = render_changed_record(outcome);
  if (const auto* const vlan = std::get_if<ipam::Vlan>(&outcome))
    response.headers.push_back({"Location", "/api/v1/vlans/" + ipam::to_string(vlan->id)});
  if (const auto* const label = std::get_if<ipam::Label>(&outcome))
    response.headers.push_back({"Location", "/api/v1/labels/" + ipam::to_string(label->id)});
  if (response.status == 200) response.status = 201;
  return response;
}

}  // namespace api
