// Tests GET /history: its filters, order=oldest, group=write, and the entries for network
// discovery.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include "tests/unit/api/harness.hpp"

using namespace api_test;

namespace {

using Texts = std::vector<std::string>;

// Returns one field of each item.
Texts column_of(const http::Response& response, std::string_view name) {
  REQUIRE_MESSAGE(response.status == 200, response.body);
  Texts texts;
  const boost::json::value items = parsed(response);
  for (const boost::json::value& item : items.as_array()) {
    const boost::json::value& value = item.at(name);
    texts.push_back(value.is_string() ? std::string(value.as_string()) : serialize(value));
  }
  return texts;
}

http::Request next_page_of(const http::Response& response) {
  const std::string link = header_of(response, "Link");
  REQUIRE(!link.empty());
  return get(link.substr(1, link.find('>') - 1));
}

void must_write(World& world, const http::Request& sent) {
  const http::Response response = world.perform(sent);
  REQUIRE_MESSAGE(response.status < 300, response.body);
}

// Creates two allocations in net-1, and moves net-1 from London to Paris between them.
void fill_two_sites(World& world) {
  must_write(world, post("networks", R"({"cidr":"10.0.0.0/24","metadata":{"site":"London"}})"));
  must_write(world, post("allocations", R"({"network_id":"net-1","hostname":"a"})"));
  world.now += 60'000;
  must_write(world, patch("networks/net-1", R"({"metadata":{"site":"Paris"}})"));
  must_write(world, post("allocations", R"({"network_id":"net-1","metadata":{"tenant":"T"}})"));
  must_write(world, post("allocations/alloc-1/release"));
}

}  // namespace

TEST_CASE("both orders apply the same filters") {
  World world;
  fill_two_sites(world);
  const std::map<std::string, Texts> revisions = {
      {"", {"1", "2", "3", "4", "5"}},
      {"site=London", {"1", "2", "3"}},
      {"site=Paris", {"3", "4", "5"}},
      {"site=Paris&tenant=T", {"4"}},
      {"action=ip_allocated", {"2", "4"}},
      {"action=ip_released,network_created", {"1", "5"}},
      {"since=2024-01-15T10:31:00Z", {"3", "4", "5"}},
      {"since=2025-01-01T00:00:00Z", {}},
      {"resource=alloc-1", {"2", "5"}},
      {"resource=net-1&ip=10.0.0.2", {"4"}},
      {"revision=3", {"3"}},
      {"actor=nobody", {}}};
  for (const auto& one : revisions) {
    CAPTURE(one.first);
    CHECK(column_of(world.perform(get("history?order=oldest&" + one.first)), "revision") ==
          one.second);
    CHECK(column_of(world.perform(get("history?" + one.first)), "revision") ==
          Texts(one.second.rbegin(), one.second.rend()));
  }
  for (const char* bad : {"action=ip_alocated", "action=", "order=up", "since=now", "group=user",
                          "order=oldest&group=write", "order=oldest&cursor=audit-1",
                          "order=oldest&cursor=rev-1-audit-1-xyz"})
    CHECK_MESSAGE(world.perform(get(std::string("history?") + bad)).status == 400, bad);
}

TEST_CASE("until leaves out the writes at and after a time") {
  World world;
  fill_two_sites(world);
  const auto revisions = [&](const std::string& query) {
    return column_of(world.perform(get("history?group=write&until=" + query)), "revision");
  };
  CHECK(revisions("2024-01-15T10:31:00Z") == Texts{"2", "1"});
  CHECK(revisions("2025-01-01T00:00:00Z&site=Paris") == Texts{"5", "4", "3"});
  CHECK(revisions("2024-01-01T00:00:00Z").empty());
  CHECK(world.perform(get("history?until=soon")).status == 400);
  CHECK(world.perform(get("history?until=2025-01-01T00:00:00Z&order=oldest")).status == 400);
}

