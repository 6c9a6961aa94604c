#include <algorithm>

#include "base/sha256.hpp"
#include "model.hpp"

using namespace dns_model;

namespace {

std::multiset<std::string> host_changes(Plan& plan, const Event& event) {
  const auto changes = plan.apply(event);
  REQUIRE(changes);
  std::multiset<std::string> names;
  for (const HostChange& change : *changes)
    if (change.host.is_published()) names.insert((change.ending ? "-" : "+") + change.host.name);
  return names;
}

}  // namespace

TEST_CASE("the bookmark has the specified sum and is rewritten only when necessary") {
  Site site;
  site.ipam.write({{2, "b"}, {1, "a"}});
  site.run();
  const std::string lines = "a.example.test A 10.0.0.1\nb.example.test A 10.0.0.2\n";
  CHECK(site.server.bookmark(forward_zone) ==
        Bookmark{1, base::to_hex(base::sha256(lines)).substr(0, 16), 1'000'000});
  site.ipam.write({});
  site.run();
  CHECK(site.server.updates == 1);
  site.now.wall_ms += bookmark_age_max_ms;
  site.run();
  CHECK(site.server.bookmark(forward_zone)->revision == 2);
}

TEST_CASE("a large rename deletes first and moves the revision with the last deletion") {
  Site site;
  site.options.deletions_percent_max = 100;
  site.options.message_rrsets_max = 200;
  site.write_many(450, "old");
  site.run();
  site.server.accepted.clear();
  site.write_many(450, "new");
  site.run();
  CHECK(site.is_equal());
  std::vector<std::uint64_t> revisions;
  revisions.reserve(site.server.accepted.size());
  for (const Request& request : site.server.accepted)
    revisions.push_back(parse_bookmark(request.changes.back().additions.front())->revision);
  CHECK(revisions == std::vector<std::uint64_t>{1, 1, 2, 2, 2});
}

TEST_CASE("long names make messages smaller, and an RRset has a maximum size") {
  Site site;
  const std::string label(60, 'x');
  site.write_many(250, label + "." + label + "." + label + ".example.test.h");
  site.options.zones = {reverse_zone};
  site.run();
  CHECK(site.server.records(reverse_zone).size() == 250);
  CHECK(site.server.accepted.size() > 1);

  Site pool;
  Ipam::Hosts hosts;
  for (std::uint64_t host = 0; host < rrset_records_max + 3; ++host) hosts[host] = "pool";
  pool.ipam.write(hosts);
  CHECK(pool.run()->reported("conflict").size() == 3);
  CHECK(pool.server.records(forward_zone).size() == rrset_records_max);
}

TEST_CASE("halving isolates a rejected addition") {
  Site site;
  site.write_many(400, "h");
  site.server.rejects = [](const RRsetChange& change) { return change.name.starts_with("h137."); };
  const auto process = site.run();
  CHECK(process->errors.empty());
  CHECK(process->reported("conflict") == Lines{address_line("h137", 137)});
  CHECK(site.server.records(forward_zone).size() == 399);
  CHECK(site.server.updates < 40);
}

TEST_CASE("a rejected deletion is reported and delays no other record") {
  Site site;
  site.write_many(10, "h");
  site.run();
  site.ipam.write({{2, ""}, {3, ""}, {4, ""}, {20, "late"}});
  site.server.rejects = [](const RRsetChange& change) { return change.name.starts_with("h3."); };
  const auto process = site.run();
  CHECK(process->errors.empty());
  CHECK(process->reported("conflict") == Lines{address_line("h3", 3)});
  Lines expected = site.ipam.implied(forward_zone);
  expected.insert(address_line("h3", 3));
  CHECK(site.server.records(forward_zone) == expected);
  site.server.updates = 0;
  CHECK(site.run()->errors.empty());
  CHECK(site.server.updates == 0);
}

TEST_CASE("a rejected bookmark fails the zone and gives up no record") {
  Site site;
  site.write_many(10, "h");
  site.run();
  site.ipam.write({{3, ""}, {20, "late"}});
  site.server.rejects = [](const RRsetChange&) { return true; };
  site.server.updates = 0;
  CHECK(has_error(*site.run(), "zone example.test: REFUSED"));
  CHECK(site.server.updates == 2);
  CHECK(site.server.bookmark(forward_zone)->revision == 1);
}

TEST_CASE("the deletion guard needs more than 20 records and more than the percentage") {
  const auto is_held = [](std::uint64_t owned, std::uint64_t released, bool has_leases) {
    Site site;
    site.ipam.has_leases = has_leases;
    site.write_many(owned, "h");
    site.run();
    site.write_many(released, "");
    const bool is_refused = has_error(*site.run(), "--max-deletions");
    CHECK(site.server.records(forward_zone).size() == (is_refused ? owned : owned - released));
    return is_refused;
  };
  CHECK_FALSE(is_held(20, 20, false));
  CHECK(is_held(21, 21, false));
  CHECK_FALSE(is_held(100, 50, false));
  CHECK(is_held(100, 51, false));
  CHECK_FALSE(is_held(100, 100, true));
}

