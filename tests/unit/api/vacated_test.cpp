// Tests the life of vacated addresses through the API. tests/unit/hosts tries all operations.
#include "both_apis.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"

using namespace api_test;

namespace {

constexpr ipam::TimeMs vacated_day_ms = 86'400'000;

// It begins on 2024-01-15 with the LAN net-1.
struct VacatedWorld : World {
  explicit VacatedWorld(const std::string& more = "") {
    write(post("networks", R"({"cidr":"10.0.0.0/24","gateway":"first")" + more + "}"));
  }

  // Returns the warnings and their reasons.
  std::string write(const http::Request& asked) {
    const http::Response response = send(*this, asked);
    REQUIRE_MESSAGE(response.status < 300, response.body);
    std::string all;
    for (const http::Header& header : response.headers)
      if (header.name.contains("Warning")) all += header.value + '\n';
    return all;
  }
  std::string patch(const std::string& path, const std::string& body) {
    return write(request(http::Method::patch, path, body));
  }
  void add_pool(const std::string& start = "10.0.0.2", const std::string& end = "10.0.0.200") {
    write(post("networks/net-1/reservations",
               fmt::format(R"({{"start":"{}","end":"{}","tags":["dhcp"]}})", start, end)));
  }
  std::string shrink_pool(const std::string& more = "") {
    return patch("networks/net-1/reservations/res-1", R"({"start":"10.0.0.100")" + more + "}");
  }
  http::Response allocate(const std::string& more = "") {
    return send(*this, post("allocations", R"({"network_id":"net-1")" + more + "}"));
  }
  std::string next() { return text_at(allocate(R"(,"dry_run":true)"), "ip"); }
  std::string last_day_of(const std::string& address) {
    const boost::json::value range = parsed(perform(get("addresses/" + address))).at("vacated");
    return range.is_null() ? "" : range.at("last_day").as_string().c_str();
  }
  boost::json::value stats() { return parsed(perform(get("networks/net-1/stats"))); }
  void pass_days(int days) {
    now += days * vacated_day_ms;
    expire_leases();
  }
  void move(const std::string& ids) {
    write(post("bulk", R"({"op":"allocation.move","network_id":"net-2","ids":[)" + ids + "]}"));
  }
  std::string exported(const std::string& format) {
    return streamed(perform(get("export?format=" + format)));
  }
  // Returns the pools of the file for Kea, such as "2-9 11-200".
  std::string kea_pools() {
    const boost::json::value subnets = boost::json::parse(exported("kea"));
    std::string pools;
    for (const boost::json::value& pool : subnets.at(0).at("pools").as_array()) {
      const std::string_view range = pool.at("pool").as_string();
      pools +=
          fmt::format("{}{}-{}", pools.empty() ? "" : " ", range.substr(7, range.find(' ') - 7),
                      range.substr(range.rfind('.') + 1));
    }
    return pools;
  }
  void undo() { write(post(fmt::format("revisions/{}/undo", revision().value()))); }
};

// It has the DHCP subnet net-1 with three hosts from 10.0.0.10 on, and the empty net-2.
struct ServedWorld : VacatedWorld {
  ServedWorld() : VacatedWorld(R"(,"tags":["dhcp"])") {
    write(post("networks", R"({"cidr":"10.0.1.0/24"})"));
    for (int host = 10; host <= 12; ++host)
      allocate(fmt::format(R"(,"ip":"10.0.0.{0}","mac":"02:00:00:00:00:{0}")", host));
  }
};

void check_has(const std::string& text, const std::string& part) {
  CHECK_MESSAGE(text.find(part) != std::string::npos, text);
}

}  // namespace

TEST_CASE("a former gateway is skipped through the 30th day") {
  VacatedWorld world;
  const std::string warning = world.patch("networks/net-1", R"({"gateway":"last"})");
  check_has(warning, "through 2024-02-14");
  check_has(warning, "`ipam observation forget --vacated 10.0.0.1`");
  check_has(warning, "VACATES_ADDRESS");
  CHECK(text_at(world.perform(get("addresses/10.0.0.1")), "status") == "vacated");
  check_has(
      world.write(post("allocations", R"({"network_id":"net-1","ip":"10.0.0.1","dry_run":true})")),
      "VACATED_ADDRESS");
  world.pass_days(30);
  CHECK(world.next() == "10.0.0.2");
  CHECK_FALSE(world.state.is_anything_due({world.now + 1000, {}}));
  world.now += vacated_day_ms;
  CHECK(world.state.is_anything_due({world.now, {}}));  // An idle leader writes an entry.
  CHECK(world.next() == "10.0.0.1");  // The dry run comes before the day's first write.
  CHECK(world.stats().at("vacated_ips") == 1);
  world.expire_leases();
  CHECK(world.state.vacated_count() == 0);
}

