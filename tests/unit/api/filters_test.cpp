// Tests filters on lists, exports and searches. Also tests the list of field values in use, the
// `where` selector, and bulk changes.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include "base/random.hpp"
#include "harness.hpp"

using namespace api_test;

namespace {

void must_post(World& world, const std::string& target, const std::string& body = {}) {
  const http::Response response = world.perform(post(target, body));
  REQUIRE_MESSAGE(response.status < 300, target, " ", body, ": ", response.body);
}

// London has net-1 and net-2, and New York has net-3. alloc-2 has a site and a role of its own.
World two_sites() {
  World world;
  must_post(world, "networks", R"({"cidr":"10.0.1.0/24","tags":["a","b"],"description":"Web tier",
    "metadata":{"site":"London","vlan":"120","role":"servers"}})");
  must_post(world, "networks", R"({"cidr":"10.0.0.0/30","tags":["a"],
    "metadata":{"site":"London","vlan":"130","role":"servers","rack":"7"}})");
  must_post(world, "networks", R"({"cidr":"10.0.2.0/24","description":"was site=London",
    "metadata":{"site":"New York","vlan":"120"}})");
  must_post(world, "allocations", R"({"network_id":"net-1","hostname":"web-01","tags":["old"],
    "metadata":{"mac":"001C.C478.EC46"}})");
  must_post(world, "allocations",
            R"({"network_id":"net-1","metadata":{"site":"Paris","role":"loopback"}})");
  must_post(world, "allocations", R"({"network_id":"net-3","hostname":"web-02"})");
  must_post(world, "networks/net-1/reservations", R"({"start":"10.0.1.200","reason":"DHCP"})");
  return world;
}

// Returns the ids in a list or search response, or the `reason` field of an error response.
std::string ids_in(const http::Response& response) {
  if (response.status != 200) return text_at(response, "reason");
  const auto body = parsed(response);
  std::string ids;
  for (const auto& one : (body.is_array() ? body : body.at("results")).as_array()) {
    const auto& object = body.is_array() ? one : one.at(one.at("type").as_string());
    ids += (ids.empty() ? "" : " ") + std::string(object.at("id").as_string());
  }
  return ids;
}

std::string ids_of(World& world, const std::string& target) {
  return ids_in(world.perform(get(target)));
}

std::string ids_of_pages(World& world, std::string target, const std::function<void()>& between) {
  std::string ids;
  while (!target.empty()) {
    const http::Response page = world.perform(get(target));
    ids += (ids.empty() ? "" : " ") + ids_in(page);
    const std::string link = header_of(page, "Link");
    target = link.empty() ? "" : link.substr(1, link.find('>') - 1);
    between();
  }
  return ids;
}

void apply_directly(World& world, ipam::CommandBody body) {
  const auto render = [](const ipam::Outcome& outcome) {
    REQUIRE_FALSE(std::holds_alternative<ipam::Error>(outcome));
    return http::Response();
  };
  world.perform(api::Action{0, api::Write{{.body = std::move(body)}, render}});
}

// Returns a World with 60 networks, which are spread over three sites and have 200 allocations
// each. One more network, net-61, is the only network of a fourth site.
World large_plan() {
  World world;
  for (int i = 0; i <= 60; ++i) {
    must_post(world, "networks",
              fmt::format(R"({{"cidr":"10.0.{}.0/24","metadata":{{"site":"s{}"}}}})", i,
                          i == 60 ? 3 : i % 3));
    must_post(world, "allocations",
              fmt::format(R"({{"network_id":"net-{}","count":{},"contiguous":false}})", i + 1,
                          i == 60 ? 1 : 200));
  }
  return world;
}

}  // namespace

