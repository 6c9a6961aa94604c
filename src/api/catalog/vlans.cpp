// Turns the requests below /vlans into commands and queries.
#include <fmt/format.h>

#include "api/catalog/catalog_reads.hpp"
#include "api/catalog/catalog_routes.hpp"
#include "api/core/json.hpp"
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

}  // namespace

Body list_vlans(const Call& call) { return list_records<ipam::Vlan>(call); }

Body create_vlan(const Call& call) {
  auto fields = Fields::read(call, {"vid", "vid_ranges", "group", "name", "status", "description",
                                    "tags", "metadata", "dry_run"});
  if (!fields) return Answer{std::move(fields.error())};
  ipam::CreateVlan command{.group = fields->text("group", ipam::label_name_bytes_max),
                           .vid = read_vid(*fields),
                           .ranges = read_vid_ranges(*fields),
                           .name = fields->text("name", ipam::vlan_name_bytes_max),
                           .status = read_vlan_status(*fields),
                           .description = fields->text("description", ipam::description_bytes_max),
                           .tags = fields->tags("tags"),
                           .metadata = fields->metadata("metadata")};
  const std::string* const site = ipam::find_value(command.metadata, ipam::site_key);
  if (site != nullptr && !fields->has("group")) command.group = *site;
  const bool dry_run = fields->boolean("dry_run").value_or(false);
  if (const auto& refusal = fields->problem()) return Answer{*refusal};
  return write_or_dry_run(dry_run, {{.body = std::move(command)}, render_created_record});
}

Body get_vlan(const Call& call) {
  const auto id = ipam::parse_vlan_id(call.id);
  if (!id) return Answer{no_such_vlan(call.id)};
  return get_record<ipam::Vlan>(call, *id, no_such_vlan(call.id));
}

Body update_vlan(const Call& call) {
  const auto id = ipam::parse_vlan_id(call.id);
  if (!id) return Answer{no_such_vlan(call.id)};
  auto fields = Fields::read(
      call, {"vid", "group", "name", "status", "description", "tags", "metadata", "dry_run"});
  if (!fields) return Answer{std::move(fields.error())};
  ipam::UpdateVlan command{.id = *id};
  if (fields->has("vid"))
    command.vid = read_vid(*fields);
  else if (fields->given("vid"))
    fields->complain(Problem::invalid_field, "vid must not be null");
  if (fields->given("group")) command.group = fields->text("group", ipam::label_name_bytes_max);
  if (fields->given("name")) command.name = fields->text("name", ipam::vlan_name_bytes_max);
  if (fields->given("status")) command.status = read_vlan_status(*fields);
  if (fields->given("description"))
    command.description = fields->text("description", ipam::description_bytes_max);
  if (fields->given("tags")) command.tags = fields->tags("tags");
  if (fields->given("metadata")) command.metadata = fields->metadata_patch("metadata");
  const bool dry_run = fields->boolean("dry_run").value_or(false);
  if (const auto& refusal = fields->problem()) return Answer{*refusal};
  return write_or_dry_run(dry_run, {{.body = std::move(command)}, render_changed_record});
}

Body delete_vlan(const Call& call) {
  const auto id = ipam::parse_vlan_id(call.id);
  if (!id) return Answer{no_such_vlan(call.id)};
  return Write{{.body = ipam::DeleteVlan{*id}}, render_changed_record};
}

}  // namespace api