TEST_CASE("a pool's addresses are vacated for the longest period that applies") {
  const auto last_day = [](const std::string& own, const std::string& outer,
                           const std::string& edit = "") {
    VacatedWorld world(own);
    world.write(post("networks", R"({"cidr":"10.0.0.0/16")" + outer + "}"));
    world.add_pool();
    world.shrink_pool(edit);
    return world.last_day_of("10.0.0.99");
  };
  const auto lease = [](const std::string& text) {
    return R"(,"metadata":{"dhcp.lease":")" + text + "\"}";
  };
  CHECK(last_day(lease("300"), "") == "2024-02-14");
  CHECK(last_day(lease("300"), lease(" 3456000 ")) == "2024-02-24");
  CHECK(last_day(lease("7d"), lease("3456000")) == "2024-02-24");
  CHECK(last_day(lease("4294967295"), "") == "2025-01-14");
  CHECK(last_day(R"(,"quarantine_seconds":3456000)", "") == "2024-02-24");
  CHECK(last_day(lease("3456000"), "", R"(,"force":true)") == "");
  CHECK(last_day(R"(,"quarantine_seconds":172800)", "", R"(,"force":true)") == "2024-01-17");
}

TEST_CASE("a deleted network vacates only its pools, which outlive it") {
  VacatedWorld world;
  world.add_pool();
  world.write(del("networks/net-1"));
  CHECK(world.last_day_of("10.0.0.1") == "");
  CHECK(world.last_day_of("10.0.0.2") == "2024-01-16");
  world.write(post("networks", R"({"cidr":"10.0.0.0/23","gateway":"first"})"));
  CHECK(text_at(world.perform(post("allocations", R"({"network_id":"net-2"})")), "ip") ==
        "10.0.0.201");
}

TEST_CASE("a former pool address is refused by name, but taken by an import and an adoption") {
  VacatedWorld world;
  world.add_pool();
  world.write(post("observations", R"({"hosts":[{"ip":"10.0.0.7","mac":"02:00:00:00:00:07"}]})"));
  check_has(world.shrink_pool(), "POOL_QUARANTINE");
  for (const char* const more : {"", R"(,"adopt":true)"}) {
    const http::Response refusal = world.allocate(std::string(R"(,"ip":"10.0.0.5")") + more);
    CHECK(text_at(refusal, "reason") == "ADDRESS_IN_QUARANTINE");
    check_has(refusal.body, "`ipam observation forget --vacated 10.0.0.5`");
  }
  CHECK(send(world, post("/api/ipam/ip-addresses", R"({"address":"10.0.0.5/24"})")).status == 400);
  CHECK(world.allocate(R"(,"ip":"10.0.0.5","override":["quarantine"])").status == 201);
  CHECK(world.allocate(R"(,"ip":"10.0.0.7","adopt":true)").status == 201);
  world.write(post("import?format=json", R"({"ip":"10.0.0.2","hostname":"printer"})"));
  world.write(post("allocations/alloc-3/release"));
  CHECK(world.next() == "10.0.0.201");  // The allocation has not cut the range.
  world.undo();
  world.patch("networks/net-1/reservations/res-1", R"({"end":"10.0.0.120"})");
  world.patch("networks/net-1", R"({"cidr":"10.0.0.0/25"})");
}

TEST_CASE("the DHCP exports keep a former gateway and a moved host's address out of the pools") {
  ServedWorld world;
  world.add_pool("10.0.0.1");
  world.move(R"("alloc-1","alloc-3")");
  world.patch("networks/net-1", R"({"gateway":"last"})");
  CHECK(world.kea_pools() == "2-9 13-200");
  CHECK(world.exported("dnsmasq").ends_with(
      "id:ipam-10.0.0.1,10.0.0.1\nid:ipam-10.0.0.10,10.0.0.10\n"
      "02:00:00:00:00:11,10.0.0.11\nid:ipam-10.0.0.12,10.0.0.12\n"));
  check_has(world.exported("dhcpd"), "10.0.0.10: it is vacated inside a pool");
  world.write(del("observations?within=10.0.0.12&vacated=true"));
  CHECK(world.kea_pools() == "2-9 12-200");
  world.pass_days(31);
  CHECK(world.kea_pools() == "1-10 12-200");
}

