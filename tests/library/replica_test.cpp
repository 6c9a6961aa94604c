#include "raft/replica/replica.hpp"

#include <doctest/doctest.h>

#include <asio/co_spawn.hpp>
#include <asio/ip/tcp.hpp>
#include <optional>
#include <stdexcept>

#include "base/file.hpp"
#include "raft/node/envelope.hpp"
#include "raft/replica/snapshot.hpp"
#include "tests/unit/temporary_directory.hpp"

namespace {

// Appends each command to a string, and returns the new length.
struct Journal : raft::StateMachine {
  std::string text;
  mutable int saves = 0;

  std::string apply(std::string_view command) override {
    text += command;
    if (command == "throw") throw std::runtime_error("broken");
    return std::to_string(text.size());
  }
  std::string save() const override {
    ++saves;
    return text;
  }
  void load(std::string_view saved) override { text = saved; }
};

template <class T>
asio::awaitable<void> store_result(asio::awaitable<T> request, std::optional<T>& result) {
  auto value = co_await std::move(request);
  result.emplace(std::move(value));
}

// Two nodes, of which the first is the only initial member.
struct Replicas {
  struct Node {
    TemporaryDirectory directory;
    raft::ReplicaOptions options;
    Journal journal;
    std::optional<raft::Replica> replica;
    asio::ip::tcp::acceptor reserved_port;

    Node(asio::io_context& context, std::uint64_t id) : reserved_port(context) {
      reserved_port.open(asio::ip::tcp::v4());
      reserved_port.set_option(asio::socket_base::reuse_address(true));
      reserved_port.bind({asio::ip::address_v4::loopback(), 0});
      options.id = id;
      options.address = "127.0.0.1:" + std::to_string(reserved_port.local_endpoint().port());
      options.directory = directory / "new/data/";
      options.secret = "secret";
      options.snapshot_interval_entries = 2;
      options.log_level = base::LogLevel::off;
    }
    raft::Replica* operator->() { return &*replica; }
  };

  asio::io_context ports;
  std::optional<asio::io_context> io{std::in_place};
  Node first{ports, 1};
  Node second{ports, 2};

  Replicas() { first.options.initial_members[1] = first.options.address; }
  ~Replicas() { stop_all(); }

  // Returns the error, or an empty string.
  std::string open(Node& node) {
    node.journal.text.clear();
    auto opened = raft::Replica::open(*io, node.journal, node.options);
    if (!opened) return opened.error();
    node.replica.emplace(std::move(*opened));
    return {};
  }

  void stop_all() {
    for (Node* node : {&first, &second})
      if (node->replica) node->replica->stop();
    io->restart();
    io->run();
    first.replica.reset();
    second.replica.reset();
    io.emplace();
  }

  template <class T>
  T wait(asio::awaitable<T> request) {
    std::optional<T> result;
    asio::co_spawn(*io, store_result(std::move(request), result),
                   [](const std::exception_ptr& error) { CHECK(error == nullptr); });
    io->restart();
    while (!result && io->run_one() > 0) {}
    REQUIRE(result.has_value());
    return std::move(*result);
  }

