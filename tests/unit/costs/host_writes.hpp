// Random writes that change hosts and their networks, and random filters that find those hosts.
// The world needs the VRF blue, and the writes leave net-1 alone.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <vector>

#include "counting_world.hpp"

namespace api_test {

inline std::string random_host_fields(base::Random& random) {
  return fmt::format(
      R"("hostname":"{}","owner":"team-{}","metadata":{{{}}})",
      one_of<std::string>(random, {"", "web", "WEB.", "db", "mail"}), random.below(30),
      one_of<std::string>(
          random, {R"("site":"Oslo")", R"("site":"Köln")", R"("role":"vip")", R"("vlan":"007")",
                   R"("mac":"02:00:00:00:00:0a")", R"("mac":"0200.0000.000A")",
                   R"("mac":"02:00:00:00:00:0b")", R"("tenant":"pool")"}));
}

// Sends a random write, and returns its kind if it succeeds.
inline std::optional<std::size_t> write_for_hosts(CountingWorld& world, base::Random& random) {
  std::vector<std::uint64_t> networks{2};
  std::vector<std::uint64_t> hosts;
  world.state.for_each_network([&](const ipam::Network& one) {
    if (one.id.value() == 1) return;
    networks.push_back(one.id.value());
    world.state.visit_allocations_in(one.id, ipam::U128{0}, [&](const ipam::Allocation& held) {
      hosts.push_back(held.id.value());
      return true;
    });
  });
  const std::uint64_t number = one_of(random, networks);
  const std::string network = fmt::format("net-{}", number);
  const std::string host = fmt::format("alloc-{}", hosts.empty() ? 1 : one_of(random, hosts));
  const std::string cidr =
      random.chance(20) ? fmt::format("2001:db8:{}::/64", random.below(2))
                        : fmt::format("10.0.{}.0/{}", 2 * random.below(3), 23 + random.below(3));
  const std::string fields = random_host_fields(random);
  const auto place = one_of<std::string>(
      random, {R"("vrf":"blue")", R"("vrf":"default")", R"("metadata":{"site":"Oslo","vlan":"7"})",
               R"("metadata":{"site":"Köln","role":"vip"})"});
  const auto together = [](const std::vector<std::string>& operations) {
    return transaction_of(static_cast<int>(operations.size()),
                          [&](int i) { return operations[static_cast<std::size_t>(i)]; });
  };
  const std::string edit = fmt::format(R"("op":"allocation.update","id":"{}",)", host);
  const std::string release = fmt::format(R"("op":"allocation.release","id":"{}")", host);
  const std::array writes = {
      post("allocations", fmt::format(R"({{"network_id":"{}",{}}})", network, fields)),
      post("networks", fmt::format(R"({{"cidr":"{}",{}}})", cidr, place)),
      patch("networks/" + network, "{" + place + "}"),
      patch("networks/" + network, fmt::format(R"({{"cidr":"{}"}})", cidr)),
      post("networks/" + network + "/split", R"({"prefix_length":26})"),
      post("networks/merge", fmt::format(R"({{"ids":["{}","net-{}"]}})", network, number + 1)),
      del("networks/" + network + "?allocations=to_parent"),
      post("networks/" + network + "/release"),
      patch("allocations/" + host, "{" + fields + "}"),
      post("allocations/" + host + "/release"),
      post("bulk", fmt::format(R"({{"op":"allocation.move","ids":["{}"],"network_id":"{}"}})", host,
                               network)),
      post(fmt::format("revisions/{}/undo", world.revision().value())),
      together({edit + fields, edit + random_host_fields(random)}),
      together({edit + fields, release}),
      together({R"("op":"network.create","cidr":"10.0.9.0/24")",
                R"("op":"allocation.create","network_id":"$0.id",)" + fields,
                R"("op":"allocation.release","id":"$1.id")",
                R"("op":"network.delete","id":"$0.id")"})};
  const std::size_t kind = random.chance(30) ? 0 : random.below(writes.size());
  world.now += 1000;
  return world.perform(writes.at(kind)).status < 300 ? std::optional(kind) : std::nullopt;
}
inline constexpr std::size_t kinds_of_host_writes = 15;

inline std::string random_host_filter(base::Random& random) {
  return one_of<std::string>(random, {"hostname=web",
                                      "hostname=DB.",
                                      "mac=02-00-00-00-00-0A",
                                      "owner=team-1",
                                      "filter=owner~team-1*",
                                      "site=Oslo",
                                      "site=K%C3%B6ln&hostname=web",
                                      "role=vip",
                                      "vlan=7",
                                      "tenant=pool",
                                      "vrf=blue",
                                      "vrf=default",
                                      "vrf=default&within=10.0.0.0/22",
                                      "within=10.0.0.0/30",
                                      "within=10.0.8.0/21",
                                      "within=2001:db8::/32",
                                      "filter=family%3D6",
                                      "filter=site!%3DOslo",
                                      "filter=hostname%3Dweb,db",
                                      "filter=site%3Doslo",
                                      "filter=owner%3DTEAM-2",
                                      "filter=mail",
                                      "filter=oslo",
                                      "filter=hostname~w*"});
}

}  // namespace api_test