TEST_CASE("no host loses its DHCP entry because its address is vacated") {
  ServedWorld world;
  world.add_pool();
  const auto files = [&world] {
    return std::array{world.exported("kea"), world.exported("dnsmasq"), world.exported("dhcpd")};
  };
  const auto before = files();
  world.move(R"("alloc-1","alloc-2","alloc-3")");
  world.undo();
  CHECK(files() == before);

  ServedWorld other;
  other.add_pool();
  other.move(R"("alloc-1","alloc-2","alloc-3")");
  REQUIRE(other.allocate(R"(,"ip":"10.0.0.11","mac":"02:00:00:00:00:99","force":true)").status ==
          201);
  CHECK(other.kea_pools() == "2-9 13-200");
  CHECK(other.exported("dnsmasq").ends_with(
      "id:ipam-10.0.0.10,10.0.0.10\n02:00:00:00:00:99,10.0.0.11\nid:ipam-10.0.0.12,10.0.0.12\n"));
}

TEST_CASE("a new pool lacks a moved host's address, and says how to end that") {
  ServedWorld world;
  world.move(R"("alloc-1","alloc-2","alloc-3")");
  REQUIRE(world.allocate(R"(,"ip":"10.0.0.12","mac":"02:00:00:00:00:99")").status == 201);
  const std::string pool = R"({"start":"10.0.0.2","end":"10.0.0.200","tags":["dhcp"])";
  for (const char* const end : {R"(,"dry_run":true})", "}"}) {
    const std::string warning = world.write(post("networks/net-1/reservations", pool + end));
    check_has(warning, "are kept out of the DHCP pool through 2024-02-14");
    check_has(warning, "`ipam observation forget --vacated 10.0.0.10-10.0.0.11`");
    check_has(warning, "VACATED_IN_POOL");
  }
  CHECK(world.kea_pools() == "2-9 13-200");
  world.write(del("observations?within=10.0.0.10-10.0.0.11&vacated=true"));
  CHECK(world.kea_pools() == "2-11 13-200");
}

TEST_CASE("an import takes the parts of a pool in the file for Kea as that pool") {
  ServedWorld world;
  world.add_pool("10.0.0.1");
  world.move(R"("alloc-1")");
  const std::string file = R"({"Dhcp4":{"subnet4":)" + world.exported("kea") + "}}";
  const auto import = [&] {
    return parsed(world.perform(post("import?format=kea&on_conflict=update", file)));
  };
  CHECK(import().at("refused").as_array().empty());
  CHECK(world.state.reservation_count() == 1);
  CHECK(world.kea_pools() == "2-9 13-200");
  world.write(del("observations?within=10.0.0.10&vacated=true"));
  CHECK_FALSE(import().at("refused").as_array().empty());
}

TEST_CASE("a pool that leaves and returns does not end a moved host's mark") {
  ServedWorld world;
  world.add_pool();
  world.move(R"("alloc-1")");
  world.pass_days(10);
  world.shrink_pool();
  CHECK(world.last_day_of("10.0.0.10") == "2024-02-24");
  world.undo();
  CHECK(world.kea_pools() == "2-9 13-200");

  world.shrink_pool();
  world.move(R"("alloc-2")");
  world.patch("networks/net-1/reservations/res-1", R"({"start":"10.0.0.2"})");
  CHECK(world.kea_pools() == "2-9 13-200");
}

