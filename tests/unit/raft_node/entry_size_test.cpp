// Tests the size limit of log entries, and logs from a version that did not enforce it.
#include <doctest/doctest.h>

#include "drivers.hpp"

using namespace raft;
using raft::test::TestCluster;

namespace {

using CommandSizes = std::vector<std::size_t>;

CommandSizes applied_sizes(const test::TestNode& node) {
  CommandSizes sizes;
  for (const std::string& command : node.state) sizes.push_back(command.size());
  return sizes;
}

// Appends a command to a stored log without any check of its size.
void append_unchecked(DurableState& durable, std::size_t bytes) {
  const Entry last = durable.entries.back();
  durable.entries.push_back({last.index + 1, last.term, EntryKind::command,
                             seal({7, last.index.value()}, 0, std::string(bytes, 'x'))});
}

}  // namespace

TEST_CASE("a command that is too large fails at once on every node, and later writes succeed") {
  TestCluster cluster({1, 2, 3});
  cluster.elect(1);
  for (const std::uint64_t id : {1, 2}) {
    const ProposalId proposal = cluster.propose(id, std::string(command_bytes_max + 1, 'x'));
    cluster.propose(id, "a");
    cluster.run();
    REQUIRE(cluster.nodes[id].failed.size() == 1);
    CHECK(cluster.nodes[id].failed[0].id == proposal);
    CHECK(cluster.nodes[id].failed[0].failure == ProposalFailure::too_large);
  }
  CHECK(applied_sizes(cluster.nodes[3]) == CommandSizes{1, 1});
}

TEST_CASE("the core refuses a batch that contains an oversized entry") {
  DurableState durable;
  durable.applied.configuration = test::voters({1});
  CoreOptions options;
  options.id = NodeId(1);
  RaftCore core(options, durable);
  const auto result =
      core.propose({base::share("a"), base::share(base::Bytes(entry_bytes_max + 1, 'x'))});
  REQUIRE_FALSE(result.has_value());
  CHECK(result.error() == Refusal::too_large);
}

TEST_CASE("the largest command is forwarded in a message of its own and replicated") {
  TestCluster cluster({1, 2, 3});
  cluster.elect(1);
  cluster.propose(2, std::string(1000, 'a'));
  cluster.propose(2, std::string(command_bytes_max, 'b'));
  cluster.run();
  CHECK(applied_sizes(cluster.nodes[3]) == CommandSizes{1000, command_bytes_max});
}

TEST_CASE("a former leader passes the largest command on in a message of its own") {
  ForwardedProposals forwarded(NodeId(1), {100, 4u << 20, 100, 10, 10});
  std::vector<Message> out;
  forwarded.add(NodeId(2),
                {{{7, 1}, base::share(base::Bytes(1000, 'a'))},
                 {{7, 2}, base::share(base::Bytes(command_bytes_max, 'b'))}},
                out);
  forwarded.pass_on(NodeId(3), out);
  CHECK(out.size() == 2);
  CHECK(std::ranges::all_of(out, test::fits_a_frame));
}

TEST_CASE("a leader refuses only the oversized one among forwarded commands") {
  TestCluster cluster({1, 2, 3});
  cluster.elect(1);
  Driver& leader = *cluster.nodes[1].driver;
  const Index last = leader.core().log().last_index();
  const ForwardProposals forward{{{{7, 1}, base::share(base::Bytes(command_bytes_max + 1, 'x'))},
                                  {{7, 2}, base::share("a")}}};
  leader.receive({NodeId(2), NodeId(1), Term(), forward});
  std::vector<ProposalId> refused;
  for (const Message& message : leader.take_output(cluster.clocks(1)).messages)
    if (const auto* body = std::get_if<ForwardRefused>(&message.body)) refused = body->ids;
  CHECK(refused == std::vector<ProposalId>{{7, 1}});
  CHECK(leader.core().log().last_index() == last + 1);
}

TEST_CASE("an uncommitted oversized entry from an older version becomes a no-op") {
  TestCluster cluster({1, 2});  // only the node with the entry can be elected
  cluster.elect(1);
  TestCluster::Copy disk = cluster.copy(1);
  append_unchecked(disk.durable, command_bytes_max + 1);
  const Index oversized = disk.durable.entries.back().index;
  append_unchecked(disk.durable, 5);
  cluster.start_from(1, disk);

  SUBCASE("the first write replaces it on the disk") {
    const Output output = cluster.nodes[1].driver->take_output(cluster.clocks(1));
    REQUIRE(output.persist);
    REQUIRE(output.persist->entries.size() == 2);
    CHECK(output.persist->entries[0].index == oversized);
    CHECK(output.persist->entries[0].kind == EntryKind::noop);
  }
  SUBCASE("the cluster commits the entries behind it and new ones") {
    cluster.elect(1);
    cluster.propose(2, "a");
    cluster.tick(20);
    for (auto& [id, node] : cluster.nodes) CHECK(applied_sizes(node) == CommandSizes{5, 1});
  }
}

TEST_CASE("an oversized entry of a single voter is kept and reaches new members in a snapshot") {
  TestCluster cluster({1});
  cluster.elect(1);
  TestCluster::Copy disk = cluster.copy(1);
  append_unchecked(disk.durable, command_bytes_max + 1);
  cluster.start_from(1, disk);
  cluster.elect(1);
  cluster.add(2, Configuration());
  cluster.nodes[1].driver->change_members(1, {MemberAction::add, NodeId(2), "node2:5000"});
  cluster.tick(20);
  CHECK(cluster.nodes[1].driver->core().configuration().is_voter(NodeId(2)));
  cluster.propose(2, "a");
  cluster.tick(20);
  for (auto& [id, node] : cluster.nodes)
    CHECK(applied_sizes(node) == CommandSizes{command_bytes_max + 1, 1});
}
