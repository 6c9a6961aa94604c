// Tests that moves, releases and cleanups do not give away the address of a live host.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include "copies.hpp"
#include "guarded_world.hpp"

using namespace api_test;

namespace {

// Returns a JSON member that follows another one, or nothing for the device 0.
std::string mac_member(int device) {
  return device == 0 ? "" : fmt::format(R"(,"mac":"02:00:00:00:00:{:02}")", device);
}

struct LiveWorld : GuardedWorld {
  LiveWorld() {
    succeed(*this, post("networks", R"({"cidr":"10.0.1.0/24","gateway":"10.0.1.254"})"));
    succeed(*this, post("networks", R"({"cidr":"10.0.2.0/24","gateway":"10.0.2.9"})"));
  }

  void add_host(int host, std::string_view more = "") {
    succeed(*this, post("allocations",
                        fmt::format(R"({{"network_id":"net-1","ip":"10.0.1.{}"{}}})", host, more)));
  }
  void see(std::string_view ip, int device = 0) {
    const std::string body =
        fmt::format(R"({{"trust":true,"hosts":[{{"ip":"{}"{}}}]}})", ip, mac_member(device));
    REQUIRE(perform(api::route(post("observations", body), api::Caller(), now)).status == 200);
  }
  void pass_days(int days) { now += ipam::TimeMs{days} * 86'400'000; }
  http::Response move_first(std::string_view more = "", std::string_view to = "net-2") {
    return perform(post("bulk", fmt::format(
        R"({{"op":"allocation.move","ids":["alloc-1"],"network_id":"{}"{}}})", to, more)));
  }
  std::string next_free() {
    return text_at(perform(get("networks/net-1/stats")), "first_available");
  }
  std::size_t count_of(const std::string& wanted) {
    return parsed(perform(get("allocations?discovery=" + wanted))).as_array().size();
  }
};

}  // namespace

TEST_CASE("a kept offset takes the gateway only with force, or for the router") {
  for (const char* more : {R"(,"keep_offset":true,"force":true)", R"(,"ip":"10.0.2.8")"}) {
    LiveWorld world;
    world.add_host(8, R"(,"count":2)");
    for (const char* refused : {R"(,"keep_offset":true)", R"(,"keep_offset":true,"dry_run":true)"})
      CHECK(text_at(world.move_first(refused), "reason") == "ADDRESS_RESERVED");
    CHECK(world.move_first(more).status == 200);
  }
  LiveWorld world;
  succeed(world, post("networks", R"({"cidr":"10.0.3.0/24","gateway":"10.0.3.254"})"));
  world.add_host(254);
  CHECK(world.move_first(R"(,"keep_offset":true)", "net-3").status == 200);
}

TEST_CASE("a kept offset does not take the gateway of a surrounding network") {
  LiveWorld world;
  succeed(world, post("networks", R"({"cidr":"10.0.2.0/25"})"));
  world.add_host(9);
  CHECK(text_at(world.move_first(R"(,"keep_offset":true)", "net-3"), "reason") ==
        "ADDRESS_RESERVED");
}

TEST_CASE("a kept offset takes a recently observed address only from the host itself") {
  for (const int recorded : {0, 1})
    for (const int seen : {0, 1, 2})
      for (const int days : {30, 31}) {
        INFO("recorded ", recorded, ", seen ", seen, ", days ", days);
        LiveWorld world;
        world.see("10.0.2.5", seen);
        world.pass_days(days);
        world.add_host(5, mac_member(recorded));
        const bool is_allowed = days == 31 || (recorded == 1 && seen == 1);
        CHECK(world.move_first(R"(,"keep_offset":true)").status == (is_allowed ? 200 : 409));
      }
}

TEST_CASE("a move keeps every observation, and a release keeps those of another device") {
  for (const bool is_move : {false, true})
    for (const int recorded : {0, 1, 2})
      for (const bool is_conflict : {false, true}) {
        INFO("move ", is_move, ", recorded ", recorded, ", conflict ", is_conflict);
        LiveWorld world;
        world.add_host(1, mac_member(recorded));
        world.see("10.0.1.1", 1);
        if (is_conflict) world.see("10.0.1.1", 2);
        if (is_move) REQUIRE(world.move_first().status == 200);
        else succeed(world, post("allocations/alloc-1/release", "{}"));
        const http::Request undo = world.undo_of_last_write();
        const bool is_kept = is_move || is_conflict || recorded == 2;
        CHECK(world.next_free() == std::string(is_kept ? "10.0.1.2" : "10.0.1.1"));
        succeed(world, undo);
      }
}

