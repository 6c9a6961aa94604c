// Tests leadership over links that are slow or long.
#include <doctest/doctest.h>

#include "drivers.hpp"

using namespace raft;
using raft::test::TestCluster;

namespace {

// Three nodes, of which node 1 leads at first. Each link transmits one message after the other.
class Sites : public TestCluster {
 public:
  using Way = std::pair<std::uint64_t, std::uint64_t>;
  // Commands travel at 100 kB/s, and other messages take no bandwidth.
  static constexpr std::size_t bytes_per_tick = 5000;

  Sites() : TestCluster({1, 2, 3}) {
    elect(1);
    first_term = core(1).term();
    loses = [this](const Message& message) {
      std::size_t bytes = 0;
      if (const auto* append = std::get_if<AppendEntries>(&message.body))
        for (const Entry& entry : append->entries) bytes += entry.data->size();
      if (const auto* forward = std::get_if<ForwardProposals>(&message.body))
        for (const Proposal& proposal : forward->proposals) bytes += proposal.command->size();
      sent_bytes += bytes;
      const Way way{message.from.value(), message.to.value()};
      const int delay = way.first == distant || way.second == distant ? 3 : 1;
      links_[way].push_back({message, ticks_ + delay, bytes / bytes_per_tick});
      return true;
    };
  }

  const RaftCore& core(std::uint64_t id) { return nodes.at(id).driver->core(); }

  void pass(int ticks) {
    for (const int end = ticks_ + ticks; ticks_ < end; ++ticks_) {
      for (auto& [way, link] : links_) {
        Driver& to = *nodes.at(way.second).driver;
        for (; !link.empty() && link.front().due_tick <= ticks_; link.pop_front()) {
          if (link.front().ticks_left-- > 0) {
            to.on_bytes_arriving(NodeId(way.first));
            break;
          }
          to.receive(link.front().message);
        }
      }
      tick();
    }
  }

  Term first_term;
  std::uint64_t distant = 0;
  std::size_t sent_bytes = 0;

 private:
  struct Travelling {
    Message message;
    int due_tick;
    std::size_t ticks_left;
  };
  std::map<Way, std::deque<Travelling>> links_;
  int ticks_ = 0;
};

// It takes eight election timeouts to cross a link.
std::string long_command() { return std::string(80 * Sites::bytes_per_tick, 'x'); }

}  // namespace

TEST_CASE("a command that occupies the links for many election timeouts deposes no leader") {
  for (const std::uint64_t origin : {1, 2})
    for (const bool is_one_down : {false, true}) {
      CAPTURE(origin);
      CAPTURE(is_one_down);
      Sites sites;
      sites.nodes.at(3).down = is_one_down;
      sites.propose(origin, long_command());
      sites.pass(200);
      CHECK(sites.core(1).is_leader());
      CHECK(sites.core(1).term() == sites.first_term);
      CHECK(sites.nodes.at(2).state.size() == 1);
      CHECK(sites.nodes.at(origin).failed.empty());
    }
}

TEST_CASE("a long command gets a limited extension, unless its node stops or has no leader") {
  TestCluster cluster({1, 2, 3});
  cluster.elect(1);
  for (auto& [id, node] : cluster.nodes) node.disk_held = true;
  cluster.propose(2, long_command());
  cluster.run();
  int timeout_ticks = 100;
  SUBCASE("the node has a leader") { timeout_ticks = 200; }
  SUBCASE("it has none") { cluster.isolate(2); }
  SUBCASE("it stops") { cluster.nodes.at(2).driver->hand_over(HandOverCause::stopping); }
  cluster.tick(timeout_ticks - 1);
  CHECK(cluster.nodes.at(2).failed.empty());
  cluster.tick();
  CHECK(cluster.nodes.at(2).failed.size() == 1);
}

TEST_CASE("a returning follower is sent a long command once") {
  Sites sites;
  sites.nodes.at(3).down = true;
  sites.propose(1, long_command());
  sites.pass(100);
  sites.sent_bytes = 0;
  sites.nodes.at(3).down = false;
  sites.pass(200);
  CHECK(sites.nodes.at(3).state.size() == 1);
  CHECK(sites.sent_bytes < 2 * long_command().size());
}

TEST_CASE("arriving bytes confirm no read") {
  Sites sites;
  sites.propose(1, long_command());
  sites.pass(5);
  sites.nodes.at(1).driver->read(7);
  sites.pass(60);
  CHECK(sites.nodes.at(1).reads.empty());
  sites.pass(30);
  REQUIRE(sites.nodes.at(1).reads.size() == 1);
  CHECK(sites.nodes.at(1).reads[0].ok);
}

TEST_CASE("bytes from another follower do not hide the failure of the leader") {
  TestCluster cluster({1, 2, 3});
  cluster.elect(1);
  cluster.nodes.at(1).down = true;
  for (int tick = 0; tick < 60; ++tick) {
    for (const std::uint64_t id : {2, 3})
      cluster.nodes.at(id).driver->on_bytes_arriving(NodeId(5 - id));
    cluster.tick();
  }
  CHECK(cluster.nodes.at(2).driver->core().leader() > NodeId(1));
}

TEST_CASE("a write at a distant follower does not wait for that follower's acknowledgement") {
  TestCluster cluster({1, 2, 3});
  cluster.elect(1);
  int appends = 0;
  cluster.loses = [&appends](const Message& message) {
    if (message.to == NodeId(3) && std::holds_alternative<AppendEntries>(message.body)) ++appends;
    return message.from == NodeId(3) && std::holds_alternative<AppendEntriesResponse>(message.body);
  };
  cluster.propose(2, "near");
  cluster.propose(3, "distant");
  cluster.run();
  CHECK(cluster.nodes.at(3).state.size() == 2);

  // The writes of other nodes still cost one message each.
  appends = 0;
  cluster.write(1, 5);
  cluster.write(2, 5);
  CHECK(appends == 10);
}

TEST_CASE("an idle leader transfers leadership to the nearest voter") {
  for (const std::uint64_t distant : {2, 3})
    for (int ticks = 20; ticks < 30; ++ticks) {
      Sites sites;
      sites.distant = distant;
      sites.pass(ticks);
      CHECK(sites.nodes.at(1).driver->hand_over(HandOverCause::stopping) == NodeId(5 - distant));
    }
}

TEST_CASE("followers that lose the connection to their leader campaign in turn") {
  for (std::uint64_t leader = 1; leader <= 5; ++leader) {
    TestCluster cluster({1, 2, 3, 4, 5});
    cluster.elect(leader);
    std::vector<unsigned> waits;
    for (auto& [id, node] : cluster.nodes) {
      if (id == leader) continue;
      node.driver->on_peer_disconnected(NodeId(leader));
      waits.push_back(node.driver->core().election_ticks_left());
    }
    CHECK(waits == std::vector<unsigned>{1, 3, 5, 7});
  }
}
