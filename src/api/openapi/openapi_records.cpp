#include "api/openapi/openapi_records.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/json.hpp>
#include <type_traits>

#include "api/openapi/openapi_text.hpp"
#include "base/assert.hpp"
#include "base/text.hpp"
#include "ipam/model/records/kinds.hpp"

namespace api {
namespace {

std::string with_capital(std::string_view words) {
  std::string text(words);
  ASSERT(!text.empty());
  if (text[0] >= 'a' && text[0] <= 'z') text[0] = static_cast<char>(text[0] - 'a' + 'A');
  return text;
}

template <class Record>
std::string schema_name() {
  std::string name;
  for (const std::string_view word : base::split(ipam::RecordKind<Record>::name, "_"))
    name += with_capital(word);
  return name;
}

std::string json_strings(const auto& names) {
  return fmt::format(R"("{}")", fmt::join(names, R"(",")"));
}

// ---- requests ----

std::optional<FieldDescription> listed_field(std::string_view key) {
  const auto texts = field_texts();
  const auto text = std::ranges::find(texts, key, &FieldText::name);
  if (text == texts.end()) return std::nullopt;
  return FieldDescription{std::string(text->schema), std::string(text->description),
                          std::string(text->example)};
}

template <class Field>
FieldDescription field_of_table(const Field& field) {
  using Value = typename Field::Value;
  FieldDescription text{R"({"type":["string","null"]})", "The " + std::string(field.help),
                        R"("192.168.1.100")"};
  if constexpr (std::is_same_v<Value, std::string>) {
    text.schema = fmt::format(R"({{"type":["string","null"],"maxLength":{}}})", field.max);
    const auto shared = listed_field(field.name);
    text.example = shared ? shared->example : R"("example")";
  } else if constexpr (std::is_same_v<Value, ipam::Tags>) {
    text = {listed_field("tags")->schema, text.description, listed_field("tags")->example};
  } else if constexpr (std::is_same_v<Value, ipam::Metadata>) {
    text = {listed_field("metadata")->schema, text.description + ". In a PATCH, null removes a key",
            listed_field("metadata")->example};
  } else if constexpr (std::is_enum_v<Value>) {
    const auto names = ipam::value_names<Value>();
    text.schema =
        field.is_required()
            ? fmt::format(R"({{"type":"string","enum":[{}]}})", json_strings(names))
            : fmt::format(R"({{"type":["string","null"],"enum":[{},null]}})", json_strings(names));
    text.example = fmt::format(R"("{}")", names.front());
  } else if constexpr (std::is_same_v<Value, bool>) {
    text = {R"({"type":["boolean","null"]})", text.description, "false"};
  } else if constexpr (std::is_integral_v<Value>) {
    text.schema =
        fmt::format(R"({{"type":["integer","null"],"minimum":1,"maximum":{}}})", field.max);
    text.example = "1";
  }
  return text;
}

std::optional<FieldDescription> field_of_record(std::string_view schema, std::string_view name) {
  std::optional<FieldDescription> found;
  ipam::PlanKinds::for_each([&]<class Record>() {
    if constexpr (ipam::HasFieldTable<Record>) {
      if (schema != schema_name<Record>()) return;
      ipam::RecordKind<Record>::for_each_field([&](const auto& field) {
        if (field.name == name) found = field_of_table(field);
      });
    }
  });
  const auto attribute = std::ranges::find(ipam::attributes, name, &ipam::Attribute::name);
  if (schema == schema_name<ipam::Allocation>() && attribute != ipam::attributes.end())
    found = {fmt::format(R"({{"title":"{}","type":["string","null"],"maxLength":{}}})",
                         attribute->label, attribute->bytes_max),
             with_capital(attribute->help), ""};
  return found;
}

// ---- responses ----

class ObjectSchema {
 public:
  void add(std::string_view name, std::string_view schema, std::string_view description,
           bool is_always_present = true) {
    boost::json::object property = boost::json::parse(schema).as_object();
    property["description"] = description;
    const bool is_new = properties_.emplace(name, std::move(property)).second;
    ASSERT(is_new);
    if (is_always_present) required_.emplace_back(name);
  }
  std::string text() const {
    return boost::json::serialize(boost::json::object{
        {"type", "object"}, {"required", required_}, {"properties", properties_}});
  }

