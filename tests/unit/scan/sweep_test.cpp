#include "scan/sweep.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cerrno>
#include <functional>

#include "addresses.hpp"

using namespace scan;
using namespace std::chrono_literals;

namespace {

constexpr Mac own_mac = {2, 0, 0, 0, 0, 1};
constexpr Mac first_mac = {2, 0, 0, 0, 0, 2};
constexpr Mac second_mac = {2, 0, 0, 0, 0, 3};

const std::vector<LocalAddress>& attached() {
  static const std::vector<LocalAddress> locals = {{"eth0", 2, lan(1), 0xffff'ff00, own_mac}};
  return locals;
}

Route through_router(Address /*ip*/) { return {}; }

Sweep sweep_of(Address first, Address last, int rate, bool can_send_arp = true) {
  return {choose_targets({{first, last}}, attached(), can_send_arp, through_router).probed, rate};
}

struct Trace {
  std::vector<Address> probes;
  std::vector<Time> times;
  Time end = {};
};

Trace finish(Sweep& sweep, Time now = {}, const std::function<void(Address)>& on_probe = nullptr) {
  Trace trace;
  for (Sweep::Step step = sweep.next(now); !step.is_done; step = sweep.next(now)) {
    if (step.probe == nullptr) {
      REQUIRE(step.wait_until.count() > now.count());
      now = step.wait_until;
      continue;
    }
    trace.probes.push_back(step.probe->ip);
    trace.times.push_back(now);
    sweep.sent(now);
    if (on_probe) on_probe(step.probe->ip);
  }
  trace.end = now;
  return trace;
}

}  // namespace

TEST_CASE("attached addresses get ARP, routed ones get ICMP, and own addresses are reported") {
  const Targets targets = choose_targets({{lan(1), lan(510)}, {lan(1), lan(254)}}, attached(),
                                         true, through_router);
  CHECK(targets.own == std::vector<Host>{{lan(1), own_mac}});
  CHECK(std::ranges::count(targets.probed, Method::neighbor, &Target::method) == 253);
  CHECK(std::ranges::count(targets.probed, Method::echo, &Target::method) == 255);
  CHECK(!std::ranges::contains(targets.probed, lan(255), &Target::ip));
}

TEST_CASE("the longest prefix chooses the interface, and a tunnel gets ICMP") {
  const std::vector<LocalAddress> locals = {{"eth0", 2, lan(1), 0xffff'0000, own_mac},
                                            {"eth1", 3, lan(4), 0xffff'fffe, own_mac},
                                            {"wg0", 4, lan(9), 0xffff'fffc}};
  const Targets targets =
      choose_targets({{lan(5), lan(6)}, {lan(10), lan(10)}}, locals, false, through_router);
  REQUIRE(targets.probed.size() == 3);
  CHECK(targets.probed[0].source->interface == "eth1");
  CHECK(targets.probed[1].source->interface == "eth0");
  CHECK(targets.probed[1].method == Method::attached_echo);
  CHECK(targets.probed[2].method == Method::echo);
  const Range highest{ip_of("255.255.255.254"), ip_of("255.255.255.255")};
  CHECK(choose_targets({highest}, {}, true, through_router).probed.size() == 2);
}

TEST_CASE("an address outside the subnets of this machine is probed according to its route") {
  const std::vector<LocalAddress> locals = {{"eth0", 2, lan(1), 0xffff'ff00, own_mac},
                                            {"eth0", 2, {}, 0, own_mac},
                                            {"vlan20", 3, {}, 0, own_mac},
                                            {"unplugged", 4, {}, 0, own_mac, false}};
  const auto targets_by = [&locals](Route route, bool can_send_arp = true) {
    return choose_targets({{lan(300), lan(300)}}, locals, can_send_arp,
                          [route](Address /*ip*/) { return route; });
  };
  using enum Unreachable::Cause;
  CHECK(targets_by({0, 2, false}).probed.at(0).method == Method::echo);
  CHECK(targets_by({0, 3, true}).probed.at(0).method == Method::neighbor);
  CHECK(targets_by({0, 3, true}, false).unreachable.at(0).cause == no_source_address);
  CHECK(targets_by({0, 4, false}).unreachable.at(0).cause == no_carrier);
  CHECK(targets_by({EINVAL}).unreachable.at(0).cause == no_route);

  Sweep sweep(targets_by({0, 2, true}).probed, 200);
  CHECK(sweep.next(0s).probe->method == Method::neighbor);
  sweep.sent(0s);
  CHECK(sweep.next(1s).probe->method == Method::attached_echo);
  sweep.on_neighbor_reply({lan(300), first_mac}, 2);
  CHECK(sweep.hosts() == std::vector<Host>{{lan(300), first_mac}});
}

TEST_CASE("the second pass probes only silent addresses, and every MAC address is kept") {
  Sweep sweep = sweep_of(lan(2), lan(4), 200);
  const Trace trace = finish(sweep, {}, [&sweep](Address ip) {
    if (ip != lan(3)) return;
    for (const Mac& mac : {second_mac, first_mac, second_mac})
      sweep.on_neighbor_reply({ip, mac}, 2);
  });
  CHECK(trace.probes == std::vector<Address>{lan(2), lan(3), lan(4), lan(2), lan(4)});
  CHECK(trace.times == std::vector<Time>{0ms, 5ms, 10ms, 110ms, 115ms});
  CHECK(trace.end.count() == 1'115'000);
  CHECK(sweep.hosts() == std::vector<Host>{{lan(3), first_mac}, {lan(3), second_mac}});
}

TEST_CASE("a reply counts only if its address was probed with that protocol on that interface") {
  Sweep sweep = sweep_of(lan(254), lan(256), 200);
  sweep.on_neighbor_reply({lan(254), first_mac}, 2);
  finish(sweep);
  sweep.on_neighbor_reply({lan(254), first_mac}, 3);
  sweep.on_neighbor_reply({lan(253), first_mac}, 2);
  sweep.on_neighbor_reply({lan(256), first_mac}, 2);
  sweep.on_echo_reply(lan(254));
  sweep.on_echo_reply(lan(257));
  CHECK(sweep.hosts().empty());
  sweep.on_echo_reply(lan(256));
  CHECK(sweep.hosts() == std::vector<Host>{{lan(256)}});
  for (std::uint8_t last = 0; last < 200; ++last)
    sweep.on_neighbor_reply({lan(254), {2, 0, 0, 0, 0, last}}, 2);
  CHECK(sweep.hosts().size() == macs_per_address_max + 1);
}

TEST_CASE("an empty /24 takes less than 1.4 seconds at the highest rate") {
  Sweep sweep = sweep_of(lan(1), lan(254), rate_max);
  CHECK(finish(sweep).end.count() < 1'400'000);
}

TEST_CASE("ICMP is limited to 100 probes per second only on an attached network") {
  Sweep near = sweep_of(lan(2), lan(254), rate_max, false);
  CHECK(finish(near).times.at(100).count() == 1'000'000);
  Sweep far = sweep_of(lan(257), lan(510), rate_max, false);
  CHECK(finish(far).times.at(100).count() == 50'000);
}

TEST_CASE("a stalled scan does not catch up in a long burst") {
  Sweep sweep = sweep_of(lan(2), lan(254), 1000);
  CHECK(std::ranges::count(finish(sweep, 5s).times, Time(5s)) == 11);
}

TEST_CASE("a probe that cannot be sent is retried for ten seconds") {
  Sweep sweep = sweep_of(lan(2), lan(3), 200);
  CHECK(sweep.retry(0s));
  CHECK(sweep.next(1ms).probe == nullptr);
  CHECK(sweep.next(9s).probe->ip == lan(2));
  sweep.sent(9s);
  CHECK(sweep.retry(11s));
  CHECK(sweep.retry(20s));
  CHECK_FALSE(sweep.retry(21s));
}

TEST_CASE("a scan without targets ends immediately") {
  CHECK(sweep_of(lan(1), lan(1), 200).next(0s).is_done);
}

TEST_CASE("each attached IPv6 subnet gets one group echo, and its hosts get solicitations") {
  const ipam::U128 mask = ~ipam::U128{0} << 64;
  const std::vector<LocalAddress> locals = {{"eth0", 2, ip_of("fd00::1"), mask, own_mac},
                                            {"eth0", 2, ip_of("fd00::2"), mask, own_mac},
                                            {"eth0", 2, ip_of("fd01::1"), mask, own_mac},
                                            {"eth1", 3, {}, 0, own_mac}};
  const Range range{ip_of("fd00::ffff:ffff"), ip_of("fd00::1:0:0")};
  const std::vector<Target> groups = choose_groups({{"", range}}, locals);
  REQUIRE(groups.size() == 1);
  const Targets targets = choose_targets({range}, locals, true, through_router);
  CHECK(std::ranges::count(targets.probed, Method::neighbor, &Target::method) == 2);
  for (const bool is_group : {false, true}) {
    Sweep sweep(is_group ? groups : targets.probed, 200);
    finish(sweep);
    sweep.on_group_reply(ip_of("fd00::7"));
    CHECK(sweep.hosts().empty() != is_group);
  }
  const auto on_eth1 = [](const Address& /*ip*/) { return Route{0, 3, true}; };
  const Address other = ip_of("fd02::1");
  CHECK(choose_targets({{other, other}}, locals, true, on_eth1).unreachable.size() == 1);
}
