// Compares the reads that use the finding index or remembered misfits with a plain computation, and
// tests that they do not visit all hosts after a write.
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "api/discovery/finding_filter.hpp"
#include "api/filter/filter_parameters.hpp"
#include "counting_world.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "ipam/model/catalog/field_values.hpp"

using namespace api_test;

namespace {

using Lines = std::vector<std::string>;

std::string scanned_ip(std::uint64_t n) { return fmt::format("10.0.{}.{}", n / 256, n % 256); }
std::string scanned_mac(std::uint64_t n) { return ipam::mac_text(0x0200'00ab'0000 + n); }

struct ScannedWorld : CountingWorld {
  // Allocates and observes addresses of net-1, beginning with 10.0.0.1.
  void fill(int allocated, unsigned observed) {
    must(post("networks", R"({"cidr":"10.0.0.0/18"})"));
    must(transaction_of(allocated, [](int i) {
      return fmt::format(R"("op":"allocation.create","network_id":"net-1","hostname":"pc{}x",)"
                         R"("metadata":{{"mac":"{}","units":"1"}})",
                         i + 1, scanned_mac(static_cast<unsigned>(i) + 1));
    }));
    std::string hosts;
    for (unsigned n = 1; n <= observed; ++n)
      hosts += fmt::format(R"({}{{"ip":"{}","mac":"{}"}})", n > 1 ? "," : "", scanned_ip(n),
                           scanned_mac(n));
    send(post("observations", R"({"trust":true,"hosts":[)" + hosts + "]}"));
    REQUIRE(state.observation_count() == observed);
    must(post("custom-fields", R"({"key":"units","kinds":["allocation"],"type":"integer"})"));
  }
  // The state may refuse the request, but its route and its fields must exist.
  void send(const http::Request& request) {
    const std::string body = perform(api::route(request, api::Caller(), now)).body;
    REQUIRE_MESSAGE(body.find(R"("reason":"UNKNOWN_)") == std::string::npos, body);
  }

  // Returns the addresses on all pages of a list.
  Lines listed(const std::string& target) {
    Lines lines;
    for (std::string cursor;;) {
      const boost::json::value page = parsed(must(get(target + cursor)));
      for (const auto& item : page.as_array()) lines.emplace_back(item.at("ip").as_string());
      const std::string link = header_of(last, "Link");
      const std::size_t at = link.find("cursor=");
      if (at == std::string::npos) return lines;
      cursor = "&" + link.substr(at, link.find('>', at) - at);
    }
  }
  std::uint64_t number(const std::string& target, const char* member) {
    return parsed(must(get(target))).at(member).to_number<std::uint64_t>();
  }
};

// Most writes fall near the ends of the allocated range, of a stretch and of the observed range.
http::Request random_scanned_write(base::Random& random, const ipam::StateMachine& state) {
  const bool is_ipv6 = random.below(6) == 0;
  const std::uint64_t n = one_of<std::uint64_t>(random, {0, 1008, 1088}) + random.below(32);
  const std::string ip = is_ipv6 ? fmt::format("2001:db8::{:x}", n % 32) : scanned_ip(n);
  const ipam::Address address = ipam::parse_address(ip).value();
  const ipam::VrfId vrf(random.below(6) == 0 ? 2 : 1);
  const std::string& vrf_name = state.vrf(vrf)->name;
  const ipam::Network* const around = state.network_of(address, vrf);
  const std::string net = around != nullptr ? ipam::to_string(around->id) : "net-1";
  const std::string subnet = fmt::format("networks/net-{}", 2 + random.below(6));
  const auto held = state.allocation_of(address, vrf);
  const std::string host = "allocations/" + (held ? ipam::to_string(held->id) : "alloc-1");
  ipam::Prefix prefix{address, (is_ipv6 ? 123 : 27) + static_cast<int>(random.below(3))};
  prefix.base.value &= prefix.mask();
  const std::string cidr = ipam::to_string(prefix);
  const std::string mac = scanned_mac(random.below(2) == 0 ? n : 0xff00 + random.below(2));
  const std::string details =
      fmt::format(R"("owner":"ops","metadata":{{"mac":"{}","units":"{}"}})", mac, random.below(3));
  const char* const name = random.below(2) == 0 ? "printer" : "camera";
  const http::Request report = post(
      "observations", fmt::format(R"({{"trust":true,"vrf":"{}","hosts":[{{"ip":"{}","mac":"{}",)"
                                  R"("hostname":"{}","partial":{}}}]}})",
                                  vrf_name, ip, mac, name, random.below(4) == 0));
  const std::string place = fmt::format(R"("network_id":"{}","ip":"{}")", net, ip);
  const std::vector<http::Request> writes = {
      report,
      report,
      report,
      del(fmt::format("observations?within={}&vrf={}", ip, vrf_name)),
      post("allocations", fmt::format("{{{},{}}}", place, details)),
      post("allocations", fmt::format(R"({{{},"count":3}})", place)),
      post("allocations", fmt::format(R"({{{},"dry_run":true}})", place)),
      patch(host, fmt::format("{{{}}}", details)),
      post(host + "/release"),
      post("networks", fmt::format(R"({{"cidr":"{}","vrf":"{}"}})", cidr, vrf_name)),
      patch("networks/" + net, fmt::format(R"({{"gateway":"{}"}})", ip)),
      patch(net == "net-1" ? subnet : "networks/" + net, fmt::format(R"({{"cidr":"{}"}})", cidr)),
      patch(subnet, fmt::format(R"({{"vrf":"{}"}})", n % 2 == 0 ? "lab" : "default")),
      patch(subnet, R"({"metadata":{"site":"printers"}})"),
      del(subnet + "?allocations=to_parent"),
      post("networks/" + net + "/reservations",
           fmt::format(R"({{"start":"{0}","end":"{0}"}})", ip)),
      del(fmt::format("networks/{}/reservations/res-{}", net,
                      state.counters().next_reservation - 1)),
      patch("custom-fields/field-1",
            fmt::format(R"({{"choices":["0","{}"],"required":{}}})", 1 + n % 2, n % 3 == 0))};
  return one_of(random, writes);
}

// What a visit to every allocation and observation finds.
struct PlainFindings {
  PlainFindings(const ipam::StateMachine& state, const std::string& text, const std::string& wanted,
                const std::string& word) {
    const api::Query::Pairs pairs(1, {"filter", text});
    auto filter = api::read_filter(pairs, &state.catalog(), ipam::Table::allocations);
    REQUIRE(filter);
    filter->resolve(state);
    api::NetworkScans scans(state);
    for (const auto& [vrf, address] : places_in(state)) {
      const ipam::Network* const network = state.network_of(address, vrf);
      if (network == nullptr) continue;
      const auto held = state.allocation_of(address, vrf);
      if (held && held->first == address && filter->admits(*held, network))
        allocations.push_back(ipam::to_string(address));
      const auto newest = scans.newest_day(*network);
      if (!newest) continue;
      const auto seen = state.observation(address, vrf);
      const api::Finding finding = api::find_at(state, *network, address, seen);
      const api::FindingStatus status = api::status_of(finding, *newest);
      ++counts[api::to_string(status)];
      if (seen) ++counts["total"];
      if (seen && seen->hostname == word) named.push_back(ipam::to_string(address));
      if (wanted.contains(api::to_string(status)) &&
          api::admits_finding(*filter, state, *network, finding, status))
        findings.push_back(ipam::to_string(address));
    }
  }

