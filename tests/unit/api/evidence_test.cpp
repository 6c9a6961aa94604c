// Tests what replies, cache entries and leases mean for released hosts, DHCP pools and old
// observations.
#include <doctest/doctest.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness.hpp"

namespace evidence_test {
namespace {

using namespace api_test;
using Entries = std::vector<std::string>;

std::string mac_field(int mac) {
  return mac != 0 ? fmt::format(R"(,"mac":"02:00:00:00:00:{:02}")", mac) : "";
}

std::string entry(std::string_view evidence, int host, int mac, std::string_view more = "") {
  const std::string kind = evidence.empty() ? "" : fmt::format(R"(,"evidence":"{}")", evidence);
  return fmt::format(R"({{"ip":"10.0.0.{}"{}{}{}}})", host, mac_field(mac), kind, more);
}

constexpr std::string_view partial = R"(,"partial":true)";

// The network has a gateway, which every complete scan shows, and a pool from .100 to .109.
struct Office : World {
  Office() {
    send("networks", R"({"cidr":"10.0.0.0/25","gateway":"10.0.0.1"})");
    send("networks/net-1/reservations",
         R"({"start":"10.0.0.100","end":"10.0.0.109","tags":["dhcp"]})");
  }
  http::Response send(const std::string& target, const std::string& body) {
    http::Response response = perform(api::route(post(target, body), api::Caller(), now));
    REQUIRE_MESSAGE(response.status < 300, response.body);
    return response;
  }
  std::string allocate(int host, int mac, const std::string& more = "") {
    return text_at(send("allocations", entry("", host, mac, R"(,"network_id":"net-1")" + more)),
                   "id");
  }
  void edit(const std::string& target, const std::string& body) {
    const http::Response response = perform(api::route(patch(target, body), api::Caller(), now));
    REQUIRE_MESSAGE(response.status == 200, response.body);
  }
  void release(const std::string& id) { send("allocations/" + id + "/release", "{}"); }
  http::Response report(const Entries& hosts, std::string_view more = "") {
    return send("observations", fmt::format(R"({{"hosts":[{}]{}}})", fmt::join(hosts, ","), more));
  }
  void scan_without_hosts(std::string_view evidence) { report({entry(evidence, 1, 1)}); }
  void wait(int days) {
    now += ipam::TimeMs{86'400'000} * days;
    expire_leases();
  }
  std::string seen(int host, const char* member = "status") {
    const auto address = parsed(perform(get(fmt::format("addresses/10.0.0.{}", host))));
    const boost::json::value& found = address.at("observation");
    return found.is_null() || found.at(member).is_null() ? ""
                                                         : found.at(member).as_string().c_str();
  }
  std::uint64_t withheld() const { return state.observed_count(ipam::NetworkId(1)); }
  ipam::PoolUse pool() const { return state.pool_use(ipam::NetworkId(1)); }
  std::size_t events() {
    std::size_t count = 0;
    const boost::json::value log = parsed(perform(get("audit?limit=1000")));
    for (const boost::json::value& one : log.as_array())
      count += one.at("action").as_string().ends_with("_found") ? 1 : 0;
    return count;
  }
};

std::size_t count_of(Office& office, const std::string& status) {
  return parsed(office.perform(get("allocations?discovery=" + status))).as_array().size();
}

TEST_CASE("only an enlargement of a network hides its silent hosts") {
  Office office;
  office.allocate(2, 2);
  office.wait(1);
  office.scan_without_hosts("reply");
  for (const char* edit : {R"({"quarantine_seconds":60})", R"({"description":"office"})"}) {
    office.edit("networks/net-1", edit);
    CHECK(count_of(office, "silent") == 1);
  }
  office.edit("networks/net-1", R"({"cidr":"10.0.0.0/24"})");
  office.edit("networks/net-1", R"({"description":"larger"})");
  CHECK(count_of(office, "silent") == 0);
  office.wait(1);
  office.scan_without_hosts("reply");
  CHECK(count_of(office, "silent") == 1);
}

TEST_CASE("an old mismatch or conflict becomes stale") {
  Office office;
  office.allocate(2, 2);
  office.allocate(3, 3);
  office.report({entry("reply", 2, 12), entry("reply", 3, 3), entry("reply", 3, 13)});
  CHECK(office.seen(2) + office.seen(3) == "mismatchconflict");
  office.wait(31);
  office.scan_without_hosts("reply");
  CHECK(office.seen(2) + office.seen(3) == "stalestale");
  CHECK(count_of(office, "silent") == 2);
  CHECK(count_of(office, "mismatch") + count_of(office, "conflict") == 0);
  const auto summary = parsed(office.perform(get("observations/summary")));
  CHECK(summary.at("stale") == 2);
  CHECK(summary.at("mismatch") == 0);
}

TEST_CASE("the trace of a host that has left withholds its address until a later scan lacks it") {
  for (const std::string_view kind : {"cache", "lease"})
    for (const std::string_view known_by : {"record", "observation", "nothing"})
      for (const std::string_view ending : {"release", "expiry", "transaction", "network"}) {
        INFO(fmt::format("{}, {}, {}", kind, known_by, ending));
        Office office;
        office.scan_without_hosts(kind);
        const std::string id = office.allocate(2, known_by == "record" ? 2 : 0, R"(,"ttl":60)");
        if (known_by == "observation") office.report({entry(kind, 2, 2)});
        if (ending == "release") office.release(id);
        if (ending == "expiry") office.wait(1);
        if (ending == "network") office.send("networks/net-1/release", "{}");
        if (ending == "transaction")
          office.send("transactions",
                      R"({"operations":[{"op":"allocation.release","id":")" + id + "\"}]}");
        const bool is_kept = known_by == "observation" && (ending == "expiry" || kind == "lease");
        CHECK(office.withheld() == (is_kept ? 1 : 0));

        office.report({entry(kind, 2, 2)});
        CHECK(office.seen(2) == "reserved");
        CHECK(office.seen(2, "released_on") == (ending == "expiry" ? "2024-01-16" : "2024-01-15"));
        office.scan_without_hosts(kind);
        office.wait(1);
        office.report({entry(kind, 1, 1, partial)});
        office.report({entry(kind, 1, 1)}, R"(,"split":true)");
        office.report({entry(kind, 1, 1)}, R"(,"dry_run":true)");
        for (const std::string_view other : {"", "reply", "cache", "lease"})
          if (other != kind) office.scan_without_hosts(other);
        CHECK(office.withheld() == 1);
        office.scan_without_hosts(kind);
        if (kind == "lease") {
          CHECK(office.withheld() == 1);
          office.wait(1);
          office.report({entry(kind, 1, 1, partial)}, R"(,"damaged":true)");
          office.scan_without_hosts("cache");
          CHECK(office.withheld() == 1);
          office.report({entry(kind, 1, 1, partial)});
        }
        CHECK(office.withheld() == 0);
        CHECK(office.events() == 0);
      }
}

TEST_CASE("only a reply, a late cache entry or another device makes a released address unknown") {
  struct Case {
    std::string_view evidence;
    int mac, days;
    bool is_unknown;
  };
  for (const Case one : {Case{"reply", 2, 0, true}, Case{"reply", 0, 0, true}, Case{"", 2, 0, true},
                         Case{"cache", 2, 1, false}, Case{"cache", 2, 2, true},
                         Case{"cache", 3, 0, true}, Case{"lease", 2, 20, false}})
    for (const bool has_trace : {false, true}) {
      INFO(fmt::format("{} of {} after {} days, {}", one.evidence, one.mac, one.days, has_trace));
      Office office;
      office.release(office.allocate(2, 2));
      if (has_trace) office.report({entry("cache", 2, 2)});
      office.wait(one.days);
      for (int round = 0; round < 2; ++round) office.report({entry(one.evidence, 2, one.mac)});
      CHECK(office.seen(2) == (one.is_unknown ? "unknown" : "reserved"));
      CHECK(office.events() == (one.is_unknown ? 1 : 0));
      office.wait(one.evidence == "lease" ? 2 : 1);
      for (const char* kind : {"reply", "cache", "lease"}) office.scan_without_hosts(kind);
      CHECK(office.withheld() == (one.is_unknown ? 1 : 0));
    }
}

TEST_CASE("a host that was released during a scan is unknown only if it answers the next one") {
  Office office;
  const std::string id = office.allocate(2, 2);
  const auto began = [&] {
    return fmt::format(R"(,"began_at_revision":{})", office.revision().value());
  };
  const std::string before = began();
  office.release(id);
  const Entries hosts{entry("reply", 2, 0), entry("cache", 2, 2)};
  office.report(hosts, before);
  CHECK(office.withheld() == 1);
  CHECK(office.events() == 0);
  office.report(hosts, began());
  CHECK(office.events() == 1);
}

TEST_CASE("the trace of a former holder is no conflict with the next holder") {
  for (const int planned : {0, 3})
    for (const int first : {2, 3}) {
      Office office;
      office.release(office.allocate(2, 2));
      office.allocate(2, planned);
      for (const int mac : {first, 5 - first}) office.report({entry("cache", 2, mac)});
      CHECK(office.seen(2) == "ok");
      CHECK(office.seen(2, "mac") == "02:00:00:00:00:03");
      CHECK(office.events() == 0);
      office.report({entry("reply", 2, 2)});
      CHECK(office.seen(2) == "conflict");
    }
}

TEST_CASE("a ping of the next holder does not confirm the former holder's MAC address") {
  for (const int recorded : {0, 2})
    for (const bool is_pinged_first : {false, true}) {
      Office office;
      office.scan_without_hosts("cache");
      office.release(office.allocate(2, recorded));
      office.allocate(2, 0);
      if (is_pinged_first) office.report({entry("reply", 2, 0)});
      for (const int mac : {2, 3}) office.report({entry("reply", 2, 0), entry("cache", 2, mac)});
      CHECK(office.seen(2) == "ok");
      CHECK(office.events() == 0);
      office.report({entry("cache", 2, 4)});
      CHECK(office.seen(2) == "conflict");
    }
}

TEST_CASE("a scan does not free an expired host whose lease began on an earlier day") {
  Office office;
  office.allocate(2, 2, R"(,"ttl":90000)");
  office.report({entry("lease", 2, 2)});
  office.wait(1);
  office.report({entry("reply", 2, 2)});
  for (int day = 0; day < 2; ++day) office.wait(1);
  office.scan_without_hosts("reply");
  CHECK(office.withheld() == 1);
  office.wait(1);
  office.scan_without_hosts("lease");
  CHECK(office.withheld() == 0);
}

TEST_CASE("leases make no static host silent or stale, but a complete scan does") {
  Office office;
  office.allocate(2, 2);
  office.allocate(3, 3);
  office.report({entry("reply", 3, 3)});
  const auto count = [&](std::string_view status) {
    const auto hosts = office.perform(get(fmt::format("allocations?discovery={}", status)));
    return parsed(hosts).as_array().size();
  };
  office.wait(40);
  office.report({entry("lease", 100, 4), entry("lease", 101, 5, R"(,"partial":false)")});
  CHECK(count("silent") == 0);
  CHECK(office.seen(3) == "ok");
  office.scan_without_hosts("reply");
  CHECK(count("silent") > 0);
  CHECK(office.seen(3) == "stale");
}

TEST_CASE("an undone allocation of a traced address keeps the full protection") {
  Office office;
  office.release(office.allocate(2, 2));
  office.report({entry("cache", 2, 2)});
  office.allocate(2, 2);
  office.send(fmt::format("revisions/{}/undo", office.revision().value()), "{}");
  office.wait(1);
  office.scan_without_hosts("cache");
  CHECK(office.withheld() == 1);
}

TEST_CASE("a released host is recognized after its network has moved to another VRF") {
  Office office;
  office.release(office.allocate(2, 2));
  office.send("vrfs", R"({"name":"blue"})");
  REQUIRE(office.perform(patch("networks/net-1", R"({"vrf":"blue"})")).status == 200);
  office.report({entry("cache", 2, 2)}, R"(,"vrf":"blue")");
  CHECK(office.withheld() == 1);
  CHECK(office.events() == 0);
}

TEST_CASE("a release under a clock that was ahead hides no later reply") {
  Office office;
  office.state.load_departure({ipam::vrf_default, ipam::parse_address("10.0.0.2").value(), 0,
                               ipam::day_of(office.now) + 99, office.revision()});
  office.report({entry("reply", 2, 2)});
  CHECK(office.seen(2) == "unknown");
}

TEST_CASE("ping does not end the protection of an expired host that answered ARP") {
  Office office;
  office.allocate(2, 2, R"(,"ttl":60)");
  office.report({entry("reply", 2, 2)});
  for (int day = 0; day < 2; ++day) office.wait(1);
  office.report({entry("reply", 1, 0), entry("reply", 100, 9)});
  CHECK(office.withheld() == 1);
  office.scan_without_hosts("reply");
  CHECK(office.withheld() == 0);
}

TEST_CASE("a moved host keeps its protection, and a restored host is no trace") {
  Office office;
  const std::string id = office.allocate(2, 2);
  office.report({entry("cache", 2, 2)});
  office.send(
      "transactions",
      fmt::format(R"({{"operations":[{},{{"op":"allocation.release","id":"{}"}}]}})",
                  entry("", 3, 2, R"(,"op":"allocation.create","network_id":"net-1")"), id));
  office.release(office.allocate(4, 4));
  const ipam::Revision released = office.revision();
  office.report({entry("cache", 2, 2), entry("cache", 4, 4)});
  office.send(fmt::format("revisions/{}/undo", released.value()), "{}");
  office.wait(1);
  office.scan_without_hosts("cache");
  CHECK(office.withheld() == 1);
  CHECK(office.seen(4) == "ok");
  CHECK(office.seen(4, "released_on").empty());
}

TEST_CASE("the clients of a pool succeed each other") {
  for (const char* first : {"reply", "cache", "lease"})
    for (const char* second : {"reply", "cache", "lease"}) {
      Office office;
      office.report({entry(first, 100, 2, R"(,"hostname":"first")")});
      office.report({entry(second, 100, 3, R"(,"hostname":"second")")});
      if (std::string_view(second) != "cache") office.report({entry("cache", 100, 2)});
      if (std::string_view(second) == "reply" && std::string_view(first) != "lease")
        office.report({entry("lease", 100, 2)});
      CHECK(office.seen(100, "hostname") == "second");
      office.report({entry("lease", 100, 3)});
      CHECK(office.seen(100) == "reserved");
      CHECK(office.events() == 0);
    }
}

TEST_CASE("two replies to one scan are a conflict in a pool, until a later scan disagrees") {
  for (const Entries& last : {Entries{entry("reply", 100, 3)}, Entries{entry("reply", 1, 1)}}) {
    Office office;
    for (int day = 0; day < 3; ++day) {
      office.report({entry("lease", 100, 4, partial)});
      office.report({entry("reply", 100, 2), entry("reply", 100, 3)});
      office.report({entry("reply", 100, 2)});
      CHECK(office.seen(100) == "conflict");
      office.wait(1);
    }
    office.report(last);
    CHECK(office.seen(100) == "reserved");
    CHECK(office.events() == 1);
  }
}

TEST_CASE("a device beside a confirmed lease is one conflict, which ends after it has left") {
  for (const bool is_intruder_first : {false, true})
    for (const int in_between : {2, 3})
      for (const std::string_view ending : {"intruder", "client", "both asleep"}) {
        INFO(fmt::format("{}, {}, {}", is_intruder_first, in_between, ending));
        Office office;
        if (is_intruder_first) office.report({entry("cache", 100, 3)});
        for (int day = 0; day < 7; ++day) {
          for (const int mac : {in_between, 3, in_between}) {
            office.report({entry("lease", 100, 2, partial)});
            office.report({entry("reply", 100, 0), entry("cache", 100, mac)});
          }
          CHECK(office.seen(100) == (is_intruder_first && day < 2 ? "reserved" : "conflict"));
          office.wait(1);
        }
        for (int day = 0; day < 4; ++day) {
          if (ending == "both asleep") office.scan_without_hosts("cache");
          else office.report({entry("cache", 100, ending == "client" ? 3 : 2)});
          if (ending != "client") office.report({entry("lease", 100, 2, partial)});
          office.wait(1);
        }
        CHECK(office.seen(100) == "reserved");
        CHECK(office.events() == 1);
      }
}

TEST_CASE("the old entry of a second router disputes no lease") {
  Office office;
  for (int round = 0; round < 2; ++round) {
    office.report({entry("lease", 100, 2, partial)});
    office.report({entry("cache", 100, 2), entry("cache", 100, 3)});
  }
  CHECK(office.events() == 0);
}

TEST_CASE("a replaced device is a conflict only if it answers after its successor") {
  for (const int recorded : {0, 2})
    for (const char* kind : {"reply", "cache", "lease"})
      for (const bool lingers : {false, true}) {
        INFO(fmt::format("{}, {}, {}", recorded, kind, lingers));
        Office office;
        const std::string id = office.allocate(2, recorded);
        office.report({entry(kind, 2, 2)});
        office.edit("allocations/" + id, R"({"mac":"02:00:00:00:00:03"})");
        CHECK(office.seen(2) == (recorded != 0 ? "ok" : "mismatch"));
        if (lingers) office.report({entry(kind, 2, 2)});
        office.report({entry(kind, 2, 3)});
        office.report({entry("lease", 2, 2), entry("cache", 2, 2)});
        CHECK(office.seen(2) == "ok");
        CHECK(office.events() == 0);
        office.report({entry("reply", 2, 2)});
        CHECK(office.events() == 1);
      }
}

TEST_CASE("an undone replacement is planned too, but both devices in one scan are a conflict") {
  for (const bool do_both_answer : {false, true}) {
    Office office;
    office.edit("allocations/" + office.allocate(2, 2), R"({"mac":"02:00:00:00:00:03"})");
    const ipam::Revision edited = office.revision();
    office.report({entry("reply", 2, 3)});
    office.send(fmt::format("revisions/{}/undo", edited.value()), "{}");
    office.report({entry("reply", 2, do_both_answer ? 3 : 2), entry("reply", 2, 2)});
    CHECK(office.seen(2) == (do_both_answer ? "conflict" : "ok"));
  }
}

TEST_CASE("a moved host or a former client is unknown only if it stays without a lease") {
  for (const std::string_view change : {"move", "release first", "smaller pool", "no pool"})
    for (const int lease_days : {0, 5})
      for (const bool stays : {false, true}) {
        INFO(fmt::format("{}, {}, {}", change, lease_days, stays));
        Office office;
        const int host = change.ends_with("pool") ? 100 : 2;
        if (host == 2) office.allocate(2, 2);
        office.report({entry("reply", host, 2)});
        Entries move{entry("", 3, 2, R"(,"op":"allocation.create","network_id":"net-1")"),
                     R"({"op":"allocation.release","id":"alloc-1"})"};
        if (change == "release first") std::swap(move[0], move[1]);
        if (host == 2)
          office.send("transactions",
                      fmt::format(R"({{"operations":[{}]}})", fmt::join(move, ",")));
        else
          office.edit("networks/net-1/reservations/res-1",
                      change == "no pool" ? R"({"start":"10.0.0.109","tags":[]})"
                                          : R"({"start":"10.0.0.105"})");
        for (int day = 0; day < lease_days + 4; ++day) {
          if (day <= lease_days + 1) CHECK(office.seen(host) == "reserved");
          if (day <= lease_days || stays) office.report({entry("reply", host, 2)});
          else office.scan_without_hosts("reply");
          if (day < lease_days) office.report({entry("lease", host, 2, partial)});
          else office.scan_without_hosts("lease");
          office.wait(1);
        }
        CHECK(office.seen(host) == (stays ? "unknown" : "reserved"));
        CHECK(office.events() == (stays ? 1 : 0));
        office.wait(26);
        office.scan_without_hosts("reply");
        const bool is_vacated = host == 100 && lease_days == 0;
        CHECK(office.withheld() == (is_vacated ? 0 : 1));
        CHECK(text_at(office.perform(get(fmt::format("addresses/10.0.0.{}", host))), "status") ==
              (is_vacated ? "vacated" : "free"));
      }
}

TEST_CASE("a released host is not unknown while its predecessor keeps the address protected") {
  Office office;
  office.report({entry("cache", 2, 9)});
  office.wait(3);
  const std::string id = office.allocate(2, 2);
  office.report({entry("cache", 2, 2)});
  office.wait(3);
  office.release(id);
  office.wait(3);
  office.scan_without_hosts("cache");
  CHECK(office.seen(2) == "reserved");
  CHECK(office.withheld() == 1);
  office.report({entry("reply", 2, 9)});
  CHECK(office.seen(2) == "unknown");
}

TEST_CASE("a host that is replaced and moved between two scans leaves no unknown device") {
  for (const int recorded : {0, 2}) {
    CAPTURE(recorded);
    Office office;
    const std::string id = office.allocate(2, recorded);
    office.report({entry("cache", 2, 2)});
    office.wait(1);
    office.edit("allocations/" + id, R"({"mac":"02:00:00:00:00:03"})");
    office.send("transactions",
                fmt::format(R"({{"operations":[{},{{"op":"allocation.release","id":"{}"}}]}})",
                            entry("", 3, 3, R"(,"op":"allocation.create","network_id":"net-1")"),
                            id));
    CHECK(office.seen(2) == "reserved");
    office.report({entry("cache", 2, 3), entry("cache", 3, 3)});
    CHECK(office.seen(2) == "reserved");
    CHECK(office.withheld() == 1);
    CHECK(office.events() == 0);
  }
}

TEST_CASE("a replacement uncovers another device only if that was seen recently") {
  for (const int days : {0, 30, 31})
    for (const bool moves : {false, true}) {
      INFO(fmt::format("{}, {}", days, moves));
      Office office;
      const std::string id = office.allocate(2, 2);
      office.report({entry("reply", 2, 2), entry("reply", 2, 9)});
      office.wait(days);
      office.report({entry("reply", 2, 2)});
      office.edit("allocations/" + id, R"({"mac":"02:00:00:00:00:03"})");
      const bool is_recent = days <= 30;
      CHECK(office.seen(2) == (is_recent ? "mismatch" : "ok"));
      Entries operations{R"({"op":"allocation.release","id":")" + id + "\"}"};
      if (moves)
        operations.push_back(entry("", 3, 3, R"(,"op":"allocation.create","network_id":"net-1")"));
      office.send("transactions",
                  fmt::format(R"({{"operations":[{}]}})", fmt::join(operations, ",")));
      CHECK((office.seen(2) == "unknown") == (moves ? days == 0 : is_recent));
      office.wait(2);
      office.scan_without_hosts("reply");
      CHECK(office.withheld() == (is_recent || moves ? 1 : 0));
      office.report({entry("reply", 2, 9)});
      CHECK(office.seen(2) == "unknown");
    }
}