TEST_CASE("lists take exact filters, which are combined with AND") {
  World world = two_sites();
  const std::pair<const char*, const char*> cases[] = {
      {"networks?site=London", "net-1 net-2"},
      {"networks?site=london", ""},
      {"networks?metadata.site=London&vlan=120", "net-1"},
      {"networks?site=London&site=New+York&vlan=120&sort=-id", "net-3 net-1"},
      {"networks?metadata.rack=7", "net-2"},
      {"networks?role=", "net-3"},
      {"networks?tag=a&tag=b", "net-1"},
      {"networks?description=Web+tier", "net-1"},
      {"networks?vlan_id=vlan-3", "net-3"},
      {"networks?vlan_id=vlan-9", ""},
      {"networks?vlan_id=120", "INVALID_PARAMETER"},
      {"networks?metadata.=x", "UNKNOWN_PARAMETER"},
      {"networks?parent=none&site=London", "INVALID_PARAMETER"},
      {"allocations?site=London", "alloc-1"},
      {"allocations?site=Paris", "alloc-2"},
      {"allocations?metadata.site=London", ""},
      {"allocations?role=servers", "alloc-1 alloc-2"},
      {"allocations?role=loopback", "alloc-2"},
      {"allocations?vlan=120&sort=-id", "alloc-3 alloc-2 alloc-1"},
      {"allocations?vlan_id=vlan-3&all=true", "alloc-3"},
      {"allocations?site=London&network_id=net-1", "alloc-1"},
      {"allocations?site=London&ip=10.0.2.1", ""},
      {"allocations?vrf=default&hostname=WEB-02", "alloc-3"},
      {"allocations?vrf=other", ""},
      {"allocations?mac=00-1c-c4-78-ec-46", "alloc-1"},
      {"allocations?mac=00-1c", "INVALID_PARAMETER"},
      {"networks/net-1/reservations?site=London&reason=DHCP", "res-1"},
      {"networks/net-1/reservations?tag=a", ""}};
  for (const auto& one : cases)
    CHECK_MESSAGE(ids_of(world, one.first) == one.second, std::string(one.first));
  const std::string hosts = streamed(world.perform(get("export?format=hosts&site=London")));
  CHECK(hosts.find("web-01") != std::string::npos);
  CHECK(hosts.find("web-02") == std::string::npos);
}

TEST_CASE("a filter on a VLAN uses the VID that it had at the list's revision") {
  World world = two_sites();
  const std::string at = fmt::format("&at={}", world.revision().value());
  apply_directly(world, ipam::UpdateVlan{.id = ipam::VlanId(1), .vid = 140});
  CHECK(ids_of(world, "networks?vlan_id=vlan-1" + at) == "net-1");
  CHECK(ids_of(world, "allocations?vlan_id=vlan-1" + at) == "alloc-1 alloc-2");
  CHECK(ids_of(world, "allocations?vlan=140" + at).empty());
}

TEST_CASE("a filtered list skips what cannot match and keeps its revision during writes") {
  World world = large_plan();
  int steps = 0;
  world.between_steps = [&] { ++steps; };
  for (const std::string order : {"id", "-id"}) {
    CHECK(ids_of(world, "allocations?site=s3&sort=" + order) == "alloc-12001");
    CHECK(ids_of(world, "allocations?site=none&sort=" + order).empty());
  }
  CHECK(steps < 6);  // One walk over all allocations takes 12 steps.
  base::Random random(1);
  const auto write = [&] {
    const std::uint64_t allocation = random.between(1, 12000);
    world.perform(post(fmt::format("allocations/alloc-{}/release", allocation)));
    const std::uint64_t network = random.between(1, 60);
    patch(world, fmt::format("networks/net-{}", network),
          fmt::format(R"({{"metadata":{{"site":"s{}"}}}})", random.below(3)));
  };
  for (const std::string list : {"allocations?site=s1", "allocations?site=s2&sort=-id"}) {
    CAPTURE(list);
    world.between_steps = nullptr;
    // The empty `site` filter prevents the use of the index, so this result comes from a full scan.
    const std::string expected = ids_of(world, list + "&site=");
    world.between_steps = write;
    CHECK(ids_of_pages(world, list + "&limit=1500", write) == expected);
  }
}

