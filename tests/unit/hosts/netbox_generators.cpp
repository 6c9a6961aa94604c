// The request generators for the NetBox-compatible API. All NetBox models have the same kinds of
// routes, so each Model defines only how to choose an object and which fields to send.
#include <fmt/format.h>

#include "generators.hpp"

namespace hosts {
namespace {
namespace of_netbox {

using ipam::LabelKind;
using ipam::to_string;

struct Model {
  std::string path;
  std::uint64_t weight;
  std::function<std::uint64_t(Draw&)> choose;
  // Returns the fields to send for the object with this id, or for a new object if the id is 0.
  std::function<json::object(Draw&, std::uint64_t)> fields;
  std::function<void(Draw&, std::uint64_t)> on_delete = {};
  bool has_bulk_put = false;
};

void refer(Draw& draw, json::object& body, const char* field, LabelKind kind) {
  if (draw.wants(field, 8)) body[field] = draw.label(field, kind).id.value();
}

void add_tags(Draw& draw, json::object& body) {
  if (draw.wants("tags", 8))
    body["tags"] = json::array({json::value(draw.label("tags", LabelKind::tag).id.value())});
  else if (draw.chance(8))
    body["tags"] = json::array();
}

json::value vrf_value(ipam::VrfId vrf) {
  return vrf == ipam::vrf_default ? json::value() : json::value(vrf.value());
}

std::string with_length(const ipam::Address& address, const ipam::Network& network) {
  return fmt::format("{}/{}", to_string(address), network.prefix.length);
}

// The fields that prefixes, addresses and ranges share.
json::object common_fields(Draw& draw) {
  json::object body{{"description", draw.unique_name("text")}};
  refer(draw, body, "tenant", LabelKind::tenant);
  add_tags(draw, body);
  return body;
}

json::object subnet_attributes(Draw& draw) {
  json::object body = common_fields(draw);
  if (draw.chance(20)) body["is_pool"] = draw.chance(50);
  refer(draw, body, "role", LabelKind::role);
  refer(draw, body, "site", LabelKind::site);
  refer(draw, body, "scope_id", LabelKind::site);
  if (body.contains("scope_id")) body["scope_type"] = "dcim.site";
  if (draw.wants("vlan", 20)) {
    body["vlan"] = draw.vlan("vlan").id.value();
    draw.intent.links_networks = true;
  }
  return body;
}

json::object prefix_fields(Draw& draw, std::uint64_t id) {
  json::object body = subnet_attributes(draw);
  const ipam::Network* const network = lookup(draw.plan().networks, ipam::NetworkId(id));
  if (network == nullptr)
    body["prefix"] = to_string(draw.prefix());
  else
    body["prefix"] = to_string(draw.chance(40) ? draw.resized(network->prefix) : network->prefix);
  if (draw.wants("vrf", network == nullptr ? 100 : 25)) body["vrf"] = vrf_value(draw.vrf("vrf").id);
  return body;
}

json::object address_fields(Draw& draw, std::uint64_t id) {
  json::object body = common_fields(draw);
  if (const auto* const held = lookup(draw.plan().allocations, ipam::AllocationId(id))) {
    body["address"] = with_length(held->first, draw.plan().networks.at(held->network_id));
    if (draw.wants("vrf", 10)) body["vrf"] = vrf_value(draw.vrf("vrf").id);
    return body;
  }
  const ipam::Network& network = draw.network("vrf");
  const ipam::Address address = draw.address_in(network.prefix);
  body["address"] = with_length(address, network);
  body["vrf"] = vrf_value(network.vrf);
  body["dns_name"] = draw.claim({address, of_stated_address});
  return body;
}

json::object range_fields(Draw& draw, std::uint64_t id) {
  json::object body = common_fields(draw);
  refer(draw, body, "role", LabelKind::role);
  const auto* const range = lookup(draw.plan().reservations, ipam::ReservationId(id));
  const ipam::Network& network =
      range != nullptr ? draw.plan().networks.at(range->network_id) : draw.network("vrf");
  const auto [first, last] = range != nullptr && draw.chance(60)
                                 ? std::pair(range->first, range->last)
                                 : draw.range_in(network.prefix);
  draw.may_shrink(ipam::ReservationId(id), first, last);
  if (body.contains("tags")) draw.may_end({Kind::pool}, ipam::ReservationId(id));
  body["start_address"] = with_length(first, network);
  body["end_address"] = with_length(last, network);
  const ipam::VrfId vrf =
      range != nullptr && draw.wants("vrf", 10) ? draw.vrf("vrf").id : network.vrf;
  if (vrf != network.vrf) draw.may_end({Kind::reservation, Kind::pool}, ipam::ReservationId(id));
  body["vrf"] = vrf_value(vrf);
  return body;
}

json::object vlan_attributes(Draw& draw) {
  json::object body{{"name", draw.unique_name("vlan")}};
  refer(draw, body, "site", LabelKind::site);
  refer(draw, body, "tenant", LabelKind::tenant);
  refer(draw, body, "role", LabelKind::role);
  add_tags(draw, body);
  return body;
}

json::object vlan_fields(Draw& draw, std::uint64_t id) {
  draw.intent.edits_vlans |= id != 0;
  json::object body = vlan_attributes(draw);
  body["vid"] = draw.vid();
  refer(draw, body, "group", LabelKind::vlan_group);
  return body;
}

Model label_model(const std::string& path, LabelKind kind) {
  const auto fields = [kind](Draw& draw, std::uint64_t) {
    const std::string name = draw.label_name(kind);
    json::object body{{"name", name}, {"slug", name}};
    if (kind != LabelKind::tag) add_tags(draw, body);
    if (kind == LabelKind::site || kind == LabelKind::vlan_group)
      refer(draw, body, "tenant", LabelKind::tenant);
    if (kind == LabelKind::vlan_group) refer(draw, body, "scope_id", LabelKind::site);
    if (body.contains("scope_id")) body["scope_type"] = "dcim.site";
    return body;
  };
  return {path,   1,  [kind](Draw& draw) { return draw.label("id", kind).id.value(); },
          fields, {}, true};
}

std::vector<Model> models() {
  return {
      {"/ipam/prefixes", 5, [](Draw& draw) { return draw.network("id").id.value(); },
       prefix_fields},
      {"/ipam/ip-addresses", 6, [](Draw& draw) { return draw.allocation("id").id.value(); },
       address_fields, [](Draw& draw, std::uint64_t id) { draw.release(ipam::AllocationId(id)); }},
      {"/ipam/ip-ranges", 3, [](Draw& draw) { return draw.reservation("id").id.value(); },
       range_fields,
       [](Draw& draw, std::uint64_t id) {
         draw.may_end({Kind::reservation, Kind::pool}, ipam::ReservationId(id));
       }},
      {"/ipam/vrfs", 1, [](Draw& draw) { return draw.vrf("id").id.value(); },
       [](Draw& draw, std::uint64_t) {
         return json::object{{"name", draw.one_of({"blue", "green"})}};
       }},
      {"/ipam/vlans", 2, [](Draw& draw) { return draw.vlan("id").id.value(); }, vlan_fields,
       [](Draw& draw, std::uint64_t) { draw.intent.edits_vlans = true; }, true},
      label_model("/dcim/sites", LabelKind::site),
      label_model("/tenancy/tenants", LabelKind::tenant),
      label_model("/ipam/roles", LabelKind::role),
      label_model("/ipam/vlan-groups", LabelKind::vlan_group),
      label_model("/extras/tags", LabelKind::tag),
  };
}

// Returns the body of a POST request, which is either one object or an array of two objects.
json::value one_or_two(Draw& draw, const std::function<json::object()>& object) {
  if (draw.chance(75)) return object();
  draw.intent.is_transaction = true;
  return json::array{object(), object()};
}

Parts change_one(Draw& draw, const Model& model, http::Method method) {
  const std::uint64_t id = model.choose(draw);
  if (method != http::Method::delete_) return {model.fields(draw, id), std::to_string(id)};
  if (model.on_delete) model.on_delete(draw, id);
  return {nullptr, std::to_string(id)};
}

// Changes one or two objects, but never two prefixes, because the oracle cannot follow an address
// through two changes of networks in one request.
Parts change_several(Draw& draw, const Model& model, http::Method method) {
  json::array objects;
  for (auto count = draw.between(1, model.path == "/ipam/prefixes" ? 1 : 2); count > 0; --count) {
    const Parts parts = change_one(draw, model, method);
    json::object object = parts.body.is_null() ? json::object() : parts.body.get_object();
    object["id"] = std::stoull(parts.id);
    objects.push_back(std::move(object));
  }
  draw.intent.is_transaction = objects.size() > 1;
  return {objects};
}

void add_routes(const Model& model, std::vector<Generator>& generators) {
  using enum http::Method;
  generators.push_back({post, model.path, 3 * model.weight, [model](Draw& draw) {
                          return Parts{one_or_two(draw, [&] { return model.fields(draw, 0); })};
                        }});
  for (const http::Method method : {put, patch, delete_}) {
    generators.push_back({method, model.path + "/{id}", model.weight,
                          [=](Draw& draw) { return change_one(draw, model, method); }});
    if (method == put && !model.has_bulk_put) continue;
    generators.push_back({method, model.path, model.weight,
                          [=](Draw& draw) { return change_several(draw, model, method); }});
  }
}

Parts take_addresses(Draw& draw, std::uint64_t id, const ipam::Overrides& overrides) {
  const auto object = [&] {
    json::object body = common_fields(draw);
    body["dns_name"] = draw.claim({.overrides = overrides});
    return body;
  };
  return {one_or_two(draw, object), std::to_string(id)};
}

Parts take_from_prefix(Draw& draw) {
  return take_addresses(draw, draw.network("id").id.value(), {});
}

Parts take_from_range(Draw& draw) {
  return take_addresses(draw, draw.reservation("id").id.value(), {.reservation = true});
}

Parts take_prefix(Draw& draw) {
  const ipam::Network& parent = draw.network("id");
  json::object body = subnet_attributes(draw);
  body["prefix_length"] = draw.longer_length(parent.prefix);
  return {body, std::to_string(parent.id.value())};
}

Parts take_vlans(Draw& draw) {
  const ipam::LabelId group = draw.label("id", LabelKind::vlan_group).id;
  return {one_or_two(draw, [&] { return vlan_attributes(draw); }), std::to_string(group.value())};
}

}  // namespace of_netbox
}  // namespace

std::vector<Generator> netbox_generators() {
  using namespace of_netbox;
  constexpr http::Method post = http::Method::post;
  std::vector<Generator> generators = {
      {post, "/ipam/prefixes/{id}/available-ips", 25, take_from_prefix},
      {post, "/ipam/ip-ranges/{id}/available-ips", 40, take_from_range},
      {post, "/ipam/prefixes/{id}/available-prefixes", 8, take_prefix},
      {post, "/ipam/vlan-groups/{id}/available-vlans", 8, take_vlans}};
  for (const Model& model : models()) add_routes(model, generators);
  for (Generator& generator : generators) generator.pattern.insert(0, "/api");
  return generators;
}

}  // namespace hosts
