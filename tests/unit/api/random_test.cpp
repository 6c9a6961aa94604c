// Random requests: whatever comes, the answer is one of the documented ones and valid JSON.
#include <doctest/doctest.h>

#include <sstream>

#include "api/core/route_table.hpp"
#include "both_apis.hpp"
#include "tests/unit/rounds.hpp"

using namespace api_test;
using http::Method;

namespace {

const char* const two_operations =
    "[{\"op\":\"network.create\",\"cidr\":\"10.0.0.0/24\"},"
    "{\"op\":\"allocation.create\",\"network_id\":\"$0.id\"}]";
const char* const names[] = {"cidr", "network_id", "count", "hostname", "description", "tags",
                             "ttl", "ttl_hours", "node_id", "addr", "foo", "ip", "force",
                             "range_start", "range_end", "exclude", "align", "contiguous",
                             "strategy", "unique_hostname", "owner", "metadata", "fence", "dry_run",
                             "operations", "op", "id", "vrf", "name", "prefix_length",
                             "where", "ids", "set", "add_tags"};
const char* const values[] = {"\"10.0.0.0/24\"", "\"10.0.0.0/25\"", "\"2001:db8::/32\"",
                              "\"net-1\"", "\"net-2\"", "1", "0", "-1", "1.5", "1e30", "300",
                              "18446744073709551615", "null", "true", "[]", "[\"a\",\"b\"]",
                              "[1]", "{}", "\"web-01\"", "\"\\u0000\"", "\"node:1\"", "\"\"",
                              "\"10.0.0.7\"", "[\"10.0.0.1-10.0.0.9\"]", "false", "\"last\"",
                              "\"random\"", "{\"a\":\"b\"}", "16", "\"vrf-1\"", "\"blue\"",
                              "26", "\"best\"",
                              "\"$0.id\"", "\"allocation.create\"",
                              two_operations};
const char* const targets[] = {"networks", "networks/net-1", "networks/net-1/stats", "stats",
                               "allocations", "allocations?all=true", "allocations/alloc-1",
                               "allocations/alloc-2/release", "allocations/alloc-1/release",
                               "transactions", "import", "import?format=prefixes&on_conflict=skip",
                               "audit", "health", "cluster/status", "cluster/nodes",
                               "history", "revisions/2/undo",
                               "cluster/nodes/3", "networks?cidr=10.0.0.0/24",
                               "allocations?ip=10.0.0.1", "networks/net-1/children",
                               "networks/net-1/free?prefix_length=26", "networks/net-1/free",
                               "networks/net-1/subnets", "vrfs", "vrfs/blue", "vrfs/vrf-1",
                               "networks?vrf=blue&q=1", "networks?within=10.0.0.0/8",
                               "networks?contains=10.0.0.1&family=4", "nope", "/",
                               "bulk", "networks/subnets", "fields", "allocations?site=a"};

template <class T, std::size_t size>
T pick(base::Random& random, T const (&from)[size]) {
  return from[random.below(size)];
}

std::string random_body(base::Random& random) {
  std::string body = "{";
  for (std::uint64_t i = random.below(5); i > 0; --i) {
    if (body.size() > 1) body += ',';
    body += std::string("\"") + pick(random, names) + "\":" + pick(random, values);
  }
  body += "}";
  // Now and then break it.
  for (std::uint64_t i = random.chance(30) ? random.between(1, 4) : 0; i > 0; --i) {
    const std::size_t at = random.below(body.size());
    if (random.chance(50))
      body[at] = static_cast<char>(random.below(256));
    else
      body.erase(at, 1);
    if (body.empty()) break;
  }
  return body;
}

// ---- the edges of the address space, and extreme values ----

using Strings = std::vector<std::string>;
const std::string last_ipv6 = "ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff";
const Strings edge_addresses = {"0.0.0.0", "0.0.0.1", "127.255.255.255", "128.0.0.0",
                                "255.255.255.254", "255.255.255.255", "::", "::1", "8000::",
                                "ffff:ffff:ffff:ffff:ffff:ffff:ffff:fffe", last_ipv6};
const Strings edge_prefixes = {"0.0.0.0/0", "0.0.0.0/1", "128.0.0.0/1", "0.0.0.0/31", "0.0.0.0/32",
                               "255.255.255.254/31", "255.255.255.255/32", "::/0", "::/0", "::/1",
                               "8000::/1", "::/64", "::/127", "::/128", last_ipv6 + "/128",
                               "ffff:ffff:ffff:ffff:ffff:ffff:ffff:fffe/127"};
const Strings edge_lengths = {"0", "1", "2", "31", "32", "33", "64", "127", "128", "129", "256"};
const Strings edge_numbers = {"0", "1", "1", "2", "3", "-1", "100", "1000", "4096", "10000",
                              "2147483648", "4294967295", "4294967296", "9223372036854775807",
                              "9223372036854775808", "18446744073709551615",
                              "18446744073709551616", "170141183460469231731687303715884105728",
                              "340282366920938463463374607431768211455",
                              "340282366920938463463374607431768211456"};
const Strings edge_times = {"0000-01-01T00:00:00Z", "1970-01-01T00:00:00Z", "2025-01-01T00:00:00Z",
                            "9999-12-31T23:59:59Z", "9999-12-31T23:59:59-23:59"};

// The fields of a body by the end of the route's pattern. Those before "|" are always sent.
const std::map<std::string, Strings> edge_fields = {
    {"networks", {"cidr", "|", "pool", "vrf", "gateway", "quarantine_seconds", "strategy", "vlan"}},
    {"networks/{id}",
     {"|", "cidr", "pool", "vrf", "gateway", "threshold_percent", "quarantine_seconds", "vlan"}},
    {"subnets", {"prefix_length", "|", "count", "strategy", "vlan", "gateway"}},
    {"networks/subnets", {"where"}},
    {"bulk", {"op", "where", "|", "expected_count", "dry_run"}},
    {"split", {"prefix_length", "|", "dry_run"}},
    {"merge", {"ids", "|", "dry_run"}},
    {"reservations", {"start", "|", "end", "dry_run"}},
    {"allocations", {"network_id", "|", "count", "ip", "force", "range_start", "range_end", "align",
                     "exclude", "contiguous", "strategy", "ttl", "ttl_hours", "expires_at"}},
    {"allocations/{id}", {"|", "expires_at", "fence", "mac"}},
    {"renew", {"|", "ttl", "ttl_hours", "fence"}},
    {"vrfs", {"name"}},
    {"vlans", {"|", "vid", "vid_ranges", "group", "name", "dry_run"}},
    {"vlans/{id}", {"|", "vid", "group", "name", "dry_run"}},
    {"labels", {"kind", "name", "|", "slug", "dry_run"}},
    {"labels/{id}", {"|", "name", "slug", "dry_run"}},
    {"undo", {"|", "dry_run"}},
    {"observations", {"hosts", "|", "vrf", "trust", "dry_run"}},
    {"tokens", {"name", "role", "|", "ttl", "ttl_hours", "expires_at"}},
    {"nodes", {"node_id", "addr"}},
    {"import", {"|", "cidr", "ip", "end_ip", "start", "end", "pool", "gateway", "expires_at"}},
    {"prefixes", {"prefix", "|", "is_pool", "id"}},
    {"prefixes/{id}", {"|", "prefix", "is_pool", "vrf"}},
    {"available-ips", {"|", "prefix_length"}},
    {"available-prefixes", {"prefix_length", "|", "is_pool"}},
    {"ip-addresses", {"address", "|", "id"}},
    {"ip-addresses/{id}", {"|", "address"}}};

// Makes requests for the routes of both tables, with edge values of the type that each one takes.
class EdgeRequests {
 public:
  EdgeRequests(base::Random& random, const World& world) : random_(random), world_(world) {}

