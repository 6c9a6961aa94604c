// Tests lists, searches, totals and moves that span several networks, including for callers with
// limited access.
#include <doctest/doctest.h>
#include <fmt/ranges.h>

#include "guarded_world.hpp"

using namespace api_test;

namespace {

// A World with hosts in several networks. The hosts are deliberately not created in address order.
struct CampusWorld : GuardedWorld {
  CampusWorld() {
    succeed(*this, post("vrfs", R"({"name":"blue"})"));
    for (const char* network : {
             R"({"cidr":"10.2.0.0/16","metadata":{"site":"York"}})",
             R"({"cidr":"10.2.1.0/24","metadata":{"site":"York","vlan":"12","tenant":"Acme"}})",
             R"({"cidr":"10.2.2.0/24","gateway":"10.2.2.1","metadata":{"site":"York","vlan":"7"}})",
             R"({"cidr":"10.2.3.0/30"})",
             R"({"cidr":"2001:db8::/64","metadata":{"site":"York"}})",
             R"({"cidr":"10.2.1.0/24","vrf":"blue","metadata":{"site":"Hull"}})",
         })
      succeed(*this, post("networks", network));
    add_host("net-6", "10.2.1.9", R"("hostname":"b","description":"NAT to 10.2.1.77")");
    add_host("net-5", "2001:db8::5", R"("hostname":"six","tags":["x"])");
    add_host("net-1", "10.2.9.1", R"("hostname":"late","metadata":{"nat":"10.2.1.77"})");
    add_host("net-2", "10.2.1.77", R"("hostname":"pay","tags":["x"],"owner":"o","ttl":600,
      "mac":"02:00:00:00:00:01")");
    add_host("net-2", "10.2.1.7", R"("name":"Old printer","comments":"see 2001:DB8:0::5.")");
    add_host("net-3", "10.2.2.7", R"("description":"110.2.1.77 and 10.2.1.770")");
    add_host("net-4", "10.2.3.1", R"("hostname":"link")");
    add_host("net-1", "10.2.0.1", R"("hostname":"early")");
    succeed(*this, post("observations", R"({"hosts":[{"ip":"10.2.1.77"},{"ip":"10.2.1.200"}]})"));
  }

  void add_host(const char* network, const char* ip, const char* fields) {
    succeed(*this, post("allocations",
                        fmt::format(R"({{"network_id":"{}","ip":"{}",{}}})", network, ip, fields)));
  }

  // Reads all pages of a list, and returns one field of each item.
  std::string listed(std::string target, const Credentials& who = bearer_of("local"),
                     const char* field = "ip") {
    std::vector<std::string> values;
    while (!target.empty()) {
      const http::Response page = as(who, get(target));
      REQUIRE_MESSAGE(page.status == 200, page.body);
      const boost::json::value items = parsed(page);
      for (const auto& item : items.as_array()) values.emplace_back(item.at(field).as_string());
      const std::string link = header_of(page, "Link");
      target = link.empty() ? "" : link.substr(1, link.find('>') - 1);
    }
    return fmt::to_string(fmt::join(values, " "));
  }

  // Reads all pages of a search, and returns the ids. An id is followed by an asterisk if its
  // result has the field `mention`.
  std::string found(const std::string& query, const Credentials& who = bearer_of("local")) {
    std::vector<std::string> ids;
    for (std::string cursor;;) {
      const boost::json::value page = parsed(as(who, get("search?" + query + cursor)));
      for (const auto& result : page.at("results").as_array())
        ids.push_back(std::string(result.at(result.at("type").as_string()).at("id").as_string()) +
                      (result.as_object().contains("mention") ? "*" : ""));
      if (page.at("next_cursor").is_null()) return fmt::to_string(fmt::join(ids, " "));
      cursor = "&cursor=" + std::string(page.at("next_cursor").as_string());
    }
  }

  Credentials blue() { return token("blue", "editor", R"("vrfs":["blue"])"); }
};

http::Request move_of(std::string_view fields) {
  return post("bulk", fmt::format(R"({{"op":"allocation.move",{}}})", fields));
}

}  // namespace

