#include "transfer/documents/netbox_values.hpp"

#include <algorithm>

#include "transfer/rows/values.hpp"

namespace transfer {

const boost::json::object& custom_values_of(const NetboxRecord& record) {
  static const boost::json::object none;
  for (const std::string_view name : {"custom_fields", "custom_field_data"})
    if (const boost::json::value* own = find(*record.fields, name); own && own->is_object())
      return own->get_object();
  return none;
}

std::string key_of_netbox_field(std::string_view model, std::string_view name) {
  const bool has_site = is_one_of(model, {"ipam.prefix", "ipam.aggregate", "ipam.vlan"});
  const bool has_status =
      has_site || is_one_of(model, {"ipam.ipaddress", "ipam.iprange", "dcim.site"});
  const bool is_taken =
      (has_site && is_one_of(name, {ipam::site_key, ipam::vlan_key})) ||
      (has_status &&
       is_one_of(name, {"status", ipam::role_key, ipam::tenant_key, "prefix_length"}));
  return (is_taken ? "custom_" : "") + std::string(name);
}

bool is_free_json(const boost::json::value& value) {
  if (const boost::json::array* array = value.if_array())
    return std::ranges::any_of(
        *array, [](const boost::json::value& one) { return one.is_array() || is_free_json(one); });
  const boost::json::object* const object = value.if_object();
  if (object == nullptr) return false;
  // NetBox 4.7 returns a selection together with its label.
  if (object->size() == 2 && object->contains("value") && object->contains("label")) return false;
  return !(object->contains("id") && object->contains("url") && object->contains("display"));
}

}  // namespace transfer
