// The Host behind a Replica, which owns it. It runs a Node, matches applied entries with waiting
// requests, and takes snapshots. Everything except access to their file runs on the io thread.
#pragma once

#include <asio/io_context.hpp>
#include <asio/thread_pool.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "raft/node/node.hpp"
#include "raft/replica/data_directory.hpp"
#include "raft/replica/replica.hpp"

namespace raft {

using Status = std::expected<void, std::string>;
// It is called exactly once, possibly before the request returns, and must not call the host.
template <class T>
using Reply = std::move_only_function<void(T)>;

Status check_member(std::uint64_t id, const std::string& address);

class MemoryHost final : public Host {
 public:
  MemoryHost(asio::io_context& io, StateMachine& state, ReplicaOptions options);
  Status start();
  asio::io_context& io() { return io_; }

  // ---- See Replica. ----
  void propose(std::string command, Reply<Outcome<std::string>> reply);
  void read_barrier(Reply<Outcome<>> reply);
  void add_member(NodeId id, std::string address, Reply<Outcome<>> reply);
  void remove_member(NodeId id, Reply<Outcome<>> reply);
  const Configuration& configuration() const { return applied_.meta.configuration; }
  ReplicaStatus status() const;
  void stop();
  void when_stopped(Reply<Status> reply);

 private:
  // ---- Host ----
  void apply(const AppliedEntry& entry) override;
  void on_applied_batch() override;
  Record first_record() const override { return applied_.first_record; }
  std::int64_t time_ms() const override { return applied_.time_ms; }
  void on_proposal_failed(const FailedProposal& failed) override;
  void on_became_leader(Term, const std::string&) override {}
  void on_log_damage(const std::string& damage) override;
  void on_removed() override;
  void on_failure(const std::string& reason) override;
  void make_snapshot(Made done) override;
  void read_snapshot(std::uint64_t offset, std::size_t size, Bytes done) override;
  void drop_snapshot() override { outgoing_.reset(); }
  void begin_receive(std::uint64_t total_bytes, Done done) override;
  void write_chunk(std::uint64_t offset, base::SharedBytes data, Done done) override;
  void drop_received() override { base::Bytes().swap(incoming_); }
  void install_snapshot(const SnapshotMeta& meta, Done done) override;

  void apply_command(const AppliedEntry& entry);
  void apply_configuration(const AppliedEntry& entry);
  void change_members(const MemberChange& change, Reply<Outcome<>> reply);
  template <class Call>
  bool call_state(const char* name, Call call);
  base::SharedBytes take_snapshot();
  void write_snapshot(base::SharedBytes bytes, Done done);
  void replace_unreadable_snapshot(const std::string& failure, const Made& done);
  void later(std::function<void()> work);
  void finish_stop();

  asio::io_context& io_;
  StateMachine& state_;
  const ReplicaOptions options_;
  const std::uint64_t origin_;  // See DriverOptions.
  base::Logger logger_;
  DataDirectory directory_;
  std::optional<Node> node_;

  SnapshotHeader applied_;
  std::map<std::uint64_t, Reply<Outcome<std::string>>> proposals_;  // The key is the sequence.

  Index saved_;  // The latest snapshot ends here. It may still be on its way to the disk.
  std::uint64_t unsaved_bytes_ = 0;
  bool is_saving_ = false;
  base::SharedBytes outgoing_;
  base::Bytes incoming_;

  enum class Phase : std::uint8_t { running, stopping, stopped };
  Phase phase_ = Phase::running;
  bool is_removed_ = false;
  Status health_ = {};  // After a failure, the state is never used again.
  std::vector<Reply<Status>> stop_waiters_;

  // A single thread keeps reads and writes in order. As the last member, it is joined first.
  asio::thread_pool writer_{1};
};

}  // namespace raft
