// Turns the requests below /labels into commands and queries.
#include <fmt/format.h>

#include "api/catalog/catalog_reads.hpp"
#include "api/catalog/catalog_routes.hpp"
#include "api/core/json.hpp"
#include "api/core/route_table.hpp"

namespace api {
namespace {

http::Response no_such_label(std::string_view id) {
  return problem(Problem::label_not_found,
                 "label not found: " + std::string(id.substr(0, quoted_bytes_max)));
}

ipam::LabelKind read_label_kind(Fields& fields) {
  const auto text = fields.unchecked_text("kind");
  if (const auto kind = ipam::parse_label_kind(text.value_or(""))) return *kind;
  constexpr std::string_view names = "site, tenant, role, vlan_group or tag";
  fields.complain(Problem::invalid_field,
                  text ? fmt::format("\"kind\" must be {}, not {}", names, quoted(*text))
                       : fmt::format("kind is required and must be {}", names));
  return ipam::LabelKind::site;
}

// Any label may be a tag, and a tag has no control characters.
std::string read_label_name(Fields& fields) {
  std::string name = fields.text("name", ipam::label_name_bytes_max);
  if (name.empty())
    fields.complain(Problem::invalid_field, "name is required and must not be empty");
  if (name.find_first_of("\t\n\r") != std::string::npos)
    fields.complain(Problem::invalid_field, "name must not contain a tab or a line break");
  return name;
}

Body list_labels(const Call& call) { return list_records<ipam::Label>(call); }

Body create_label(const Call& call) {
  Fields& fields = call.fields();
  ipam::CreateLabel command{.kind = read_label_kind(fields),
                            .name = read_label_name(fields),
                            .slug = fields.text("slug", ipam::slug_bytes_max),
                            .description = fields.text("description", ipam::description_bytes_max),
                            .metadata = fields.metadata("metadata")};
  if (const auto& refusal = fields.problem()) return Answer{*refusal};
  return Write{{.body = std::move(command)}, render_created_record};
}

Body get_label(const Call& call) {
  const auto id = ipam::parse_label_id(call.id);
  if (!id) return Answer{no_such_label(call.id)};
  return get_record<ipam::Label>(call, *id, no_such_label(call.id));
}

Body update_label(const Call& call) {
  const auto id = ipam::parse_label_id(call.id);
  if (!id) return Answer{no_such_label(call.id)};
  Fields& fields = call.fields();
  ipam::UpdateLabel command{.id = *id};
  if (fields.given("name")) command.name = read_label_name(fields);
  if (fields.given("slug")) command.slug = fields.text("slug", ipam::slug_bytes_max);
  if (fields.given("description"))
    command.description = fields.text("description", ipam::description_bytes_max);
  if (fields.given("metadata")) command.metadata = fields.metadata_patch("metadata");
  if (const auto& refusal = fields.problem()) return Answer{*refusal};
  return Write{{.body = std::move(command)}, render_changed_record};
}

Body delete_label(const Call& call) {
  const auto id = ipam::parse_label_id(call.id);
  if (!id) return Answer{no_such_label(call.id)};
  return Write{{.body = ipam::DeleteLabel{*id}}, render_changed_record};
}

}  // namespace

Routes label_routes() {
  using enum Problem;
  return {
      {.method = http::Method::get,
       .pattern = "/labels",
       .handler = list_labels,
       .access = for_viewers,
       .traits = Trait::reads_data,
       .parameters = {"kind", "name", "slug", "metadata.KEY", "implicit", "limit", "cursor",
                      "count"},
       .filters = {"kind", "name", "slug", "metadata.KEY"},
       .group = "labels",
       .summary = "List sites, tenants, roles, VLAN groups and tags, sorted by ID",
       .returns = "[]Label",
       .problems = {invalid_parameter, revision_compacted}},
      {.method = http::Method::post,
       .pattern = "/labels",
       .handler = create_label,
       .access = for_editors_of_all_vrfs,
       .traits = Trait::plan_write,
       .body = {required("kind"), required("name"), "slug", "description", "metadata"},
       .operation = {"label.create"},
       .group = "labels",
       .summary = "Create a site, tenant, role, VLAN group or tag",
       .status = 201,
       .returns = "Label",
       .problems = {invalid_field, invalid_argument, label_exists}},
      {.method = http::Method::get,
       .pattern = "/labels/{id}",
       .handler = get_label,
       .access = for_viewers,
       .traits = Trait::reads_data | Trait::if_match,
       .parameters = {"at"},
       .group = "labels",
       .summary = "Get a label",
       .returns = "Label",
       .problems = {label_not_found, invalid_parameter, revision_compacted}},
      {.method = http::Method::patch,
       .pattern = "/labels/{id}",
       .handler = update_label,
       .access = for_editors_of_all_vrfs,
       .traits = Trait::plan_write | Trait::if_match,
       .body = {"name", "slug", in_example("description"), "metadata"},
       .operation = {"label.update", "label-1"},
       .group = "labels",
       .summary = "Update or rename a label (JSON merge patch)",
       .returns = "Label",
       .problems = {invalid_field, invalid_argument, label_not_found, label_exists, vlan_exists,
                    too_much_to_move}},
      {.method = http::Method::delete_,
       .pattern = "/labels/{id}",
       .handler = delete_label,
       .access = for_editors_of_all_vrfs,
       .traits = Trait::plan_write | Trait::if_match,
       .operation = {"label.delete", "label-1"},
       .group = "labels",
       .summary = "Delete a label that nothing uses",
       .status = 204,
       .problems = {label_not_found, label_in_use}},
  };
}

}  // namespace api
