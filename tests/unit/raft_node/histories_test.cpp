#include "raft/node/histories.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <map>

#include "base/random.hpp"
#include "drivers.hpp"

using namespace raft;

namespace {

// Simulates one process of a node. Its history is a chain of records that are one minute apart.
struct Chain {
  Chain(std::uint64_t node, std::vector<Record> kept, std::uint64_t process = 1)
      : id(node), run(70 * process + node), records(std::move(kept)), histories(id, 5) {}

  // Appends `count` records, beginning at `time_ms`.
  void append(std::uint64_t count, std::int64_t time_ms, base::Random& random,
              bool is_of_client = true) {
    for (; count > 0; --count, time_ms += 60'000) {
      records.push_back({records.size() + 1, random.next() | 1, time_ms});
      if (is_of_client) client_record = records.size();
    }
  }

  NodeId id;
  std::uint64_t run;
  std::vector<Record> records;
  Histories histories;
  Configuration members = raft::test::voters({1, 2});
  std::uint64_t client_record = 0;
  bool sends_evidence = true;  // If false, all of its evidence is lost.
};

// Ticks both nodes and delivers their messages. Some messages are lost, and record lookups are
// delayed.
void talk(Chain& one, Chain& two, base::Random& random, unsigned loss_percent, int ticks = 200) {
  for (int tick = 0; tick < ticks; ++tick) {
    for (Chain* chain : {&one, &two}) chain->histories.tick(chain->members);
    for (int turn = 0; turn < 4; ++turn)
      for (auto [from, to] : {std::pair(&one, &two), std::pair(&two, &one)}) {
        from->histories.on_latest(from->records.empty() ? Record() : from->records.back());
        from->histories.on_client_record(from->client_record);
        for (const auto& [id, news] : from->histories.take_news()) {
          if (id != to->id) continue;
          if (!random.chance(loss_percent)) to->histories.receive(from->id, from->run, news);
          const auto evidence = from->histories.evidence_for(id);
          if (evidence && from->sends_evidence && !random.chance(loss_percent))
            to->histories.receive(from->id, from->run, *evidence);
        }
        for (const std::uint64_t number : from->histories.take_lookups())
          if (random.chance(80)) from->histories.on_record(from->records.at(number - 1));
      }
  }
}

bool are_open(const Chain& one, const Chain& two) {
  return one.histories.is_open(two.id, two.run) && two.histories.is_open(one.id, one.run);
}

}  // namespace

TEST_CASE("two nodes speak where one has the beginning of the other's history, and only there") {
  base::Random random(7);
  for (int round = 0; round < 300; ++round) {
    CAPTURE(round);
    Chain one(1, {});
    one.append(1 + random.below(200), 1'000'000, random);
    Chain two(2, one.records);
    const std::uint64_t common = one.records.size();
    // Each node may append more records after the common ones. Only `one` gets client writes, and
    // the records of `two` may have earlier or later dates.
    const std::uint64_t own = random.below(3) * random.below(50);
    const std::uint64_t others = random.below(3) * random.below(50);
    one.append(own, 100'000'000, random);
    two.append(others, random.chance(50) ? 200'000'000 : 50'000'000, random, false);
    talk(one, two, random, random.below(2) * 40);
    const bool is_forked = own > 0 && others > 0;
    CHECK(are_open(one, two) == !is_forked);
    CHECK_FALSE(one.histories.is_set_back());
    CHECK(two.histories.is_set_back() == is_forked);
    if (!is_forked) continue;
    REQUIRE(one.histories.forks().size() == 1);
    const Fork fork = one.histories.forks().front();
    CHECK(fork.own_first == one.records[common]);
    CHECK(fork.other_first == two.records[common]);
    CHECK(fork.other_last == two.records.back());
    CHECK_FALSE(fork.is_here);
    CHECK(one.histories.undecided().empty());
    CHECK_FALSE(one.histories.take_forks().empty());
    CHECK(one.histories.take_forks().empty());
  }
}

TEST_CASE("a node without data speaks with all, and one of another cluster with none") {
  base::Random random(3);
  Chain one(1, {}), two(2, {});
  talk(one, two, random, 0, 2);
  CHECK(are_open(one, two));
  two.append(40, 5, random);
  talk(one, two, random, 0, 10);
  CHECK(are_open(one, two));
  Chain three(1, {});
  three.append(90, 5, random);
  talk(three, two, random, 0);
  CHECK_FALSE(are_open(three, two));
  // Neither of them was rolled back.
  CHECK_FALSE(three.histories.is_set_back());
  CHECK_FALSE(two.histories.is_set_back());
}

