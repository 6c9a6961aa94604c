#include "api/catalog/catalog_json.hpp"

#include "api/core/records/record_json.hpp"

namespace api {

void write_vlan(JsonWriter& json, const ipam::Vlan& vlan, const VlanUse* use) {
  json.begin_object();
  write_record_fields(json, vlan);
  if (use != nullptr) {
    json.count("network_count", use->count);
    json.key("networks");
    json.begin_array();
    for (const ipam::Network* const network : use->networks) {
      json.begin_object();
      json.id("id", network->id);
      json.prefix("cidr", network->prefix);
      json.text("vrf", use->plan.vrf(network->vrf)->name);
      json.end_object();
    }
    json.end_array();
  }
  json.end_object();
}

void write_label(JsonWriter& json, const ipam::Label& label,
                 std::optional<std::uint64_t> use_count) {
  json.begin_object();
  write_record_fields(json, label);
  if (use_count) json.count("use_count", *use_count);
  json.end_object();
}

}  // namespace api
