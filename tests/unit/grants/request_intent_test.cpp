// Tests that moves, adoptions and reuse mean what their requests say.
#include <doctest/doctest.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "guarded_world.hpp"

using namespace api_test;

namespace {

// What a record has, or what the new record of a host repeats.
struct HostNames {
  bool has_hostname = false;
  bool has_mac = false;
};
constexpr HostNames all_host_names[] = {{false, false}, {true, false}, {false, true}, {true, true}};

std::string host_members(int host, HostNames names) {
  return fmt::format(R"("owner":"team-{}")", host) +
         (names.has_hostname ? fmt::format(R"(,"hostname":"host-{}")", host) : "") +
         (names.has_mac ? fmt::format(R"(,"mac":"02:00:00:00:00:0{}")", host) : "");
}

// Returns each order of A and B, which allocate for two hosts, and a and b, which release them.
std::vector<std::string> orders_of_two_moves() {
  std::vector<std::string> orders{"ABab"};
  for (std::string order = orders[0]; std::ranges::next_permutation(order).found;)
    orders.push_back(order);
  return orders;
}

// Two observed hosts fill net-1.
struct MovingWorld : GuardedWorld {
  explicit MovingWorld(HostNames names, ipam::CommandVersion at = ipam::command_version_latest) {
    version = rules = at;
    for (const char* cidr : {"10.0.1.0/30", "10.0.2.0/24"}) add_network(*this, cidr);
    for (const int host : {1, 2}) succeed(*this, allocation_in("net-1", host_members(host, names)));
    const http::Request scan = post(
        "observations", R"({"hosts":[{"ip":"10.0.1.1"},{"ip":"10.0.1.2"},{"ip":"10.0.2.77"}]})");
    REQUIRE(perform(api::route(scan, api::Caller(), now)).status == 200);
  }

  // X allocates in net-1 for another host, R releases all of net-1, and D deletes it.
  http::Response transact(std::string_view order, HostNames names, std::string_view to = "net-2") {
    std::vector<std::string> operations;
    for (const char step : order) {
      if (step == 'a' || step == 'b')
        operations.push_back(
            fmt::format(R"({{"op":"allocation.release","id":"alloc-{}"}})", step - 'a' + 1));
      else if (step == 'R' || step == 'D')
        operations.push_back(fmt::format(R"({{"op":"network.{}","id":"net-1"}})",
                                         step == 'R' ? "release" : "delete"));
      else if (step == 'X')
        operations.emplace_back(R"({"op":"allocation.create","network_id":"net-1"})");
      else
        operations.push_back(fmt::format(R"({{"op":"allocation.create","network_id":"{}",{}}})", to,
                                         host_members(step - 'A' + 1, names)));
    }
    return perform(
        post("transactions", fmt::format(R"({{"operations":[{}]}})", fmt::join(operations, ","))));
  }

  void require_stage() {
    succeed(*this,
            post("custom-fields", R"({"key":"stage","kinds":["allocation"],"required":true})"));
  }
  bool protects_old_addresses() { return perform(allocation_in("net-1")).status == 409; }
};

bool has_warning_about(const http::Response& response, std::string_view text) {
  return std::ranges::any_of(response.headers, [text](const http::Header& header) {
    return header.name == "Warning" && header.value.contains(text);
  });
}

http::Response carve_servers(World& world, std::string_view metadata, std::string_view more) {
  return world.perform(post(
      "networks/net-1/subnets",
      fmt::format(R"({{"prefix_length":24,"description":"Servers","metadata":{{{}}}{}}})", metadata,
                  more)));
}

}  // namespace

TEST_CASE("two named hosts keep their old addresses protected in every order of their moves") {
  for (const std::string& order : orders_of_two_moves())
    for (const HostNames before : all_host_names)
      for (const HostNames after : all_host_names) {
        if (!before.has_hostname && !before.has_mac) continue;
        INFO(order, " ", host_members(1, before), " to ", host_members(1, after));
        MovingWorld world(before);
        REQUIRE(world.transact(order, after).status == 200);
        const http::Request undo = world.undo_of_last_write();
        const bool is_move =
            (before.has_hostname && after.has_hostname) || (before.has_mac && after.has_mac);
        CHECK(world.state.observation_count() == (is_move ? 3U : 1U));
        CHECK(world.protects_old_addresses() == is_move);
        if (is_move) succeed(world, undo);
      }
}