TEST_CASE("the allocations of an owner or an owner prefix are found without a scan") {
  World world;
  must_post(world, "networks", R"({"cidr":"10.0.0.0/16"})");
  must_post(world, "networks", R"({"cidr":"10.1.0.0/24"})");
  const auto allocate = [&](std::string_view ip, std::string_view owner) {
    must_post(world, "allocations",
              fmt::format(R"({{"network_id":"net-{}","ip":"{}","owner":"{}"}})",
                          ip.starts_with("10.0.") ? 1 : 2, ip, owner));
  };
  allocate("10.0.99.9", "cni/a/pods/c1/eth0");
  allocate("10.0.99.1", "cni/a/pods/c2/eth0");
  allocate("10.1.0.1", "cni/a/pods/c1/eth0");
  allocate("10.0.99.5", "cni/ab/pods/c1/eth0");
  for (int i = 0; i < 5; ++i)
    must_post(world, "allocations",
              R"({"network_id":"net-1","count":1000,"contiguous":false,"owner":"crowd/x"})");
  int steps = 0;
  world.between_steps = [&steps] { ++steps; };
  const auto indexed = [&](const std::string& query) {
    steps = 0;
    std::string ids = ids_of(world, "allocations?" + query);
    CHECK_MESSAGE(steps <= 1, query);
    return ids;
  };
  CHECK(indexed("owner=cni/a/pods/c1/eth0") == "alloc-1 alloc-3");
  CHECK(indexed("network_id=net-1&owner=cni/a/pods/c1/eth0") == "alloc-1");
  CHECK(indexed("network_id=net-1&owner_prefix=cni/a/") == "alloc-2 alloc-1");
  CHECK(indexed("network_id=net-1&owner_prefix=cni/a&sort=id") == "alloc-1 alloc-2 alloc-4");
  CHECK(indexed("owner_prefix=cni/a/pods/c2/e&owner_prefix=cni/ab/") == "alloc-2 alloc-4");
  CHECK(ids_of(world, "allocations?owner_prefix=cn") == "alloc-1 alloc-2 alloc-3 alloc-4");
  CHECK(steps > 1);
  const http::Response crowd = world.perform(get("allocations?network_id=net-1&owner=crowd/x"));
  CHECK(parsed(crowd).as_array().size() == 5000);

  // Later pages still show the first page's revision, although the index has changed.
  bool has_changed = false;
  const auto change = [&] {
    if (!std::exchange(has_changed, true))
      REQUIRE(world.perform(patch("allocations/alloc-1", R"({"owner":"new"})")).status == 200);
  };
  CHECK(ids_of_pages(world, "allocations?network_id=net-1&owner_prefix=cni/&limit=1", change) ==
        "alloc-2 alloc-4 alloc-1");
  must_post(world, "allocations/alloc-2/release");
  CHECK(indexed("network_id=net-1&owner_prefix=cni/") == "alloc-4");
  CHECK(indexed("owner=new") == "alloc-1");
}

TEST_CASE("a search takes words and terms, and still finds the complete text") {
  World world = two_sites();
  CHECK(ids_of(world, "search?q=tier+web") == "net-1");
  CHECK(ids_of(world, "search?q=%22tier+web%22").empty());
  CHECK(ids_of(world, "search?q=web+site%3D%22New+York%22") == "alloc-3");
  CHECK(ids_of(world, "search?q=rack%3D7") == "net-2");
  CHECK(ids_of(world, "search?q=10.0.2.0/24+vlan%3D120") == "net-3 alloc-3");
  CHECK(ids_of(world, "search?q=site%3DLondon") == "net-1 net-2 net-3 res-1 alloc-1");
  CHECK(ids_of(world, "search?site=London") == "net-1 net-2 res-1 alloc-1");
  CHECK(ids_of(world, "search?q=web&site=London") == "net-1 alloc-1");
  CHECK(ids_of(world, "search?q=status%3Dodd").empty());
  apply_directly(world, ipam::CreateVlan{.group = "Campus", .vid = 120, .name = "Voice"});
  CHECK(ids_of(world, "search?q=voice") == "vlan-4");
  CHECK(ids_of(world, "search?q=120") == "vlan-4 net-1 net-3");
  const api::Caller limited{"t", ipam::Role::viewer, {ipam::vrf_default}};
  CHECK(ids_in(world.perform(api::route(get("search?q=voice"), limited))).empty());
}