TEST_CASE("the network cards in more_macs are one host") {
  Office office;
  const std::string id = office.allocate(2, 2);
  const Entries cards{entry("reply", 2, 3), entry("reply", 2, 2)};
  office.report(cards);
  CHECK(office.seen(2) == "conflict");
  office.edit("allocations/" + id,
              R"({"metadata":{"more_macs":"02-00-00-00-00-03, none 0200.0000.0004"}})");
  CHECK(office.seen(2) == "ok");
  for (const Entries& hosts : {cards, Entries{entry("cache", 2, 4)}}) {
    office.wait(1);
    office.report(hosts);
    CHECK(office.seen(2) == "ok");
  }
  SUBCASE("another device is still a conflict") {
    office.report({entry("reply", 2, 5)});
    CHECK(office.events() == 2);
  }
  SUBCASE("all cards depart") {
    office.release(id);
    office.report({entry("cache", 2, 4)});
    CHECK(office.seen(2) == "reserved");
    CHECK(office.events() == 1);
  }
}

TEST_CASE("command version 7 knows of no replacement and no disputed lease") {
  Office office;
  office.version = office.rules = 7;
  const std::string id = office.allocate(2, 2);
  office.report({entry("reply", 2, 2), entry("lease", 100, 4)});
  office.edit("allocations/" + id, R"({"mac":"02:00:00:00:00:03"})");
  office.report({entry("reply", 2, 3), entry("cache", 100, 5)});
  office.report({entry("lease", 100, 4)});
  CHECK(office.seen(2) == "conflict");
  CHECK(office.seen(100) == "reserved");
}

