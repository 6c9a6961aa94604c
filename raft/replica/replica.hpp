// Replicates a state that fits in memory. A program needs only this header; see raft/README.md.
// One thread runs the io_context, and all calls in both directions happen on that thread.
#pragma once

// Asio 1.22 needs <utility> before its own headers.
#include <expected>
#include <utility>

#include <asio/awaitable.hpp>
#include <asio/io_context.hpp>
#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "base/log.hpp"

namespace raft {

// The state of the application. All strings may hold any bytes. An exception stops the replica.
class StateMachine {
 public:
  virtual ~StateMachine() = default;
  // Runs on every node, in the same order. It must depend only on the state and the command.
  virtual std::string apply(std::string_view command) = 0;
  virtual std::string save() const = 0;
  // Replaces the entire state with one that save() returned, possibly on another node.
  virtual void load(std::string_view saved) = 0;
};

struct ReplicaOptions {
  std::uint64_t id = 0;                  // It is unique in the cluster, and at least 1.
  std::string address = {};              // The other nodes reach this one at this host:port.
  std::filesystem::path directory = {};  // It is created if it is missing.
  // The ids and addresses of the nodes that bootstrap the cluster. Any other node waits for
  // add_member(). The membership in the directory takes precedence.
  std::map<std::uint64_t, std::string> initial_members = {};
  std::string secret = {};  // If it is set, only nodes with the same secret can connect.
  std::uint32_t snapshot_interval_entries = 10'000;
  base::LogLevel log_level = base::LogLevel::warning;  // The log goes to standard error.
};

struct ReplicaError {
  enum Kind : std::uint8_t {
    unavailable,  // The request has no effect. It is safe to try again.
    rejected,     // The request has no effect, and it fails again until its cause is fixed.
    unknown,      // The request may have been committed, or may still be committed later.
  };
  Kind kind;
  std::string message;

  bool may_be_committed() const { return kind == unknown; }
};

template <class T = void>
using Outcome = std::expected<T, ReplicaError>;

struct ReplicaStatus {
  struct Member {
    std::string address;
    bool is_voter = false;  // Otherwise, it is catching up or being removed.
  };
  std::uint64_t leader = 0;                 // It is 0 if this node knows of no leader.
  std::map<std::uint64_t, Member> members;  // The key is the id.
};

class MemoryHost;

// One node of a cluster. Each request works on any node and has a timeout.
class Replica {
 public:
  // Loads the latest snapshot into `state`, which must be new, and starts listening.
  // REQUIRES: `io` and `state` outlive the replica, and `io` does not run after its destruction.
  static std::expected<Replica, std::string> open(asio::io_context& io, StateMachine& state,
                                                  const ReplicaOptions& options);
  Replica(Replica&&) noexcept;
  ~Replica();

  // Returns the result of the local StateMachine::apply(), once a majority has stored the command.
  asio::awaitable<Outcome<std::string>> propose(std::string command);
  // On success, the local state has every write that any node acknowledged before this call.
  asio::awaitable<Outcome<>> read_barrier();

  // The new member is a learner at first. It becomes a voter when it has caught up.
  asio::awaitable<Outcome<>> add_member(std::uint64_t id, std::string address);
  asio::awaitable<Outcome<>> remove_member(std::uint64_t id);
  // Returns the ids and addresses of the voters as of the local state.
  std::map<std::uint64_t, std::string> voters() const;
  // Returns this node's view, which may be stale. The members are those of the local state.
  ReplicaStatus status() const;

  // Begins to transfer leadership, end all requests and close the connections.
  void stop();
  // Waits until the replica has stopped. It succeeds after stop() or the removal of this node, and
  // otherwise returns the cause, such as a disk failure.
  asio::awaitable<std::expected<void, std::string>> stopped();

 private:
  explicit Replica(std::unique_ptr<MemoryHost> host);
  std::unique_ptr<MemoryHost> host_;
};

}  // namespace raft