TEST_CASE("the values in use are listed with their counts") {
  World world = two_sites();
  const std::string no_tags =
      R"({"complete":true,"tags":{"count":0,"truncated":false,"values":[]})";
  CHECK(world.perform(get("fields?key=site&limit=1")).body ==
        no_tags + R"(,"metadata":[{"key":"site","count":3,"truncated":true,)"
                  R"("values":[{"value":"London","count":2}]}]})");
  CHECK(world.perform(get("fields?type=allocation&prefix=PA")).body ==
        no_tags + R"(,"metadata":[{"key":"site","count":1,"truncated":false,)"
                  R"("values":[{"value":"Paris","count":1}]}]})");
  CHECK(parsed(world.perform(get("fields?key=tag"))).at("tags").at("count") == 3);
  CHECK(reason(world, get("fields?type=rack")) == "INVALID_PARAMETER");
}

TEST_CASE("where chooses the first matching network that has room") {
  World world = two_sites();
  const auto allocate = post("allocations", R"({"where":{"site":"London","role":"servers"}})");
  for (const std::string network : {"net-2", "net-2", "net-1"})
    CHECK(text_at(world.perform(allocate), "network_id") == network);
  CHECK(reason(world, post("allocations", R"({"where":{"vlan":130}})")) == "NETWORK_FULL");
  CHECK(reason(world, post("allocations", R"({"where":{"family":6}})")) == "NETWORK_NOT_FOUND");
  for (const char* body : {R"({"where":{}})", R"({"where":{"site":""}})", R"({"where":"x"})",
                           R"({"where":{"sight":"x"}})", R"({"where":{"site":["a","b"]}})",
                           R"({"where":{"site":"London"},"network_id":"net-1"})"})
    CHECK_MESSAGE(reason(world, post("allocations", body)) == "INVALID_FIELD", std::string(body));
  CHECK(reason(world, post("networks/subnets", R"({"prefix_length":28})")) == "INVALID_FIELD");
  must_post(world, "transactions", R"({"operations":[
    {"op":"network.update","id":"net-3","status":"container"},
    {"op":"network.carve","where":{"site":"New York"},"prefix_length":28},
    {"op":"allocation.create","where":{"within":"10.0.2.16/28"}}]})");
  CHECK(ids_of(world, "allocations?network_id=net-4") == "alloc-7");
}

TEST_CASE("where compares a VID as a number from command version 4 on") {
  World world = two_sites();
  must_post(world, "networks", R"({"cidr":"10.0.3.0/24","metadata":{"vlan":"0020"}})");
  const auto padded = post("allocations", R"({"where":{"vlan":20}})");
  const auto plain = post("allocations", R"({"where":{"vlan":"0130"}})");
  world.rules = world.version = 3;
  CHECK(reason(world, padded) == "NETWORK_NOT_FOUND");
  CHECK(reason(world, plain) == "NETWORK_NOT_FOUND");
  world.rules = world.version = 4;
  CHECK(text_at(world.perform(padded), "network_id") == "net-4");
  CHECK(text_at(world.perform(plain), "network_id") == "net-2");
}

