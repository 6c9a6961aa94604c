#include "cli/support/imports/phpipam/record.hpp"

#include <fmt/format.h>

#include <utility>
#include <vector>

#include "base/text.hpp"
#include "client/json.hpp"
#include "transfer/rows/secret_values.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/text/json_text.hpp"

namespace cli::phpipam {

constexpr std::string_view custom_prefix = "custom_";

std::string key_of_field(std::string_view field) {
  std::string key = base::lower_case(field);
  if (!key.starts_with(custom_prefix)) return key;
  const std::string name = key.substr(custom_prefix.size());
  const bool is_taken = transfer::is_one_of(
      name, {"", ipam::site_key, ipam::tenant_key, ipam::vlan_key, ipam::vlan_group_key,
             ipam::vlan_name_key, ipam::mac_key, "section", "folder", "tag", "device", "port",
             "nameservers", "gateway", "description", "prefix_length"});
  return is_taken ? key : name;
}

std::uint64_t number_in(const boost::json::value& object, std::string_view field) {
  if (!object.is_object()) return 0;
  if (const auto& value = client::member(object, field); value.is_object())
    return number_in(value, "id");
  const std::string text = client::text_of(object.get_object(), field);
  return base::parse_integer<std::uint64_t>(text).value_or(0);
}

Record::Record(std::string_view kind, const boost::json::value& object,
               transfer::Findings& findings, std::string_view id_field)
    : kind_(kind), object_(object), findings_(findings) {
  // The API returns text as the user entered it, so HTML entities must not be decoded.
  for (const auto* part : {object.if_object(), client::member(object, "custom_fields").if_object()})
    if (part != nullptr)
      for (const auto& field : *part)
        fields_[field.key()] = field.value().is_double()
                                   ? transfer::text_of(field.value())
                                   : transfer::cleaned(client::text_of(*part, field.key()));
  fields_.erase("custom_fields");
  fields_.erase("links");
  for (auto& [field, text] : fields_)
    if (transfer::blank_control_characters(text))
      ignore(fmt::format("control characters in {}", field));
  id_ = take_number(fields_.contains(id_field) ? id_field : "id");
  drop({"editDate", "permissions", "sections"});
}

std::string Record::take(std::string_view field) {
  auto node = fields_.extract(field);
  return node ? std::move(node.mapped()) : std::string();
}

std::uint64_t Record::take_number(std::string_view field) {
  fields_.erase(field);
  return number_in(object_, field);
}

std::string Record::take_description() { return overflow_.fit_description(take("description")); }

void Record::drop(Names fields) {
  for (const std::string_view field : fields)
    if (!transfer::is_one_of(take(field), {"", "0"})) ignore(field);
}

void Record::drop_rest() {
  while (!fields_.empty()) drop({fields_.begin()->first});
}

void Record::keep(std::string_view key, const std::string& value) {
  overflow_.keep(metadata_, key, value);
}

ipam::Metadata Record::take_metadata(std::string* comments) {
  // Custom fields from early versions of phpIPAM have no prefix, so every unknown field is kept.
  findings_.set_source(std::string(kind_));
  for (const auto& [field, value] : std::exchange(fields_, {})) {
    const std::string_view name =
        field.substr(field.starts_with(custom_prefix) ? custom_prefix.size() : 0);
    if (const auto key = transfer::key_unless_secret(name, key_of_field(field), findings_,
                                                     transfer::kind_of_value(value)))
      keep(*key, value);
  }
  const std::vector<std::string> incomplete = overflow_.move_into(comments);
  for (const std::string& field : incomplete) ignore("the complete " + field);
  if (!incomplete.empty())
    warn(transfer::incomplete_text_warning(fmt::format("{} #{}", kind_, id_), incomplete));
  return std::move(metadata_);
}

transfer::Row Record::row_of(transfer::Object object) const {
  return {.position = id_, .object = std::move(object), .source = std::string(kind_)};
}

void Record::ignore(std::string_view what) {
  findings_.ignore(fmt::format("{} of {}", what, kind_));
}

void Record::warn(std::string text) {
  findings_.set_source(std::string(kind_));
  findings_.warn(id_, std::move(text));
}

void Record::refuse(std::string text) {
  findings_.set_source(std::string(kind_));
  findings_.refuse(id_, std::move(text));
}

}  // namespace cli::phpipam