TEST_CASE("a required field blocks no order of two moves, but each release exempts only one copy") {
  for (const std::string& order : orders_of_two_moves())
    for (const HostNames names : all_host_names) {
      INFO(order, " ", host_members(1, names));
      MovingWorld world(names);
      world.require_stage();
      CHECK(world.transact(order + 'A', names).status == 400);
      CHECK(world.transact(order, names).status == 200);
    }
}

TEST_CASE("a guessed move refuses what version 6 refuses, unless its host is nameless") {
  for (const std::string& order : orders_of_two_moves())
    for (const HostNames names : all_host_names)
      for (const bool is_in_place : {false, true}) {
        INFO(order, " ", host_members(1, names), ", in place: ", is_in_place);
        const std::string steps = is_in_place ? order : order + "XX";
        const char* const to = is_in_place ? "net-1" : "net-2";
        const bool has_room = !is_in_place || (order.front() >= 'a' && order.back() < 'a');
        const int status = MovingWorld(names).transact(steps, names, to).status;
        if (names.has_hostname || names.has_mac)
          CHECK(status == MovingWorld(names, 6).transact(steps, names, to).status);
        else
          CHECK(status == (has_room ? 200 : 409));
      }
}

TEST_CASE("nameless hosts keep the observations that they keep in version 6") {
  for (const std::string& order : orders_of_two_moves()) {
    INFO(order);
    MovingWorld earlier({}, 6);
    MovingWorld world(HostNames{});
    for (MovingWorld* const one : {&earlier, &world}) CHECK(one->transact(order, {}).status == 200);
    CHECK(world.state.observation_count() == earlier.state.observation_count());
  }
}

TEST_CASE("a move can release and delete the old network") {
  for (const char* order : {"ABRD", "RDAB", "baDAB"}) {
    INFO(order);
    MovingWorld world(HostNames{true, false});
    CHECK(world.transact(order, {true, false}).status == 200);
    CHECK(world.state.observation_count() == 3);
  }
}

TEST_CASE("a host moves under the name that its transaction has given it") {
  MovingWorld world(HostNames{true, false});
  succeed(world, post("transactions", R"({"operations":[
      {"op":"allocation.update","id":"alloc-1","hostname":"new"},
      {"op":"allocation.create","network_id":"net-2","hostname":"new"},
      {"op":"allocation.release","id":"alloc-1"}]})"));
  CHECK(world.protects_old_addresses());
}

TEST_CASE("a stated move of nameless hosts takes no address that one of them leaves") {
  MovingWorld world(HostNames{});
  succeed(world, patch("networks/net-1", R"({"cidr":"10.0.1.0/29"})"));
  succeed(world, allocation_in("net-1", R"("count":3)"));
  const http::Request move =
      post("bulk", R"({"op":"allocation.move","ids":["alloc-1","alloc-2"],"network_id":"net-1"})");
  CHECK(reason(world, move) == "NETWORK_FULL");
}

TEST_CASE("only an adoption needs no required value, and a guessed one gets a warning") {
  for (const std::string_view hint : {"", R"(,"adopt":true)", R"(,"adopt":false)"})
    for (const bool is_observed : {false, true}) {
      INFO(hint, ", observed: ", is_observed);
      MovingWorld world(HostNames{});
      world.require_stage();
      const http::Response response = world.perform(
          allocation_in("net-2", fmt::format(R"("ip":"10.0.2.{}"{})", is_observed ? 77 : 7, hint)));
      CHECK(response.status == (is_observed && !hint.ends_with("false") ? 201 : 400));
      CHECK(has_warning_about(response, "stage") == (is_observed && hint.empty()));
    }
}

