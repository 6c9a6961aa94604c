// Tests how a real node, with its threads and its raft.db, schedules turns and heartbeats.
#include "raft/node/node.hpp"

#include <doctest/doctest.h>

#include <asio/io_context.hpp>
#include <asio/post.hpp>
#include <chrono>
#include <functional>

#include "sqlite/posix_file_system.hpp"
#include "tests/unit/temporary_directory.hpp"

namespace {

// The only voter of a cluster, which counts its turns and the commands that it has applied.
class CountingNode : private raft::Host, private raft::NodeObserver {
 public:
  asio::io_context io;
  std::int64_t turns = 0;
  std::int64_t applied = 0;
  std::int64_t monotonic_ms = 0;

  // With a learner, the node has a transport, and only the test advances its monotonic clock.
  explicit CountingNode(const std::string& learner_address = {}) {
    raft::NodeOptions options;
    options.identity = {1, raft::NodeId(1), 1};
    options.driver.core.id = options.identity.node_id;
    options.observer = this;
    REQUIRE(raft::LogStore::create(files_, directory_.path(), options.identity).has_value());
    auto store = raft::LogStore::open(files_, directory_.path());
    REQUIRE(store.has_value());
    auto log = (*store)->load();
    REQUIRE(log.has_value());
    raft::DurableState durable{log->hard_state, log->compacted, {}, {}, {}, 0};
    durable.applied.configuration.members[options.identity.node_id].voter = true;
    if (!learner_address.empty()) {
      durable.applied.configuration.members[raft::NodeId(2)].address = learner_address;
      options.address = "127.0.0.1:0";
      options.driver.core.heartbeat_ticks = 2;
      options.simulated_clocks = [this](raft::ClockReading real) {
        return raft::ClockReading{real.wall_ms, monotonic_ms};
      };
    }
    node_ = std::make_unique<raft::Node>(io, logger_, options, std::move(*store),
                                         std::move(durable), static_cast<raft::Host&>(*this));
    REQUIRE(node_->start().has_value());
    while (!node_->core().is_leader() || node_->applied() < node_->core().log().last_index())
      io.run_one();
  }

  raft::Node& node() { return *node_; }
  bool propose() { return node_->propose(base::share(std::string("x"))).has_value(); }

  // Makes one proposal in each pass over the ready handlers, until `is_done` returns true.
  void propose_until(const std::function<bool()>& is_done) {
    bool has_ended = false;
    const std::function<void()> next = [&] {
      has_ended = is_done() || !propose();
      if (!has_ended) asio::post(io, next);
    };
    asio::post(io, next);
    while (!has_ended) io.run_one();
  }

 private:
  void apply(const raft::AppliedEntry& entry) override {
    if (entry.kind == raft::EntryKind::command) ++applied;
  }
  void on_proposal_failed(const raft::FailedProposal&) override { FAIL("a proposal failed"); }
  void on_became_leader(raft::Term, const std::string&) override {}
  void on_removed() override {}
  void on_failure(const std::string& reason) override { FAIL(reason); }
  void make_snapshot(Made done) override { done(std::nullopt, 0); }
  void read_snapshot(std::uint64_t, std::size_t, Bytes done) override { done(std::nullopt); }
  void drop_snapshot() override {}
  void begin_receive(std::uint64_t, Done done) override { done(false); }
  void drop_received() override {}
  void write_chunk(std::uint64_t, base::SharedBytes, Done done) override { done(false); }
  void install_snapshot(const raft::SnapshotMeta&, Done done) override { done(false); }

  void on_written(double, std::size_t) override {}
  void on_committed(double) override {}
  void on_turn(double) override { ++turns; }
  void on_leader_changed() override {}
  void on_role_changed(const raft::RoleChange&) override {}

  TemporaryDirectory directory_;
  sqlite::PosixFileSystem files_;
  base::Logger logger_{base::LogLevel::off, base::LogFormat::text};
  std::unique_ptr<raft::Node> node_;
};

}  // namespace

TEST_CASE("proposals that keep arriving share a turn for 5 ms") {
  CountingNode node;
  const auto began = std::chrono::steady_clock::now();
  const std::int64_t turns_before = node.turns;
  int proposals = 0;
  node.propose_until([&] { return ++proposals > 200; });
  const auto periods = (std::chrono::steady_clock::now() - began) / std::chrono::milliseconds(5);
  // One turn may have been scheduled before the first proposal.
  CHECK(node.turns - turns_before <= periods + 1);
  while (node.applied < 200) node.io.run_one();
}

TEST_CASE("an endless stream of proposals does not hold the turn back") {
  CountingNode node;
  const std::int64_t turns_before = node.turns;
  node.propose_until([&] { return node.turns > turns_before + 1; });
  CHECK(node.turns > turns_before + 1);
}

TEST_CASE("a single proposal gets its turn without a wait") {
  CountingNode node;
  node.io.poll();
  const std::int64_t turns_before = node.turns;
  REQUIRE(node.propose());
  // The turn is among the next few ready handlers, so it neither spins nor needs a timer.
  for (int handlers = 0; handlers < 10; ++handlers) node.io.poll_one();
  CHECK(node.turns > turns_before);
}

TEST_CASE("a leader sends overdue heartbeats between long steps, without a tick or a turn") {
  asio::io_context io;
  base::Logger logger(base::LogLevel::off, base::LogFormat::text);
  int heartbeats = 0;
  bool has_mark = false;
  raft::TransportEvents events;
  events.on_disconnect = [](raft::NodeId) {};
  events.on_message = [&](const raft::Message& message) {
    if (std::holds_alternative<raft::Heartbeat>(message.body)) ++heartbeats;
    if (std::holds_alternative<raft::HostMessage>(message.body)) has_mark = true;
  };
  raft::Handshake self;
  self.cluster_id = 1;
  self.node_id = raft::NodeId(2);
  raft::Transport learner(io, logger, self, events);
  REQUIRE(learner.listen("127.0.0.1:0").has_value());
  CountingNode leader("127.0.0.1:" + std::to_string(learner.port()));
  while (!leader.node().peers().at(0).is_reached) {
    leader.io.run_one();
    io.poll();
  }
  leader.io.poll();

  // The leader's handlers no longer run. A broadcast marks the end of what it has sent.
  const auto heartbeats_after_step = [&](std::int64_t step_ms) {
    leader.monotonic_ms += step_ms;
    leader.node().send_overdue_heartbeats();
    leader.node().broadcast(base::share(std::string("mark")));
    while (!std::exchange(has_mark, false)) io.run_one();
    return std::exchange(heartbeats, 0);
  };
  heartbeats_after_step(0);
  CHECK(heartbeats_after_step(520) == 1);
  CHECK(heartbeats_after_step(780) == 1);
  CHECK(heartbeats_after_step(100) == 0);
  CHECK(heartbeats_after_step(100) == 1);
}