TEST_CASE("the tag DHCP in another letter case makes a pool, except in imports and NetBox's API") {
  VacatedWorld world;
  const auto tags_of = [&world](int id) {
    return text_at(world.perform(get(fmt::format("networks/net-1/reservations/res-{}", id))),
                   "tags");
  };
  check_has(world.write(post("networks/net-1/reservations",
                             R"({"start":"10.0.0.2","end":"10.0.0.99","tags":["DHCP"]})")),
            "ADDS_POOL_TAG");
  CHECK(tags_of(1) == R"(["DHCP","dhcp"])");
  check_has(world.patch("networks/net-1/reservations/res-1", R"({"tags":["DHCP"]})"),
            "ADDS_POOL_TAG");
  check_has(world.patch("networks/net-1/reservations/res-1", R"({"start":"10.0.0.50"})"),
            "POOL_QUARANTINE");

  world.write(post("/api/ipam/ip-ranges", R"({"start_address":"10.0.0.110/24",
      "end_address":"10.0.0.119/24","tags":[{"name":"DHCP"}]})"));
  world.write(
      post("import?format=json", R"({"type":"reservation","ip":"10.0.0.120","tags":["DHCP"]})"));
  CHECK(tags_of(2) == R"(["DHCP"])");
  CHECK(tags_of(3) == R"(["DHCP"])");
  world.write(post("networks", R"({"cidr":"10.0.1.0/24","like":"net-1"})"));
  CHECK(parsed(world.perform(get("networks/net-2/reservations"))).at(1).at("tags") ==
        boost::json::array{"DHCP"});

  CHECK(world.patch("networks/net-1/reservations/res-2", R"({"tags":["DHCP","lab"]})").empty());
  check_has(world.write(
                post("bulk", R"({"op":"reservation.update","ids":["res-3"],"add_tags":["Dhcp"]})")),
            "ADDS_POOL_TAG");
  CHECK(tags_of(3) == R"(["DHCP","Dhcp","dhcp"])");
  world.undo();
  CHECK(tags_of(3) == R"(["DHCP"])");

  world.write(
      post("bulk", R"({"op":"reservation.update","ids":["res-1"],"remove_tags":["dhcp"]})"));
  CHECK(tags_of(1) == "[]");
}

TEST_CASE("the tag DHCP makes no pool and fails no request during a rolling upgrade") {
  VacatedWorld world;
  world.version = world.rules = 13;
  CHECK(world.write(post("networks/net-1/reservations", R"({"start":"10.0.0.2","tags":["DHCP"]})"))
            .empty());
  world.write(post("/api/ipam/ip-ranges",
                   R"({"start_address":"10.0.0.110/24","end_address":"10.0.0.119/24"})"));
  CHECK_FALSE(ipam::is_dhcp_pool(*world.state.reservation(ipam::ReservationId(1))));
}

TEST_CASE("a pool ends the marks of former pools, and its undo vacates the addresses again") {
  VacatedWorld world;
  world.add_pool();
  world.shrink_pool();
  world.pass_days(10);
  world.patch("networks/net-1/reservations/res-1", R"({"start":"10.0.0.50"})");
  CHECK(world.last_day_of("10.0.0.50") == "");
  world.undo();
  CHECK(world.perform(get("networks/net-1/vacated?limit=5")).body ==
        R"([{"start":"10.0.0.2","end":"10.0.0.49","cause":"pool","last_day":"2024-02-14"},)"
        R"({"start":"10.0.0.50","end":"10.0.0.99","cause":"pool","last_day":"2024-02-24"}])");
  const http::Response page = world.perform(get("networks/net-1/vacated?limit=1"));
  const std::string link = header_of(page, "Link");
  CHECK(parsed(world.perform(get(link.substr(1, link.find('>') - 1)))).at(0).at("start") ==
        "10.0.0.50");
}

TEST_CASE("vacated addresses can make a network full, but never low") {
  VacatedWorld world(R"(,"threshold_percent":90)");
  world.add_pool("10.0.0.2", "10.0.0.250");
  world.write(del("networks/net-1/reservations/res-1"));
  boost::json::value stats = world.stats();
  CHECK(stats.at("available_ips") == 4);
  CHECK(stats.at("vacated_ips") == 249);
  CHECK(stats.at("reserved_ips") == 250);
  CHECK(stats.at("threshold_reached") == false);
  CHECK(stats.at("capacity").at("state") == "ok");
  CHECK(!stats.as_object().contains("observed_ips"));
  check_has(text_at(world.perform(get("networks/net-1/map?last=10.0.0.3")), "states"), "-gvv");
  REQUIRE(world.allocate(R"(,"count":4)").status == 201);
  CHECK(world.stats().at("capacity").at("state") == "full");
  for (const http::Response& full :
       {world.allocate(), world.perform(post("networks/net-1/subnets", R"({"prefix_length":28})")),
        world.perform(post("allocations", R"({"where":{"within":"10.0.0.0/8"}})"))}) {
    check_has(full.body, "249 addresses are vacated through 2024-02-14");
    check_has(full.body, "`ipam observation forget --vacated 10.0.0.2-10.0.0.250`");
    CHECK(full.body.find("seen") == std::string::npos);
  }
}