TEST_CASE("the links of order=oldest lead to every later change once") {
  World world;
  const http::Response empty = world.perform(get("history?order=oldest&limit=3"));
  CHECK(empty.body == "[]");
  fill_two_sites(world);
  const http::Response first = world.perform(next_page_of(empty));
  CHECK(column_of(first, "event_id") == Texts{"rev-1-audit-1", "rev-2-audit-2", "rev-3-audit-3"});
  CHECK(header_of(first, "X-Ipam-More") == "true");
  const http::Response last = world.perform(next_page_of(first));
  CHECK(column_of(last, "revision") == Texts{"4", "5"});
  CHECK(header_of(last, "X-Ipam-More") == "false");
  for (const char* name : {"cursor", "event_id"})
    CHECK(column_of(world.perform(get("history?order=oldest&cursor=" + column_of(last, name)[0])),
                    "revision") == Texts{"5"});

  const http::Response now = world.perform(get("history?order=oldest&since=now"));
  CHECK(now.body == "[]");
  must_write(world, post("vrfs", R"({"name":"red"})"));
  for (const http::Response& page : {last, now})
    CHECK(column_of(world.perform(next_page_of(page)), "action") == Texts{"vrf_created"});
}

TEST_CASE("a page names the cursor just before its first item") {
  World world;
  fill_two_sites(world);
  const Texts cursors = column_of(world.perform(get("history?order=oldest")), "cursor");
  const auto start_of = [&world](const std::string& query) {
    return header_of(world.perform(get("history?order=oldest&" + query)), "X-Ipam-Start");
  };
  CHECK(start_of("action=ip_allocated") == cursors.at(0));
  CHECK(start_of("since=2024-01-15T10:31:00Z") == cursors.at(1));
  CHECK(start_of("actor=nobody").empty());
  CHECK(column_of(world.perform(get("history?order=oldest&cursor=" + start_of(""))), "cursor") ==
        cursors);
}

TEST_CASE("a cursor of another database is refused") {
  World world, other;
  fill_two_sites(world);
  must_write(other, post("vrfs", R"({"name":"red"})"));
  const std::string foreign = column_of(other.perform(get("history?order=oldest")), "cursor").at(0);
  for (const std::string& cursor : Texts{foreign, "rev-2-audit-1", "rev-6-audit-6"})
    CHECK(text_at(world.perform(get("history?order=oldest&cursor=" + cursor)), "reason") ==
          "CURSOR_MISMATCH");
  const http::Response behind =
      world.perform(get("history?order=oldest&consistency=stale&cursor=rev-6-audit-6"));
  CHECK(behind.body == "[]");
  CHECK(next_page_of(behind).query.ends_with("cursor=rev-6-audit-6"));
}

TEST_CASE("objects are shown as of their revision, until the history expires") {
  World world;
  fill_two_sites(world);
  const boost::json::value items = parsed(world.perform(get("history?order=oldest&objects=true")));
  CHECK(items.at(1).at("before").is_null());
  CHECK(items.at(1).at("after").at("status") == "allocated");
  CHECK(items.at(1).at("network").at("metadata").at("site") == "London");
  CHECK(items.at(4).at("before").at("hostname") == "a");
  CHECK(items.at(4).at("after").at("status") == "released");
  CHECK(items.at(4).at("network").at("metadata").at("site") == "Paris");

  world.oldest_known = ipam::Revision(2);
  const http::Response expired = world.perform(get("history?order=oldest&objects=true&limit=2"));
  for (const char* name : {"before", "after", "network"})
    CHECK(column_of(expired, name) == Texts{"null", "null"});
  CHECK(world.perform(get("history?order=oldest&action=ip_allocated")).status == 200);
  for (const std::string& filter : Texts{"site=Paris", "vrf=default", "within=10.0.0.0/8"}) {
    const http::Response refused = world.perform(get("history?order=oldest&" + filter));
    CHECK(text_at(refused, "reason") == "HISTORY_EXPIRED");
    CHECK(text_at(refused, "detail").ends_with("rev-2-audit-2"));
    CHECK(column_of(world.perform(get("history?order=oldest&cursor=rev-2-audit-2&" + filter)),
                    "revision") == Texts{"3", "4", "5"});
  }
}

