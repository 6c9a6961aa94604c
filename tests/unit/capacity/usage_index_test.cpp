// Tests that the sums of usage are the same in a running node and in one that has restarted.
#include "ipam/index/usage/usage_index.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>

#include "sqlite/posix_file_system.hpp"
#include "state/database/database.hpp"
#include "tests/unit/api/both_apis.hpp"
#include "tests/unit/temporary_directory.hpp"

namespace usage_index_test {

using namespace api_test;

std::string all_usage(const ipam::StateMachine& state) {
  std::string text;
  state.for_each_network([&](const ipam::Network& network) {
    const ipam::MeasuredUse use = state.usage().measure(network.id);
    for (const ipam::SupplyUse* supply : {&use.hosts, &use.pools, &use.ranges, &use.subnets}) {
      REQUIRE((supply->used <= supply->size));
      std::map<ipam::Day, double> days;
      for (const auto& change : supply->history.changes) days[change.age] += change.count;
      // Changes that cancel each other can lie in one sum or in two.
      std::erase_if(days, [](const auto& day) { return day.second == 0; });
      text += fmt::format("{}: {} of {}, {} {} {}\n", ipam::to_string(network.id),
                          ipam::to_string(supply->used), ipam::to_string(supply->size),
                          supply->history.days, supply->history.began_empty, days);
    }
  });
  return text;
}

http::Request random_write(base::Random& random, const World& world) {
  const ipam::Counters& counters = world.state.counters();
  const auto recent = [&random](std::uint64_t next) {
    return next - random.below(std::min<std::uint64_t>(next, 6));
  };
  const std::uint64_t host = random.below(240);
  const ipam::Address address = ipam::parse_address(fmt::format("10.0.0.{}", host)).value();
  ipam::Prefix prefix{address, 24 + static_cast<int>(random.below(4))};
  prefix.base.value &= prefix.mask();
  const std::string cidr = fmt::format(R"({{"cidr":"{}"}})", ipam::to_string(prefix));
  const ipam::Network* const home = world.state.network_of(address);
  if (home == nullptr) return post("networks", cidr);
  const std::string id = ipam::to_string(home->id);
  const std::string path = "networks/" + id;
  const std::string any = fmt::format("networks/net-{}", recent(counters.next_network));
  const std::string range =
      fmt::format("{}/reservations/res-{}", path, recent(counters.next_reservation));
  const http::Request allocate = post(
      "allocations", fmt::format(R"({{"network_id":"{}","ip":"10.0.0.{}","force":true,"ttl":{}}})",
                                 id, host, 86'400 * random.between(1, 200)));
  const std::vector<http::Request> writes = {
      allocate,
      allocate,
      post("allocations", fmt::format(R"({{"network_id":"{}","count":3}})", id)),
      post(fmt::format("allocations/alloc-{}/release", recent(counters.next_allocation))),
      post(path + "/release?dry_run=true"),
      post("networks", cidr),
      patch(any, cidr),
      patch(any, random.chance(30) ? R"({"vrf":"blue"})" : R"({"vrf":"default"})"),
      patch(path, fmt::format(R"({{"gateway":"10.0.0.{}"}})", host)),
      patch(path, R"({"quarantine_seconds":2000000})"),
      del(any + "?allocations=to_parent"),
      post(path + "/split", fmt::format(R"({{"prefix_length":{}}})", prefix.length)),
      post(path + "/reservations",
           fmt::format(R"({{"start":"10.0.0.{}","end":"10.0.0.{}","tags":["dhcp"]}})",
                       host, host + 12)),
      patch(range, R"({"tags":[]})"),
      del(range),
      post(fmt::format("revisions/{}/undo", world.revision().value()))};
  return one_of(random, writes);
}

TEST_CASE("the usage after any writes equals the usage that is loaded from state.db") {
  const auto run = [](std::uint64_t seed) {
    base::Random random(seed);
    sqlite::PosixFileSystem files;
    const TemporaryDirectory directory;
    const auto database = *state::Database::open(files, directory.path() / "state.db",
                                                 sqlite::Check::now, state::known_migrations());
    World world;
    world.on_stored = [&](ipam::Revision revision, const std::vector<ipam::Change>& changes) {
      state::Position position;
      position.index = revision.value();
      position.command_version = ipam::command_version_latest;
      database->append(world.state.counters(), position, changes);
    };
    world.perform(post("vrfs", R"({"name":"blue"})"));
    for (int round = 1; round <= 300; ++round) {
      world.now += static_cast<ipam::TimeMs>(random.below(400'000'000));
      if (random.chance(20)) world.expire_leases();
      world.perform(random_write(random, world));
      const std::string running = all_usage(world.state);
      if (round % 15 != 0) continue;
      database->commit();
      REQUIRE(all_usage(database->load()->state_machine) == running);
    }
    CHECK(world.state.counters().next_reservation > 1);
    CHECK(world.state.allocation_count() + 1 < world.state.counters().next_allocation);
  };
  for_each_seed(5, run, "build/tests/unit/capacity/test_capacity");
}

}  // namespace usage_index_test
