// Gives the hosts of the tiny plans random NAT entries, among moves, releases, expiries and undos.
#include <fmt/format.h>

#include "nat_oracle.hpp"
#include "report.hpp"
#include "tests/unit/rounds.hpp"

using namespace hosts;

namespace {

std::string any_entry(base::Random& random) {
  const std::string outside = api_test::one_of<const char*>(random, {"~7", "~8", "~11", "~21"});
  if (random.chance(30)) return outside;
  return fmt::format("{}{}:{}", api_test::one_of<const char*>(random, {"", "tcp/", "udp/"}),
                     outside, api_test::one_of<const char*>(random, {"80", "443", "400-500:1"}));
}

Operation any_edit(base::Random& random) {
  return {fmt::format(R"(PATCH allocations/@host({}) {{"metadata":{{"nat":"{} {}"}}}})",
                      api_test::one_of(random, {2, 3, 9, 11, 20, 22}), any_entry(random),
                      random.chance(30) ? any_entry(random) : "")};
}

bool concerns_hosts(const Operation& operation) {
  return operation.text.contains("allocation") || operation.text.contains("available-ips");
}

}  // namespace

TEST_CASE("nat entries never share a port, and protect both ends") {
  std::vector<Operation> others;
  std::ranges::copy_if(all_operations(), std::back_inserter(others), concerns_hosts);
  Report report;
  std::size_t refusals = 0;
  const auto run = [&](std::uint64_t seed) {
    base::Random random(seed);
    Driver driver(seed, ipam::command_version_latest);
    report.passes(driver, seed, [&] {
      driver.set_up(api_test::one_of(random, tiny_plans()));
      for (int step = 0; step < 40; ++step) {
        if (random.chance(35))
          driver.perform(any_edit(random));
        else if (random.chance(30))
          driver.perform(
              {fmt::format("POST revisions/@revision({})/undo {{}}", random.between(1, 4))});
        else if (random.chance(10))
          driver.pass_time(700'000, true);
        else
          driver.perform(api_test::one_of(random, others));
        if (driver.trace().contains("NAT_PORT_IN_USE")) ++refusals;
      }
    });
  };
  report.run_seeds(unit::rounds(150U), "nat entries*", run);
  CHECK(refusals > 0);
}