TEST_CASE("a page examines a limited part of the log, and never splits a write's count") {
  World world;
  must_write(world, post("networks", R"({"cidr":"10.0.0.0/16"})"));
  const std::string many =
      R"({"op":"allocation.create","network_id":"net-1","contiguous":false,"count":1000})";
  std::string operations = R"({"op":"vrf.create","name":"red"})";
  for (int i = 0; i < 10; ++i) operations += "," + many;
  must_write(world, post("transactions", R"({"operations":[)" + operations + "]}"));
  must_write(world, post("allocations/alloc-1/release"));

  const http::Response skipped = world.perform(get("history?order=oldest&action=ip_released"));
  CHECK(skipped.body == "[]");
  CHECK(header_of(skipped, "X-Ipam-More") == "true");
  CHECK(column_of(world.perform(next_page_of(skipped)), "revision") == Texts{"3"});

  const http::Response writes = world.perform(get("history?group=write"));
  CHECK(column_of(writes, "count") == Texts{"1", "10001"});
  CHECK(column_of(writes, "action") == Texts{"ip_released", "vrf_created"});
  CHECK(column_of(writes, "actions")[1] == R"({"ip_allocated":10000,"vrf_created":1})");
  const http::Response rest = world.perform(next_page_of(writes));
  CHECK(column_of(rest, "action") == Texts{"network_created"});
  CHECK(header_of(rest, "Link").empty());
}

TEST_CASE("new unknown hosts and conflicts are audited once for each network") {
  World world;
  must_write(world, post("networks", R"({"cidr":"10.0.0.0/24","gateway":"10.0.0.254"})"));
  must_write(world, post("networks", R"({"cidr":"10.0.1.0/24"})"));
  must_write(world, post("allocations", R"({"network_id":"net-1"})"));
  must_write(world, post("networks/net-1/reservations", R"({"start":"10.0.0.2"})"));
  http::Response page = world.perform(get("history?order=oldest&since=now"));
  const auto details_after = [&](const std::string& hosts) {
    must_write(world, post("observations", R"({"hosts":[)" + hosts + "]}"));
    page = world.perform(next_page_of(page));
    return column_of(page, "details");
  };
  std::string hosts = R"({"ip":"10.0.0.254"},{"ip":"10.0.1.9","mac":"02:00:00:00:00:01"})";
  for (int i = 1; i <= 14; ++i) hosts += fmt::format(R"(,{{"ip":"10.0.0.{}"}})", i);
  CHECK(details_after(hosts) ==
        Texts{"Found 12 unknown hosts in 10.0.0.0/24: 10.0.0.3, 10.0.0.4, 10.0.0.5, 10.0.0.6, "
              "10.0.0.7, 10.0.0.8, 10.0.0.9, 10.0.0.10, 10.0.0.11, 10.0.0.12 and 2 more",
              "Found 1 unknown host in 10.0.1.0/24: 10.0.1.9"});
  CHECK(column_of(page, "changes") == Texts{"[]", "[]"});
  CHECK(column_of(page, "undoable") == Texts{"false", "false"});
  const std::string second = R"({"ip":"10.0.1.9","mac":"02:00:00:00:00:02"})";
  CHECK(details_after(second) == Texts{"Found 1 address conflict in 10.0.1.0/24: 10.0.1.9"});
  CHECK(details_after(hosts + "," + second).empty());
  // Advances the time and applies a command. A report of observations takes its date from the
  // replicated clock, and that clock advances only when a command is applied.
  const auto let_days_pass = [&](ipam::TimeMs days) {
    world.now += days * 86'400'000;
    world.expire_leases();
  };
  let_days_pass(1);
  CHECK(details_after(hosts + "," + second).empty());
  let_days_pass(31);
  CHECK(details_after(R"({"ip":"10.0.0.3"})").size() == 1);
}