  // Leaves the first node stopped with a compacted log, and returns its state.
  std::string fill() {
    REQUIRE(open(first) == "");
    for (char byte = 0; byte < 20; ++byte)
      CHECK(*wait(first->propose(std::string(5000, byte))) == std::to_string(5000 * (byte + 1)));
    stop_all();
    // The restarted node compacts at once, however slowly the snapshots were written.
    REQUIRE(open(first) == "");
    REQUIRE(wait(first->propose("")).has_value());
    stop_all();
    REQUIRE(first.journal.text.size() == 100'000);
    return first.journal.text;
  }

  void check_refused(const std::string& expected) {
    const std::string error = open(first);
    CHECK_MESSAGE(error.find(expected) != std::string::npos, error);
  }
};

}  // namespace

TEST_CASE_FIXTURE(Replicas, "a single member grows only after it can no longer bootstrap") {
  const std::string text = fill();
  REQUIRE(open(first) == "");
  CHECK(wait(first->add_member(2, second.options.address)).error().kind ==
        raft::ReplicaError::rejected);
  stop_all();
  first.options.initial_members.clear();
  REQUIRE(open(first) == "");
  REQUIRE(open(second) == "");
  CHECK(wait(first->add_member(2, "no port")).error().kind == raft::ReplicaError::rejected);
  REQUIRE(wait(first->add_member(2, second.options.address)).has_value());
  while (second->voters().size() < 2) io->run_one();
  CHECK(*wait(second->propose("x")) == "100001");
  CHECK((second.journal.text == text + "x"));
  CHECK(wait(second->remove_member(2)).has_value());
  CHECK(wait(second->stopped()).has_value());
}

TEST_CASE_FIXTURE(Replicas, "a new member gets the stored snapshot unless that is unreadable") {
  const std::string text = fill();
  first.options.initial_members.clear();
  first.options.snapshot_interval_entries = 1000;
  first.journal.saves = 0;
  REQUIRE(open(first) == "");
  REQUIRE(wait(first->propose("later")).has_value());
  const std::filesystem::path path = first.options.directory / "snapshot";
  int saves = 1;
  SUBCASE("it is intact") { saves = 0; }
  SUBCASE("it is damaged") { std::filesystem::resize_file(path, 100); }
  SUBCASE("it is missing") { std::filesystem::remove(path); }
  REQUIRE(open(second) == "");
  REQUIRE(wait(first->add_member(2, second.options.address)).has_value());
  while (second->voters().size() < 2) io->run_one();
  CHECK((second.journal.text == text + "later"));
  CHECK(first.journal.saves == saves);
  stop_all();
  CHECK(open(first) == "");
}

TEST_CASE_FIXTURE(Replicas, "the status shows the leader, the voters and the learners") {
  fill();
  first.options.initial_members.clear();
  REQUIRE(open(first) == "");
  REQUIRE(wait(first->add_member(2, second.options.address)).has_value());
  const raft::ReplicaStatus status = first->status();
  CHECK(status.members.at(1).is_voter);
  CHECK_FALSE(status.members.at(2).is_voter);
  CHECK(status.members.at(2).address == second.options.address);
  REQUIRE(open(second) == "");
  CHECK(second->status().leader == 0);
  while (!second->status().members[2].is_voter) io->run_one();
  CHECK(second->status().leader == 1);
  second->stop();
  REQUIRE(wait(second->stopped()).has_value());
  CHECK(second->status().leader == 0);
}

TEST_CASE_FIXTURE(Replicas, "a failure says whether the command may be committed") {
  REQUIRE(open(first) == "");
  CHECK(wait(first->propose(std::string(raft::command_bytes_max + 1, 'x'))).error().kind ==
        raft::ReplicaError::rejected);
  CHECK(wait(first->propose("throw")).error().may_be_committed());
  CHECK(wait(first->stopped()).error() == "StateMachine::apply failed: broken");
  CHECK(wait(first->propose("x")).error().kind == raft::ReplicaError::unavailable);
  CHECK_FALSE(wait(first->read_barrier()).has_value());
  CHECK_FALSE(wait(first->remove_member(1)).has_value());
}

TEST_CASE_FIXTURE(Replicas, "a replica stops if it cannot write its snapshot") {
  std::filesystem::create_directories(first.options.directory / "snapshot.new/obstacle");
  first.options.snapshot_interval_entries = 1;
  REQUIRE(open(first) == "");
  CHECK(wait(first->stopped()).error().starts_with("cannot write the snapshot"));
}

TEST_CASE_FIXTURE(Replicas, "a replica refuses a directory that is incomplete or not its own") {
  fill();
  const std::filesystem::path directory = first.options.directory;
  first.options.initial_members.clear();
  first.options.id = 7;
  check_refused("belongs to node 1");
  first.options.id = 1;
  std::filesystem::resize_file(directory / "snapshot", 100);
  check_refused("the snapshot is damaged");
  std::filesystem::rename(directory / "snapshot", second.directory / "snapshot");
  check_refused("the snapshot is missing");
  first.options.directory = second.directory.path();
  check_refused("raft.db is missing");
}

TEST_CASE_FIXTURE(Replicas, "a start finishes an interrupted installation of a snapshot") {
  fill();
  const std::filesystem::path path = first.options.directory / "snapshot";
  raft::Snapshot snapshot = raft::decode_snapshot(*base::read_file(path, 1 << 20)).value();
  snapshot.header.meta.last = {raft::Index(1000), raft::Term(50)};
  snapshot.state = "later";
  REQUIRE_FALSE(base::replace_file(path, encode(snapshot), base::Durability::unsynced));
  REQUIRE(open(first) == "");
  CHECK(*wait(first->propose("x")) == "6");
}

TEST_CASE_FIXTURE(Replicas, "invalid options are refused before the directory is created") {
  first.options.initial_members[2] = first.options.address;
  check_refused("two nodes have the address");
  first.options.address = second.options.address;
  check_refused("but the initial members list");
  first.options.address = "localhost";
  check_refused("must be host:port");
  first.options.id = 0;
  check_refused("at least 1");
  CHECK_FALSE(std::filesystem::exists(first.options.directory));
}

TEST_CASE("a snapshot with any changed or missing byte is refused") {
  raft::Snapshot snapshot{{}, "state"};
  snapshot.header.meta.configuration.members[raft::NodeId(1)].voter = true;
  snapshot.header.first_record = {1, 2, 3};
  const std::string bytes = encode(snapshot);
  CHECK(encode(raft::decode_snapshot(bytes).value()) == bytes);
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    std::string changed = bytes;
    changed[i] ^= 0x40;
    CHECK_FALSE(raft::decode_snapshot(changed).has_value());
    CHECK_FALSE(raft::decode_snapshot(bytes.substr(0, i)).has_value());
  }
}
