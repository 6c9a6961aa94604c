// The request generators for /api/v1.
#include <fmt/format.h>

#include <boost/json/serialize.hpp>

#include "api/services/service_codec.hpp"
#include "generators.hpp"
#include "scope_oracle.hpp"

namespace hosts {
namespace {
namespace native {

using ipam::LabelKind;
using ipam::to_string;

json::array list_of(const std::string& text) { return json::array({json::value(text)}); }

json::array tags(Draw& draw) {
  return draw.chance(25) ? json::array() : list_of(draw.label_name(LabelKind::tag));
}

void maybe_dry_run(Draw& draw, json::object& body) {
  if (draw.intent.is_transaction || !draw.chance(3)) return;
  body["dry_run"] = draw.intent.is_dry_run = true;
}

// ---- VRFs ----

Parts create_vrf(Draw& draw) { return {json::object{{"name", draw.one_of({"blue", "green"})}}}; }

Parts update_vrf(Draw& draw) { return {create_vrf(draw).body, to_string(draw.vrf("id").id)}; }

Parts delete_vrf(Draw& draw) { return {nullptr, to_string(draw.vrf("id").id)}; }

// ---- networks ----

void add_links(Draw& draw, json::object& body) {
  json::object metadata;
  for (const LabelKind kind :
       {LabelKind::site, LabelKind::vlan_group, LabelKind::tenant, LabelKind::role})
    if (draw.chance(kind == LabelKind::site ? 35 : 10))
      metadata[std::string(to_string(kind))] = draw.label_name(kind);
  if (draw.wants("vlan", 10)) {
    body["vlan"] = to_string(draw.vlan("vlan").id);
  } else if (draw.chance(50)) {
    metadata["vlan"] = std::to_string(draw.vid());
    if (draw.chance(30)) metadata["vlan_name"] = draw.unique_name(private_name_prefix);
  }
  body["metadata"] = std::move(metadata);
}

void add_settings(Draw& draw, json::object& body, const ipam::Prefix& prefix) {
  if (draw.chance(15)) body["gateway"] = to_string(draw.address_in(prefix));
  if (draw.chance(15)) body["pool"] = draw.chance(60);
  if (draw.chance(10)) body["strategy"] = draw.one_of({"sticky", "last", "random"});
  if (draw.chance(8)) body["status"] = draw.one_of({"active", "active", "container", "reserved"});
  if (draw.chance(5)) body["threshold_percent"] = 50;
  if (draw.chance(15)) body["tags"] = tags(draw);
}

void maybe_model(Draw& draw, json::object& body) {
  if (!draw.wants("like", 15)) return;
  body["like"] = to_string(draw.network("like").id);
  if (draw.chance(50)) body.erase("prefix_length");
}

Parts create_network(Draw& draw) {
  const ipam::Prefix prefix = draw.prefix();
  json::object body{{"cidr", to_string(prefix)}};
  body["vrf"] = draw.vrf("vrf").name;
  if (draw.chance(75)) body["quarantine_seconds"] = draw.seconds();
  add_settings(draw, body, prefix);
  add_links(draw, body);
  if (draw.chance(60)) body["force"] = true;
  maybe_model(draw, body);
  maybe_dry_run(draw, body);
  return {body};
}

// Returns a request for this network. The path usually names the network by its id, and sometimes
// by its CIDR and VRF.
Parts at_network(Draw& draw, const ipam::Network& network, const json::value& body) {
  if (draw.intent.is_transaction || draw.chance(85)) return {body, to_string(network.id)};
  return {body, to_string(network.prefix), "", "vrf=" + to_string(network.vrf)};
}

json::object network_changes(Draw& draw, const ipam::Prefix& prefix) {
  json::object body{{"description", draw.unique_name("text")}};
  if (draw.chance(20)) body["quarantine_seconds"] = draw.chance(30) ? 0 : draw.seconds();
  add_settings(draw, body, prefix);
  if (draw.wants("vlan", 30)) {
    draw.intent.links_networks = true;
    add_links(draw, body);
  }
  return body;
}

// Returns the protections that a request ends by replacing them with these fields.
Kinds replaced_by(const json::object& fields) {
  Kinds kinds;
  if (fields.contains("gateway")) kinds.push_back(Kind::gateway);
  if (fields.contains("quarantine_seconds")) kinds.push_back(Kind::period);
  return kinds;
}

Parts update_network(Draw& draw) {
  const ipam::Network& network = draw.network("id");
  json::object body = draw.chance(50) ? network_changes(draw, network.prefix) : json::object();
  if (draw.chance(45)) body["cidr"] = to_string(draw.resized(network.prefix));
  if (body.contains("cidr") && draw.chance(60)) body["force"] = true;
  if (draw.wants("vrf", 30)) body["vrf"] = draw.vrf("vrf").name;
  draw.may_end(replaced_by(body), network.id);
  return at_network(draw, network, body);
}

Parts delete_network(Draw& draw) {
  const ipam::NetworkId id = draw.network("id").id;
  if (draw.chance(60)) return {nullptr, to_string(id), "", "allocations=to_parent"};
  draw.may_delete(id);
  return {nullptr, to_string(id)};
}

json::object subnet_fields(Draw& draw, const ipam::Prefix& parent) {
  json::object body{{"prefix_length", draw.longer_length(parent)}};
  if (draw.chance(20)) body["count"] = 2;
  maybe_model(draw, body);
  if (draw.chance(30)) body["gateway"] = draw.one_of({"first", "last"});
  add_links(draw, body);
  return body;
}

Parts create_subnets(Draw& draw) {
  const ipam::Network& parent = draw.network("id");
  return at_network(draw, parent, subnet_fields(draw, parent.prefix));
}

json::object selector(Draw& draw, const ipam::Prefix& within) {
  json::object where{{"within", to_string(within)}};
  if (draw.wants("where.vrf", 50)) where["vrf"] = draw.vrf("where.vrf").name;
  return where;
}

Parts create_subnets_where(Draw& draw) {
  const ipam::Prefix within = draw.prefix();
  json::object body = subnet_fields(draw, within);
  body["where"] = selector(draw, within);
  return {body};
}

Parts split_network(Draw& draw) {
  const ipam::Network& network = draw.network("id");
  json::object body{{"prefix_length", draw.longer_length(network.prefix)}};
  maybe_dry_run(draw, body);
  return at_network(draw, network, body);
}

Parts merge_networks(Draw& draw) {
  const ipam::Network& first = draw.network("ids");
  for (const auto& [id, other] : draw.plan().networks)
    if (other.vrf == first.vrf && other.prefix.length == first.prefix.length &&
        other.prefix.base.family == first.prefix.base.family &&
        (other.prefix.base.value ^ first.prefix.base.value) - 1 ==
            first.prefix.last().value - first.prefix.base.value &&
        id != first.id && !draw.wants("ids[1]", 5))
      return {json::object{{"ids", json::array{to_string(first.id), to_string(id)}}}};
  const ipam::NetworkId second = draw.network("ids[1]").id;
  return {json::object{{"ids", json::array{to_string(first.id), to_string(second)}}}};
}

Parts release_network(Draw& draw) {
  const ipam::NetworkId id = draw.network("id").id;
  draw.intent.releases.push_back(is_in(id));
  return {json::object(), to_string(id)};
}

// ---- reservations ----

Parts create_reservation(Draw& draw) {
  const ipam::Network& network = draw.network("id");
  const auto [first, last] = draw.range_in(network.prefix);
  json::object body{{"start", to_string(first)}, {"end", to_string(last)}};
  body["tags"] = draw.chance(60) ? list_of("dhcp") : tags(draw);
  maybe_dry_run(draw, body);
  return at_network(draw, network, body);
}

Parts at_reservation(Draw& draw, const ipam::Reservation& reservation, const json::value& body) {
  const bool is_other = !draw.intent.is_transaction && draw.wants("id", 3);
  return {body, to_string(is_other ? draw.network("id").id : reservation.network_id),
          to_string(reservation.id)};
}

Parts update_reservation(Draw& draw) {
  const ipam::Reservation& reservation = draw.reservation("reservation_id");
  json::object body{{"reason", draw.unique_name("text")}};
  if (draw.chance(25)) body["tags"] = tags(draw);
  const auto [first, last] = draw.range_in(draw.plan().networks.at(reservation.network_id).prefix);
  if (draw.chance(50)) body["start"] = to_string(first);
  if (draw.chance(50)) body["end"] = to_string(last);
  if (body.contains("tags")) draw.may_end({Kind::pool}, reservation.id);
  if (body.contains("start")) draw.may_shrink(reservation.id, first, {});
  if (body.contains("end")) draw.may_shrink(reservation.id, {}, last);
  return at_reservation(draw, reservation, body);
}

Parts delete_reservation(Draw& draw) {
  const ipam::Reservation& reservation = draw.reservation("reservation_id");
  draw.may_end({Kind::reservation, Kind::pool}, reservation.id);
  return at_reservation(draw, reservation, nullptr);
}

// ---- allocations ----

// Sometimes adds metadata that only an editor may set, such as DNS and DHCP keys or a new tenant.
void maybe_host_metadata(Draw& draw, json::object& body) {
  if (!draw.has_delegation() || !draw.chance(20)) return;
  body["metadata"] =
      json::object{{draw.one_of({"dns.sync", "dhcp.sync", "rack", "tenant"}), "off"}};
}

void name_address(Draw& draw, const ipam::Prefix& prefix, json::object& body, Claim& claim) {
  claim.address = draw.address_in(prefix);
  claim.overrides = of_named_address;
  body["ip"] = to_string(*claim.address);
  if (draw.chance(25)) {
    body["force"] = true;
    claim.overrides = of_forced_address;
  } else if (draw.chance(30)) {
    json::array names;
    const auto maybe = [&](const char* name, bool& is_overridden) {
      is_overridden = draw.chance(50);
      if (is_overridden) names.emplace_back(name);
    };
    maybe("status", claim.overrides.status);
    maybe("usable_range", claim.overrides.usable_range);
    maybe("quarantine", claim.overrides.quarantine);
    maybe("reservation", claim.overrides.reservation);
    body["override"] = std::move(names);
  }
}

Parts create_allocation(Draw& draw) {
  json::object body;
  Claim claim;
  if (draw.wants("where.vrf", 8)) {
    body["where"] = selector(draw, draw.prefix());
  } else {
    const bool is_by_cidr = !draw.intent.is_transaction && draw.wants("cidr", 15);
    const ipam::Network& network = draw.network(is_by_cidr ? "cidr" : "network_id");
    body[is_by_cidr ? "cidr" : "network_id"] =
        is_by_cidr ? to_string(network.prefix) : to_string(network.id);
    if (is_by_cidr) body["vrf"] = to_string(network.vrf);
    if (draw.chance(30)) name_address(draw, network.prefix, body, claim);
  }
  if (!claim.address && draw.chance(35)) {
    using enum ipam::Strategy;
    claim.strategy = draw.one_of({sticky, sticky, sticky, last, random, sparse});
    body["strategy"] = std::string(to_string(*claim.strategy));
  }
  if (claim.strategy != ipam::Strategy::sticky && draw.chance(20)) {
    body["count"] = draw.between(2, 3);
    if (!claim.address && draw.chance(50)) body["contiguous"] = false;
  }
  if (claim.strategy == ipam::Strategy::sticky || draw.chance(50))
    body["owner"] = claim.owner = draw.one_of({"ann", "bob"});
  if (draw.chance(50)) body["ttl"] = draw.seconds();
  if (draw.chance(30)) body["tags"] = tags(draw);
  maybe_host_metadata(draw, body);
  body["hostname"] = draw.claim(claim);
  maybe_dry_run(draw, body);
  return {body};
}

Parts update_allocation(Draw& draw) {
  const ipam::AllocationId id = draw.allocation("id").id;
  json::object body{{"description", draw.unique_name("text")}};
  if (draw.chance(20)) body["tags"] = tags(draw);
  maybe_host_metadata(draw, body);
  if (draw.chance(40)) {
    body["expires_at"] = nullptr;
    if (draw.chance(70)) body["expires_at"] = ipam::to_rfc3339(draw.future());
    draw.set_lease(id);
  }
  return {body, to_string(id)};
}

Parts renew_allocation(Draw& draw) {
  const ipam::AllocationId id = draw.allocation("id").id;
  draw.set_lease(id);
  return {json::object{{"ttl", draw.seconds()}}, to_string(id)};
}

Parts release_allocation(Draw& draw) {
  const ipam::AllocationId id = draw.allocation("id").id;
  draw.release(id);
  return {json::object(), to_string(id)};
}

// ---- VLANs and labels ----

json::object vlan_fields(Draw& draw) {
  json::object body;
  if (draw.chance(50)) body["vid"] = draw.vid();
  if (draw.chance(60)) body["name"] = draw.unique_name("vlan");
  if (draw.chance(25)) {
    body["group"] = draw.label_name(LabelKind::vlan_group);
  } else if (draw.chance(35)) {
    const std::string site = draw.label_name(LabelKind::site);
    body["group"] = site;
    body["metadata"] = json::object{{"site", site}};
  }
  return body;
}

Parts create_vlan(Draw& draw) { return {vlan_fields(draw)}; }

Parts update_vlan(Draw& draw) {
  draw.intent.edits_vlans = true;
  return {vlan_fields(draw), to_string(draw.vlan("id").id)};
}

Parts delete_vlan(Draw& draw) {
  draw.intent.edits_vlans = true;
  return {nullptr, to_string(draw.vlan("id").id)};
}

Parts create_label(Draw& draw) {
  const LabelKind kind = ipam::label_kinds.at(draw.between(0, ipam::label_kinds.size() - 1));
  return {json::object{{"kind", std::string(to_string(kind))}, {"name", draw.label_name(kind)}}};
}

Parts update_label(Draw& draw) {
  const ipam::Label& label = draw.label("id");
  return {json::object{{"name", draw.label_name(label.kind)}}, to_string(label.id)};
}

Parts merge_label(Draw& draw) {
  const ipam::Label& label = draw.label("id");
  draw.intent.edits_vlans = true;
  draw.intent.links_networks = true;
  draw.intent.merges_labels = true;
  return {json::object{{"into", to_string(draw.label("into", label.kind).id)}},
          to_string(label.id)};
}

Parts delete_label(Draw& draw) { return {nullptr, to_string(draw.label("id").id)}; }

// Without its default, the field makes the server roll back each new object of its kind.
Parts create_field(Draw& draw) {
  const json::value kind = draw.one_of({"network", "allocation", "reservation", "vlan"});
  return {json::object{
      {"key", "stage"}, {"kinds", json::array(1, kind)}, {"required", true}, {"default", "new"}}};
}

Parts update_field(Draw& draw) {
  const ipam::CustomField& field = draw.custom_field();
  return {json::object{{"default", field.default_value.empty() ? "new" : ""}}, to_string(field.id)};
}

Parts delete_field(Draw& draw) { return {nullptr, to_string(draw.custom_field().id)}; }

// ---- several changes in one write ----

struct Operation {
  const char* name;
  Parts (*generate)(Draw&);
};

// The operations that change networks. A transaction gets at most one of them. The oracle sees only
// the state before and after a transaction, so it could not track an address through two such
// changes.
constexpr Operation network_operations[] = {
    {"network.create", create_network}, {"network.update", update_network},
    {"network.delete", delete_network}, {"network.carve", create_subnets},
    {"network.split", split_network},   {"network.merge", merge_networks},
    {"vlan.update", update_vlan},       {"label.update", update_label}};
constexpr Operation other_operations[] = {
    {"allocation.create", create_allocation},   {"allocation.create", create_allocation},
    {"allocation.create", create_allocation},   {"allocation.release", release_allocation},
    {"allocation.release", release_allocation}, {"allocation.update", update_allocation},
    {"allocation.renew", renew_allocation},     {"reservation.create", create_reservation},
    {"reservation.update", update_reservation}, {"reservation.delete", delete_reservation}};
// The operations that may appear only at the start of a transaction. Later in a transaction,
// network.release would release new hosts that the oracle has not seen yet.
constexpr Operation first_operations[] = {
    {"network.release", release_network}, {"vrf.create", create_vrf},
    {"vrf.update", update_vrf},           {"vrf.delete", delete_vrf},
    {"vlan.create", create_vlan},         {"vlan.delete", delete_vlan},
    {"label.create", create_label},       {"label.delete", delete_label}};

json::object operation(Draw& draw, std::span<const Operation> choices) {
  const Operation& chosen = choices[draw.between(0, choices.size() - 1)];
  const std::string name = chosen.name;
  draw.field_prefix = name + " ";
  const Parts parts = chosen.generate(draw);
  json::object object = parts.body.is_null() ? json::object() : parts.body.get_object();
  object["op"] = name;
  if (!parts.id.empty())
    object[name == "reservation.create" ? "network_id" : "id"] =
        parts.inner_id.empty() ? parts.id : parts.inner_id;
  if (!parts.query.empty()) object["allocations"] = "to_parent";
  return object;
}

Parts transaction(Draw& draw) {
  draw.intent.is_transaction = true;
  json::array operations;
  if (draw.chance(20)) operations.push_back(operation(draw, first_operations));
  if (draw.chance(50)) operations.push_back(operation(draw, other_operations));
  if (draw.chance(60)) {
    const json::object changed = operation(draw, network_operations);
    operations.push_back(changed);
    if (changed.at("op") == "network.create")
      operations.push_back(
          json::object{{"op", "allocation.create"},
                       {"network_id", fmt::format("${}.id", operations.size() - 1)},
                       {"hostname", draw.claim({})}});
  }
  if (operations.size() < 2) operations.push_back(operation(draw, other_operations));
  return {json::object{{"operations", operations}}};
}

void select_allocations(Draw& draw, json::object& body, std::vector<AllocationTest>& tests) {
  if (draw.wants("ids", 30)) {
    const ipam::AllocationId id = draw.allocation("ids").id;
    body["ids"] = list_of(to_string(id));
    tests.push_back(has_id(id));
    return;
  }
  const std::string tag = draw.label_name(LabelKind::tag);
  json::object where{{"tag", tag}};
  if (draw.wants("where.vrf", 15)) where["vrf"] = draw.vrf("where.vrf").name;
  if (draw.wants("where.network_id", 15))
    where["network_id"] = to_string(draw.network("where.network_id").id);
  if (draw.wants("where.vlan_id", 5)) where["vlan_id"] = to_string(draw.vlan("where.vlan_id").id);
  body["where"] = std::move(where);
  draw.intent.skips_what_is_foreign = true;
  tests.emplace_back([tag](const ipam::Allocation& one) { return has_tag(one.tags, tag); });
}

void declare_bulk_change(Draw& draw, const std::string& op, const json::object& body) {
  Kinds kinds;
  if (op == "network.update") kinds = replaced_by(body.at("set").as_object());
  if (op == "network.delete") kinds = {Kind::gateway, Kind::reservation, Kind::pool};
  if (op == "reservation.update" && body.contains("remove_tags")) kinds = {Kind::pool};
  if (op == "reservation.delete") kinds = {Kind::reservation, Kind::pool};
  if (kinds.empty()) return;
  const bool has_filter = body.contains("where");
  const std::string target(
      (has_filter ? body.at("where").at("within") : body.at("ids").at(0)).as_string());
  if (has_filter)
    draw.may_end(kinds, *ipam::parse_prefix(target));
  else if (op.starts_with("network"))
    draw.may_end(kinds, *ipam::parse_network_id(target));
  else
    draw.may_end(kinds, *ipam::parse_reservation_id(target));
}

Parts bulk_change(Draw& draw) {
  const std::string op =
      draw.one_of({"allocation.release", "allocation.update", "network.update", "network.delete",
                   "reservation.update", "reservation.delete", "vlan.update", "vlan.delete"});
  draw.field_prefix = op + " ";
  json::object body{{"op", op}};
  std::vector<AllocationTest> unused;
  if (op.starts_with("allocation")) {
    select_allocations(draw, body, op.ends_with("release") ? draw.intent.releases : unused);
  } else if (op.starts_with("vlan")) {
    body["ids"] = list_of(to_string(draw.vlan("ids").id));
    draw.intent.edits_vlans = true;
  } else if (draw.wants("ids", 40)) {
    body["ids"] = list_of(op.starts_with("network") ? to_string(draw.network("ids").id)
                                                    : to_string(draw.reservation("ids").id));
  } else {
    body["where"] = selector(draw, draw.prefix());
    draw.intent.skips_what_is_foreign = true;
  }
  if (op == "network.update")
    body["set"] = network_changes(draw, draw.prefix());
  else if (op.ends_with("update"))
    body[draw.one_of({"add_tags", "remove_tags"})] = list_of("dhcp");
  declare_bulk_change(draw, op, body);
  maybe_dry_run(draw, body);
  return {body};
}

// ---- imports and discovery ----

// Returns a line of a lease file. Another program wrote it, so it may not shorten a lease.
std::string lease_line(Draw& draw, const ipam::Address& address) {
  const std::string hostname = draw.claim({.address = address, .overrides = of_stated_address});
  return fmt::format("{} 02:00:00:00:00:01 {} {} *\n", draw.future() / 1000, to_string(address),
                     hostname);
}

json::object import_row(Draw& draw, const ipam::Prefix& prefix) {
  if (draw.chance(50)) {
    const ipam::Address address = draw.address_in(prefix);
    return {{"ip", to_string(address)}, {"hostname", draw.claim({address, of_stated_address})}};
  }
  if (draw.chance(30)) {
    const auto [first, last] = draw.range_in(prefix);
    for (const auto& [id, range] : draw.plan().reservations)
      if (range.first == first && range.last == last) draw.may_end({Kind::pool}, id);
    return {{"type", "reservation"},
            {"start", to_string(first)},
            {"end", to_string(last)},
            {"tags", tags(draw)}};
  }
  if (draw.chance(30)) {
    draw.intent.edits_vlans = true;
    return {{"type", "vlan"}, {"vid", draw.vid()}, {"name", draw.unique_name("vlan")}};
  }
  draw.intent.links_networks = true;
  json::object row{{"cidr", to_string(draw.prefix())}};
  if (draw.chance(30)) row["pool"] = draw.chance(50);
  if (draw.chance(50)) row["metadata"] = json::object{{"vlan", std::to_string(draw.vid())}};
  return row;
}

Parts import_file(Draw& draw) {
  const ipam::Network& network = draw.network("vrf");
  Parts parts;
  const std::string on_conflict = draw.one_of({"fail", "skip", "update", "update"});
  parts.query = "on_conflict=" + on_conflict;
  draw.intent.skips_what_is_foreign = on_conflict != "fail";
  draw.intent.is_transaction = true;
  const bool is_lease_file = network.prefix.base.family == ipam::Family::ipv4 && draw.chance(40);
  if (is_lease_file) {
    parts.query += "&format=dnsmasq&vrf=" + to_string(network.vrf);
    parts.file = lease_line(draw, draw.address_in(network.prefix));
    return parts;
  }
  for (std::uint64_t rows = draw.between(1, 2); rows > 0; --rows) {
    json::object row = import_row(draw, network.prefix);
    if (row.contains("vid"))
      draw.intent.skips_what_is_foreign = true;
    else
      row["vrf"] = draw.plan().vrfs.at(network.vrf).name;
    parts.file += json::serialize(row) + "\n";
  }
  return parts;
}

Parts report_observations(Draw& draw) {
  const ipam::Network& network = draw.network("vrf");
  json::array seen;
  for (std::uint64_t count = draw.between(1, 3); count > 0; --count) {
    const ipam::Address address = draw.address_in(network.prefix);
    const ipam::TimeMs time = draw.now - ipam::TimeMs{86'400'000} * draw.one_of({0, 0, 0, 29, 40});
    seen.push_back(json::object{{"ip", to_string(address)}, {"seen_at", ipam::to_rfc3339(time)}});
    draw.intent.sightings.emplace_back(Spot{network.vrf, address}, time);
  }
  return {json::object{{"hosts", seen}, {"vrf", to_string(network.vrf)}, {"trust", true}}};
}

Parts forget_observations(Draw& draw) {
  const ipam::VrfId vrf = draw.vrf("vrf").id;
  const ipam::Prefix within = draw.prefix();
  draw.intent.forgets = {vrf, within};
  // The draw is derived from the prefix, so that recorded seeds keep their requests.
  draw.intent.forgets_vacated = within.length % 3 == 0;
  return {.query = fmt::format("within={}&vrf={}&vacated={}", to_string(within), to_string(vrf),
                               draw.intent.forgets_vacated)};
}

// ---- the rest ----

Parts undo(Draw& draw) {
  draw.intent.undoes = draw.write("id");
  return {json::object(), std::to_string(draw.intent.undoes->revision.value())};
}

Parts create_token(Draw& draw) {
  json::object body{{"name", draw.one_of({"team", "crew"})},
                    {"role", "editor"},
                    {"vrfs", list_of(draw.vrf("vrfs").name)}};
  if (!draw.has_delegation()) return {body};
  body["role"] = draw.one_of({"viewer", "allocator", "editor"});
  if (draw.chance(80)) body["groups"] = list_of(draw.one_of({"lab", "ops"}));
  return {body};
}

// Generates a grant. Its scope is copied from an existing network, so that it usually covers
// something.
Parts create_grant(Draw& draw) {
  draw.intent.edits_grants = true;
  json::object body{{"group", draw.one_of({"lab", "lab", "lab", "ops", "ops", "ops", "*"})}};
  const ipam::Network& network = draw.network("vrfs");
  json::array vrfs = list_of(to_string(network.vrf));
  if (draw.chance(30)) vrfs.emplace_back(draw.vrf("vrfs[1]").name);
  const std::string role =
      draw.one_of({"viewer", "allocator", "allocator", "editor", "editor", "editor", "editor"});
  body["role"] = role;
  if (draw.chance(role == "viewer" ? 30 : 90)) body["vrfs"] = std::move(vrfs);
  if (role == "viewer") return {body};
  const Ownership owner = ownership_of(draw.plan(), network.vrf, network.prefix);
  if (!owner.site.empty() && draw.chance(60)) body["site"] = owner.site;
  if (!owner.tenant.empty() && draw.chance(40)) body["tenant"] = owner.tenant;
  if (draw.chance(body.contains("site") || body.contains("tenant") ? 20 : 85))
    body["within"] = to_string(draw.chance(60) ? network.prefix : draw.prefix());
  return {body};
}

Parts delete_grant(Draw& draw) {
  draw.intent.edits_grants = true;
  return {nullptr, to_string(draw.grant().id)};
}

Parts revoke_token(Draw& draw) { return {nullptr, to_string(draw.token().id)}; }

Parts report_service(Draw& draw) {
  return {json::object{{"kind", "dns"}, {"state", "ok"}, {"vrf", draw.vrf("vrf").name}}, "sync"};
}

std::function<Parts(Draw&)> always(const Parts& parts) {
  return [parts](Draw&) { return parts; };
}

std::vector<Generator> table() {
  using enum http::Method;
  const std::string reservation = "/networks/{id}/reservations/{reservation_id}";
  return {
      {post, "/vrfs", 4, create_vrf},
      {patch, "/vrfs/{id}", 2, update_vrf},
      {delete_, "/vrfs/{id}", 3, delete_vrf},
      {post, "/networks", 50, create_network},
      {patch, "/networks/{id}", 70, update_network},
      {delete_, "/networks/{id}", 35, delete_network},
      {post, "/networks/{id}/subnets", 12, create_subnets},
      {post, "/networks/subnets", 5, create_subnets_where},
      {post, "/networks/{id}/split", 15, split_network},
      {post, "/networks/merge", 15, merge_networks},
      {post, "/networks/{id}/release", 12, release_network},
      {post, "/networks/{id}/reservations", 35, create_reservation},
      {patch, reservation, 25, update_reservation},
      {delete_, reservation, 20, delete_reservation},
      {post, "/allocations", 220, create_allocation},
      {patch, "/allocations/{id}", 20, update_allocation},
      {post, "/allocations/{id}/renew", 20, renew_allocation},
      {post, "/allocations/{id}/release", 70, release_allocation},
      {post, "/vlans", 20, create_vlan},
      {patch, "/vlans/{id}", 20, update_vlan},
      {delete_, "/vlans/{id}", 10, delete_vlan},
      {post, "/labels", 5, create_label},
      {patch, "/labels/{id}", 15, update_label},
      {delete_, "/labels/{id}", 5, delete_label},
      {post, "/labels/{id}/merge", 10, merge_label},
      {post, "/custom-fields", 10, create_field},
      {patch, "/custom-fields/{id}", 20, update_field},
      {delete_, "/custom-fields/{id}", 10, delete_field},
      {post, "/transactions", 70, transaction},
      {post, "/bulk", 30, bulk_change},
      {post, "/import", 40, import_file},
      {post, "/observations", 35, report_observations},
      {delete_, "/observations", 5, forget_observations},
      {post, "/revisions/{id}/undo", 170, undo},
      {post, "/tokens", 4, create_token},
      {delete_, "/tokens/{id}", 2, revoke_token},
      {post, "/grants", 70, create_grant, true},
      {delete_, "/grants/{id}", 35, delete_grant, true},
      // Services are not part of the address plan, so random steps need not send these.
      {put, "/services/{id}", 0, report_service},
      {delete_, "/services/{id}", 0, always({nullptr, api::service_id({.name = "sync"})})},
      // The test only simulates the cluster. These routes must leave the address plan unchanged.
      {post, "/cluster/nodes", 1, always({json::object{{"node_id", 2}, {"addr", "node2:7000"}}})},
      {patch, "/cluster/nodes/{id}", 1, always({json::object{{"addr", "node2:7001"}}, "2"})},
      {delete_, "/cluster/nodes/{id}", 1, always({nullptr, "2"})},
      {post, "/cluster/transfer-leader", 1, always({json::object()})},
      {post, "/cluster/backup", 1, always({})},
      {post, "/cluster/snapshot", 1, always({})},
  };
}

}  // namespace native
}  // namespace

std::vector<Generator> native_generators() {
  std::vector<Generator> generators = native::table();
  for (Generator& generator : generators) generator.pattern.insert(0, "/api/v1");
  return generators;
}

}  // namespace hosts