TEST_CASE("the addresses of nested networks are listed by VRF and address, with any page size") {
  CampusWorld world;
  for (const std::string limit : {"", "&limit=1", "&limit=3&count=true"}) {
    CAPTURE(limit);
    const auto listed = [&](const std::string& query) {
      return world.listed("addresses?" + query + limit);
    };
    CHECK(listed("") ==
          "10.2.0.1 10.2.1.7 10.2.1.77 10.2.2.7 10.2.3.1 10.2.9.1 2001:db8::5 10.2.1.9");
    CHECK(listed("within=10.2.0.0/23&vrf=default") == "10.2.0.1 10.2.1.7 10.2.1.77");
    CHECK(listed("from=10.2.1.8&to=10.2.2.7") == "10.2.1.77 10.2.2.7 10.2.1.9");
    CHECK(listed("tag=x") == "10.2.1.77 2001:db8::5");
    CHECK(listed("vlan=12") == "10.2.1.7 10.2.1.77");
    CHECK(listed("discovery=unseen") == "10.2.1.7");
    CHECK(listed("vrf=unknown").empty());
  }
  CHECK(header_of(world.perform(get("addresses?limit=1&count=true")), "X-Total-Count") == "8");
  CHECK(world.perform(get("addresses?cursor=1.x")).status == 400);
  const Credentials blue = world.blue();
  CHECK(world.listed("addresses", blue) == "10.2.1.9");
  CHECK(world.listed("addresses?tag=x", blue).empty());
}

TEST_CASE("a long list of addresses takes short steps, and an index skips what cannot match") {
  World world;
  succeed(world, post("networks", R"({"cidr":"255.255.0.0/16","pool":true})"));
  for (int i = 0; i < 3; ++i)
    succeed(world, post("allocations", R"({"network_id":"net-1","count":900,"contiguous":false})"));
  succeed(world,
          post("allocations", R"({"network_id":"net-1","ip":"255.255.255.255","tags":["x"]})"));
  int steps = 0;
  world.between_steps = [&steps] { ++steps; };
  CHECK(parsed(world.perform(get("addresses"))).as_array().size() == 2701);
  CHECK(std::exchange(steps, 0) > 2);
  CHECK(parsed(world.perform(get("addresses?tag=x"))).as_array().size() == 1);
  CHECK(steps == 0);
}

TEST_CASE("the findings of all scanned networks are listed, and unscanned hosts are not silent") {
  CampusWorld world;
  CHECK(world.listed("observations?limit=1") == "10.2.1.7 10.2.1.77 10.2.1.200");
  CHECK(world.listed("observations?status=unknown&within=10.2.0.0/16") == "10.2.1.200");
  CHECK(world.listed("observations?status=unseen", bearer_of("local"), "planned_hostname") ==
        "Old printer");
  CHECK(world.listed("observations", world.blue()).empty());

  world.add_host("net-2", "10.2.1.200", R"("hostname":"adopted")");
  world.now += ipam::TimeMs{40} * 86'400'000;
  world.expire_leases();  // This advances the replicated clock.
  succeed(world, post("observations", R"({"hosts":[{"ip":"10.2.1.7"},{"ip":"10.2.9.9"}]})"));
  CHECK(world.listed("addresses?discovery=stale").ends_with("10.2.1.200"));
  CHECK(world.listed("addresses?discovery=unseen") == "10.2.0.1 10.2.9.1");
  const http::Response released = world.perform(
      post("bulk", R"({"op":"allocation.release","where":{"discovery":"unseen"},"dry_run":true})"));
  CHECK(text_at(released, "ids") == R"(["alloc-3","alloc-8"])");
  const std::string objects = text_at(released, "objects");
  CHECK(objects.starts_with(R"([{"id":"alloc-3","title":"10.2.9.1","name":"late",)"));
  CHECK(objects.find(R"({"id":"alloc-8","title":"10.2.0.1","name":"early",)") != std::string::npos);
}