  http::Request next() {
    const bool is_netbox = random_.chance(25);
    const api::Route route =
        one_of(random_, is_netbox ? netbox::route_table() : api::route_table());
    std::string target = (is_netbox ? "/api" : "/api/v1") + path_of(route.pattern, is_netbox);
    for (const std::string_view name : route.parameters)
      if (random_.below(route.parameters.size() + 2) < 2)
        target += fmt::format("{}{}={}", target.find('?') == target.npos ? '?' : '&', name,
                              value_of(name));
    const bool has_body = route.method != Method::get && route.method != Method::delete_;
    return request(route.method, target, has_body ? body_of(route.pattern) : "");
  }

  http::Request write_to(std::string_view pattern) {
    return post("/api/v1" + path_of(pattern, false), body_of(pattern));
  }

 private:
  std::string number_below(std::uint64_t end) {
    if (random_.chance(5)) return one_of(random_, edge_numbers);
    return std::to_string(random_.between(1, std::max<std::uint64_t>(end, 2) - 1));
  }
  std::string network_id() { return "net-" + number_below(world_.state.counters().next_network); }

  std::string path_of(std::string_view pattern, bool is_netbox) {
    std::string path(pattern);
    const auto replace = [&path](std::string_view placeholder, const std::string& value) {
      if (const auto at = path.find(placeholder); at != path.npos)
        path.replace(at, placeholder.size(), value);
    };
    const ipam::Counters& counters = world_.state.counters();
    replace("{reservation_id}", "res-" + number_below(counters.next_reservation));
    if (pattern.starts_with("/addresses")) replace("{id}", one_of(random_, edge_addresses));
    if (pattern.starts_with("/vrfs")) replace("{id}", "vrf-" + number_below(counters.next_vrf));
    if (pattern.starts_with("/vlans")) replace("{id}", "vlan-" + number_below(counters.next_vlan));
    if (pattern.starts_with("/labels"))
      replace("{id}", "label-" + number_below(counters.next_label));
    if (pattern.starts_with("/custom-fields"))
      replace("{id}", "field-" + number_below(counters.next_custom_field));
    if (pattern.starts_with("/revisions"))
      replace("{id}", number_below(world_.revision().value() + 1));
    if (pattern.starts_with("/networks")) replace("{id}", network_id());
    if (!is_netbox) replace("{id}", "alloc-" + number_below(counters.next_allocation));
    replace("{id}", number_below(counters.next_network));
    return path;
  }