 private:
  boost::json::object properties_;
  boost::json::array required_;
};

constexpr std::string_view string_schema = R"({"type":"string"})";
constexpr std::string_view number_schema = R"({"type":"integer","minimum":0})";
constexpr std::string_view time_schema = R"({"$ref":"#/components/schemas/Time"})";

template <class Field>
std::string response_schema_of(const Field& field) {
  using Value = typename Field::Value;
  if constexpr (std::is_same_v<Value, ipam::Tags>)
    return R"({"type":"array","items":{"type":"string"}})";
  else if constexpr (std::is_same_v<Value, ipam::Metadata>)
    return R"({"type":"object","additionalProperties":{"type":"string"}})";
  else if constexpr (std::is_enum_v<Value>)
    return fmt::format(R"({{"type":"string","enum":[{}]}})",
                       json_strings(ipam::value_names<Value>()));
  else if constexpr (std::is_same_v<Value, bool>)
    return R"({"type":"boolean"})";
  else if constexpr (std::is_integral_v<Value>)
    return fmt::format(R"({{"type":"integer","minimum":1,"maximum":{}}})", field.max);
  else
    return std::string(string_schema);
}

// These overloads add the response properties that are not in the record's field table.
void add_own_properties(ObjectSchema&, const auto&) {}
void add_own_properties(ObjectSchema& schema, const ipam::Vrf&) {
  schema.add("network_count", R"({"$ref":"#/components/schemas/Count"})",
             "The number of networks in the VRF");
  schema.add("created_at", time_schema, "The time at which the VRF was created");
  schema.add("updated_at", time_schema, "The time of the last change of the VRF");
}
void add_own_properties(ObjectSchema& schema, const ipam::Reservation&) {
  schema.add("network_id", string_schema, "The ID of the network that contains the reservation");
  schema.add("created_at", time_schema, "The time at which the reservation was created");
  schema.add("updated_at", time_schema, "The time of its last edit, if it was edited", false);
}
void add_own_properties(ObjectSchema& schema, const ipam::Vlan&) {
  schema.add("implicit", R"({"type":"boolean"})",
             "If true, the VLAN is deleted together with its last network");
  schema.add("network_count", number_schema, "The number of networks in the VLAN", false);
  schema.add("networks",
             R"({"type":"array","items":{"type":"object","required":["id","cidr","vrf"],)"
             R"("properties":{"id":{"type":"string"},"cidr":{"type":"string"},)"
             R"("vrf":{"type":"string"}}}})",
             "The networks in the VLAN. If there are many, only the oldest are listed", false);
}
void add_own_properties(ObjectSchema& schema, const ipam::Label&) {
  schema.add("implicit", R"({"type":"boolean"})",
             "If true, the label is deleted when the last object stops using it");
  schema.add("use_count", number_schema, "The number of objects that use the label", false);
}

template <class Record>
RecordSchema schema_of_record() {
  using Kind = ipam::RecordKind<Record>;
  ObjectSchema schema;
  schema.add("id",
             fmt::format(R"({{"type":"string","pattern":"^{}[1-9][0-9]*$"}})",
                         ipam::id_kind(ipam::IdOfRecord<Record>()).prefix),
             fmt::format("The ID of the {}", Kind::noun));
  Kind::for_each_field([&]<class Field>(const Field& field) {
    // Metadata is not a required property, because responses omit it when it is empty.
    schema.add(field.name, response_schema_of(field), "The " + std::string(field.help),
               !std::is_same_v<typename Field::Value, ipam::Metadata>);
  });
  schema.add("revision", number_schema,
             fmt::format("The revision of the last change of the {}", Kind::noun));
  add_own_properties(schema, Record{});
  return {schema_name<Record>(), schema.text()};
}

RecordSchema schema_of_event() {
  std::string types, records;
  ipam::CatalogKinds::for_each([&]<class Record>() {
    constexpr std::string_view name = ipam::RecordKind<Record>::name;
    types += fmt::format(R"(,"{0}_put","{0}_deleted")", name);
    records +=
        fmt::format(R"("{}":{{"$ref":"#/components/schemas/{}"}},)", name, schema_name<Record>());
  });
  return {"Event", R"({"type":"object","required":["revision","changes"],"properties":{
"revision":{"$ref":"#/components/schemas/Count"},
"changes":{"type":"array","items":{"type":"object","required":["type"],"properties":{
"type":{"type":"string","enum":["network_put","network_deleted","vrf_put","vrf_deleted",
"allocation_put","threshold","audit","reservation_put","reservation_deleted")" +
                       types + "]}," + records + R"(
"reservation":{"$ref":"#/components/schemas/Reservation"},
"vrf":{"$ref":"#/components/schemas/VrfRecord"},
"network":{"$ref":"#/components/schemas/NetworkRecord"},"id":{"type":"string"},
"network_id":{"type":"string"},"threshold_percent":{"type":"integer"},
"reached":{"type":"boolean"},
"allocation":{"$ref":"#/components/schemas/Allocation"},
"entry":{"$ref":"#/components/schemas/AuditEntry"}}}}}})"};
}

}  // namespace

std::optional<FieldDescription> describe_field(const Route& route, std::string_view name) {
  const std::string_view path = route.pattern;
  std::string_view schema = route.returns;
  if (schema.starts_with("[]")) schema.remove_prefix(2);
  // "Allocations" means one allocation or an array of allocations.
  if (schema == "Allocations") schema = "Allocation";
  for (const std::string_view scope : {path.substr(path.rfind('/') + 1), schema})
    if (auto own = listed_field(fmt::format("{} {}", scope, name))) return own;
  if (auto own = field_of_record(schema, name)) return own;
  return listed_field(name);
}

const FieldText* parameter_text(const Route& route, std::string_view name) {
  const std::span<const FieldText> texts = parameter_texts();
  for (const std::string& key : {fmt::format("{} {}", route.pattern, name), std::string(name)}) {
    const auto text = std::ranges::find(texts, key, &FieldText::name);
    if (text != texts.end()) return &*text;
  }
  return nullptr;
}

std::vector<RecordSchema> record_schemas() {
  std::vector<RecordSchema> all;
  ipam::PlanKinds::for_each([&all]<class Record>() {
    if constexpr (ipam::HasFieldTable<Record>) all.push_back(schema_of_record<Record>());
  });
  all.push_back(schema_of_event());
  return all;
}

std::string kind_names_json() {
  std::vector<std::string_view> names;
  ipam::PlanKinds::for_each(
      [&names]<class Record>() { names.push_back(ipam::RecordKind<Record>::name); });
  return "[" + json_strings(names) + "]";
}

}  // namespace api
