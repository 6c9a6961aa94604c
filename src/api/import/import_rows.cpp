#include "api/import/import_rows.hpp"

#include <fmt/format.h>

#include "api/core/text.hpp"
#include "base/assert.hpp"
#include "ipam/model/catalog/field_values.hpp"

namespace api {

namespace {

class Complaints {
 public:
  void add(std::string complaint) { all_.push_back(std::move(complaint)); }
  void add(TextCheck checked) {
    if (!checked) add(std::move(checked).error());
  }
  void text(std::string_view field, std::string_view value) {
    add(check_text(field, value, ipam::description_bytes_max));
  }
  void tags(const std::vector<std::string>& tags) {
    if (tags.size() > ipam::tags_max)
      add(fmt::format("there are more than {} tags", ipam::tags_max));
    for (const std::string& tag : tags) add(check_tag("a tag", tag));
  }
  void metadata(const ipam::Metadata& metadata) {
    if (metadata.size() > ipam::metadata_entries_max)
      add(fmt::format("metadata has more than {} entries", ipam::metadata_entries_max));
    for (const auto& [key, value] : metadata) {
      add(check_text("a key of metadata", key, ipam::metadata_key_bytes_max));
      add(check_tag("a key of metadata", key));
      add(check_text("a value of metadata", value, ipam::metadata_value_bytes_max));
    }
  }

  void operator()(const transfer::VrfRow& row) {
    add(check_tag("name", row.name));
    text("description", row.description);
  }
  void operator()(const transfer::NetworkRow& row) {
    text("description", row.description);
    tags(row.tags);
    metadata(row.metadata);
    if (!row.status.empty() && !ipam::parse_network_status(row.status))
      add(fmt::format("the status of a network must be {}, not {}", ipam::network_status_names,
                      quoted(row.status)));
    add(check_text("comments", row.comments, ipam::comments_bytes_max));
    if (!row.strategy.empty() && !ipam::parse_strategy(row.strategy))
      add(fmt::format("{} is not an allocation strategy", quoted(row.strategy)));
  }
  void operator()(const transfer::AllocationRow& row) {
    add(check_hostname("hostname", row.hostname));
    text("description", row.description);
    for (const ipam::Attribute& one : ipam::attributes)
      add(check_text(one.name, row.*one.member, one.bytes_max));
    tags(row.tags);
    metadata(row.metadata);
    if (row.last.value - row.first.value >= UINT64_MAX) add("the block of addresses is too large");
  }
  void operator()(const transfer::ReservationRow& row) {
    text("reason", row.reason);
    tags(row.tags);
    metadata(row.metadata);
  }
  void operator()(const transfer::VlanRow& row) {
    add(check_text("group", row.group, ipam::label_name_bytes_max));
    add(check_text("name", row.name, ipam::vlan_name_bytes_max));
    text("description", row.description);
    tags(row.tags);
    metadata(row.metadata);
  }
  void operator()(const transfer::LabelRow& row) {
    add(row.kind == ipam::LabelKind::tag
            ? check_tag("name", row.name)
            : check_text("name", row.name, ipam::label_name_bytes_max));
    if (!row.slug.empty() && !ipam::is_slug(row.slug))
      add(fmt::format("slug must have at most {} characters, and only ASCII letters, digits, "
                      "hyphens and underscores",
                      ipam::slug_bytes_max));
    text("description", row.description);
    metadata(row.metadata);
  }
  void operator()(transfer::FieldRow row) {
    ipam::CustomField& field = row.field;
    add(check_text("key", field.key, ipam::metadata_key_bytes_max));
    add(check_text("label", field.label, ipam::field_label_bytes_max));
    add(check_text("default", field.default_value, ipam::metadata_value_bytes_max));
    text("description", field.description);
    for (const std::string& choice : field.choices)
      add(check_text("a choice", choice, ipam::metadata_value_bytes_max));
    if (const auto checked = ipam::normalize_definition(field); !checked && all_.empty())
      add(checked.error().detail);
  }

  std::vector<std::string> take() { return std::move(all_); }

