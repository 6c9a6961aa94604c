#include "netbox/addresses/custom_fields.hpp"

#include <array>
#include <set>
#include <tuple>
#include <utility>

#include "ipam/index/catalog/catalog.hpp"
#include "ipam/model/addresses/nat.hpp"
#include "ipam/model/catalog/vlan.hpp"
#include "netbox/core/handlers.hpp"
#include "netbox/core/page.hpp"
#include "netbox/core/typed_values.hpp"

namespace netbox {
namespace {

// The custom field that netbox-operator requires. It is listed first, because the operator does not
// start unless it finds the field on the first page.
constexpr const char* restoration_field = "netboxOperatorRestorationHash";
// The maximum number of custom fields in the list, which bounds the memory of one request.
constexpr std::size_t custom_fields_max = 1000;

constexpr std::array scanned_families = {ipam::Family::ipv4, ipam::Family::ipv6};
constexpr std::array scanned_tables = {ipam::Table::reservations, ipam::Table::allocations};

struct FieldModel {
  ipam::ObjectKind kind;
  const char* name;
};
constexpr FieldModel field_models[] = {{ipam::ObjectKind::allocation, "ipam.ipaddress"},
                                       {ipam::ObjectKind::reservation, "ipam.iprange"},
                                       {ipam::ObjectKind::network, "ipam.prefix"},
                                       {ipam::ObjectKind::vlan, "ipam.vlan"}};

Choice netbox_type_of(const ipam::CustomField& field) {
  if (holds_list(&field)) return {"multiselect", "Multiple selection"};
  switch (field.type) {
    case ipam::FieldType::integer: return {"integer", "Integer"};
    case ipam::FieldType::boolean: return {"boolean", "Boolean (true/false)"};
    case ipam::FieldType::date: return {"date", "Date"};
    case ipam::FieldType::choice: return {"select", "Selection"};
    case ipam::FieldType::text: break;
  }
  return {"text", "Text"};
}

// Returns the first definition of the key, or nullptr, and the models in which it has that type.
std::pair<const ipam::CustomField*, json::array> definition_of(const std::string& name,
                                                               const ipam::StateMachine& state) {
  const ipam::CustomField* field = nullptr;
  json::array models;
  for (const FieldModel& model : field_models) {
    const ipam::CustomField* const own = state.catalog().custom_field(model.kind, name);
    if (own == nullptr || !is_shown_as_custom(*own, model.kind)) continue;
    if (field == nullptr) field = own;
    if (own->type == field->type) models.emplace_back(model.name);
  }
  if (models.empty()) models = json::array{"ipam.ipaddress", "ipam.iprange", "ipam.prefix"};
  return {field, std::move(models)};
}

class CustomFieldList {
 public:
  CustomFieldList(const api::Call& call, Page page)
      : caller_(call.caller), display_(call), page_(std::move(page)) {
    if (!call.id.empty()) wanted_id_ = id_of(call);
    for (const std::string& name : call.query.all("name")) {
      is_scanning_ = false;
      if (!name.empty() && name.size() <= ipam::metadata_key_bytes_max) names_.insert(name);
    }
    if (is_scanning_) names_.insert(restoration_field);
    for (const std::string& type : call.query.all("object_type")) object_types_.insert(type);
  }

  api::Task<http::Response> read(api::Steps& steps) {
    for (const FieldModel& model : field_models)
      for (const ipam::CustomField* field : steps.state().catalog().custom_fields(model.kind))
        if (is_scanning_ && is_shown_as_custom(*field, model.kind)) add_name(field->key);
    if (is_scanning_ && caller_.is_limited()) {
      const api::PinnedPlan plan(steps);
      for (const ipam::VrfId vrf : caller_.vrfs)
        for (const ipam::Family family : scanned_families) co_await scan(steps, plan, vrf, family);
    } else if (is_scanning_) {
      for (const auto& entry : steps.state().catalog().metadata_keys())
        if (!add_name(entry.first)) break;
    }
    co_return response(steps.state());
  }

