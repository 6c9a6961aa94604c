#include "netbox/core/objects.hpp"

#include <fmt/format.h>

#include <boost/json/serialize.hpp>

#include "api/core/forwarded.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "base/sha256.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "ipam/index/lookups/nat_index.hpp"
#include "netbox/core/nat_fields.hpp"
#include "netbox/core/references.hpp"
#include "netbox/core/typed_values.hpp"

namespace netbox {
namespace {

std::optional<int> parse_length(std::string_view text, ipam::Family family) {
  const auto length = api::parse_whole_number(text);
  if (!length || *length > static_cast<unsigned>(ipam::bits_of(family))) return std::nullopt;
  return static_cast<int>(*length);
}

}  // namespace

json::value shown(const Choice* choice) {
  if (choice == nullptr) return nullptr;
  return json::object{{"value", choice->value}, {"label", choice->label}};
}

json::object shown(ipam::Family family) {
  return {{"value", static_cast<int>(family)},
          {"label", family == ipam::Family::ipv4 ? "IPv4" : "IPv6"}};
}

json::value label_in_metadata(const ipam::StateMachine& state, std::string_view base_url,
                              ipam::LabelKind kind, const ipam::Metadata& metadata) {
  const std::string* const name = ipam::find_value(metadata, ipam::to_string(kind));
  return name != nullptr ? nested_label(state, base_url, kind, *name) : json::value();
}

void add_times(json::object& object, ipam::TimeMs created, ipam::TimeMs last_updated) {
  object["created"] = ipam::to_rfc3339(created);
  object["last_updated"] = ipam::to_rfc3339(last_updated);
}

std::uint64_t id_of_name(std::string_view name) {
  std::uint64_t id = 0;
  for (const auto byte : base::sha256(name))
    id = ((id << 8U) | static_cast<std::uint8_t>(byte)) % INT32_MAX;
  return id + 1;
}

std::string_view field_stored_under(std::string_view key) {
  for (const std::string_view field : {ipam::site_key, ipam::tenant_key, ipam::role_key})
    if (key == field) return field;
  const bool is_of_vlan =
      key == ipam::vlan_key || key == ipam::vlan_group_key || key == ipam::vlan_name_key;
  return is_of_vlan ? ipam::vlan_key : std::string_view();
}

Nesting nesting_of(const ipam::StateMachine& state, const ipam::Network& network) {
  Nesting nesting{.depth = 0, .children = state.network_count_within(network.vrf, network.prefix)};
  state.for_each_network_containing(network.vrf, network.prefix, [&](const ipam::Network& other) {
    if (other.prefix == network.prefix) --nesting.children;
    else ++nesting.depth;
  });
  return nesting;
}

const Choice* find_choice(Choices choices, std::string_view value) {
  for (const Choice& choice : choices)
    if (base::equal_ignoring_case(choice.value, value)) return &choice;
  return nullptr;
}

std::string must_be_one_of(Choices choices) {
  std::string text;
  for (const Choice& choice : choices)
    text.append(text.empty() ? "must be one of " : ", ").append(choice.value);
  return text;
}

ipam::Prefix Interface::network() const {
  ipam::Prefix prefix{address, length.value_or(host().length)};
  prefix.base.value &= prefix.mask();
  return prefix;
}

std::optional<Interface> parse_interface(std::string_view text) {
  const std::size_t slash = text.find('/');
  const auto address = ipam::parse_address(text.substr(0, slash));
  if (!address) return std::nullopt;
  if (slash == std::string_view::npos) return Interface{*address, std::nullopt};
  const auto length = parse_length(text.substr(slash + 1), address->family);
  return length ? std::optional(Interface{*address, length}) : std::nullopt;
}

AddressFields::AddressFields(const ipam::Allocation& allocation) {
  if (!allocation.extras) return;
  for (const auto& [key, value] : allocation.extras->metadata) {
    if (key == "status") status = find_choice(address_statuses, value);
    if (key == "role") role = find_choice(address_roles, value);
    if (key == "prefix_length") prefix_length = parse_length(value, allocation.first.family);
    if (key == final_dot_key) has_final_dot = value == "true";
  }
}

bool is_wildcard_name(std::string_view name) {
  return (name == "*" || name.starts_with("*.")) && name.size() <= ipam::hostname_bytes_max &&
         api::check_hostname("dns_name", name.substr(1)).has_value();
}

std::string dns_name_of(const ipam::Allocation& allocation) {
  if (!allocation.hostname.empty())
    return base::lower_case(allocation.hostname) +
           (AddressFields(allocation).has_final_dot ? "." : "");
  if (!allocation.extras || !is_wildcard_name(allocation.extras->name)) return "";
  return base::lower_case(allocation.extras->name);
}

std::optional<ipam::Allocation> find_address(const ipam::StateMachine& state,
                                             const api::Caller& caller, std::uint64_t id) {
  auto found = state.allocation(ipam::AllocationId(id));
  if (!found || found->first != found->last || !caller.network(state, found->network_id))
    return std::nullopt;
  return found;
}

Display::Display(const api::Call& call)
    : caller_(call.caller),
      base_url_(api::base_url(call.request)),
      fields_(call.query.text("fields").value_or("")),
      is_strict_(call.is_netbox_strict) {
  if (const auto omit = call.query.text("omit")) omitted_ = fmt::format(",{},", *omit);
  const std::string brief = base::lower_case(call.query.text("brief").value_or(""));
  is_brief_ = !brief.empty() && brief != "0" && brief != "false";
}

json::object Display::prefix(const ipam::StateMachine& state, const ipam::Network& network) const {
  return prefix(state, network, state.vrf(network.vrf));
}

json::object Display::prefix(const ipam::PinnedView& plan, const ipam::Network& network) const {
  return prefix(plan.current(), network, plan.vrf(network.vrf));
}

json::object Display::prefix(const ipam::StateMachine& state, const ipam::Network& network,
                             const ipam::Vrf* vrf) const {
  const std::string text = ipam::to_string(network.prefix);
  ipam::NetworkExtras extras = network.extras.value_or_default();
  json::object object = head("ipam/prefixes", network.id.value(), text);
  object["family"] = shown(network.prefix.base.family);
  object["prefix"] = text;
  object["vrf"] = nested_vrf(vrf);
  const ipam::StateMachine& records = with_catalog(state);
  add_site_and_vlan(records, object, network);
  for (const ipam::LabelKind kind : {ipam::LabelKind::tenant, ipam::LabelKind::role})
    object[ipam::to_string(kind)] = label_in_metadata(records, base_url_, kind, extras.metadata);
  object["status"] = shown(find_choice(prefix_statuses, ipam::to_string(extras.status)));
  object["is_pool"] = extras.is_pool;
  const auto mark = extras.metadata.find("mark_utilized");
  const bool is_marked = mark != extras.metadata.end() && mark->second == "true";
  if (is_marked) extras.metadata.erase(mark);
  object["mark_utilized"] = is_marked;
  object["description"] = network.description;
  object["comments"] = extras.comments;
  add_labels(state, object, network.tags, extras.metadata, ipam::ObjectKind::network);
  add_times(object, network);
  const Nesting nesting = nesting_of(state, network);
  object["children"] = nesting.children;
  object["_depth"] = nesting.depth;
  return selected(std::move(object), "id,url,display,family,prefix,description,_depth");
}

json::object Display::address(const ipam::StateMachine& state,
                              const ipam::Allocation& allocation) const {
  // The network may be missing if the response is replayed for a retried request and the history no
  // longer has the network.
  const ipam::Network* const network = caller_.network(state, allocation.network_id);
  return address(state, allocation, network, network ? state.vrf(network->vrf) : nullptr);
}

json::object Display::address(const ipam::PinnedView& plan,
                              const ipam::Allocation& allocation) const {
  const ipam::Network* const network = plan.network(allocation.network_id);
  return address(plan.current(), allocation, network, plan.vrf(network->vrf));
}

json::object Display::address(const ipam::StateMachine& state, const ipam::Allocation& allocation,
                              const ipam::Network* network, const ipam::Vrf* vrf) const {
  const AddressFields fields(allocation);
  const int length = network ? network->prefix.length : ipam::bits_of(allocation.first.family);
  const std::string text = fmt::format("{}/{}", ipam::to_string(allocation.first),
                                       fields.prefix_length.value_or(length));
  ipam::AllocationExtras extras = allocation.extras.value_or_default();
  const std::string* const defined = defined_status(with_catalog(state), allocation);
  const Choice otherwise = defined != nullptr ? Choice{*defined, *defined} : address_statuses[0];
  if (fields.status || defined) extras.metadata.erase("status");
  if (fields.role) extras.metadata.erase("role");
  if (fields.prefix_length) extras.metadata.erase("prefix_length");
  if (fields.has_final_dot) extras.metadata.erase(final_dot_key);
  json::object object = head("ipam/ip-addresses", allocation.id.value(), text);
  object["family"] = shown(allocation.first.family);
  object["address"] = text;
  object["vrf"] = nested_vrf(vrf);
  object["status"] = shown(fields.status ? fields.status : &otherwise);
  object["role"] = shown(fields.role);
  object["tenant"] =
      label_in_metadata(with_catalog(state), base_url_, ipam::LabelKind::tenant, extras.metadata);
  for (const char* name :
       {"assigned_object_type", "assigned_object_id", "assigned_object", "nat_inside"})
    object[name] = nullptr;
  object["nat_outside"] = json::array();
  if (vrf != nullptr && !state.nat().empty()) add_nat(state, object, allocation, vrf->id);
  std::erase_if(extras.metadata, [&allocation](const auto& entry) {
    return serves_nat_fields(entry.first, ipam::metadata_of(allocation));
  });
  object["dns_name"] = dns_name_of(allocation);
  object["description"] = allocation.description;
  object["comments"] = extras.comments;
  add_labels(state, object, allocation.tags, extras.metadata, ipam::ObjectKind::allocation);
  add_times(object, allocation);
  return selected(std::move(object), "id,url,display,family,address,description");
}

json::object Display::nested_address(const ipam::StateMachine& state,
                                     const ipam::Allocation& host) const {
  const int length =
      AddressFields(host).prefix_length.value_or(state.network(host.network_id)->prefix.length);
  const std::string text = fmt::format("{}/{}", ipam::to_string(host.first), length);
  json::object object = head("ipam/ip-addresses", host.id.value(), text);
  object["family"] = shown(host.first.family);
  object["address"] = text;
  object["description"] = host.description;
  return object;
}

void Display::add_nat(const ipam::StateMachine& state, json::object& object,
                      const ipam::Allocation& host, ipam::VrfId vrf) const {
  if (const auto inside = inside_hosts_of(state, caller_, vrf, host.first); !inside.empty())
    object["nat_inside"] = nested_address(state, inside.front());
  for (const ipam::Allocation& outside : outside_hosts_of(state, caller_, vrf, host))
    object["nat_outside"].as_array().push_back(nested_address(state, outside));
}

json::object Display::vrf(const ipam::StateMachine& state, const ipam::Vrf& vrf) const {
  json::object object = nested_vrf(&vrf).as_object();
  object["tenant"] = nullptr;
  object["enforce_unique"] = true;
  object["comments"] = "";
  for (const char* name : {"import_targets", "export_targets"}) object[name] = json::array();
  add_labels(state, object, {}, {}, ipam::ObjectKind::vrf);
  add_times(object, vrf);
  object["ipaddress_count"] = state.allocation_count_in(vrf.id);
  object["prefix_count"] = state.network_count_in(vrf.id);
  return selected(std::move(object), "id,url,display,name,rd,description,prefix_count");
}

json::value Display::nested_vrf(const ipam::StateMachine& state, ipam::VrfId id) const {
  return nested_vrf(state.vrf(id));
}

json::value Display::nested_vrf(const ipam::Vrf* vrf) const {
  if (vrf == nullptr || vrf->id == ipam::vrf_default) return nullptr;
  json::object object = head("ipam/vrfs", vrf->id.value(), vrf->name);
  object["name"] = vrf->name;
  object["rd"] = nullptr;
  object["description"] = vrf->description;
  return object;
}

json::object Display::head(std::string_view path, std::uint64_t id,
                           std::string_view display) const {
  return {{"id", id}, {"url", fmt::format("{}/api/{}/{}/", base_url_, path, id)},
          {"display", display}};
}

void Display::add_site_and_vlan(const ipam::StateMachine& state, json::object& object,
                                const ipam::Network& network) const {
  const ipam::Metadata& metadata = ipam::metadata_of(network);
  const json::value site = label_in_metadata(state, base_url_, ipam::LabelKind::site, metadata);
  object["scope_type"] = site.is_null() ? json::value() : json::value("dcim.site");
  object["scope_id"] = site.is_null() ? json::value() : site.at("id");
  object["scope"] = site;
  object["site"] = site;  // Clients for NetBox 4.1 and earlier use this field.
  const ipam::Vlan* const vlan = state.catalog().vlan_of(network);
  if (vlan == nullptr || !vlan->is_implicit || !caller_.is_limited()) {
    object["vlan"] = nested_vlan(base_url_, vlan);
    return;
  }
  // The name is taken from this network, because the stored name of an implicit VLAN may come from
  // a network in another VRF.
  ipam::Vlan own = *vlan;
  const std::string* const name = ipam::find_value(metadata, ipam::vlan_name_key);
  own.name = name != nullptr ? *name : "";
  object["vlan"] = nested_vlan(base_url_, &own);
}

void Display::add_labels(const ipam::StateMachine& state, json::object& object,
                         const std::vector<std::string>& tags,
                         const ipam::Metadata& metadata, ipam::ObjectKind kind) const {
  json::array& list = object["tags"].emplace_array();
  for (const std::string& name : tags)
    list.push_back(nested_label(with_catalog(state), base_url_, ipam::LabelKind::tag, name));
  json::object custom;
  for (const auto& [key, value] : metadata) {
    const json::value* const field = object.if_contains(field_stored_under(key));
    const bool is_copy = field != nullptr && !field->is_null();
    if (!is_strict_ || !is_copy) custom[key] = value;
  }
  apply_definitions(custom, with_catalog(state), kind);
  object["custom_fields"] = std::move(custom);
}

json::object Display::selected(json::object object, std::string_view brief) const {
  std::string_view names = fields_.empty() && is_brief_ ? brief : std::string_view(fields_);
  if (names.empty() && omitted_.empty()) return object;
  json::object some;
  if (names.empty())
    for (auto& field : object)
      if (!omitted_.contains(fmt::format(",{},", std::string_view(field.key()))))
        some[field.key()] = std::move(field.value());
  while (!names.empty()) {
    const std::string_view name = base::take_until(names, ',');
    if (json::value* value = object.if_contains(name); value && !some.contains(name))
      some[name] = std::move(*value);
  }
  return some;
}

http::Response answer(int status, const json::value& body) {
  std::string text = json::serialize(body);
  if (base::is_utf8(text)) return api::json_response(status, std::move(text));
  // Replace invalid UTF-8, which JSON does not allow. An error message can quote a path or a query,
  // and those may contain any bytes.
  std::string valid;
  for (std::string_view rest = text; !rest.empty();)
    base::append_utf8(valid, base::take_code_point(rest));
  return api::json_response(status, std::move(valid));
}

http::Response not_found(std::string_view kind, std::uint64_t id) {
  return api::problem(api::Problem::not_found, fmt::format("no {} has the id {}", kind, id));
}

}  // namespace netbox
