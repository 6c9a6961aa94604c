#include <doctest/doctest.h>

#include <algorithm>
#include <vector>

#include "base/random.hpp"
#include "drivers.hpp"
#include "raft/node/member_clocks.hpp"

using namespace raft;
using raft::test::voters;

namespace {

// The values that the members 1, 2, … report. A silent member has nullopt.
using Said = std::vector<std::optional<std::int64_t>>;

ClockBase says(const Said& said) {
  return [said](NodeId id) { return said.at(id.value() - 1); };
}

}  // namespace

TEST_CASE("what a majority of all voters says is at least and at most so much") {
  const Configuration three = voters({1, 2, 3});
  const auto at_least = [&](const Said& said) { return agreed_at_least(three, says(said)); };
  const auto at_most = [&](const Said& said) { return agreed_at_most(three, says(said)); };
  CHECK(at_least({1, 2, 9000}) == 2);
  CHECK(at_most({1, 2, 9000}) == 2);
  CHECK(at_least({1, -9000, 2}) == 1);
  CHECK(at_least({std::nullopt, 2, 9000}) == 2);  // A silent member does not count.
  CHECK(at_most({std::nullopt, 2, 9000}) == 9000);
  CHECK(at_least({std::nullopt, 2, std::nullopt}) == std::nullopt);
  CHECK(at_most({std::nullopt, 2, std::nullopt}) == std::nullopt);
  CHECK(agreed_at_least(voters({1, 2}), says({1, 9000})) == 1);
  CHECK(agreed_at_most(voters({1, 2}), says({1, 9000})) == 9000);
  CHECK(agreed_at_least(voters({1}), says({5})) == 5);
}

TEST_CASE("learners have no say, and in a joint configuration each half has") {
  Configuration members = voters({1, 2, 3, 4, 5, 6});
  for (const std::uint64_t id : {4, 5, 6}) members.members[NodeId(id)].voter = false;
  CHECK(agreed_at_least(members, says({1, 1, 1, 7, 7, 7})) == 1);
  members.joint = true;
  for (const std::uint64_t id : {4, 5, 6}) members.members[NodeId(id)].outgoing = true;
  CHECK(agreed_at_least(members, says({1, 1, 1, 7, 7, 7})) == 1);
  CHECK(agreed_at_most(members, says({1, 1, 1, 7, 7, 7})) == 7);
}

TEST_CASE("a minority of wrong clocks moves nothing, whoever is silent") {
  base::Random random(7);
  for (int round = 0; round < 2000; ++round) {
    const std::size_t size = 1 + random.below(7);
    Configuration members;
    Said said;
    std::size_t wrong = 0;
    for (std::size_t i = 0; i < size; ++i) {
      members.members[NodeId(i + 1)].voter = true;
      const bool is_wrong = 2 * (wrong + 1) <= size && random.chance(50);
      wrong += is_wrong;
      said.emplace_back(is_wrong ? static_cast<std::int64_t>(random.below(20'000)) - 10'000 : 0);
      if (random.chance(30)) said.back() = std::nullopt;
    }
    CHECK(agreed_at_least(members, says(said)).value_or(0) <= 0);
    CHECK(agreed_at_most(members, says(said)).value_or(0) >= 0);
  }
}

TEST_CASE("of what a clock says the least late counts, and of one that is silent nothing") {
  MemberClocks clocks;
  const NodeId id(2);
  CHECK_FALSE(clocks.wall_base(id, 0));
  // Four of every five messages arrive 40 ms late.
  for (std::int64_t now = 0; now < 20'000; now += 500)
    clocks.hear(id, {1000 + now - (now % 2500 == 0 ? 0 : 40), 0}, now);
  CHECK(clocks.wall_base(id, 20'000) == 1000);
  CHECK_FALSE(clocks.wall_base(id, 19'500 + MemberClocks::silent_after_ms));
  // The member's clock jumps back by one hour. The estimate follows within two measurement periods.
  for (std::int64_t now = 20'000; now < 26'000; now += 500)
    clocks.hear(id, {now - 3'600'000, 0}, now);
  CHECK(clocks.wall_base(id, 26'000) == -3'600'000);
  CHECK(clocks.time_base(id, 26'000, false));
  CHECK_FALSE(clocks.time_base(id, 26'000, true));
}

TEST_CASE("what a clock said before it was set right counts no more") {
  constexpr std::int64_t day_ms = 86'400'000;
  MemberClocks clocks;
  clocks.hear(NodeId(1), {day_ms, 0, true, false}, 0);
  CHECK(clocks.wall_base(NodeId(1), 0) == day_ms);
  clocks.hear(NodeId(1), {500, 0, true, false}, 500);
  CHECK(clocks.wall_base(NodeId(1), 500) == 0);
}