TEST_CASE("a node that has set its diverged data aside is heard although messages are lost") {
  base::Random random(5);
  for (int round = 0; round < 20; ++round) {
    CAPTURE(round);
    Chain one(1, {});
    one.append(5, 1'000'000, random);
    Chain two(2, one.records);
    one.append(5, 2'000'000, random);
    two.append(1, 2'000'000, random, false);
    talk(one, two, random, 0);
    REQUIRE(two.histories.is_set_back());
    Chain emptied(2, {}, 2);
    emptied.members = {};
    talk(one, emptied, random, 40);
    CHECK(are_open(one, emptied));
  }
}

TEST_CASE("a process is heard only once it was compared, and programs that say nothing always") {
  base::Random random(3);
  Chain one(1, {}), two(2, {});
  CHECK(one.histories.is_open(two.id, 0));
  CHECK(one.histories.is_open(two.id));
  CHECK_FALSE(one.histories.is_open(two.id, 72));
  talk(one, two, random, 0, 2);
  CHECK(one.histories.is_open(two.id, 72));
  // Run 73 is a restarted process of the same node, which has not been compared yet.
  CHECK_FALSE(one.histories.is_open(two.id, 73));
}

TEST_CASE("a process that was not compared is told at once, though it is no member here") {
  base::Random random(3);
  Chain one(1, {}), two(2, {});
  talk(one, two, random, 0, 2);
  one.histories.on_closed(two.id, 72);
  CHECK(one.histories.take_news().empty());
  one.histories.on_closed(two.id, 73);
  const auto news = one.histories.take_news();
  REQUIRE(news.size() == 1);
  CHECK(news.front().first == two.id);
}

