// Turns the requests below /vlans into commands and queries.
#include <fmt/format.h>

#include "api/catalog/catalog_reads.hpp"
#include "api/catalog/record_handlers.hpp"
#include "api/catalog/similar_labels.hpp"
#include "api/core/json.hpp"
#include "api/core/route_table.hpp"
#include "ipam/rules/catalog/vid_ranges.hpp"

namespace api {
namespace {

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

Body create_vlan(const Call& call) {
  Fields& fields = call.fields();
  ipam::CreateVlan command = read_create<ipam::Vlan>(fields);
  command.ranges = read_vid_ranges(fields);
  const std::string* const site = ipam::find_value(command.metadata, ipam::site_key);
  if (site != nullptr && !fields.has("group")) command.group = *site;
  return warning_of_similar_metadata(fields, submit(std::move(command)));
}

Body edit_vlan(const Call& call) {
  return warning_of_similar_metadata(call.fields(), update_record<ipam::Vlan>(call));
}

}  // namespace

Routes vlan_routes() {
  using enum Problem;
  return {
      {.method = http::Method::get,
       .pattern = "/vlans",
       .handler = list_records<ipam::Vlan>,
       .access = for_viewers,
       .traits = Trait::reads_data,
       .parameters = {"group", "vid", "name", "status", "tag", "site", "tenant", "role",
                      "vlan_group", "description", "metadata.KEY", "filter", "implicit", "limit",
                      "cursor", "count", "at"},
       .filters = {"group", "vid", "name", "status", "tag", "site", "tenant", "role", "vlan_group",
                   "description", "metadata.KEY", "filter"},
       .group = "vlans",
       .summary = "List VLANs, sorted by group and VID",
       .returns = "[]Vlan",
       .problems = {invalid_parameter, revision_compacted}},
      {.method = http::Method::post,
       .pattern = "/vlans",
       .handler = create_vlan,
       .access = for_editors_of_all_vrfs,
       .traits = Trait::plan_write,
       .body = create_body<ipam::Vlan>("name", {"vid_ranges"}),
       .operation = {"vlan.create"},
       .group = "vlans",
       .summary = "Create a VLAN with a given VID or the next free one",
       .status = 201,
       .returns = "Vlan",
       .problems = {invalid_field, invalid_argument, vlan_exists, no_free_vid}},
      {.method = http::Method::get,
       .pattern = "/vlans/{id}",
       .handler = show_record<ipam::Vlan>,
       .access = for_viewers,
       .traits = Trait::reads_data | Trait::if_match,
       .parameters = {"at"},
       .group = "vlans",
       .summary = "Get a VLAN and its networks",
       .returns = "Vlan",
       .problems = {vlan_not_found, invalid_parameter, revision_compacted}},
      {.method = http::Method::patch,
       .pattern = "/vlans/{id}",
       .handler = edit_vlan,
       .access = for_editors_of_all_vrfs,
       .traits = Trait::plan_write | Trait::if_match,
       .body = update_body<ipam::Vlan>("name"),
       .operation = {"vlan.update", "vlan-1"},
       .group = "vlans",
       .summary = "Update a VLAN (JSON merge patch)",
       .returns = "Vlan",
       .problems = {invalid_field, invalid_argument, vlan_not_found, vlan_exists,
                    too_much_to_move}},
      {.method = http::Method::delete_,
       .pattern = "/vlans/{id}",
       .handler = delete_record<ipam::Vlan>,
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
