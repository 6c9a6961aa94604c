#include "transfer/export/zone.hpp"

#include <doctest/doctest.h>

#include <string>

namespace {

using namespace transfer;

AllocationRow host_of(std::string_view address, std::string hostname) {
  AllocationRow row;
  row.first = row.last = *ipam::parse_address(address);
  row.hostname = std::move(hostname);
  return row;
}

std::string zone_of(ZoneOptions options, const std::vector<AllocationRow>& hosts) {
  ZoneWriter writer(std::move(options));
  std::string text;
  writer.begin(text);
  std::vector<dns::Host> named;
  ipam::Allocation allocation;
  for (const AllocationRow& row : hosts) {
    allocation.id = allocation.id + 1;
    allocation.first = row.first;
    allocation.hostname = row.hostname;
    allocation.extras.set(row);
    writer.survey(named.emplace_back(writer.host_of(allocation, {}, {})));
  }
  while (writer.needs_survey()) writer.decide(1);
  for (std::size_t i = 0; i < hosts.size(); ++i) writer.write(text, named[i], hosts[i].hostname);
  writer.end(text);
  return text;
}

TEST_CASE("a forward zone has its own names alone") {
  CHECK(zone_of({"example.com", "ns.example.org", 42},
                {host_of("10.0.0.5", "WEB.example.com."), host_of("2001:db8::1", "six"),
                 host_of("10.0.0.6", "web.example.org"), host_of("10.0.0.7", "example.com"),
                 host_of("10.0.0.8", "notexample.com"),
                 host_of("10.0.0.10", "*.apps.example.com")}) ==
        "; by ipam\n$ORIGIN example.com.\n$TTL 3600\n"
        "@ IN SOA ns.example.org. hostmaster.example.com. 42 7200 900 1209600 300\n"
        "@ IN NS ns.example.org.\nweb IN A 10.0.0.5\nsix IN AAAA 2001:db8::1\n@ IN A 10.0.0.7\n"
        "*.apps IN A 10.0.0.10\n");
}

TEST_CASE("what would keep a name server from loading the zone is left out, listed and counted") {
  const std::string text = zone_of(
      {"example.com", "ns.example.org", 1},
      {host_of("10.0.0.1", "db_1.example.com"), host_of("10.0.0.2", "web-"),
       host_of("10.0.0.3", "b..example.com"), host_of("10.0.0.4", "Printer 2.0\nx IN A 1.1.1.1"),
       host_of("10.0.0.5", "."), host_of("10.0.0.6", std::string(64, 'x')),
       host_of("10.0.0.7", "db_1.example.org")});
  CHECK(text.ends_with("@ IN NS ns.example.org.\n"
                       "; left out: 10.0.0.1, as \"db_1.example.com\" is not a valid host name\n"
                       "; left out: 10.0.0.2, as \"web-\" is not a valid host name\n"
                       "; left out: 10.0.0.3, as \"b..example.com\" is not a valid host name\n"
                       "; left out: 10.0.0.4, as \"Printer 2.0\\nx IN A 1.1.1.1\" "
                       "is not a valid host name\n"
                       "; left out: 10.0.0.5, as \".\" is not a valid host name\n"
                       "; left out: 10.0.0.6, as \"" + std::string(64, 'x') +
                       "\" is not a valid host name\n"
                       "; 6 left out: see the \"left out\" comments in the zone file\n"));
}

TEST_CASE("a zone has a name server that exists") {
  const auto ends_with = [](const std::string& text, std::string_view end) {
    CAPTURE(text);
    CHECK(text.ends_with(end));
  };
  ends_with(zone_of({"example.com", ""}, {host_of("10.0.0.1", "ns")}),
            "\nns IN A 10.0.0.1\n@ IN NS ns.example.com.\n");
  ends_with(zone_of({"example.com", ""}, {host_of("10.0.0.1", "web")}),
            "\n@ IN NS localhost.\n"
            "; no name server was specified: replace localhost with your name server\n");
  ends_with(zone_of({"2.0.192.in-addr.arpa", ""}, {}),
            "\n@ IN SOA localhost. hostmaster.localhost. 1 7200 900 1209600 300\n"
            "@ IN NS localhost.\n"
            "; no name server was specified: replace localhost with your name server\n");
  ends_with(zone_of({"example.com", "ns1.example.com"}, {host_of("10.0.0.1", "ns1")}),
            "\n@ IN NS ns1.example.com.\nns1 IN A 10.0.0.1\n");
  ends_with(zone_of({"example.com", "ns1.example.com"}, {}),
            "\n; BIND refuses this zone until a host has the name ns1.example.com\n");
  // The SOA record uses localhost, because this zone's name is not valid as a server or mailbox
  // name.
  ends_with(zone_of({"_tcp.example.com", ""}, {}),
            "\n@ IN SOA localhost. hostmaster.localhost. 1 7200 900 1209600 300\n"
            "@ IN NS localhost.\n"
            "; no name server was specified: replace localhost with your name server\n");
}

TEST_CASE("a reverse zone has its own addresses alone, and names with their domain") {
  const std::vector<AllocationRow> hosts = {
      host_of("10.0.3.5", "web.example.com"), host_of("10.1.0.1", "no"), host_of("::1", "no"),
      host_of("10.0.3.6", "short"), host_of("10.0.3.7", "10.0.3.7")};
  const std::string start = "; by ipam\n$ORIGIN 0.10.in-addr.arpa.\n$TTL 3600\n"
                            "@ IN SOA ns1.example.com. hostmaster.example.com. 1 7200 900 1209600 "
                            "300\n@ IN NS ns1.example.com.\n"
                            "5.3.0.10.in-addr.arpa. IN PTR web.example.com.\n";
  const std::string address = "; left out: 10.0.3.7, as \"10.0.3.7\" is not a valid host name\n";
  CHECK(zone_of({"0.10.in-addr.arpa", "ns1.example.com", 1}, hosts) ==
        start + "; left out: 10.0.3.6, as \"short\" has no domain\n" + address +
            "; 2 left out: see the \"left out\" comments in the zone file\n");
  CHECK(zone_of({"0.10.in-addr.arpa", "ns1.example.com", 1, "example.com"}, hosts) ==
        start + "6.3.0.10.in-addr.arpa. IN PTR short.example.com.\n" + address +
            "; 1 left out: see the \"left out\" comments in the zone file\n");
  CHECK(zone_of({"8.b.d.0.1.0.0.2.ip6.arpa", "ns.example.com"},
                {host_of("2001:db8::1", "six.example.com")})
            .ends_with("1.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.8.b.d.0.1.0.0.2.ip6.arpa. "
                       "IN PTR six.example.com.\n"));
}

TEST_CASE("a part of a /24 has a reverse zone of its own") {
  const std::vector<AllocationRow> hosts = {host_of("192.0.2.63", "a.example.com"),
                                            host_of("192.0.2.65", "b.example.com"),
                                            host_of("192.0.2.128", "c.example.com")};
  for (const std::string name : {"64/26", "64-26", "64-127"}) {
    const std::string zone = name + ".2.0.192.in-addr.arpa";
    CHECK(reverse_prefix(zone) == *ipam::parse_prefix("192.0.2.64/26"));
    CHECK(zone_of({zone, "ns.example.com"}, hosts)
              .ends_with("\n@ IN NS ns.example.com.\n65." + zone + ". IN PTR b.example.com.\n"));
  }
  CHECK(reverse_prefix("0-31.2.0.192.in-addr.arpa") == *ipam::parse_prefix("192.0.2.0/27"));
  CHECK(reverse_prefix("0/31.2.0.192.in-addr.arpa") == *ipam::parse_prefix("192.0.2.0/31"));
}

TEST_CASE("the alias of a host that was refused its name is not exported") {
  for (const char* name : {"db.example.com", "db.example.org"}) {
    ZoneWriter writer({"example.com", "ns.example.org"});
    const std::vector<dns::Host> hosts = {
        {.name = name, .aliases = {"orders.example.com"}, .allocation = 1, .network = 1},
        {.name = name, .aliases = {"scratch.example.com"}, .allocation = 2, .network = 2}};
    for (const dns::Host& host : hosts) writer.survey(host);
    REQUIRE(writer.decide(SIZE_MAX));
    std::string text;
    for (const dns::Host& host : hosts) writer.write(text, host, name);
    writer.end(text);
    CHECK(text.find("orders IN CNAME") != std::string::npos);
    CHECK(text.find("scratch IN CNAME") == std::string::npos);
  }
}

TEST_CASE("aliases are exported unless they would make the zone invalid") {
  std::vector<AllocationRow> hosts = {host_of("10.0.0.1", "web"), host_of("2001:db8::1", "web"),
                                      host_of("10.0.0.2", "db")};
  hosts[0].metadata["dns.aliases"] = "WWW db example.com shop.example.org";
  hosts[1].metadata["dns.aliases"] = "www";
  hosts[2].metadata["dns.aliases"] = "www a_b";
  CHECK(zone_of({"example.com", "ns.example.org"}, hosts)
            .ends_with("\n; left out: the alias \"example.com\" is the apex of the zone\n"
                       "web IN A 10.0.0.1\nweb IN AAAA 2001:db8::1\n"
                       "; left out: the alias \"www.example.com\" already points to another host\n"
                       "; left out: the alias \"a_b.example.com\" is not a valid host name\n"
                       "db IN A 10.0.0.2\n"
                       "; left out: the alias \"db.example.com\" is the name of a host\n"
                       "www IN CNAME web.example.com.\n"
                       "; 4 left out: see the \"left out\" comments in the zone file\n"));
  CHECK(zone_of({"10.in-addr.arpa", "ns.example.org", 1, "example.com"}, hosts).find("www") ==
        std::string::npos);
}

TEST_CASE("a pod is exported only with its namespace") {
  std::vector<AllocationRow> pods = {host_of("10.0.0.1", "db"), host_of("10.0.0.2", "db")};
  pods[0].owner = pods[1].owner = "cni/node/pods/container/eth0";
  pods[0].metadata = {{"pod", "db"}, {"namespace", "team"}};
  pods[1].metadata = {{"pod", "db"}};
  const std::string text = zone_of({"example.com", "ns.example.org"}, pods);
  CHECK(text.find("\ndb.team IN A 10.0.0.1\n; left out: 10.0.0.2") != std::string::npos);
}

TEST_CASE("names of zones") {
  CHECK(*parse_zone_name("Example.COM.") == "example.com");
  CHECK(*parse_zone_name("2.0.192.in-addr.arpa") == "2.0.192.in-addr.arpa");
  for (const char* bad : {"", ".", "a..b", "a b", "a/b", "256.in-addr.arpa", "01.in-addr.arpa",
                          "1.2.3.4.5.in-addr.arpa", "10.ip6.arpa", "x.ip6.arpa",
                          "64/26.0.192.in-addr.arpa", "65/26.2.0.192.in-addr.arpa",
                          "64/24.2.0.192.in-addr.arpa", "64-126.2.0.192.in-addr.arpa",
                          "64/127.2.0.192.in-addr.arpa", "64/26.in-addr.arpa",
                          "/.2.0.192.in-addr.arpa"})
    CHECK_FALSE(parse_zone_name(bad));
  CHECK_FALSE(parse_zone_name(std::string(64, 'a')));
  CHECK(*parse_host_name("NS1.example.com.") == "ns1.example.com");
  for (const char* bad : {"", ".", "ns_1.example.com", "-ns.example.com", "192.0.2.1"})
    CHECK_FALSE(parse_host_name(bad));
  CHECK(reverse_prefix("0.10.in-addr.arpa") == *ipam::parse_prefix("10.0.0.0/16"));
  CHECK(reverse_prefix("8.b.d.0.1.0.0.2.ip6.arpa") == *ipam::parse_prefix("2001:db8::/32"));
  CHECK_FALSE(reverse_prefix("example.com"));
}

}  // namespace