TEST_CASE("a bulk change edits what matches, and a dry run only lists it") {
  World world = two_sites();
  const std::string change = R"({"op":"network.update","where":{"site":"London"},"add_tags":["c"],
    "remove_tags":["a"],"set":{"description":null,"metadata":{"rack":null,"tenant":"Acme"}})";
  CHECK(world.perform(post("bulk", change + R"(,"dry_run":true})")).body ==
        R"({"count":2,"revision":null,"ids":["net-1","net-2"],"objects":[)"
        R"({"id":"net-1","title":"10.0.1.0/24","name":"Web tier",)"
        R"("updated_at":"2024-01-15T10:30:00Z","revision":1},)"
        R"({"id":"net-2","title":"10.0.0.0/30","name":"",)"
        R"("updated_at":"2024-01-15T10:30:00Z","revision":2}]})");
  CHECK(reason(world, post("bulk", change + R"(,"expected_count":1})")) == "PRECONDITION_FAILED");
  CHECK(ids_of(world, "networks?tag=c").empty());
  const http::Response done = world.perform(post("bulk", change + R"(,"expected_count":2})"));
  CHECK(done.body ==
        fmt::format(R"({{"count":2,"changed":2,"revision":{}}})", world.revision().value()));
  CHECK(ids_of(world, "networks?tenant=Acme&metadata.rack=&description=") == "net-1 net-2");
  CHECK(text_at(world.perform(get("networks/net-1")), "tags") == R"(["b","c"])");
  must_post(world, "bulk", R"({"op":"reservation.delete","where":{"site":"London"}})");
  CHECK(ids_of(world, "networks/net-1/reservations").empty());
}

TEST_CASE("a bulk change is refused as a whole") {
  World world = two_sites();
  const std::pair<const char*, const char*> cases[] = {
      {R"({"op":"allocation.release"})", "INVALID_FIELD"},
      {R"({"op":"allocation.release","where":{}})", "INVALID_FIELD"},
      {R"({"op":"allocation.release","where":{"site":""}})", "INVALID_FIELD"},
      {R"({"op":"allocation.release","where":{"tag":[]}})", "INVALID_FIELD"},
      {R"({"op":"allocation.release","where":{"limit":1}})", "INVALID_FIELD"},
      {R"({"op":"allocation.release","ids":["net-1"]})", "INVALID_FIELD"},
      {R"({"op":"allocation.release","ids":["alloc-1","alloc-9"]})", "ALLOCATION_NOT_FOUND"},
      {R"({"op":"allocation.update","ids":["alloc-1"]})", "INVALID_FIELD"},
      {R"({"op":"allocation.update","ids":["alloc-1"],"set":{"colour":"x"}})", "UNKNOWN_FIELD"},
      {R"({"op":"network.delete","ids":["net-2","net-3"]})", "NETWORK_HAS_ALLOCATIONS"}};
  for (const auto& one : cases)
    CHECK_MESSAGE(reason(world, post("bulk", one.first)) == one.second, std::string(one.first));
  CHECK(ids_of(world, "search?vrf=default") == "net-1 net-2 net-3 res-1 alloc-1 alloc-2 alloc-3");
  World large = large_plan();
  CHECK(reason(large, post("bulk", R"({"op":"allocation.release","where":{"vrf":"default"}})")) ==
        "TOO_MUCH_TO_MOVE");
}

TEST_CASE("a bulk change fails if an object changes after it was checked") {
  World world = two_sites();
  world.before_proposal = [&world] {
    patch(world, "allocations/alloc-3", R"({"metadata":{"vlan":"7"}})");
  };
  CHECK(reason(world, post("bulk", R"({"op":"allocation.release","where":{"vlan":120}})")) ==
        "PRECONDITION_FAILED");
  CHECK(ids_of(world, "allocations") == "alloc-1 alloc-2 alloc-3");
}

TEST_CASE("a retry of a bulk change gets its first outcome") {
  World world = two_sites();
  for (const std::string site : {"London", "Rome"}) {
    auto request = post("bulk", R"({"op":"allocation.release","where":{"site":")" + site + "\"}}");
    request.headers.push_back({"Idempotency-Key", site});
    const std::string first = world.perform(request).body;
    CHECK(first.starts_with(site == "Rome" ? R"({"count":0)" : R"({"count":1)"));
    CHECK(world.perform(request).body == first);
    must_post(world, "allocations",
              R"({"cidr":"10.0.2.0/24","metadata":{"site":")" + site + "\"}}");
    CHECK(world.perform(request).body == first);
    CHECK_FALSE(ids_of(world, "allocations?site=" + site).empty());
  }
}

