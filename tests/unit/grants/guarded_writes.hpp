// Lists requests for every write of both APIs, with the access that each one needs. They succeed
// after fill_for_sample_writes() and the creation of a tenant, a role, a VLAN group and a tag.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <map>
#include <string>
#include <utility>

namespace api_test {

// The access that a caller has or that a write needs. Each level up to whole_editor includes the
// levels before it. The level backup includes only viewer, and admin includes all levels.
enum class Level : std::uint8_t { viewer, allocator, editor, whole_editor, backup, admin };

struct GuardedWrite {
  Level needed;
  std::string target = {};  // If this is empty, the request comes from sample_writes().
  std::string body = {};
};
using GuardedWrites = std::multimap<std::string, GuardedWrite>;

inline GuardedWrites guarded_native_writes() {
  using enum Level;
  return {
      {"POST /vrfs", {whole_editor}},
      {"PATCH /vrfs/{id}", {whole_editor}},
      {"DELETE /vrfs/{id}", {whole_editor}},
      {"POST /networks", {editor}},
      {"PATCH /networks/{id}", {whole_editor}},  // The sample moves it to another VRF.
      {"PATCH /networks/{id}", {editor, "networks/net-1", R"({"description":"new"})"}},
      {"DELETE /networks/{id}", {editor}},
      {"POST /networks/{id}/subnets", {editor}},
      {"POST /networks/subnets", {editor}},
      {"POST /networks/{id}/reservations", {editor}},
      {"PATCH /networks/{id}/reservations/{reservation_id}", {editor}},
      {"DELETE /networks/{id}/reservations/{reservation_id}", {editor}},
      {"POST /networks/{id}/split", {editor}},
      {"POST /networks/{id}/release", {allocator}},
      {"POST /networks/merge", {editor}},
      {"POST /vlans", {whole_editor}},
      {"PATCH /vlans/{id}", {whole_editor}},
      {"DELETE /vlans/{id}", {whole_editor}},
      {"POST /labels", {whole_editor}},
      {"PATCH /labels/{id}", {whole_editor}},
      {"DELETE /labels/{id}", {whole_editor}},
      {"POST /labels/{id}/merge", {whole_editor}},
      {"POST /custom-fields", {whole_editor}},
      {"PATCH /custom-fields/{id}", {whole_editor}},
      {"DELETE /custom-fields/{id}", {whole_editor}},
      {"POST /export/xlsx", {viewer, "export/xlsx", "cidr\n10.0.9.0/24\n"}},
      {"POST /allocations", {allocator}},
      {"PATCH /allocations/{id}", {allocator}},
      {"POST /allocations/{id}/renew", {allocator}},
      {"POST /allocations/{id}/release", {allocator}},
      {"POST /transactions", {editor}},
      {"POST /transactions",
       {allocator, "transactions",
        R"({"operations":[{"op":"allocation.release","id":"alloc-1"}]})"}},
      {"POST /transactions",
       {whole_editor, "transactions", R"({"operations":[{"op":"vrf.create","name":"red"}]})"}},
      {"POST /bulk", {editor}},
      {"POST /bulk", {allocator, "bulk", R"({"op":"allocation.release","ids":["alloc-1"]})"}},
      {"POST /observations", {editor}},
      {"DELETE /observations", {editor}},
      {"POST /import", {editor}},
      {"POST /import", {allocator, "import?format=csv", "ip\n10.0.1.20\n"}},
      {"POST /revisions/{id}/undo", {whole_editor}},  // The sample undoes the creation of a VRF.
      {"POST /revisions/{id}/undo", {allocator, "revisions/5/undo"}},
      {"POST /revisions/{id}/undo", {editor, "revisions/6/undo"}},
      {"POST /revisions/{id}/undo", {editor, "revisions/3/undo"}},
      {"POST /tokens", {admin, "tokens", R"({"name":"new","role":"viewer"})"}},
      {"DELETE /tokens/{id}", {admin}},
      {"POST /grants", {admin}},
      {"DELETE /grants/{id}", {admin}},
      {"DELETE /people/tokens", {admin}},
      {"PUT /services/{id}",
       {viewer, "services/dns", R"({"kind":"dns","state":"pending","interval_seconds":10})"}},
      {"DELETE /services/{id}", {admin, "services/SERVICE"}},
      {"POST /cluster/nodes", {admin, "cluster/nodes", R"({"node_id":4,"addr":"127.0.0.1:4"})"}},
      {"PATCH /cluster/nodes/{id}", {admin, "cluster/nodes/4", R"({"addr":"127.0.0.1:4"})"}},
      {"DELETE /cluster/nodes/{id}", {admin, "cluster/nodes/4"}},
      {"POST /cluster/transfer-leader", {admin, "cluster/transfer-leader", R"({"node_id":2})"}},
      {"POST /cluster/snapshot", {admin, "cluster/snapshot"}},
      {"POST /cluster/backup", {backup, "cluster/backup"}},
  };
}

// Adds the write requests of one NetBox model. `created` and `changed` are the JSON members for
// creating and for updating an object.
inline void add_guarded_model(GuardedWrites& writes, const std::string& path, Level needed, int id,
                              const std::string& created, const std::string& changed) {
  const std::string list = "/api" + path + "/";
  const std::string object = fmt::format("{}{}/", list, id);
  const auto add = [&](const std::string& name, const std::string& target, std::string body) {
    writes.emplace(name, GuardedWrite{needed, target, std::move(body)});
  };
  add("POST " + path, list, "{" + created + "}");
  add("DELETE " + path, list, fmt::format(R"([{{"id":{}}}])", id));
  add("DELETE " + path + "/{id}", object, "");
  for (const std::string method : {"PUT ", "PATCH "}) {
    add(method + path + "/{id}", object, "{" + changed + "}");
    if (method == "PATCH " || (needed == Level::whole_editor && path != "/ipam/vrfs"))
      add(method + path, list, fmt::format(R"([{{"id":{},{}}}])", id, changed));
  }
}

inline GuardedWrites guarded_netbox_writes() {
  using enum Level;
  GuardedWrites writes = {
      {"POST /ipam/prefixes/{id}/available-ips",
       {allocator, "/api/ipam/prefixes/1/available-ips/", "{}"}},
      {"POST /ipam/prefixes/{id}/available-prefixes",
       {editor, "/api/ipam/prefixes/2/available-prefixes/", R"({"prefix_length":26})"}},
      {"POST /ipam/ip-ranges/{id}/available-ips",
       {editor, "/api/ipam/ip-ranges/1/available-ips/", "{}"}},
      {"POST /ipam/vlan-groups/{id}/available-vlans",
       {whole_editor, "/api/ipam/vlan-groups/6/available-vlans/", R"({"name":"new"})"}},
  };
  add_guarded_model(writes, "/ipam/prefixes", editor, 2, R"("prefix":"10.0.9.0/24")",
                    R"("prefix":"10.0.2.0/24","description":"new")");
  add_guarded_model(writes, "/ipam/ip-addresses", allocator, 1, R"("address":"10.0.1.20/24")",
                    R"("address":"10.0.1.1/24","description":"new")");
  add_guarded_model(writes, "/ipam/ip-ranges", editor, 1,
                    R"("start_address":"10.0.1.40/24","end_address":"10.0.1.49/24")",
                    R"("start_address":"10.0.1.90/24","end_address":"10.0.1.99/24")");
  const std::string name = R"("name":"new")";
  add_guarded_model(writes, "/ipam/vrfs", whole_editor, 2, name, name);
  add_guarded_model(writes, "/ipam/vlans", whole_editor, 1, name + R"(,"vid":7)",
                    name + R"(,"vid":7)");
  int label = 2;
  for (const char* path :
       {"/dcim/sites", "/tenancy/tenants", "/ipam/roles", "/ipam/vlan-groups", "/extras/tags"})
    add_guarded_model(writes, path, whole_editor, ++label, name + R"(,"slug":"new")",
                      name + R"(,"slug":"new")");
  return writes;
}

}  // namespace api_test