TEST_CASE("a search reads the words of a filter, and a broad one lists mentions last") {
  CampusWorld world;
  CHECK(world.found("q=VLAN+12") == "net-2 alloc-4 alloc-5");
  CHECK(world.found("q=vlan+012+printer") == "alloc-5");
  CHECK(world.found("q=VLAN+12&broad=true") == "vlan-1 net-2 alloc-4 alloc-5");
  CHECK(world.found("q=discovery%3Dunseen") == "alloc-5");
  CHECK(world.found("q=site%3Dhull").empty());
  CHECK(world.found("q=Site%3Dhull&broad=true") == "net-6 alloc-1");
  CHECK(world.found("q=tag+x+tenant!%3Dacme&broad=true") == "alloc-2");

  const std::string holders = "net-2 net-1 alloc-4 net-6";
  CHECK(world.found("q=10.2.1.77") == holders);
  for (const std::string limit : {"", "&limit=1"})
    CHECK(world.found("q=10.2.1.77&broad=true" + limit) == holders + " alloc-1* alloc-3*");
  CHECK(world.found("q=2001:db8::5&broad=true") == "net-5 alloc-2 alloc-5*");
  CHECK(world.found("q=10.2.1.77&broad=true", world.blue()) == "net-6 alloc-1*");
}

TEST_CASE("a broad search shows a VRF-limited token only the sites of its own networks") {
  CampusWorld world;
  succeed(world, post("labels", R"({"kind":"site","name":"Unused"})"));
  const boost::json::value labels = parsed(world.perform(get("labels?kind=site")));
  for (const auto& label : labels.as_array()) {
    const std::string id(label.at("id").as_string());
    succeed(world, patch("labels/" + id, R"({"description":"depot"})"));
  }
  const auto sites = [&world](const Credentials& who) {
    const boost::json::value page = parsed(world.as(who, get("search?q=depot&broad=true")));
    std::vector<std::string> names;
    for (const auto& site : page.at("sites").as_array())
      names.emplace_back(site.at("name").as_string());
    return fmt::to_string(fmt::join(names, " "));
  };
  CHECK(sites(bearer_of("local")) == "York Hull Unused");
  CHECK(sites(world.blue()) == "Hull");
}

TEST_CASE("a list in address order finds the holder of an address after a concurrent write") {
  CampusWorld world;
  const std::string list = "allocations?network_id=net-2&ip=10.2.1.77";
  const std::string cursor = fmt::format("&cursor={}.", world.revision().value());
  bool has_written = false;
  world.between_steps = [&] {
    if (!std::exchange(has_written, true)) succeed(world, post("vrfs", R"({"name":"red"})"));
  };
  CHECK(world.listed(list + "&from=10.2.1.8&count=true") == "10.2.1.77");
  REQUIRE(has_written);
  CHECK(world.listed(list + cursor + "10.2.1.7") == "10.2.1.77");
  CHECK(world.listed(list + cursor + "10.2.1.77").empty());
}

TEST_CASE("totals count each address once, and the fullest networks can omit links and parents") {
  CampusWorld world;
  const boost::json::value totals = parsed(world.perform(get("stats/totals?by=site")));
  CHECK(boost::json::serialize(totals.at(1)) ==
        R"({"name":"York","networks":4,"vlans":2,"ipv4_total":510,"ipv4_allocated":5,)"
        R"("ipv4_available":504,"ipv4_used_percent":1.2E0,"ipv4_unassigned":0,)"
        R"("ipv6_networks":1,"ipv6_allocated":1})");
  const Credentials admin = bearer_of("local");
  CHECK(world.listed("stats/totals", admin, "name") == "Hull York ");
  CHECK(world.listed("stats/totals?by=tenant&site=York", admin, "name") == "Acme ");
  CHECK(world.listed("stats/totals", world.blue(), "name") == "Hull");
  CHECK(world.perform(get("stats/totals?by=rack")).status == 400);

  CHECK(world.listed("stats/fullest?order=used&limit=1", admin, "network_id") == "net-4");
  CHECK(world.listed("stats/fullest?order=used&host_networks=true", admin, "network_id") ==
        "net-2 net-3 net-6 net-5");
}

