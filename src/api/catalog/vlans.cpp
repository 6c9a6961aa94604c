// Turns the requests below /vlans into commands and queries.
#include <fmt/format.h>

#include "api/catalog/catalog_reads.hpp"
#include "api/catalog/catalog_routes.hpp"
#include "api/core/json.hpp"
#include "api/core/route_table.hpp"
#include "ipam/rules/vid_ranges.hpp"

namespace api {
namespace {

http::Response no_such_vlan(std::string_view id) {
  std::string detail = "VLAN not found: " + std::string(id.substr(0, quoted_bytes_max));
  if (ipam::parse_vid(id))
    detail += "; the path requires an id such as vlan-7, which GET /vlans?vid=VID returns";
  return problem(Problem::vlan_not_found, detail);
}

ipam::VlanStatus read_vlan_status(Fields& fields) {
  const std::string text = fields.unchecked_text("status").value_or("active");
  const auto status = ipam::parse_vlan_status(text);
  if (!status)
    fields.complain(
        Problem::invalid_field,
        fmt::format("\"status\" must be active, reserved or deprecated, not {}", quoted(text)));
  return status.value_or(ipam::VlanStatus::active);
}

// Returns 0 if the field is absent.
std::uint32_t read_vid(Fields& fields) {
  return static_cast<std::uint32_t>(fields.whole_number("vid", ipam::vid_max).value_or(0));
}

std::vector<ipam::VidRange> read_vid_ranges(Fields& fields) {
  const auto text = fields.unchecked_text("vid_ranges");
  if (!text) return {};
  if (fields.has("vid"))
    fields.complain(Problem::invalid_field, "give either vid or vid_ranges, not both");
  if (auto ranges = ipam::parse_vid_ranges(*text)) return *std::move(ranges);
  fields.complain(Problem::invalid_field,
                  fmt::format("vid_ranges must be at most {} ranges of VIDs from {} to {}, such as "
                              "100-199,300-399, not {}",
                              ipam::vid_ranges_max, ipam::vid_min, ipam::vid_max, quoted(*text)));
  return {};
}

Body list_vlans(const Call& call) { return list_records<ipam::Vlan>(call); }

Body create_vlan(const Call& call) {
  Fields& fields = call.fields();
  ipam::CreateVlan command{.group = fields.text("group", ipam::label_name_bytes_max),
                           .vid = read_vid(fields),
                           .ranges = read_vid_ranges(fields),
                           .name = fields.text("name", ipam::vlan_name_bytes_max),
                           .status = read_vlan_status(fields),
                           .description = fields.text("description", ipam::description_bytes_max),
                           .tags = fields.tags("tags"),
                           .metadata = fields.metadata("metadata")};
  const std::string* const site = ipam::find_value(command.metadata, ipam::site_key);
  if (site != nullptr && !fields.has("group")) command.group = *site;
  if (const auto& refusal = fields.problem()) return Answer{*refusal};
  return Write{{.body = std::move(command)}, render_created_record};
}

Body get_vlan(const Call& call) {
  const auto id = ipam::parse_vlan_id(call.id);
  if (!id) return Answer{no_such_vlan(call.id)};
  return get_record<ipam::Vlan>(call, *id, no_such_vlan(call.id));
}

Body update_vlan(const Call& call) {
  const auto id = ipam::parse_vlan_id(call.id);
  if (!id) return Answer{no_such_vlan(call.id)};
  Fields& fields = call.fields();
  ipam::UpdateVlan command{.id = *id};
  if (fields.has("vid"))
    command.vid = read_vid(fields);
  else if (fields.given("vid"))
    fields.complain(Problem::invalid_field, "vid must not be null");
  if (fields.given("group")) command.group = fields.text("group", ipam::label_name_bytes_max);
  if (fields.given("name")) command.name = fields.text("name", ipam::vlan_name_bytes_max);
  if (fields.given("status")) command.status = read_vlan_status(fields);
  if (fields.given("description"))
    command.description = fields.text("description", ipam::description_bytes_max);
  if (fields.given("tags")) command.tags = fields.tags("tags");
  if (fields.given("metadata")) command.metadata = fields.metadata_patch("metadata");
  if (const auto& refusal = fields.problem()) return Answer{*refusal};
  return Write{{.body = std::move(command)}, render_changed_record};
}

Body delete_vlan(const Call& call) {
  const auto id = ipam::parse_vlan_id(call.id);
  if (!id) return Answer{no_such_vlan(call.id)};
  return Write{{.body = ipam::DeleteVlan{*id}}, render_changed_record};
}

}  // namespace

Routes vlan_routes() {
  using enum Problem;
  return {
      {.method = http::Method::get,
       .pattern = "/vlans",
       .handler = list_vlans,
       .access = for_viewers,
       .traits = Trait::reads_data,
       .parameters = {"group", "vid", "name", "status", "tag", "site", "tenant", "role",
                      "metadata.KEY", "implicit", "limit", "cursor", "count"},
       .filters = {"group", "vid", "name", "status", "tag", "site", "tenant", "role",
                   "metadata.KEY"},
       .group = "vlans",
       .summary = "List VLANs, sorted by group and VID",
       .returns = "[]Vlan",
       .problems = {invalid_parameter, revision_compacted}},
      {.method = http::Method::post,
       .pattern = "/vlans",
       .handler = create_vlan,
       .access = for_editors_of_all_vrfs,
       .traits = Trait::plan_write,
       .body = {"vid", "vid_ranges", "group", in_example("name"), "status", "description", "tags",
                "metadata"},
       .operation = {"vlan.create"},
       .group = "vlans",
       .summary = "Create a VLAN with a given VID or the next free one",
       .status = 201,
       .returns = "Vlan",
       .problems = {invalid_field, invalid_argument, vlan_exists, no_free_vid}},
      {.method = http::Method::get,
       .pattern = "/vlans/{id}",
       .handler = get_vlan,
       .access = for_viewers,
       .traits = Trait::reads_data | Trait::if_match,
       .parameters = {"at"},
       .group = "vlans",
       .summary = "Get a VLAN and its networks",
       .returns = "Vlan",
       .problems = {vlan_not_found, invalid_parameter, revision_compacted}},
      {.method = http::Method::patch,
       .pattern = "/vlans/{id}",
       .handler = update_vlan,
       .access = for_editors_of_all_vrfs,
       .traits = Trait::plan_write | Trait::if_match,
       .body = {"vid", "group", in_example("name"), "status", "description", "tags", "metadata"},
       .operation = {"vlan.update", "vlan-1"},
       .group = "vlans",
       .summary = "Update a VLAN (JSON merge patch)",
       .returns = "Vlan",
       .problems = {invalid_field, invalid_argument, vlan_not_found, vlan_exists,
                    too_much_to_move}},
      {.method = http::Method::delete_,
       .pattern = "/vlans/{id}",
       .handler = delete_vlan,
       .access = for_editors_of_all_vrfs,
       .traits = Trait::plan_write | Trait::if_match,
       .operation = {"vlan.delete", "vlan-1"},
       .group = "vlans",
       .summary = "Delete a VLAN that no network uses",
       .status = 204,
       .problems = {vlan_not_found, vlan_in_use}},
  };
}

}  // namespace api