TEST_CASE("a difference that comes after the histories were the same is found as well") {
  base::Random random(5);
  Chain one(1, {});
  one.append(30, 0, random);
  Chain two(2, one.records);
  one.append(10, 1'000'000'000, random);
  talk(one, two, random, 0, 10);
  CHECK(are_open(one, two));
  // `two` writes these records together with other nodes, which send no messages to `one`.
  two.append(20, 2'000'000'000, random, false);
  talk(one, two, random, 0, 40);
  CHECK_FALSE(are_open(one, two));
  CHECK(two.histories.is_set_back());
  CHECK(two.histories.forks().front().describe() ==
        "this node was rolled back to an old disk snapshot and then kept running, so its Raft log "
        "has diverged from that of node 1. Records that only this node has: 20 from 1970-01-24 "
        "03:33:20 UTC to 1970-01-24 03:52:20 UTC. Records that only node 1 has: 10 from 1970-01-12 "
        "13:46:40 UTC to 1970-01-12 13:55:40 UTC.");
}

TEST_CASE("a fork stops both sides if both or neither have client writes, or evidence is missing") {
  base::Random random(13);
  for (int kind = 0; kind < 3; ++kind) {
    CAPTURE(kind);
    Chain one(1, {});
    one.append(30, 0, random);
    Chain two(2, one.records);
    one.append(10, 1'000'000'000, random, kind != 1);
    two.append(20, 2'000'000'000, random, kind == 0);
    one.sends_evidence = two.sends_evidence = kind != 2;
    talk(one, two, random, 0, 40);
    for (Chain* chain : {&one, &two}) {
      CHECK(chain->histories.stands_aside());
      CHECK_FALSE(chain->histories.is_set_back());
      CHECK(chain->histories.forks().at(0).is_undecided);
    }
    CHECK(one.histories.take_undecided() == std::set<NodeId>{two.id});
    CHECK_FALSE(one.histories.take_undecided());
    // The fork is resolved when one of the two nodes restarts with an empty log.
    Chain emptied(2, {}, 2);
    talk(one, emptied, random, 0, 10);
    CHECK(are_open(one, emptied));
    CHECK(one.histories.take_undecided() == std::set<NodeId>{});
  }
}

TEST_CASE("who no longer has what it was seen to have was set back, whatever the dates say") {
  base::Random random(11);
  for (int round = 0; round < 100; ++round) {
    CAPTURE(round);
    Chain one(1, {});
    one.append(2 + random.below(50), 1'000'000, random);
    const std::vector<Record> copy = one.records;
    one.append(1 + random.below(50), 100'000'000, random);
    Chain before(2, one.records);
    talk(one, before, random, 0, 10);
    CHECK(are_open(one, before));
    one.append(random.below(20), 200'000'000, random);
    // The node's clock stood still or was changed, so its new records are dated earlier than those
    // of the other node.
    Chain after(2, copy, 2);
    after.append(1 + random.below(20), 50'000'000, random);
    talk(one, after, random, random.below(2) * 40);
    CHECK_FALSE(are_open(one, after));
    CHECK(after.histories.is_set_back());
    CHECK_FALSE(one.histories.is_set_back());
    CHECK(after.histories.forks().front().is_here);
    CHECK_FALSE(one.histories.forks().front().is_here);
  }
}

// ---- tests with complete Raft drivers ----

namespace {

// A cluster of three nodes that writes "old", copies the nodes' disks, and then writes "new".
struct SetBack {
  SetBack() {
    cluster.compares_histories = true;
    for (const std::uint64_t id : {1, 2, 3}) cluster.add(id, raft::test::voters({1, 2, 3}));
    cluster.elect(3);
    for (int i = 0; i < 3; ++i) write(3, "old");
    for (const std::uint64_t id : {1, 2, 3}) copies[id] = cluster.copy(id);
    for (int i = 0; i < 5; ++i) write(3, "new");
    for (auto& [id, node] : cluster.nodes) {
      CHECK(count(id, "new") == 5);
      node.down = true;
    }
  }

  void write(std::uint64_t id, const std::string& command) {
    cluster.tick();
    cluster.propose(id, command);
    cluster.run();
    cluster.tick(2);
  }
  std::int64_t count(std::uint64_t id, const std::string& command) {
    const auto& state = cluster.nodes.at(id).state;
    return std::count(state.begin(), state.end(), command);
  }
  NodeId leader() {
    for (auto& [id, node] : cluster.nodes)
      if (!node.down && node.driver->core().is_leader()) return NodeId(id);
    return {};
  }

  raft::test::TestCluster cluster{};
  std::map<std::uint64_t, raft::test::TestCluster::Copy> copies;
};

}  // namespace

TEST_CASE_FIXTURE(SetBack, "a majority that was set back elects the one that has more") {
  for (const std::uint64_t id : {1, 2}) cluster.start_from(id, copies[id]);
  cluster.start_from(3, cluster.copy(3));
  cluster.tick(100);
  CHECK(leader() == NodeId(3));
  for (const std::uint64_t id : {1, 2, 3}) CHECK(count(id, "new") == 5);
}

TEST_CASE_FIXTURE(SetBack, "who has heard of more does not lead without it") {
  for (const std::uint64_t id : {1, 2}) cluster.start_from(id, copies[id]);
  cluster.start_from(3, cluster.copy(3));
  cluster.tick(2);
  CHECK_FALSE(leader());
  cluster.nodes.at(3).down = true;
  cluster.tick(200);
  CHECK_FALSE(leader());
  cluster.start_from(3, cluster.copy(3));
  cluster.tick(100);
  CHECK(leader() == NodeId(3));
  for (const std::uint64_t id : {1, 2, 3}) CHECK(count(id, "new") == 5);
}

TEST_CASE_FIXTURE(SetBack, "a majority that was set back and went on stops when it hears of more") {
  const char* command = "event";
  SUBCASE("without client writes it counts as rolled back") {}
  SUBCASE("with client writes the fork is undecided") { command = "other"; }
  const bool is_decided = command == std::string("event");
  cluster.now_ms += 86'400'000;
  for (const std::uint64_t id : {1, 2}) cluster.start_from(id, copies[id]);
  cluster.tick(100);
  REQUIRE(leader());
  write(leader().value(), command);
  CHECK(count(1, command) == 1);
  cluster.start_from(3, cluster.copy(3));
  cluster.tick(40);
  for (const std::uint64_t id : {1, 2}) {
    CHECK(cluster.nodes.at(id).driver->histories().stands_aside());
    CHECK(cluster.nodes.at(id).driver->histories().is_set_back() == is_decided);
  }
  CHECK_FALSE(cluster.nodes.at(3).driver->histories().is_set_back());
  CHECK(cluster.nodes.at(3).driver->histories().forks().size() == 2);
  cluster.tick(200);
  CHECK_FALSE(leader());
  for (const std::uint64_t id : {1, 2, 3}) CHECK_FALSE(cluster.nodes.at(id).taken_back_by);
  CHECK(count(3, command) == 0);
  CHECK(count(3, "new") == 5);
}

TEST_CASE_FIXTURE(SetBack, "deleted records do not hide a majority that was rolled back") {
  for (const std::uint64_t id : {1, 2}) cluster.start_from(id, copies[id]);
  for (const std::uint64_t id : {1, 2, 1}) cluster.elect(id);
  write(1, "other");
  cluster.nodes.at(3).records_deleted = 7;
  cluster.start_from(3, cluster.copy(3));
  cluster.tick(200);
  CHECK_FALSE(leader());
  CHECK(count(3, "new") == 5);
  for (const std::uint64_t id : {1, 2}) {
    const std::vector<Fork> forks = cluster.nodes.at(id).driver->histories().forks();
    REQUIRE(forks.size() == 1);
    CHECK((forks[0].is_undecided && forks[0].is_hidden));
  }
}

TEST_CASE_FIXTURE(SetBack, "an outdated node gets a snapshot although the log has its entries") {
  for (const std::uint64_t id : {2, 3}) {
    cluster.nodes.at(id).records_deleted = 7;
    cluster.start_from(id, cluster.copy(id));
  }
  cluster.elect(3);
  cluster.start_from(1, copies[1]);
  cluster.nodes.at(1).applied.clear();
  for (int i = 0; i < 100 && count(1, "new") == 0; ++i) cluster.tick();
  CHECK(count(1, "new") == 5);
  CHECK(cluster.nodes.at(1).applied.empty());
}

TEST_CASE("who has found that it was set back stands aside after a restart, too") {
  DriverOptions options;
  options.core.id = NodeId(1);
  SUBCASE("it was rolled back") { options.stands_aside = true; }
  SUBCASE("a fork is undecided") { options.undecided_forks = {NodeId(2)}; }
  DurableState durable;
  durable.applied.configuration = raft::test::voters({1});
  Driver driver(options, durable);
  for (int i = 0; i < 100; ++i) {
    driver.tick({});
    if (driver.take_output({}).persist) driver.on_persisted();
    CHECK_FALSE(driver.core().is_leader());
  }
}

TEST_CASE("a node that was set back to when it was alone is taken back by the others") {
  raft::test::TestCluster cluster{};
  cluster.compares_histories = true;
  cluster.add(1, raft::test::voters({1}));
  cluster.elect(1);
  cluster.write(1, 3, 1);
  const auto copy = cluster.copy(1);
  for (const std::uint64_t id : {2, 3}) {
    cluster.add(id, {});
    cluster.nodes.at(1).driver->change_members(
        id, {MemberAction::add, NodeId(id), "node" + std::to_string(id) + ":5000"});
    cluster.tick(20);
  }
  REQUIRE(cluster.nodes.at(3).driver->core().configuration().voter_count() == 3);
  cluster.write(1, 4, 1);
  cluster.tick(40);  // Let the other nodes learn that node 1 has these records.
  cluster.nodes.at(1).down = true;
  cluster.tick(100);
  cluster.start_from(1, copy);
  // Node 1 can commit this without a quorum, because its old disk lists no other node.
  cluster.propose(1, "early");
  cluster.tick(20);
  // Node 1 must not discard its data yet, because another node could still disprove that it was
  // rolled back.
  CHECK_FALSE(cluster.nodes.at(1).taken_back_by);
  cluster.tick(80);
  CHECK(cluster.nodes.at(1).driver->histories().is_set_back());
  CHECK(cluster.nodes.at(1).taken_back_by);
  CHECK_FALSE(cluster.nodes.at(1).driver->core().is_leader());
  for (const std::uint64_t id : {2, 3}) {
    CHECK_FALSE(cluster.nodes.at(id).driver->histories().is_set_back());
    CHECK(cluster.nodes.at(id).state.size() == 7);
  }
}

TEST_CASE("a rolled-back node that leads a term again never mixes its log with the cluster's") {
  // Its first writes are its vote, the empty entry of its term, and a command.
  for (int writes = 0; writes <= 3; ++writes)
    for (const bool others_restart : {false, true}) {
      INFO("writes before it meets the others: ", writes, ", others restart: ", others_restart);
      raft::test::TestCluster cluster{};
      cluster.compares_histories = true;
      raft::test::TestNode& first = cluster.add(1, raft::test::voters({1}));
      cluster.elect(1);
      cluster.write(1, 3, 1);
      const auto copy = cluster.copy(1);
      cluster.start_from(1, copy);
      cluster.elect(1);
      cluster.propose(1, "event");
      for (const std::uint64_t id : {2, 3}) {
        cluster.add(id, {});
        first.driver->change_members(
            id, {MemberAction::add, NodeId(id), "node" + std::to_string(id) + ":5000"});
        cluster.tick(20);
      }
      cluster.write(1, 4, 1);
      cluster.tick(40);
      first.down = true;
      if (others_restart)
        for (const std::uint64_t id : {2, 3}) cluster.start_from(id, cluster.copy(id));
      cluster.elect(2);

      cluster.start_from(1, copy);
      cluster.isolate(1);
      first.disk_held = true;
      cluster.tick();
      for (int write = 0; write < writes; ++write) {
        REQUIRE(std::exchange(first.writing, false));
        first.driver->on_persisted();
        cluster.run();
        if (write == 0) cluster.propose(1, "event");
        cluster.tick();
      }
      REQUIRE(first.driver->core().is_leader() == (writes > 0));
      cluster.cut.clear();
      cluster.tick(10);
      cluster.release_disk(1);
      cluster.tick(200);

      const raft::test::TestNode& second = cluster.nodes.at(2);
      CHECK(second.driver->core().is_leader());
      CHECK(second.state.size() == 8);
      if (writes == 0) {
        CHECK(first.records == second.records);
      } else {
        CHECK(first.state.size() == 4);
        CHECK(first.taken_back_by == NodeId(2));
      }
    }
}

TEST_CASE("different results of the same log suspend only the node that a majority contradicts") {
  for (const std::uint64_t damaged : {1, 3})
    for (const bool is_third_away : {false, true})
      for (const bool writes_alone : {false, true}) {
        INFO(damaged, is_third_away, writes_alone);
        SetBack all;
        auto& nodes = all.cluster.nodes;
        for (auto& [id, node] : nodes) node.down = id == 2 && is_third_away;
        nodes.at(damaged).decides_wrongly = true;
        all.write(3, writes_alone ? "event" : "other");
        nodes.at(damaged).state.back() = "other";
        all.cluster.tick(100);
        CHECK(nodes.at(damaged).driver->histories().stands_aside() == !is_third_away);
        nodes.at(2).down = false;
        all.cluster.tick(200);
        all.write(2, "later");
        for (auto& [id, node] : nodes) {
          CHECK(node.driver->histories().stands_aside() == (id == damaged));
          CHECK(all.count(id, "later") == (id == damaged ? 0 : 1));
          CHECK_FALSE(node.taken_back_by);
        }
      }
}

TEST_CASE_FIXTURE(SetBack, "a reported recovery prevents elections, but an awaited one does not") {
  for (const std::uint64_t id : {1, 2}) cluster.start_from(id, cluster.copy(id));
  Driver& informed = *cluster.nodes.at(1).driver;
  informed.on_recovery_report(RecoveryReport::received);
  cluster.tick(200);
  CHECK_FALSE(leader());
  informed.on_recovery_report(RecoveryReport::awaited);
  cluster.tick(100);
  CHECK(leader());
}

TEST_CASE("a reported recovery suspends a leader or a follower at once") {
  for (const std::uint64_t informed : {1, 2}) {
    CAPTURE(informed);
    SetBack old;
    for (const std::uint64_t id : {1, 2}) old.cluster.start_from(id, old.cluster.copy(id));
    old.cluster.elect(1);
    REQUIRE(old.leader() == NodeId(1));
    old.cluster.nodes.at(informed).driver->on_recovery_report(RecoveryReport::received);
    CHECK_FALSE(old.cluster.nodes.at(informed).driver->core().leader());
    for (const std::uint64_t id : {1, 2}) {
      old.cluster.propose(id, "late");
      old.cluster.nodes.at(id).driver->read(1);
    }
    old.cluster.tick(200);
    CHECK_FALSE(old.leader());
    for (const std::uint64_t id : {1, 2}) {
      CHECK(old.count(id, "late") == 0);
      CHECK_FALSE(old.cluster.nodes.at(id).reads.at(0).ok);
    }
  }
}
