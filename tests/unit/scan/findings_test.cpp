#include "scan/findings.hpp"

#include <doctest/doctest.h>

#include <algorithm>

#include "addresses.hpp"

using namespace scan;

namespace {

constexpr Mac listed_mac = {2, 0, 0, 0, 0, 7};

RouterSummary merge_into(Findings& findings, const std::vector<RouterTable>& tables) {
  const std::vector<Range> plan = {{lan(0), lan(511)}, {lan(1), lan(2)}};
  return merge_tables(tables, {{"10.0.0.0/24", {lan(1), lan(254)}}}, RangeSet(plan), findings);
}

}  // namespace

TEST_CASE("tables and replies become one list of the named networks' hosts") {
  Findings findings{.hosts = {{lan(3)}, {lan(1)}}};
  RouterTable table{"a"};
  for (const unsigned at : {1U, 2U, 300U, 513U, 514U, 769U})
    table.hosts.push_back({lan(at), listed_mac});
  const RouterSummary summary = merge_into(findings, {table, table});
  CHECK(findings.hosts == std::vector<Host>{
      {lan(1)}, {lan(1), listed_mac, true}, {lan(2), listed_mac, true}, {lan(3)}});
  CHECK(summary.hosts == 6);
  CHECK(summary.outside == 3);
  CHECK(summary.examples == std::vector<std::string>{"10.0.2.1", "10.0.3.1"});
  CHECK(findings.partial.empty());
  CHECK(findings.warnings.empty());
}

TEST_CASE("a routed network is partial unless a router that was read has an entry in it") {
  const RouterTable good{"a", {{lan(1), listed_mac}}}, elsewhere{"b", {{lan(300), listed_mac}}};
  const auto is_partial = [](const std::vector<RouterTable>& tables, Findings findings) {
    merge_into(findings, tables);
    CHECK(findings.failures.size() + findings.warnings.size() == 1);
    return !findings.partial.empty();
  };
  const RouterTable broken{"c", good.hosts, "timeout"}, down{"c", {}, "timeout"};
  CHECK_FALSE(is_partial({good, broken}, {}));
  CHECK_FALSE(is_partial({good, RouterTable{"c"}}, {}));
  CHECK(is_partial({good, down}, {.hosts = {{lan(1)}, {lan(2)}, {lan(3)}}}));
  CHECK(is_partial({elsewhere, broken}, {}));
  CHECK(is_partial({elsewhere, down}, {}));
  CHECK(is_partial({broken}, {.attached = {"10.0.0.0/24"}}));
  CHECK_FALSE(is_partial({down}, {.attached = {"10.0.0.0/24"}}));
  CHECK(is_partial({elsewhere}, {}));
  CHECK_FALSE(is_partial({elsewhere}, {.attached = {"10.0.0.0/24"}}));
}

TEST_CASE("a subnet that answers ping but has no entry is partial") {
  Findings findings{.hosts = {{lan(1)}, {lan(257)}}};
  Network network{"10.0.0.0/22", {lan(1), lan(1022)}};
  for (const unsigned at : {0U, 256U, 512U}) network.subnets.push_back({lan(at), 24});
  merge_tables({{"a", {{lan(1), listed_mac}}}}, {network}, RangeSet({network.range}), findings);
  REQUIRE(findings.partial.size() == 1);
  CHECK(findings.partial[0].first == lan(256));
}

TEST_CASE("a random IPv6 address is dropped unless it is known") {
  std::vector<Host> hosts;
  for (const char* text : {"10.0.0.1", "fd00::ffff:ffff", "fd00::200:5eff:fe00:5301",
                           "fd00::1:2:3:5", "fd00::1:2:3:7", "fd00::1:0:0"})
    hosts.push_back({ip_of(text)});
  hosts.push_back({hosts.back().ip, listed_mac, true});
  const Range block{ip_of("fd00::1:2:3:4"), ip_of("fd00::1:2:3:6")};
  CHECK(drop_temporary({{"", {}, {}, {block}}}, hosts) == 2);
  CHECK(hosts.back().ip == ip_of("fd00::1:2:3:5"));
}