TEST_CASE("a pool keeps the peaks of two days, and leases take precedence over scans") {
  Office office;
  const ipam::Day today = ipam::day_of(office.now);
  office.report({entry("cache", 100, 2), entry("reply", 100, 0), entry("cache", 101, 3)});
  office.report({entry("cache", 102, 4)});
  CHECK(office.pool().latest == ipam::PoolPeak{today, false, 2});
  office.report({entry("lease", 102, 4)});
  office.report({entry("cache", 100, 2), entry("cache", 101, 3)});
  office.wait(3);
  office.allocate(109, 9, R"(,"force":true)");
  office.report({entry("lease", 102, 4)});
  CHECK(office.pool() == ipam::PoolUse{ipam::NetworkId(1), {today + 3, true, 2}, {today, true, 1}});
  const ipam::Revision before = office.revision();
  office.report({entry("lease", 102, 4)});
  CHECK(office.revision() == before);
}

TEST_CASE("a router's table never makes replies suspect") {
  Entries pinged, aliases, full;
  for (int host = 2; host < 22; ++host) {
    pinged.insert(pinged.end(), {entry("reply", host, 0), entry("cache", host, 2)});
    aliases.push_back(entry(host < 12 ? "reply" : "cache", host, 2));
  }
  for (int host = 2; host < 127; ++host)
    full.insert(full.end(), {entry("reply", host, 0), entry("cache", host, 1 + host % 99)});
  CHECK(text_at(Office().report(pinged), "recorded") == "20");
  CHECK(text_at(Office().report(aliases), "recorded") == "10");
  CHECK(Office().report(full).body == R"({"recorded":125,"unchanged":0,"outside":0,"suspect":[]})");
  for (std::size_t i = 1; i < 20; i += 2) full[i] = full[i - 1];
  CHECK(text_at(Office().report(full), "recorded") == "115");
}

TEST_CASE("observations of unallocated addresses age without a scan, and stay deleted") {
  Office office;
  office.allocate(3, 3);
  const std::string dated = R"(,"partial":true,"seen_at":"2024-01-15T09:00:00Z")";
  const Entries leases{entry("lease", 2, 2, dated), entry("lease", 3, 3, dated)};
  office.report(leases);
  office.wait(30);
  CHECK(office.seen(2) == "unknown");
  office.wait(1);
  CHECK(office.state.observation_count() == 1);
  office.report(leases);
  CHECK(office.state.observation_count() == 1);
  CHECK(office.seen(3) == "ok");
}

}  // namespace
}  // namespace evidence_test