namespace {

// Returns a World in which net-1 has 12,000 allocations, so that scanning them takes several steps.
// net-2 and net-3 have few allocations.
World pool_and_office() {
  World world;
  must_post(world, "networks", R"({"cidr":"10.0.0.0/16"})");
  for (int batch = 0; batch < 12; ++batch) {
    std::string operations;
    for (int i = 0; i < 1000; ++i)
      operations += fmt::format(R"({}{{"op":"allocation.create","network_id":"net-1",)"
                                R"("hostname":"pod-{}"}})",
                                i == 0 ? "" : ",", batch * 1000 + i + 1);
    must_post(world, "transactions", fmt::format(R"({{"operations":[{}]}})", operations));
  }
  must_post(world, "networks", R"({"cidr":"10.1.0.0/24","metadata":{"site":"Oslo"}})");
  must_post(world, "allocations", R"({"network_id":"net-2","hostname":"Printer"})");
  must_post(world, "allocations", R"({"network_id":"net-2","ip":"10.1.0.14","count":4})");
  must_post(world, "vrfs", R"({"name":"lab"})");
  must_post(world, "networks", R"({"cidr":"10.1.0.0/24","vrf":"lab"})");
  must_post(world, "allocations", R"({"network_id":"net-3","hostname":"printer"})");
  return world;
}

}  // namespace

TEST_CASE("filters by hostname and by address, and counts, do not visit other allocations") {
  World world = pool_and_office();
  std::size_t steps = 0;
  world.between_steps = [&steps] { ++steps; };
  const auto quick_ids = [&](const std::string& target) {
    steps = 0;
    const std::string ids = ids_of(world, target);
    CHECK_MESSAGE(steps <= 1, target);
    return ids;
  };
  const auto count_of = [&](const std::string& target) {
    steps = 0;
    const http::Response response = world.perform(get(target + "&limit=1&count=true"));
    CHECK_MESSAGE(steps <= 1, target);
    return header_of(response, "X-Total-Count");
  };
  CHECK(quick_ids("allocations?within=10.1.0.0/24") == "alloc-12001 alloc-12002 alloc-12003");
  CHECK(quick_ids("allocations?within=10.0.40.0/31") == "alloc-10240 alloc-10241");
  // The block alloc-12002 begins before this prefix.
  CHECK(quick_ids("search?q=10.1.0.16/28") == "alloc-12002");

  // The first reads build the hostname index in several steps. The index must include a write that
  // happens between these steps.
  world.between_steps = [&] {
    if (steps++ == 0) world.perform(patch("allocations/alloc-7", R"({"hostname":"renamed"})"));
  };
  steps = 0;
  CHECK(ids_of(world, "allocations?hostname=pod-7") == "alloc-7");
  CHECK(steps > 1);
  world.between_steps = [&steps] { ++steps; };
  CHECK(ids_of(world, "allocations?hostname=pod-7").empty());
  CHECK(quick_ids("allocations?hostname=renamed") == "alloc-7");
  CHECK(quick_ids("allocations?hostname=PRINTER.") == "alloc-12001 alloc-12003");
  CHECK(quick_ids("allocations?network_id=net-1&hostname=pod-11000") == "alloc-11000");
  must_post(world, "allocations/alloc-12001/release");
  must_post(world, "allocations/alloc-8/release", R"({"dry_run":true})");
  must_post(world, "allocations", R"({"network_id":"net-2","hostname":"pod-8"})");
  CHECK(quick_ids("allocations?hostname=printer") == "alloc-12003");
  CHECK(quick_ids("allocations?hostname=pod-8") == "alloc-8 alloc-12004");

  CHECK(count_of("allocations?sort=id") == "12003");
  CHECK(count_of("allocations?network_id=net-1") == "12000");
  CHECK(count_of("addresses?vrf=default") == "12002");
  REQUIRE(world.perform(patch("networks/net-1", R"({"vrf":"lab"})")).status == 200);
  CHECK(count_of("addresses?vrf=default") == "2");
  CHECK(count_of("addresses?vrf=lab") == "12001");
  CHECK(count_of("networks?vrf=lab") == "2");
}
