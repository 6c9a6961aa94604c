// Tests saving provisional VLANs and labels in batches. These records are derived from data that an
// older version wrote.

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "../unsaved_records.hpp"
#include "ipam/state_machine.hpp"

namespace unsaved_records_test {

using namespace ipam;

// A node whose data was written in command version 2. Each network has a tag and a VLAN of its own.
// The tags come in descending order, and two of them share each slug.
struct OldNode {
  static constexpr std::size_t networks = SaveRecords::batch_max + 100;

  explicit OldNode(bool was_restarted) {
    for (std::size_t i = networks; i > 0; --i) {
      NetworkExtras extras;
      extras.metadata = {{"site", fmt::format("s{}", i % 3)}, {"vlan", std::to_string(i / 3 + 1)}};
      const CreateNetwork create{.prefix = {{Family::ipv4, U128{i} << 8}, 24},
                                 .description = "",
                                 .tags = {fmt::format("t{}{}", i % 2 == 0 ? ' ' : '.', i / 2)},
                                 .extras = extras};
      apply(create, 2);
    }
    if (was_restarted) machine.finish_loading();
  }
  Applied apply(const CommandBody& body, CommandVersion version = command_version_latest) {
    return machine.apply(++revision, 1000, {"system", body}, version);
  }

  StateMachine machine;
  Revision revision;
};

TEST_CASE("nodes that number their provisional records differently save equal ones in batches") {
  OldNode leader(false);
  OldNode follower(true);
  REQUIRE(leader.machine.catalog().labels().find(LabelId(9))->name !=
          follower.machine.catalog().labels().find(LabelId(9))->name);
  const std::size_t labels = leader.machine.catalog().labels().size();
  for (int batches = 0; batches < 2; ++batches) {
    const SaveRecords batch = unit::next_unsaved_records(leader.machine);
    const Applied applied = leader.apply(batch);
    CHECK(applied.changes.size() == SaveRecords::batch_max);
    CHECK(follower.apply(batch) == applied);
    // A second leader may propose the same batch.
    CHECK(leader.apply(batch).changes.empty());
    follower.apply(batch);
  }
  const Applied rest = leader.apply(ExpireLeases{});
  CHECK(rest.changes.size() < SaveRecords::batch_max);
  CHECK(follower.apply(ExpireLeases{}) == rest);
  CHECK(follower.machine.digest() == leader.machine.digest());
  CHECK(follower.machine.catalog().labels().size() == labels);
  CHECK(follower.machine.catalog().vlans().size() == OldNode::networks);
}

}  // namespace unsaved_records_test
