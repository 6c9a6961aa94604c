// Creates, changes and deletes VRFs through the NetBox API. ipam stores only a VRF's name and
// description. This code does no I/O.
#include <algorithm>

#include "netbox/core/handlers.hpp"
#include "netbox/core/item.hpp"

namespace netbox {
namespace {

ipam::UpdateVrf read_vrf_fields(Item& item) {
  Form& form = item.form;
  ipam::UpdateVrf fields{ipam::VrfId(item.id), item.required("name"), form.text("description")};
  if (const auto& name = fields.name) {
    form.reject("name", api::check_tag("name", *name));
    form.reject("name", api::check_text("name", *name, ipam::vrf_name_bytes_max));
    if (ipam::parse_vrf_id(*name) || name->contains('/'))
      form.reject("name", "must not contain a slash or look like an id such as vrf-7");
  }
  if (!form.boolean("enforce_unique").value_or(true))
    form.reject("enforce_unique", "must be true, because an address is never allocated twice");
  const std::string unsupported =
      "this server stores only the name and description of a VRF: omit this field";
  for (const char* name : {"rd", "tenant", "tags", "import_targets", "export_targets"})
    if (form.has_value(name)) form.reject(name, unsupported);
  if (!form.text("comments").value_or("").empty()) form.reject("comments", unsupported);
  if (std::ranges::any_of(form.custom_fields(item.state, ipam::ObjectKind::vrf).entries,
                          [](const auto& entry) { return entry.second.has_value(); }))
    form.reject("custom_fields", unsupported);
  form.pass_over({"prefix_count", "ipaddress_count"});
  return fields;
}

// Refuses the request with 404 if the VRF does not exist or is the VRF `default`. That VRF
// corresponds to NetBox's global table, which NetBox does not expose as a VRF object.
void require_named_vrf(Item& item) {
  const ipam::VrfId id(item.id);
  if (id == ipam::vrf_default || item.state.vrf(id) == nullptr)
    item.refusal = not_found("VRF", item.id);
}

void translate_vrf_creation(Item& item) {
  const ipam::UpdateVrf fields = read_vrf_fields(item);
  item.add(ipam::CreateVrf{fields.name.value_or(""), fields.description.value_or("")});
}

void translate_vrf_update(Item& item) {
  require_named_vrf(item);
  item.add(read_vrf_fields(item));
}

void translate_vrf_deletion(Item& item) {
  require_named_vrf(item);
  item.add(ipam::DeleteVrf{ipam::VrfId(item.id)});
}

}  // namespace

api::Body create_vrfs(const api::Call& call) { return submit(call, translate_vrf_creation); }

api::Body update_vrfs(const api::Call& call) {
  return submit(call, translate_vrf_update, ipam::UpdateVrf());
}

api::Body delete_vrfs(const api::Call& call) {
  return submit(call, translate_vrf_deletion, ipam::DeleteVrf());
}

}  // namespace netbox
