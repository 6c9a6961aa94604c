#include <doctest/doctest.h>

#include <set>
#include <sstream>

#include "syncer/dns/bookmark.hpp"
#include "syncer/dns/key_file.hpp"
#include "syncer/dns/plan_json.hpp"
#include "syncer/dns/report.hpp"

using namespace syncer::dns;

TEST_CASE("a key file has the format of tsig-keygen or one line") {
  for (const char* text :
       {"key \"ipam\" {\n\talgorithm hmac-sha512;\n\tsecret \"c2//cg==\";\n};\n",
        "# a\r\nkey ipam{/* b */secret \"c2//cg==\";algorithm HMAC-SHA512;}; // c",
        "hmac-sha512:ipam:c2//cg==\r\n"}) {
    const auto key = parse_key_file(text);
    REQUIRE_MESSAGE(key.has_value(), text);
    CHECK(key->algorithm == "hmac-sha512");
    CHECK(key->name == "ipam");
    CHECK(key->secret == "c2//cg==");
  }
}

TEST_CASE("an unusable key file is refused without quoting the secret") {
  for (const char* text :
       {"", "c2VjcmV0", "ipam:c2VjcmV0", "c2VjcmV0:ipam:hmac-sha256", "hmac-md5:ipam:c2VjcmV0",
        "hmac-sha256::c2VjcmV0", "hmac-sha256:ipam:", "hmac-sha256:ipam:c2VjcmV0!",
        "hmac-sha256:ipam:====", "hmac-sha256:a:c2VjcmV0\nhmac-sha256:b:c2VjcmV0",
        "key a { algorithm hmac-sha256; secret \"c2VjcmV0"}) {
    const auto key = parse_key_file(text);
    REQUIRE_MESSAGE(!key, text);
    CHECK(key.error().find("c2Vj") == std::string::npos);
  }
}

TEST_CASE("a bookmark is parsed only in its exact format") {
  const auto parse = [](const std::string& text) {
    return parse_bookmark(static_cast<char>(text.size()) + text);
  };
  CHECK(parse("v=1 revision=71204 sum=9f2c41d07ab3e655 time=1798262400000") ==
        Bookmark{71204, "9f2c41d07ab3e655", 1798262400000});
  for (const char* text : {"", "v=2 revision=1 sum=9f2c41d07ab3e655 time=1",
                           "v=1 revision=-1 sum=9f2c41d07ab3e655 time=1",
                           "v=1 revision=1 sum=9f2c time=1", "v=1 revision=1 sum=9f2c41d07ab3e655",
                           "v=1 revision=1 sum=9f2c41d07ab3e655 time=9223372036854775807"})
    CHECK_MESSAGE(!parse(text), text);
}

TEST_CASE("an event yields its networks and allocations") {
  const auto event = read_event(R"({"revision":7,"changes":[{"type":"audit"},
    {"type":"network_deleted","id":"net-3"},
    {"type":"network_put","network":{"id":"net-4","vrf_id":"vrf-2","cidr":"10.0.0.0/8",
      "metadata":{"dns.sync":"OFF","dns.domain":"lab.test"}}},
    {"type":"allocation_put","allocation":{"id":"alloc-9","network_id":"net-4","ip":"10.0.0.1",
      "hostname":"web","status":"expired","expires_at":"2026-01-01T00:00:00Z"}}]})");
  REQUIRE(event);
  REQUIRE(event->networks.size() == 2);
  CHECK(event->networks[0].vrf == 0);
  CHECK(event->networks[1].settings == Settings{"lab.test", "OFF"});
  CHECK(event->allocations.at(0).hostname.empty());
  CHECK(event->allocations.at(0).is_lease);
  CHECK_FALSE(read_event(R"({"revision":7,"changes":[{"type":"allocation_put"}]})"));
  CHECK_FALSE(read_event("[]"));
}

TEST_CASE("an allocation that lacks a required field is malformed") {
  const boost::json::value complete = boost::json::parse(R"({"id":"alloc-9","network_id":"net-4",
      "ip":"10.0.0.1","hostname":"","status":"allocated","expires_at":null})");
  CHECK(read_allocation(complete));
  for (const auto& field : complete.as_object()) {
    boost::json::object partial = complete.as_object();
    partial.erase(field.key());
    CHECK_FALSE(read_allocation(partial));
  }
}

TEST_CASE("only an allocation of the CNI plugin that still has its pod's name is a pod") {
  const auto name_of = [](const std::string& fields) {
    Plan plan(1, "example.test", 0, 1);
    plan.load(Network{1, 1, *ipam::parse_prefix("10.0.0.0/8")});
    const auto allocation = read_allocation(boost::json::parse(
        R"({"id":"alloc-1","network_id":"net-1","ip":"10.0.0.1","status":"allocated",)"
        R"("expires_at":null,)" + fields));
    plan.load(allocation.value());
    std::string name;
    plan.for_each_host([&name](const Host& host) { name = host.is_published() ? host.name : ""; });
    return name;
  };
  const std::string plugin = R"("owner":"cni/node/pods/c1/eth0",)";
  const std::string metadata = R"("metadata":{"pod":"db","namespace":"team"}})";
  CHECK(name_of(plugin + R"("hostname":"db",)" + metadata) == "db.team.example.test");
  CHECK(name_of(plugin + R"("hostname":"chosen",)" + metadata) == "chosen.example.test");
  CHECK(name_of(R"("hostname":"db",)" + metadata) == "db.example.test");
  CHECK(name_of(plugin + R"("hostname":"db","metadata":{"pod":"db"}})").empty());
  CHECK(name_of(plugin + R"("hostname":"a.test","metadata":{"pod":"a.test","namespace":"x"}})") ==
        "a.test.x.example.test");
}

TEST_CASE("the columns of a running log keep their positions") {
  std::ostringstream out;
  Report report(out, cli::OutputFormat::table);
  report.reserve_widths({"example.test"});
  std::set<std::size_t> positions;
  for (const Row& row : {Row{"add", {"a.example.test", Type::a, "10.0.0.1"}},
                         Row{"conflict", {"longer.example.test", Type::aaaa, "10.0.0.1"}}}) {
    report.add("example.test", row);
    report.print();
    const std::string text = out.str();
    positions.insert(text.rfind("10.0.0.1") - text.rfind('\n', text.size() - 2));
  }
  CHECK(positions.size() == 1);
}

TEST_CASE("a report escapes its cells in every format") {
  const auto printed = [](cli::OutputFormat format) {
    std::ostringstream out;
    Report report(out, format);
    report.add("z", {"skip", {"a\t\"b", Type::a, "10.0.0.1"}, "x, y"});
    report.print();
    return out.str();
  };
  CHECK(printed(cli::OutputFormat::json) ==
        R"([{"zone":"z","action":"skip","name":"a\t\"b","type":"A","value":"10.0.0.1",)"
        R"("reason":"x, y"}])" "\n");
  CHECK(printed(cli::OutputFormat::csv) ==
        "Zone,Action,Name,Type,Value,Reason\r\nz,skip,\"a\t\"\"b\",A,10.0.0.1,\"x, y\"\r\n");
  CHECK(printed(cli::OutputFormat::table) == "Zone  Action  Name  Type  Value     Reason\n"
                                             "z     skip    a?\"b  A     10.0.0.1  x, y\n");
}