TEST_CASE("forgetting vacated addresses keeps the observations") {
  VacatedWorld world;
  world.add_pool();
  world.write(post("observations", R"({"hosts":[{"ip":"10.0.0.3","mac":"02:00:00:00:00:03"}]})"));
  world.shrink_pool();
  world.write(del("observations?within=10.0.0.2"));
  CHECK(world.next() == "10.0.0.201");
  CHECK(world.perform(del("observations?within=10.0.0.3-10.0.0.9")).status == 400);
  CHECK(world.perform(del("observations?within=10.0.0.9-10.0.0.3&vacated=true")).status == 400);
  CHECK(world.perform(del("observations?within=10.0.0.3-10.0.0.9&vacated=true")).body ==
        R"({"forgotten":7})");
  CHECK(world.next() == "10.0.0.4");
  CHECK(world.last_day_of("10.0.0.10") == "2024-02-14");
}

TEST_CASE("only a move vacates a host's address, and no computed address may take it") {
  VacatedWorld world;
  world.write(post("networks", R"({"cidr":"10.0.1.0/24"})"));
  world.allocate(R"(,"owner":"ann")");
  world.write(post("allocations", R"({"network_id":"net-2","ip":"10.0.1.2"})"));
  world.write(post("bulk", R"({"op":"allocation.move","ids":["alloc-1"],"network_id":"net-2"})"));
  const ipam::Revision move = world.revision();
  CHECK(text_at(world.allocate(R"(,"owner":"ann","strategy":"sticky","dry_run":true)"), "ip") ==
        "10.0.0.3");
  const http::Response refusal = world.perform(post(
      "bulk",
      R"({"op":"allocation.move","ids":["alloc-2"],"network_id":"net-1","keep_offset":true})"));
  check_has(refusal.body, "10.0.0.2 is vacated through 2024-02-14");
  world.write(post(fmt::format("revisions/{}/undo", move.value())));
  CHECK(world.last_day_of("10.0.1.1") == "2024-02-14");
  CHECK(world.last_day_of("10.0.0.2") == "");
  world.write(post("allocations/alloc-2/release"));
  CHECK(world.last_day_of("10.0.1.2") == "");
}

TEST_CASE("vacated addresses follow their network to another VRF, and end with that VRF") {
  VacatedWorld world;
  world.write(post("vrfs", R"({"name":"our lab"})"));
  world.patch("networks/net-1", R"({"gateway":"last"})");
  CHECK(world.patch("networks/net-1", R"({"vrf":"our lab"})") == "");
  CHECK(world.last_day_of("10.0.0.1") == "");
  CHECK(world.next() == "10.0.0.2");
  check_has(world.patch("networks/net-1", R"({"gateway":null})"), "10.0.0.254 --vrf 'our lab'`");
  world.write(del("networks/net-1"));
  world.write(del("vrfs/vrf-2"));
  CHECK(world.state.vacated_count() == 0);
}

TEST_CASE("beyond the limit, the vacated ranges that end first are dropped with a warning") {
  VacatedWorld world;
  const ipam::Day today = ipam::day_of(world.now);
  for (std::size_t i = 0; i < ipam::vacated_ranges_max; ++i) {
    const ipam::Address address{ipam::Family::ipv6, i};
    world.state.load_vacated(
        {ipam::vrf_default, address, address, ipam::VacatedBy::move, today + (i == 7 ? 1 : 2)});
  }
  world.write(post("vrfs", R"({"name":"blue"})"));
  world.write(post("networks", R"({"cidr":"10.0.0.0/24","gateway":"first","vrf":"blue"})"));
  const http::Response token =
      world.perform(post("tokens", R"({"name":"t","role":"editor","vrfs":["blue"]})"));
  const api::Caller limited{"t", ipam::Role::editor, {ipam::VrfId(2)}, ipam::TokenId(1)};
  REQUIRE(token.status == 201);
  const std::string hidden = header_of(
      world.perform(api::route(
          request(http::Method::patch, "networks/net-2", R"({"gateway":null,"dry_run":true})"),
          limited)),
      "Warning");
  check_has(hidden, "this write ends the protection of one early. Reserve");
  for (const char* const edit : {R"({"gateway":"last","dry_run":true})", R"({"gateway":"last"})"}) {
    const std::string warning = world.patch("networks/net-1", edit);
    check_has(warning, "this write ends the protection of one early: ::7. Reserve");
    check_has(warning, "VACATED_LIMIT");
  }
  CHECK(world.state.vacated_count() == ipam::vacated_ranges_max);
  CHECK(world.last_day_of("::7") == "");
  CHECK(world.last_day_of("10.0.0.1") == "2024-02-14");
}