  using Places = std::set<std::pair<ipam::VrfId, ipam::Address>>;
  static Places places_in(const ipam::StateMachine& state) {
    Places places;
    state.for_each_allocation([&](const ipam::Allocation& host) {
      places.emplace(state.network(host.network_id)->vrf, host.first);
    });
    state.for_each_vrf([&](const ipam::Vrf& vrf) {
      for (const ipam::Family family : {ipam::Family::ipv4, ipam::Family::ipv6})
        state.visit_observations(vrf.id, {family, 0}, [&](const ipam::Observation& seen) {
          places.emplace(vrf.id, seen.address);
          return true;
        });
    });
    return places;
  }

  Lines allocations;
  Lines findings;
  Lines named;
  std::map<std::string_view, std::uint64_t> counts;
};

void compare_findings(ScannedWorld& world, base::Random& random) {
  const auto text = one_of<std::string>(
      random, {"discovery=ok", "discovery!=ok", "discovery=mismatch", "discovery=silent",
               "discovery!=silent", "discovery=stale", "discovery=unseen", "discovery=conflict",
               "last_seen>2024-02-01", "last_seen=", "owner=ops", "owner!=ops", "printer", "ab:ff",
               "0.4.7", "observed_hostname=camera", "site=printers", "invalid=units"});
  const auto statuses = one_of<std::string>(
      random, {"conflict,unknown,reserved", "mismatch,stale", "unseen,ok,reserved,conflict"});
  CAPTURE(text);
  CAPTURE(statuses);
  PlainFindings plain(world.state, text, statuses, "camera");
  REQUIRE(world.listed("addresses?limit=7&filter=" + text) == plain.allocations);
  REQUIRE(world.listed(fmt::format("observations?limit=300&status={}&filter={}", statuses, text)) ==
          plain.findings);
  for (const char* const member : {"total", "unknown", "conflict", "mismatch", "stale"})
    REQUIRE(world.number("observations/summary", member) == plain.counts[member]);
  const boost::json::value found = parsed(world.must(get("search?q=camera&limit=100")));
  Lines named;
  if (const auto* const list = found.as_object().if_contains("observations"))
    for (const auto& one : list->as_array()) named.emplace_back(one.at("ip").as_string());
  REQUIRE(named == plain.named);
}

void compare_misfits(ScannedWorld& world) {
  for (const auto& entry : world.state.catalog().custom_fields()) {
    std::uint64_t misfits = 0;
    world.state.for_each_allocation([&](const ipam::Allocation& host) {
      if (!fits_field(entry.second, host, world.state.network(host.network_id))) ++misfits;
    });
    REQUIRE(world.number("custom-fields/" + to_string(entry.first) + "/invalid", "total") ==
            misfits);
    REQUIRE(world.listed("allocations?filter=invalid=" + entry.second.key).size() == misfits);
  }
}

}  // namespace

TEST_CASE("indexed findings and misfits equal a plain computation after any write") {
  const auto run = [](std::uint64_t seed) {
    base::Random random(seed);
    ScannedWorld world;
    world.must(post("vrfs", R"({"name":"lab"})"));
    world.fill(20, 1100);
    for (int round = 0; round < 60; ++round) {
      if (round % 15 == 14) world.now += ipam::TimeMs{20} * 86'400'000;
      for (int i = 0; i < 3; ++i) world.send(random_scanned_write(random, world.state));
      compare_findings(world, random);
      compare_misfits(world);
    }
    world.must(post("custom-fields", R"({"key":"site","kinds":["allocation"],"required":true})"));
    compare_misfits(world);
  };
  for_each_seed(3, run, costs_program);
}

TEST_CASE("a read of few findings or misfits does not visit all hosts after a write") {
  ScannedWorld world;
  world.fill(6000, 10'000);
  int released = 0;
  for (const char* const target :
       {"observations/summary", "observations?status=conflict,mismatch,stale",
        "observations?status=conflict,unknown,reserved&filter=absent",
        "observations?filter=mac=02:00:00:ab:10:00", "addresses?filter=discovery=mismatch",
        "addresses?filter=last_seen<2020-01-01", "custom-fields/field-1/invalid"}) {
    CAPTURE(std::string(target));
    world.must(get(target));
    world.must(post(fmt::format("allocations/alloc-{}/release", ++released)));
    CHECK(world.turns_of(get(target)) <= 2);
  }
  for (int i = 0; i < 2; ++i) world.must(get("search?q=absent"));
  CHECK(world.turns_of(get("search?q=missing")) == 0);
}

TEST_CASE("counts of findings and of field values stay right during writes") {
  ScannedWorld world;
  world.fill(2500, 3000);
  const std::string before = world.must(get("fields?type=allocation")).body;
  int writes = 0;
  const auto between_steps = [&](const std::function<void()>& write) {
    world.between_steps = [&writes, write, is_writing = std::make_shared<bool>()] {
      if (std::exchange(*is_writing, true)) return;
      ++writes;
      write();
      *is_writing = false;
    };
  };
  between_steps([&] {
    world.send(patch("allocations/alloc-2000", R"({"metadata":{"units":"2"}})"));
    world.send(post("allocations/alloc-2500/release"));
    world.send(post("allocations", R"({"network_id":"net-1","tags":["new"]})"));
  });
  CHECK(world.must(get("fields?type=allocation")).body == before);
  CHECK(std::exchange(writes, 0) > 0);

  const std::size_t observed = world.state.observation_count();
  // Another read rebuilds the first stretch, which then reaches past the summary's position.
  between_steps([&] {
    world.send(del("observations?within=10.0.0.0/28"));
    world.send(get("observations/summary"));
  });
  CHECK(world.number("observations/summary", "total") == observed);
  CHECK(writes > 0);
}