TEST_CASE("the release of a block keeps only the address of another device") {
  for (const int version : {4, 5}) {
    LiveWorld world;
    world.version = world.rules = static_cast<ipam::CommandVersion>(version);
    world.add_host(1, R"(,"count":4)");
    for (const char* ip : {"10.0.1.1", "10.0.1.2", "10.0.1.4"}) world.see(ip);
    for (const int device : {1, 2}) world.see("10.0.1.3", device);
    succeed(world, post("allocations/alloc-1/release", "{}"));
    CHECK(world.state.observation_count() == (version == 4 ? 0U : 1U));
  }
}

TEST_CASE("a host is silent only after a later scan in which none of its addresses answered") {
  LiveWorld world;
  world.see("10.0.1.100");
  world.add_host(1, R"(,"count":4)");
  world.pass_days(1);
  CHECK(world.count_of("unseen") == 1);
  CHECK(world.count_of("silent") == 0);
  world.see("10.0.1.5");
  CHECK(world.count_of("silent") == 1);
  for (const char* ip : {"10.0.1.2", "10.0.1.1", "10.0.1.4"}) {
    world.see(ip);
    CHECK(world.count_of("ok") == 1);
    CHECK(world.count_of("silent") == 0);
    world.pass_days(31);
    world.see("10.0.1.5");
    CHECK(world.count_of("stale") == 1);
    CHECK(world.count_of("silent") == 1);
  }
  // Neither the moved host nor the next holder of its address inherits the silence.
  REQUIRE(world.move_first("", "net-1").status == 200);
  world.add_host(1);
  CHECK(world.count_of("stale") == 0);
  CHECK(world.count_of("silent") == 0);
}

TEST_CASE("a partial scan protects the hosts that it saw, and changes the status of no other") {
  LiveWorld world;
  const auto see_partly = [&world](int host, std::string_view value = "true") {
    const std::string body =
        fmt::format(R"({{"hosts":[{{"ip":"10.0.1.{}","partial":{}}}]}})", host, value);
    return world.perform(api::route(post("observations", body), api::Caller(), world.now)).status;
  };
  const auto summary = [&world](const char* key) {
    return parsed(world.perform(get("observations/summary"))).at(key).as_int64();
  };
  for (const int host : {5, 6}) world.add_host(host);
  world.pass_days(1);
  CHECK(see_partly(1, "1") == 400);
  for (const int host : {1, 9}) CHECK(see_partly(host) == 200);
  CHECK(world.next_free() == "10.0.1.2");
  CHECK(parsed(world.perform(get("observations?status=unknown"))).as_array().size() == 2);
  CHECK(world.count_of("silent") == 0);

  // A complete scan counts even if it finds nothing new on that day.
  world.see("10.0.1.1");
  CHECK(world.count_of("silent") == 2);
  world.see("10.0.1.5");
  world.pass_days(40);
  CHECK(see_partly(1) == 200);
  CHECK(world.count_of("ok") == 1);
  CHECK(world.count_of("silent") == 1);
  CHECK(summary("stale") == 0);
  CHECK(summary("unknown") == 1);  // The other observation has aged.
  world.see("10.0.1.1");
  CHECK(world.count_of("silent") == 2);
  CHECK(summary("stale") == 1);
  CHECK(see_partly(5) == 200);
  CHECK(world.count_of("silent") == 1);
}

TEST_CASE("neither a merge nor an undone release makes a host silent") {
  LiveWorld world;
  succeed(world, post("networks", R"({"cidr":"10.0.0.0/24"})"));
  world.add_host(1);
  world.pass_days(1);
  SUBCASE("merge") {
    world.see("10.0.0.5");
    succeed(world, post("networks/merge", R"({"ids":["net-1","net-3"]})"));
  }
  SUBCASE("undo") {
    for (const char* ip : {"10.0.1.1", "10.0.1.5"}) world.see(ip);
    succeed(world, post("allocations/alloc-1/release", "{}"));
    succeed(world, world.undo_of_last_write());
  }
  CHECK(world.count_of("silent") == 0);
  world.pass_days(1);
  world.see("10.0.1.5");
  CHECK(world.count_of("silent") == 1);
}