TEST_CASE("a subnet of another site or tenant is not reused, and other differences get a warning") {
  for (const std::string key : {"site", "tenant", "vlan", "role"})
    for (const int held : {0, 10, 20})
      for (const int wanted : {0, 10}) {
        INFO(key, ": ", held, ", wanted: ", wanted);
        const auto member = [&key](int value) {
          return value == 0 ? "" : fmt::format(R"("{}":"{}")", key, value);
        };
        World world;
        add_network(world, "10.8.0.0/16");
        REQUIRE(carve_servers(world, member(held), "").status == 201);
        const bool differs = wanted != 0 && wanted != held;
        const bool is_foreign = differs && held != 0 && (key == "site" || key == "tenant");
        http::Response response = carve_servers(world, member(wanted), R"(,"reuse":true)");
        CHECK(response.status == (is_foreign ? 201 : 200));
        CHECK(has_warning_about(response, "differ") == (differs && !is_foreign));
        if (!is_foreign) carve_servers(world, member(wanted), "");
        response = carve_servers(world, member(wanted), R"(,"reuse":true)");
        const bool is_ambiguous = wanted == held || (wanted == 0 && key == "role");
        REQUIRE(response.status == (is_ambiguous ? 409 : 200));
        CHECK_FALSE(has_warning_about(response, "differ"));
        if (!is_ambiguous) CHECK(parsed(response).at(0).at("id") == "net-3");
      }
}

TEST_CASE("the site of a requested VLAN decides which subnet is reused") {
  World world;
  add_network(world, "10.8.0.0/16");
  for (const char* site : {"London", "Leeds"})
    succeed(world, post("vlans", fmt::format(R"({{"vid":5,"metadata":{{"site":"{}"}}}})", site)));
  for (const int status : {201, 200})
    for (const int vlan : {1, 2}) {
      const http::Response response =
          carve_servers(world, "", fmt::format(R"(,"reuse":true,"vlan":"vlan-{}")", vlan));
      CHECK(response.status == status);
      CHECK_FALSE(has_warning_about(response, "differ"));
    }
}

TEST_CASE("the site of a filter is requested, and that of the parent is preferred") {
  World world;
  succeed(world, post("networks", R"({"cidr":"10.8.0.0/16","metadata":{"site":"London"}})"));
  carve_servers(world, R"("site":"Leeds")", "");
  CHECK(has_warning_about(carve_servers(world, "", R"(,"reuse":true)"), "site"));
  CHECK(world.perform(post("networks/subnets", R"({"where":{"site":"London"},"prefix_length":24,
                                               "description":"Servers","reuse":true})"))
            .status == 201);
  CHECK(parsed(carve_servers(world, "", R"(,"reuse":true)")).at(0).at("id") == "net-3");
}

TEST_CASE("a reused host gets a warning for a lease or a value that was not requested") {
  World world;
  add_network(world, "10.8.0.0/24");
  succeed(world,
          post("custom-fields", R"({"key":"stage","kinds":["allocation"],"default":"test"})"));
  const auto reuse = [&world](const std::string& more) {
    return world.perform(allocation_in("net-1", R"("hostname":"web","reuse":true)" + more));
  };
  REQUIRE(reuse(R"(,"ttl":60,"metadata":{"stage":"prod"})").status == 201);
  CHECK(header_of(reuse(R"(,"ttl":60)"), "Warning").empty());
  CHECK(text_at(reuse(""), "expires_at") == "null");
  CHECK(has_warning_about(reuse(R"(,"metadata":{"stage":"test"})"), "stage"));
  for (const char* owner : {"db", "ops"})
    succeed(world, allocation_in("net-1", fmt::format(R"("hostname":"web","owner":"{}")", owner)));
  CHECK(reuse("").status == 409);
  const http::Response owned = reuse(R"(,"owner":"ops","ttl":60)");
  CHECK(text_at(owned, "id") == "alloc-3");
  CHECK(has_warning_about(owned, "stays permanent"));
}