  std::string value_of(std::string_view name) {
    const auto is = [name](std::initializer_list<std::string_view> all) {
      return std::ranges::find(all, name) != all.end();
    };
    if (is({"cidr", "within", "within_include", "prefix", "parent"}))
      return random_.chance(5) ? "none" : one_of(random_, edge_prefixes);
    if (is({"contains", "q", "address"}))
      return one_of(random_, random_.chance(50) ? edge_addresses : edge_prefixes);
    if (is({"ip", "end_ip", "first", "last", "from", "to", "start", "end", "gateway",
            "range_start", "range_end"}) && random_.chance(90))
      return one_of(random_, edge_addresses);
    if (is({"pool", "is_pool", "force", "contiguous", "dry_run", "stats", "free", "all", "raw",
            "trust"}))
      return one_of(random_, {"true", "true", "false"});
    if (is({"at", "since", "until", "expires_at"}) && random_.chance(60))
      return one_of(random_, edge_times);
    if (is({"prefix_length", "mask_length"})) return one_of(random_, edge_lengths);
    if (name == "cursor")
      return number_below(world_.revision().value()) + "." +
             one_of(random_, random_.chance(50) ? edge_numbers : edge_addresses);
    if (name == "network_id") return network_id();
    const std::map<std::string_view, Strings> words = {
        {"strategy", {"first", "last", "random", "sparse", "best"}},
        {"sort", {"id", "-id", "ip"}}, {"format", {"json", "csv", "hosts", "zone"}},
        {"zone", {"ip6.arpa", "in-addr.arpa", "255/32.255.255.255.in-addr.arpa"}},
        {"on_conflict", {"skip", "update"}}, {"allocations", {"to_parent"}},
        {"vrf", {"default", "blue"}}, {"name", {"blue"}}, {"role", {"viewer"}},
        {"vid", {"0", "1", "4094", "4095"}}, {"vlan", {"1", "4094", "4095", "vlan-1"}},
        {"vid_ranges", {"1-1", "4094-4094", "1-4095"}}, {"group", {"", "blue"}},
        {"kind", {"site", "vlan_group", "tag"}}, {"mac", {"ff:ff:ff:ff:ff:ff", "0:0:0:0:0:0", ":"}},
        {"op", {"allocation.release", "network.delete", "reservation.delete", "vlan.delete"}},
        {"family", {"4", "6"}}, {"addr", {"node:65535", "node:0"}}};
    return one_of(random_, words.contains(name) ? words.at(name) : edge_numbers);
  }

  std::string json_of(const std::string& name) {
    if (name == "ids") {
      const std::string first = network_id();
      return fmt::format(R"(["{}","{}"])", first, network_id());
    }
    if (name == "where") return fmt::format(R"({{"within":"{}"}})", value_of("within"));
    if (name == "hosts") {
      const std::string ip = value_of("ip");
      return fmt::format(R"([{{"ip":"{}"}},{{"ip":"{}","mac":"2:0:0:0:0:1"}}])", ip,
                         value_of("ip"));
    }
    if (name == "exclude") {
      const std::string first = value_of("ip");
      return fmt::format(R"(["{}-{}"])", first, value_of("ip"));
    }
    const std::string value = value_of(name);
    const bool is_number =
        !value.empty() && value.size() < 20 && value.find_first_not_of("-0123456789") == value.npos;
    return is_number || value == "true" || value == "false" ? value : '"' + value + '"';
  }