TEST_CASE("a bulk release names the silent hosts that a scan may not have reached") {
  LiveWorld world;
  for (const int host : {5, 200, 210}) world.add_host(host);
  world.pass_days(1);
  for (const char* ip : {"10.0.1.1", "10.0.1.9"}) world.see(ip);
  const http::Request release =
      post("bulk", R"({"op":"allocation.release","where":{"discovery":"silent"},"dry_run":true})");
  CHECK(header_of(world.perform(release), "Warning").find("reached 10.0.1.200-10.0.1.210,") !=
        std::string::npos);
  world.see("10.0.1.254");
  CHECK(header_of(world.perform(release), "Warning").empty());
}

TEST_CASE("a dismissed conflict or mismatch does not make the host silent") {
  for (const bool is_conflict : {false, true}) {
    LiveWorld world;
    world.add_host(1, mac_member(1));
    world.pass_days(1);
    world.see("10.0.1.100");
    world.see("10.0.1.1", 2);
    if (is_conflict) world.see("10.0.1.1", 1);
    succeed(world, del("observations?within=10.0.1.1"));
    CHECK(world.count_of("ok") == 1);
    succeed(world, del("observations?within=10.0.1.1"));
    CHECK(world.count_of("unseen") == 1);
  }
}

TEST_CASE("a move warns about a contested DHCP reservation, but not about aliases") {
  LiveWorld world;
  for (const int host : {1, 2}) world.add_host(host, mac_member(1));
  const auto only_vacates = [](const http::Response& response) {
    return std::ranges::count(response.headers, "Warning", &http::Header::name) == 1 &&
           copies::warnings_of(response).contains("forget --vacated");
  };
  CHECK(only_vacates(world.move_first(R"(,"dry_run":true)")));
  for (const char* more : {R"(,"dry_run":true)", ""})
    CHECK(copies::warnings_of(world.move_first(more, "net-1")).find("may pass to 10.0.1.2,") !=
          std::string::npos);
  LiveWorld named;
  named.add_host(1, R"(,"metadata":{"dns.aliases":"www"})");
  CHECK(only_vacates(named.move_first()));
}

TEST_CASE("a host keeps its NetBox mask only within its network") {
  for (const std::string_view to : {"net-1", "net-2"}) {
    LiveWorld world;
    world.add_host(1, R"(,"metadata":{"prefix_length":"16"})");
    REQUIRE(world.move_first("", to).status == 200);
    const std::string moved = succeed(world, get("allocations/alloc-2"));
    CHECK(moved.contains("prefix_length") == (to == "net-1"));
  }
}

TEST_CASE("the NetBox API creates no address in a populated range") {
  for (const bool is_populated : {false, true}) {
    LiveWorld world;
    succeed(world, post("networks/net-1/reservations", fmt::format(
        R"({{"start":"10.0.1.5","metadata":{{"mark_populated":"{}"}}}})", is_populated)));
    const http::Request request = post("/api/ipam/ip-addresses/", R"({"address":"10.0.1.5/24"})");
    CHECK(send(world, request).status == (is_populated ? 400 : 201));
  }
}

TEST_CASE("an allocator neither reuses a foreign host nor ends a quarantine by an import") {
  LiveWorld world;
  world.add_host(1, R"(,"hostname":"web")");
  const auto reuse =
      post("allocations", R"({"where":{"within":"10.0.0.0/16"},"hostname":"web","reuse":true})");
  const Credentials neighbor = world.grant("two", "allocator", R"("within":"10.0.2.0/24")");
  CHECK(world.as(neighbor, reuse).status == 403);
  const Credentials allocator = world.grant("all", "allocator");
  CHECK(world.as(allocator, reuse).status == 200);

  succeed(world, patch("networks/net-1", R"({"quarantine_seconds":60})"));
  succeed(world, post("allocations/alloc-1/release"));
  const auto row = post("import", R"({"ip":"10.0.1.1","hostname":"web"})");
  CHECK(world.as(allocator, row).status == 403);
  succeed(world, row);
}