TEST_CASE("a release leaves what importing the host's DHCP lease afterwards would leave") {
  const auto observation_after = [](bool imports_first) {
    VacatedWorld world;
    const http::Request lease = post("observations", R"({"hosts":[
        {"ip":"10.0.0.2","mac":"02:00:00:00:00:07","hostname":"desk","evidence":"lease"}]})");
    world.allocate(R"(,"mac":"02:00:00:00:00:07")");
    if (imports_first) world.write(lease);
    world.write(post("allocations/alloc-1/release"));
    if (!imports_first) world.write(lease);
    CHECK(world.next() == "10.0.0.3");
    return world.state.observation(*ipam::parse_address("10.0.0.2"), ipam::vrf_default).value();
  };
  CHECK(observation_after(true) == observation_after(false));
}

TEST_CASE("a pool's figure counts later allocations, and the clients that it takes back") {
  VacatedWorld world;
  world.add_pool("10.0.0.99", "10.0.0.103");
  world.write(post("observations", R"({"hosts":[
      {"ip":"10.0.0.99","mac":"02:00:00:00:00:01","evidence":"lease"},
      {"ip":"10.0.0.100","mac":"02:00:00:00:00:02","evidence":"lease"}]})"));
  const auto used = [&world] {
    const boost::json::value stats = world.stats();
    for (const boost::json::value& supply : stats.at("capacity").at("supplies").as_array())
      if (supply.at("kind") == "dhcp") return supply.at("used").as_int64();
    return std::int64_t{-1};
  };
  world.shrink_pool();
  CHECK(used() == 1);
  world.undo();
  CHECK(used() == 2);
  CHECK(parsed(world.perform(get("addresses/10.0.0.99")))
            .at("observation")
            .at("released_on")
            .is_null());
  for (int count = 3; count <= 5; ++count) {
    world.allocate(R"(,"reservation_id":"res-1")");
    CHECK(used() == count);
  }
}

TEST_CASE("a new network takes its parent's quarantine period unless it states one") {
  VacatedWorld world(R"(,"quarantine_seconds":600)");
  const auto period_of = [&world](const std::string& cidr, ipam::VrfId vrf = ipam::vrf_default) {
    return world.state.network(*ipam::parse_prefix(cidr), vrf)->quarantine_seconds;
  };
  world.allocate(R"(,"ip":"10.0.0.70")");
  world.write(post("networks", R"({"cidr":"10.0.0.32/27"})"));
  world.write(post("networks", R"({"cidr":"10.0.0.64/27","quarantine_seconds":0})"));
  world.write(post("/api/ipam/prefixes", R"({"prefix":"10.0.0.96/27"})"));
  world.write(post("import?format=prefixes", "10.0.0.128/27"));
  CHECK(period_of("10.0.0.32/27") == 600);
  CHECK(period_of("10.0.0.64/27") == 0);
  CHECK(period_of("10.0.0.96/27") == 600);
  CHECK(period_of("10.0.0.128/27") == 0);
  world.write(post("transactions", R"({"operations":[
      {"op":"vrf.create","name":"lab"},
      {"op":"network.create","cidr":"10.0.0.0/16","vrf":"$0.id","quarantine_seconds":60},
      {"op":"network.create","cidr":"10.0.0.0/28","vrf":"lab"},
      {"op":"network.update","id":"net-1","quarantine_seconds":900},
      {"op":"network.delete","id":"net-2"},
      {"op":"network.create","cidr":"10.0.0.32/28"}]})"));
  CHECK(period_of("10.0.0.0/28", ipam::VrfId(2)) == 60);
  CHECK(period_of("10.0.0.32/28") == 900);
}

TEST_CASE("the end of a vacated range makes only the watchers of its VRF reload") {
  VacatedWorld world;
  world.write(post("vrfs", R"({"name":"blue"})"));
  world.patch("networks/net-1", R"({"gateway":null})");
  for (const ipam::VrfId vrf : {ipam::VrfId(2), ipam::vrf_default}) {
    const api::Caller limited{"t", ipam::Role::viewer, {vrf}, {}};
    const http::Response watch = world.perform(api::route(get("watch?view=touched"), limited));
    world.write(del("observations?vacated=true&within=10.0.0.1"));
    std::string events;
    for (int i = 0; i < 2; ++i)
      watch.stream->next([&](const http::BodySource::Piece& piece) { events += piece.bytes; });
    world.hub->tick(1000);
    CHECK(events.contains(R"("more":true)") == (vrf == ipam::vrf_default));
    watch.stream->cancel();
    for (const char* const edit : {R"({"gateway":"first"})", R"({"gateway":null})"})
      world.patch("networks/net-1", edit);
  }
}