  std::string body_of(std::string_view pattern) {
    std::string members;
    for (const auto& [end, fields] : edge_fields) {
      if (!pattern.ends_with("/" + end)) continue;
      bool is_required = true;
      for (const std::string& name : fields) {
        if (name == "|") is_required = false;
        else if (is_required || random_.below(fields.size() + 2) < 2)
          members += fmt::format(R"({}"{}":{})", members.empty() ? "" : ",", name, json_of(name));
      }
    }
    return "{" + members + "}";
  }

  base::Random& random_;
  const World& world_;
};

}  // namespace

TEST_CASE("each parameter of a network's routes takes each edge value on each edge network") {
  std::vector<std::string> sweep;
  for (const auto& [root, id, table] : {std::tuple{"/api/v1", "net-1", api::route_table()},
                                        {"/api", "1", netbox::route_table()}})
    for (const api::Route& route : table) {
      if (route.method != Method::get || !(route.pattern.starts_with("/networks/{id}/") ||
                                           route.pattern.starts_with("/ipam/prefixes/{id}/")))
        continue;
      std::string path = root + std::string(route.pattern);
      path.replace(path.find("{id}"), 4, id);
      sweep.push_back(path);
      for (const std::string_view name : route.parameters)
        for (const Strings* edges : {&edge_numbers, &edge_lengths, &edge_addresses})
          for (const std::string& value : *edges)
            sweep.push_back(fmt::format("{}?{}={}", path, name, value));
    }
  for (const std::string& cidr : edge_prefixes)
    for (const bool is_pool : {false, true}) {
      World world;
      succeed(world, post("networks", fmt::format(R"({{"cidr":"{}","pool":{}}})", cidr, is_pool)));
      for (const std::string& target : sweep)
        REQUIRE_MESSAGE(send(world, get(target)).status < 500, cidr, ": ", target);
    }
}

TEST_CASE("edge addresses and extreme values never cause a crash or a server error") {
  int successes = 0;
  int requests = 0;
  for_each_seed(unit::rounds(100), [&](std::uint64_t seed) {
    base::Random random(seed);
    World world;
    world.status.cluster_mode = true;
    EdgeRequests edges(random, world);
    for (int round = 0; round < 300; ++round, ++requests) {
      const http::Request sent =
          round < 3            ? edges.write_to("/networks")
          : random.chance(20) ? edges.write_to(one_of(random, {"/allocations", "/allocations",
                                                               "/networks/{id}/reservations"}))
                               : edges.next();
      INFO(http::to_string(sent.method), " ", sent.path, "?", sent.query, " ", sent.body);
      const http::Response response = send(world, sent);
      REQUIRE_MESSAGE(response.status < 500, response.body);
      if (response.content_type.ends_with("ndjson")) {
        std::istringstream lines(response.body);
        for (std::string line; std::getline(lines, line);) (void)boost::json::parse(line);
      } else if (response.content_type.ends_with("json") && !response.stream) {
        parsed(response);
      }
      if (response.status < 300) ++successes;
    }
  });
  CHECK(successes > requests / 4);
}

TEST_CASE("random requests get documented answers and never an exception") {
  const std::uint64_t seed = 7;
  CAPTURE(seed);
  base::Random random(seed);
  World world;
  world.status.cluster_mode = true;
  int successes = 0;
  for (int round = 0; round < unit::rounds(30000); ++round) {
    constexpr Method methods[] = {Method::get,    Method::get,   Method::post,
                                  Method::post,   Method::post,  Method::delete_,
                                  Method::options, Method::patch, Method::head};
    http::Request sent = request(pick(random, methods), pick(random, targets));
    const bool has_body = sent.method == Method::post || sent.method == Method::patch;
    if (has_body && random.chance(95)) sent.body = random_body(random);
    CAPTURE(round);
    CAPTURE(sent.path);
    CAPTURE(sent.body);
    const http::Response response = world.perform(sent);
    CAPTURE(response.body);
    REQUIRE(response.status >= 200);
    REQUIRE(response.status < 500);
    if (response.status < 300) ++successes;
    REQUIRE(response.body.empty() == (response.status == 204));
    REQUIRE(response.content_type.empty() == response.body.empty());
    if (!response.body.empty()) REQUIRE(parsed(response).kind() != boost::json::kind::null);
    if (response.status >= 400) REQUIRE(text_at(response, "detail") != "");
  }
  CHECK(successes > unit::rounds(3000));
}