TEST_CASE("an unusable bookmark stops the zone until a reset, which deletes nothing") {
  Site site;
  site.ipam.write({{1, "a"}});
  site.ipam.write({{2, "b"}});
  site.run();
  SUBCASE("the revision is in the future") { site.ipam = {}; }
  SUBCASE("the revision is compacted") {
    site.ipam.write({});
    site.ipam.oldest = 3;
  }
  SUBCASE("the sum differs") { site.ipam.history[2].erase(2); }
  SUBCASE("there is a second record") {
    site.server.zones[forward_zone].emplace("_ipam-vrf-1.example.test", Type::txt, "\1x");
  }
  CHECK(has_error(*site.run(), "--reset"));
  CHECK(site.server.updates == 1);
  site.options.resets = true;
  CHECK(site.run()->errors.empty());
  site.options.resets = false;
  CHECK(site.run()->errors.empty());
  CHECK(site.server.records(forward_zone).size() == 2);
}

TEST_CASE("delegated names and the addresses of name servers are left alone") {
  Site site;
  Lines& lines = site.server.zones[forward_zone];
  lines = {{forward_zone, Type::ns, "ns1.example.test"},
           {"sub.example.test", Type::ns, "other.test"},
           {"moved.example.test", Type::dname, "other.test"},
           address_line("ns1", 1),
           address_line("glue.sub", 2)};
  const Lines before = lines;
  site.ipam.write({{1, "ns1"}, {2, "glue.sub.example.test"}, {3, "x.moved.example.test"}});
  CHECK(site.run()->reported("conflict") == Lines{address_line("x.moved", 3)});
  site.write_many(4, "");
  CHECK(site.run()->reported("skip") == Lines{address_line("ns1", 1), address_line("glue.sub", 2)});
  CHECK(site.server.records(forward_zone) == before);
}

TEST_CASE("a name must be unused only if the transfer had no record of any type for it") {
  Site site;
  site.options.mode = Mode::follow;
  Lines& lines = site.server.zones[forward_zone];
  lines = {{"mail.example.test", Type::other, ""}, {"v6.example.test", Type::aaaa, "2001:db8::1"}};
  site.ipam.write({{1, "mail"}, {2, "v6"}, {3, "new"}});
  const auto process = site.run();
  std::set<std::string> unused;
  for (const RRsetChange& change : site.server.accepted.at(0).changes)
    if (change.is_name_unused) unused.insert(change.name);
  CHECK(unused == std::set<std::string>{"new.example.test"});

  lines.emplace("late.example.test", Type::other, "");
  site.ipam.write({{4, "late"}});
  process->settle(site.server, site.now);
  CHECK(lines.contains(address_line("late", 4)));
  CHECK(process->errors.empty());
}

TEST_CASE("a parent zone neither adds nor reports what a listed child zone covers") {
  Site site;
  site.options.zones = {reverse_zone, "64/26.0.0.10.in-addr.arpa"};
  site.server.zones[site.options.zones[1]] = {};
  site.ipam.write({{1, "a"}, {65, "b"}, {66, "bad_name"}});
  const auto process = site.run();
  CHECK(process->reported("add") ==
        Lines{{pointer_of(1), Type::ptr, "a.example.test"},
              {"65.64/26.0.0.10.in-addr.arpa", Type::ptr, "b.example.test"}});
  CHECK(process->reported("skip").size() == 1);
}

TEST_CASE("an update that is not served is followed by one more, and then the zone fails") {
  Site site;
  site.server.serves_bookmark = false;
  CHECK(has_error(*site.run(), "served neither"));
  CHECK(site.server.updates == 2);
}

TEST_CASE("a single pass tries three times if another writer keeps coming first") {
  Site site;
  Process process(site.ipam, site.options);
  int updates = 0;
  while (const auto task = process.sync.next(site.now)) {
    const bool is_update = task->request.kind == Request::Kind::update;
    updates += is_update ? 1 : 0;
    process.sync.take(0, {is_update ? Response::Kind::prerequisite_failed : Response::Kind::ok},
                      site.now);
  }
  CHECK(updates == 3);
  CHECK(process.sync.is_finished());
  CHECK(process.errors.size() == 1);
}

TEST_CASE("a zone whose request is never answered does not delay another zone") {
  Site site;
  Process process(site.ipam, {.zones = {reverse_zone, forward_zone}});
  REQUIRE(process.sync.next(site.now)->request.zone == reverse_zone);
  site.ipam.write({{1, "a"}});
  process.settle(site.server, site.now, 0);
  CHECK(site.is_equal());
}

TEST_CASE("the nearest dns.domain and dns.sync count, and network changes reach their hosts") {
  using Names = std::multiset<std::string>;
  const auto network = [](std::uint64_t id, std::string_view cidr, Settings settings = {},
                          std::uint64_t vrf = 1) {
    return Network{id, vrf, *ipam::parse_prefix(cidr), std::move(settings)};
  };
  Plan plan(1, "example.test", 1, 5);
  plan.load(network(1, "10.0.0.0/8"));
  plan.load(network(2, "10.1.0.0/16"));
  plan.load(Allocation{1, 2, *ipam::parse_address("10.1.0.1"), "A"});
  plan.load(Allocation{2, 2, *ipam::parse_address("10.1.0.2"), "b", false, {"own.test.", "on"}});
  CHECK(host_changes(plan, {2, {network(1, "10.0.0.0/8", {"outer.test"})}}) ==
        Names{"-a.example.test", "+a.outer.test"});
  CHECK(host_changes(plan, {3, {network(6, "10.0.0.0/12", {"", "off"})}}) ==
        Names{"-a.outer.test"});
  CHECK(host_changes(plan, {4, {Network{6}}}) == Names{"+a.outer.test"});
  CHECK(host_changes(plan, {5, {network(2, "10.1.0.0/16", {}, 2)}}) ==
        Names{"-a.outer.test", "-b.own.test"});
  CHECK_FALSE(plan.apply({6, {network(2, "10.1.0.0/16")}}));
}
