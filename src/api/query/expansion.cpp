#include "api/query/expansion.hpp"

#include "api/core/render.hpp"
#include "api/core/text.hpp"

namespace api {

Refusable<bool> read_expansion(const Query& query) {
  const std::string* const text = query.find("expand");
  if (text == nullptr || *text == "network") return text != nullptr;
  return std::unexpected(invalid_parameter(
      "expand", "the expand parameter must be network, not " + api::quoted(*text)));
}

std::string Expansion::json_of(const ipam::Allocation& allocation, bool is_reused) const {
  std::string body;
  body.reserve(2 * object_bytes_usual);
  JsonWriter json(body);
  json.begin_object();
  write_allocation_fields(json, allocation);
  if (is_reused) json.boolean("reused", true);
  write_network_of(json, allocation);
  json.end_object();
  return body;
}

void Expansion::write_network_of(JsonWriter& json, const ipam::Allocation& allocation) const {
  json.key("network");
  const ipam::Network* const network =
      plan != nullptr ? caller.network(*plan, allocation.network_id) : nullptr;
  if (network != nullptr)
    write_network(json, *network, plan->context(*network));
  else
    json.null();
}

}  // namespace api