 private:
  std::vector<std::string> all_;
};

struct CommandOf {
  ipam::CommandBody operator()(const transfer::VrfRow& row) const {
    return ipam::CreateVrf{row.name, row.description};
  }
  ipam::CommandBody operator()(const transfer::NetworkRow& row) const {
    ipam::NetworkExtras extras;
    if (const auto status = ipam::parse_network_status(row.status)) extras.status = *status;
    if (const auto strategy = ipam::parse_strategy(row.strategy)) extras.strategy = *strategy;
    extras.gateway = row.gateway;
    extras.threshold_percent = row.threshold_percent;
    extras.is_pool = row.is_pool;
    extras.comments = row.comments;
    extras.metadata = row.metadata;
    ipam::CreateNetwork command;
    command.prefix = row.prefix;
    command.description = row.description;
    command.tags = row.tags;
    command.vrf = import_vrf_of(row.vrf);
    command.quarantine_seconds = row.quarantine_seconds;
    command.extras.set(std::move(extras));
    return command;
  }
  ipam::CommandBody operator()(const transfer::AllocationRow& row) const {
    ipam::Allocate command;
    command.vrf = import_vrf_of(row.vrf);
    command.count = static_cast<std::uint64_t>(row.last.value - row.first.value) + 1;
    command.hostname = row.hostname;
    command.description = row.description;
    command.tags = row.tags;
    ipam::AllocateOptions options;
    static_cast<ipam::AllocationExtras&>(options) = row;
    options.ip = row.first;
    options.expires_at = row.expires_at;
    command.options.set(std::move(options));
    return command;
  }
  ipam::CommandBody operator()(const transfer::ReservationRow& row) const {
    return ipam::CreateReservation{.network_id = {},
                                   .first = row.first,
                                   .last = row.last,
                                   .reason = row.reason,
                                   .tags = row.tags,
                                   .metadata = row.metadata,
                                   .vrf = import_vrf_of(row.vrf)};
  }
  ipam::CommandBody operator()(const transfer::VlanRow& row) const {
    return ipam::CreateVlan{.group = row.group,
                            .vid = row.vid,
                            .name = row.name,
                            .status = row.status.value_or(ipam::VlanStatus::active),
                            .description = row.description,
                            .tags = row.tags,
                            .metadata = row.metadata};
  }
  ipam::CommandBody operator()(const transfer::LabelRow& row) const {
    return ipam::CreateLabel{row.kind, row.name, row.slug, row.description, row.metadata};
  }
  ipam::CommandBody operator()(const transfer::FieldRow& row) const {
    const ipam::CustomField& field = row.field;
    return ipam::CreateCustomField{field.key,     field.kinds,       field.type,
                                   field.choices, field.is_required, field.default_value,
                                   field.label,   field.description, field.has_column,
                                   field.is_inherited, field.is_loose, field.is_multiple};
  }
};

}  // namespace

std::vector<std::string> complaints_of(const transfer::Row& row) {
  Complaints complaints;
  std::visit(complaints, row.object);
  complaints.metadata(row.column_values);
  return complaints.take();
}

ipam::CommandBody import_command_of(const transfer::Object& object) {
  return std::visit(CommandOf(), object);
}

ipam::RowTerms import_terms_of(const transfer::Row& row) {
  ipam::RowTerms terms{.network = {}, .resets = row.resets};
  if (const auto* network = std::get_if<transfer::NetworkRow>(&row.object)) {
    if (network->status == ipam::to_string(ipam::NetworkStatus::active))
      terms.resets.emplace_back("status");
    if (network->strategy == ipam::to_string(ipam::Strategy::first))
      terms.resets.emplace_back("strategy");
  }
  const auto* const vlan = std::get_if<transfer::VlanRow>(&row.object);
  if (vlan != nullptr && vlan->status == ipam::VlanStatus::active)
    terms.resets.emplace_back("status");
  // The API applies the reader's other hints.
  ipam::RowHints hints{.derived = row.hints.derived, .is_from_zone = row.hints.is_from_zone};
  hints.is_from_other_ipam = row.hints.is_from_other_ipam;
  hints.is_in_batch = row.hints.is_in_batch;
  hints.network_gateway = row.hints.network_gateway;
  if (vlan != nullptr && vlan->is_name_inherited) hints.derived.emplace_back("name");
  ipam::add_hints(terms, hints);
  const auto* const allocation = std::get_if<transfer::AllocationRow>(&row.object);
  if (allocation != nullptr && allocation->has_network) terms.network = allocation->network;
  // A reader marks a fixed DHCP host in this way, because `resets` needs clear_empty in JSON.
  if (row.hints.is_permanent) terms.resets.emplace_back("expires_at");
  return terms;
}

ipam::VrfReference import_vrf_of(const std::string& name) {
  if (name.empty() || name == ipam::vrf_default_name) return ipam::vrf_default;
  return name;
}

}  // namespace api