 private:
  // Collects the metadata keys of the networks, and of their reservations and allocations.
  api::Task<> scan(api::Steps& steps, const ipam::PinnedView& plan, ipam::VrfId vrf,
                   ipam::Family family) {
    ipam::Prefix next{{family, 0}, 0};
    while (true) {
      std::optional<ipam::NetworkId> id;
      plan.visit_networks_from(vrf, next, [&](const ipam::Network& network) {
        add_names(ipam::metadata_of(network));
        id = network.id;
        next = {network.prefix.base, network.prefix.length + 1};
        return false;
      });
      if (!id) co_return;
      if (!budget_.may_visit()) co_await end_step(steps);
      for (const ipam::Table table : scanned_tables)
        for (ipam::U128 from = 0; !scan_table(plan, table, *id, from);) co_await end_step(steps);
    }
  }
  // Advances `from` through one network. Returns false if the step's budget runs out first.
  bool scan_table(const ipam::PinnedView& plan, ipam::Table table, ipam::NetworkId network,
                  ipam::U128& from) {
    bool has_budget = true;
    const auto visit = [&](const auto& held) {
      from = held.first.value;
      add_names(ipam::metadata_of(held));
      has_budget = budget_.may_visit();
      return has_budget;
    };
    if (table == ipam::Table::reservations) plan.visit_reservations_in(network, from, visit);
    else plan.visit_allocations_in(network, from, visit);
    return has_budget;
  }
  api::Steps::Wait<void> end_step(api::Steps& steps) {
    budget_.renew();
    return steps.yield();
  }

  void add_names(const ipam::Metadata& metadata) {
    for (const auto& entry : metadata) add_name(entry.first);
  }
  // Adds a name to the list. Returns false if the list is full.
  bool add_name(const std::string& name) {
    if (names_.size() >= custom_fields_max) return false;
    if (name == "prefix_length") return true;  // It holds the mask of an address or a range.
    if (name == ipam::nat_netbox_key) return true;
    if (!display_.is_strict() || field_stored_under(name).empty()) names_.insert(name);
    return true;
  }

  bool has_wanted_type(const std::string& name, const ipam::StateMachine& state) const {
    const auto is_wanted = [this](const json::value& type) {
      return object_types_.contains(std::string(type.as_string()));
    };
    return object_types_.empty() ||
           std::ranges::any_of(definition_of(name, state).second, is_wanted);
  }

  http::Response response(const ipam::StateMachine& state) {
    // Sort by id, because paging with the `start` parameter needs that order. Without `start`,
    // restoration_field comes first.
    std::set<std::tuple<bool, std::uint64_t, std::string>> ordered;
    for (const std::string& name : names_)
      ordered.emplace(page_.start() || name != restoration_field, id_of_name(name), name);
    for (const auto& [is_later, id, name] : ordered) {
      if (id == wanted_id_) return answer(200, display_.custom_field(id, name, state));
      if (!wanted_id_ && has_wanted_type(name, state) && page_.counts(id))
        page_.add(display_.custom_field(id, name, state));
    }
    return wanted_id_ ? not_found("custom field", *wanted_id_) : page_.response();
  }

  const api::Caller caller_;
  const Display display_;
  Page page_;
  std::optional<std::uint64_t> wanted_id_;
  // False if the request asks for fields by name, so that no scan is needed.
  bool is_scanning_ = true;
  StepBudget budget_;
  std::set<std::string> names_;
  std::set<std::string> object_types_;
};

}  // namespace

// NetBox has one field for each name. If a key has several, this shows the first, with the models
// of all that have its type.
json::object Display::custom_field(std::uint64_t id, const std::string& name,
                                   const ipam::StateMachine& state) const {
  const ipam::CustomField undefined{};
  auto [field, models] = definition_of(name, state);
  if (field == nullptr) field = &undefined;
  const Choice type = netbox_type_of(*field);
  json::object object =
      head("extras/custom-fields", id, field->label.empty() ? name : field->label);
  object["name"] = name;
  object["object_types"] = std::move(models);
  object["type"] = shown(&type);
  object["data_type"] = type.value == "integer" || type.value == "boolean" ? type.value : "string";
  if (holds_list(field)) object["data_type"] = "array";
  const Choice logic = matches_loosely(field) ? Choice{"loose", "Loose"} : Choice{"exact", "Exact"};
  object["filter_logic"] = shown(&logic);
  object["required"] = field->is_required;
  object["label"] = field->label;
  object["description"] = field->description;
  object["default"] = typed_value(*field, field->default_value);
  add_times(object, *field);
  return selected(std::move(object), "id,url,display,name,description");
}

api::Body list_custom_fields(const api::Call& call) {
  auto page = Page::read(call);
  if (!page) return api::Answer{page.error()};
  const auto list = std::make_shared<CustomFieldList>(call, *std::move(page));
  return api::Run{call.consistency, [list](api::Steps& steps) { return list->read(steps); }};
}

api::Body get_custom_field(const api::Call& call) { return list_custom_fields(call); }

}  // namespace netbox
