// Provides a sample request for each write route, and an address plan in which all samples succeed.
#pragma once

#include <doctest/doctest.h>
#include <fmt/format.h>

#include <map>
#include <string>

#include "api/core/route_table.hpp"
#include "harness.hpp"

namespace api_test {

struct SampleWrite {
  std::string target;
  std::string body = {};
  // True if a dry run returns exactly the same body as the real write.
  bool has_same_preview = true;
};

// Returns the sample request of each write route. Each request succeeds after
// fill_for_sample_writes(), which creates a tag with the id label-1. The routes for sessions and
// personal tokens also need a RouteUser (sessions.hpp).
inline const std::map<std::string, SampleWrite>& sample_writes() {
  static const std::map<std::string, SampleWrite> samples = {
      {"POST /vrfs", {"vrfs", R"({"name":"red"})"}},
      {"PATCH /vrfs/{id}", {"vrfs/blue", R"({"name":"green"})"}},
      {"DELETE /vrfs/{id}", {"vrfs/blue"}},
      {"POST /networks", {"networks", R"({"cidr":"10.0.0.0/16","vlan":7})"}},
      {"PATCH /networks/{id}", {"networks/10.0.1.0/24", R"({"vrf":"blue","vlan":8})"}},
      {"DELETE /networks/{id}", {"networks/10.0.2.0/24"}},
      {"POST /networks/{id}/subnets", {"networks/net-2/subnets", R"({"prefix_length":26})"}},
      {"POST /networks/subnets",
       {"networks/subnets", R"({"prefix_length":26,"where":{"tag":"spare"}})"}},
      {"POST /networks/{id}/reservations",
       {"networks/net-1/reservations", R"({"start":"10.0.1.50"})"}},
      {"PATCH /networks/{id}/reservations/{reservation_id}",
       {"networks/net-1/reservations/res-1", R"({"end":"10.0.1.99"})"}},
      {"DELETE /networks/{id}/reservations/{reservation_id}",
       {"networks/net-1/reservations/res-1"}},
      {"POST /networks/{id}/split", {"networks/net-2/split", R"({"prefix_length":25})"}},
      {"POST /networks/{id}/release", {"networks/net-1/release"}},
      {"POST /networks/merge", {"networks/merge", R"({"ids":["net-2","net-3"]})"}},
      {"POST /vlans", {"vlans", R"({"vid":30})"}},
      {"PATCH /vlans/{id}", {"vlans/vlan-1", R"({"vid":31})"}},
      {"DELETE /vlans/{id}", {"vlans/vlan-1"}},
      {"POST /labels", {"labels", R"({"kind":"site","name":"Paris"})"}},
      {"PATCH /labels/{id}", {"labels/label-2", R"({"name":"Leeds"})"}},
      {"DELETE /labels/{id}", {"labels/label-2"}},
      {"POST /labels/{id}/merge", {"labels/label-3/merge", R"({"into":"label-2"})", false}},
      {"POST /custom-fields", {"custom-fields", R"({"key":"rack","kinds":["network"]})"}},
      {"PATCH /custom-fields/{id}", {"custom-fields/field-1", R"({"type":"date"})"}},
      {"DELETE /custom-fields/{id}", {"custom-fields/field-1"}},
      {"POST /allocations", {"allocations", R"({"network_id":"10.0.1.0/24"})"}},
      {"PATCH /allocations/{id}", {"allocations/alloc-1", R"({"mac":"00:1c:c4:78:ec:46"})"}},
      {"POST /allocations/{id}/renew", {"allocations/alloc-1/renew", R"({"ttl":900})"}},
      {"POST /allocations/{id}/release", {"allocations/alloc-1/release"}},
      {"POST /transactions",
       {"transactions", R"({"operations":[{"op":"network.delete","id":"net-2"}]})"}},
      {"POST /bulk", {"bulk", R"({"op":"network.delete","where":{"tag":"spare"}})", false}},
      {"POST /observations", {"observations", R"({"hosts":[{"ip":"10.0.1.7"}]})"}},
      {"DELETE /observations", {"observations?within=10.0.1.0/24"}},
      {"POST /import", {"import?format=csv", "cidr\n10.0.9.0/24\n", false}},
      {"POST /revisions/{id}/undo", {"revisions/4/undo", "", false}},
      {"DELETE /tokens/{id}", {"tokens/ci"}},
      {"POST /grants", {"grants", R"({"group":"lab","role":"editor"})"}},
      {"DELETE /grants/{id}", {"grants/grant-1"}},
      {"DELETE /whoami/tokens/{id}", {"whoami/tokens/desk"}},
      {"DELETE /people/tokens", {"people/tokens?user=alice"}},
  };
  return samples;
}

inline void fill_for_sample_writes(World& world) {
  for (const http::Request& creation : {
           post("networks", R"({"cidr":"10.0.1.0/24"})"),
           post("networks", R"({"cidr":"10.0.2.0/24","tags":["spare"]})"),
           post("networks", R"({"cidr":"10.0.3.0/24"})"),
           post("vrfs", R"({"name":"blue"})"),
           post("allocations", R"({"network_id":"net-1","ttl":60})"),
           post("networks/net-1/reservations", R"({"start":"10.0.1.90"})"),
           post("labels", R"({"kind":"site","name":"London"})"),
           post("vlans", R"({"vid":120})"),
           post("tokens", R"({"name":"ci","role":"viewer"})"),
           post("observations", R"({"hosts":[{"ip":"10.0.1.5"}]})"),
           post("grants", R"({"group":"*","role":"viewer"})"),
           post("labels", R"({"kind":"site","name":"Londres"})"),
           post("custom-fields", R"({"key":"note","kinds":["network","allocation"]})"),
       })
    REQUIRE(world.perform(creation).status < 300);
}

inline std::string name_of_write(const api::Route& route) {
  return fmt::format("{} {}", http::to_string(route.method), route.pattern);
}

// Returns the responses of many list routes as one string, so that tests can detect any change. The
// state machine's digest is not enough, because it would miss changes that a dry run left behind.
inline std::string everything_in(World& world) {
  std::string text;
  for (const char* list : {"vrfs", "networks", "stats", "allocations", "vlans", "labels", "tokens",
                           "grants", "networks/net-1/reservations", "networks/net-1/observations",
                           "people/tokens?user=alice", "custom-fields"})
    text += world.perform(get(list)).body;
  return text;
}

}  // namespace api_test