TEST_CASE("a move keeps the details and the order of hosts, and one undo reverses it") {
  CampusWorld world;
  const std::string before = succeed(world, get("export?format=csv"));
  const boost::json::value old = parsed(world.perform(get("allocations/alloc-4")));
  const http::Request move =
      with_key(move_of(R"("where":{"network_id":"net-2"},"network_id":"10.2.2.0/24")"), "k");
  const std::string moved = succeed(world, move);
  const http::Request undo = world.undo_of_last_write();
  CHECK(moved.find(R"([{"name":"Old printer","new_id":"alloc-9","new_ip":"10.2.2.2"},)"
                   R"({"name":"pay","new_id":"alloc-10","new_ip":"10.2.2.3"}])") != moved.npos);
  CHECK(succeed(world, move) == moved);
  CHECK(world.listed("addresses?within=10.2.1.0/24&vrf=default").empty());
  const boost::json::value now = parsed(world.perform(get("allocations/alloc-10")));
  for (const char* field : {"hostname", "tags", "owner", "metadata", "expires_at"})
    CHECK(now.at(field) == old.at(field));
  succeed(world, undo);
  CHECK(without_stamps(succeed(world, get("export?format=csv"))) == without_stamps(before));
}

TEST_CASE("a move keeps offsets or takes a given address, and otherwise moves nothing") {
  CampusWorld world;
  const auto refusal = [&world](std::string_view fields) {
    return text_at(world.perform(move_of(fields)), "detail");
  };
  const std::string before = everything_in(world);
  CHECK(refusal(R"("ids":["alloc-4","alloc-5"],"network_id":"net-3","keep_offset":true)")
            .starts_with("nothing was moved, because 10.2.1.7 cannot move"));
  CHECK(refusal(R"("ids":["alloc-4"],"network_id":"net-4","keep_offset":true)").find("too small") !=
        std::string::npos);
  CHECK(refusal(R"("ids":["alloc-4","alloc-5"],"network_id":"net-3","ip":"10.2.2.9")")
            .starts_with("ip can be given only for one host"));
  CHECK(refusal(R"("ids":["alloc-4"])").starts_with("network_id is required"));
  CHECK(everything_in(world) == before);

  succeed(world, move_of(R"("ids":["alloc-4"],"network_id":"net-3","keep_offset":true)"));
  succeed(world, move_of(R"("ids":["alloc-5"],"network_id":"net-3","ip":"10.2.2.50")"));
  CHECK(world.listed("addresses?vlan=7") == "10.2.2.7 10.2.2.50 10.2.2.77");
}

TEST_CASE("a move needs the right to allocate in both networks") {
  CampusWorld world;
  const Credentials team = world.grant("team", "allocator", R"("within":"10.2.1.0/24")");
  world.check_forbidden(team, move_of(R"("ids":["alloc-4"],"network_id":"net-3")"));
  world.check_forbidden(team, move_of(R"("ids":["alloc-6"],"network_id":"net-2")"));
  world.check_allowed(team, move_of(R"("ids":["alloc-4"],"network_id":"net-2")"));
  const Credentials blue = world.blue();
  CHECK(world.as(blue, move_of(R"("ids":["alloc-1"],"network_id":"net-3")")).status == 404);
  CHECK(world.as(blue, move_of(R"("ids":["alloc-5"],"network_id":"net-6")")).status == 404);
}

TEST_CASE("the sample plan is one write, and its undo leaves nothing behind") {
  GuardedWorld world;
  const http::Request undo =
      world.written(post("transactions", succeed(world, get("sample-plan"))));
  CHECK(parsed(world.perform(get("stats/totals?site=London"))).at(0).at("vlans") == 4);
  CHECK(world.state.allocation_count() > 500);
  succeed(world, undo);
  for (const char* list : {"networks", "allocations", "vlans", "labels"})
    CHECK(succeed(world, get(list)) == "[]");
  CHECK(parsed(world.perform(get("vrfs"))).as_array().size() == 1);
}
