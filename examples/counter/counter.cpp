// A replicated counter. Start three nodes, each in its own terminal:
//
//   members="localhost:7001 localhost:7002 localhost:7003"
//   counter 1 data1 localhost:7001 $members
//   counter 2 data2 localhost:7002 $members
//   counter 3 data3 localhost:7003 $members
//
// Then type `add 5` or `get` on any node. For a fourth node, start `counter 4 data4 localhost:7004`
// and type `add-member 4 localhost:7004` on one of the others.
#include "raft/replica/replica.hpp"

#include <unistd.h>

#include <asio/co_spawn.hpp>
#include <asio/posix/stream_descriptor.hpp>
#include <asio/read_until.hpp>
#include <asio/redirect_error.hpp>
#include <asio/use_awaitable.hpp>
#include <cstdlib>
#include <iostream>
#include <sstream>

namespace {

struct Counter : raft::StateMachine {
  std::int64_t value = 0;

  std::string apply(std::string_view command) override {
    std::int64_t sum = 0;
    if (__builtin_add_overflow(value, std::stoll(std::string(command)), &sum))
      return "failed: the counter would overflow";
    value = sum;
    return std::to_string(value);
  }
  std::string save() const override { return std::to_string(value); }
  void load(std::string_view saved) override { value = std::stoll(std::string(saved)); }
};

std::string describe(const raft::ReplicaError& error) {
  return (error.may_be_committed() ? "unknown: " : "failed: ") + error.message;
}

// Returns true if the line consists of exactly this verb and these arguments.
bool parse(const std::string& line, std::string_view verb, auto&... arguments) {
  std::istringstream words(line);
  std::string word;
  return ((words >> word) >> ... >> arguments) && word == verb && !(words >> word);
}

// The references that these coroutines take outlive io.run().
asio::awaitable<std::string> execute(raft::Replica& replica, const Counter& counter,
                                     std::string line) {
  std::int64_t step = 0;
  std::uint64_t id = 0;
  std::string address;
  if (parse(line, "add", step)) {
    const auto sum = co_await replica.propose(std::to_string(step));
    co_return sum ? *sum : describe(sum.error());
  }
  if (parse(line, "get")) {
    const auto current = co_await replica.read_barrier();
    co_return current ? std::to_string(counter.value) : describe(current.error());
  }
  if (parse(line, "add-member", id, address)) {
    const auto added = co_await replica.add_member(id, address);
    co_return added ? "ok" : describe(added.error());
  }
  if (parse(line, "remove-member", id)) {
    const auto removed = co_await replica.remove_member(id);
    co_return removed ? "ok" : describe(removed.error());
  }
  if (parse(line, "voters")) {
    std::string list = "voters:";
    for (const auto& voter : replica.voters()) list += " " + std::to_string(voter.first);
    co_return list;
  }
  co_return "failed: type add NUMBER, get, add-member ID ADDRESS, remove-member ID or voters";
}

asio::awaitable<void> serve(raft::Replica& replica, const Counter& counter,
                            asio::posix::stream_descriptor& input) {
  std::string buffer;
  std::error_code ec;
  while (!ec) {
    co_await asio::async_read_until(input, asio::dynamic_buffer(buffer), '\n',
                                    asio::redirect_error(asio::use_awaitable, ec));
    const std::string line = buffer.substr(0, buffer.find('\n'));
    buffer.erase(0, line.size() + 1);
    if (line.empty()) continue;
    const std::string response = co_await execute(replica, counter, line);
    std::cout << response << '\n' << std::flush;
  }
  replica.stop();
}

// The replica also stops if its disk fails or its node is removed. It logs the cause.
asio::awaitable<void> close_when_stopped(raft::Replica& replica,
                                         asio::posix::stream_descriptor& input, int& exit_code) {
  const auto stopped = co_await replica.stopped();
  exit_code = stopped ? 0 : 1;
  input.close();
}

void rethrow(const std::exception_ptr& error) {
  if (error) std::rethrow_exception(error);
}

}  // namespace

int main(int argc, char** argv) {
  if (argc < 4) {
    std::cerr << "usage: counter ID DIRECTORY ADDRESS [ADDRESS_OF_NODE_1 ADDRESS_OF_NODE_2 ...]\n";
    return 2;
  }
  raft::ReplicaOptions options;
  options.id = std::strtoull(argv[1], nullptr, 10);
  options.directory = argv[2];
  options.address = argv[3];
  for (int i = 4; i < argc; ++i) options.initial_members[i - 3] = argv[i];
  options.snapshot_interval_entries = 20;    // Saving one number is cheap.
  options.log_level = base::LogLevel::info;  // This shows elections and snapshot transfers.

  asio::io_context io;
  Counter counter;
  auto replica = raft::Replica::open(io, counter, options);
  if (!replica) {
    std::cerr << replica.error() << '\n';
    return 1;
  }
  asio::posix::stream_descriptor input(io, ::dup(STDIN_FILENO));
  int exit_code = 0;
  asio::co_spawn(io, serve(*replica, counter, input), rethrow);
  asio::co_spawn(io, close_when_stopped(*replica, input, exit_code), rethrow);
  io.run();
  return exit_code;
}
