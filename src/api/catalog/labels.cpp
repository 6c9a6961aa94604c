// Turns the requests below /labels into commands and queries.
#include <fmt/format.h>

#include "api/catalog/catalog_reads.hpp"
#include "api/catalog/catalog_routes.hpp"
#include "api/core/json.hpp"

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

}  // namespace

Body list_labels(const Call& call) { return list_records<ipam::Label>(call); }

Body create_label(const Call& call) {
  auto fields = Fields::read(call, {"kind", "name", "slug", "description", "metadata", "dry_run"});
  if (!fields) return Answer{std::move(fields.error())};
  ipam::CreateLabel command{.kind = read_label_kind(*fields),
                            .name = read_label_name(*fields),
                            .slug = fields->text("slug", ipam::slug_bytes_max),
                            .description = fields->text("description", ipam::description_bytes_max),
                            .metadata = fields->metadata("metadata")};
  const bool dry_run = fields->boolean("dry_run").value_or(false);
  if (const auto& refusal = fields->problem()) return Answer{*refusal};
  return write_or_dry_run(dry_run, {{.body = std::move(command)}, render_created_record});
}

Body get_label(const Call& call) {
  const auto id = ipam::parse_label_id(call.id);
  if (!id) return Answer{no_such_label(call.id)};
  return get_record<ipam::Label>(call, *id, no_such_label(call.id));
}

Body update_label(const Call& call) {
  const auto id = ipam::parse_label_id(call.id);
  if (!id) return Answer{no_such_label(call.id)};
  auto fields = Fields::read(call, {"name", "slug", "description", "metadata", "dry_run"});
  if (!fields) return Answer{std::move(fields.error())};
  ipam::UpdateLabel command{.id = *id};
  if (fields->given("name")) command.name = read_label_name(*fields);
  if (fields->given("slug")) command.slug = fields->text("slug", ipam::slug_bytes_max);
  if (fields->given("description"))
    command.description = fields->text("description", ipam::description_bytes_max);
  if (fields->given("metadata")) command.metadata = fields->metadata_patch("metadata");
  const bool dry_run = fields->boolean("dry_run").value_or(false);
  if (const auto& refusal = fields->problem()) return Answer{*refusal};
  return write_or_dry_run(dry_run, {{.body = std::move(command)}, render_changed_record});
}

Body delete_label(const Call& call) {
  const auto id = ipam::parse_label_id(call.id);
  if (!id) return Answer{no_such_label(call.id)};
  return Write{{.body = ipam::DeleteLabel{*id}}, render_changed_record};
}

}  // namespace api
