// One Raft node at work: HostLoop with a transport, a thread for raft.db and a clock, and the end
// of the process. Everything here runs on the io thread. Owned by the process; outlives io.run().
#pragma once

#include <asio/io_context.hpp>
#include <asio/steady_timer.hpp>
#include <chrono>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "base/log.hpp"
#include "raft/node/clock_watch.hpp"
#include "raft/node/host_loop.hpp"
#include "raft/node/storage_thread.hpp"
#include "raft/transport/transport.hpp"

namespace raft {

// What the node tells of its work, on the io thread: for metrics.
class NodeObserver {
 public:
  virtual ~NodeObserver() = default;
  // A batch is durable in raft.db; `seconds` is the transaction alone, without the queue before it.
  virtual void on_written(double seconds, std::size_t entries) = 0;
  // An entry that this node, as the leader, had appended is committed: the last one of each turn.
  virtual void on_committed(double seconds_since_append) = 0;
  // One turn of the loop: what was committed is applied, what is to be sent has left.
  virtual void on_turn(double seconds) = 0;
  // Another node leads than the one before.
  virtual void on_leader_changed() = 0;
  // This node campaigns, leads, or leads no more.
  virtual void on_role_changed(const RoleChange& change) = 0;
};

struct NodeOptions {
  DriverOptions driver;
  std::chrono::milliseconds tick{50};
  Identity identity;
  std::string address;  // host:port where others find it; empty: no raft port (standalone)
  std::string listen_address;  // where it listens; empty: as Transport does for `address`
  Credentials credentials;  // towards the other nodes
  // Where members that no configuration of ours names yet can be dialled.
  std::map<NodeId, std::string> known_addresses;
  std::string note = {};  // Other nodes receive it as PeerStatus::note.
  NodeObserver* observer = nullptr;  // outlives the node
  // It is called on the io thread with the bytes that another member passed to Node::broadcast().
  std::function<void(NodeId from, base::BytesView data)> on_broadcast = {};
  bool warns_about_clocks = true;  // A host that does not use replicated time can turn this off.
  bool returns_free_pages = true;  // See LogStore::return_free_pages(). A reader turns this off.
  // If this is set, the node uses its result instead of the machine's clocks.
  std::function<ClockReading(ClockReading real)> simulated_clocks = {};
};

class Node : public Proposer, private HostLoop::Shell {
 public:
  // `durable` was loaded from `store`; io, logger and host outlive the node. The node takes its
  // incarnation and any loss of entries from the store, and always sets `founders_all_vote` and
  // `cold_term_step_max`.
  Node(asio::io_context& io, base::Logger& logger, const NodeOptions& options,
       std::unique_ptr<LogStore> store, DurableState durable, Host& host);
  ~Node() override;

  // Opens the raft port where there is one, and begins. The error is a text for the user.
  std::expected<void, std::string> start();

  std::optional<ProposalId> propose(base::SharedBytes command) override;
  // `done(true)`: the host's state is at least as new as everything acknowledged before this call.
  void read(std::move_only_function<void(bool ok)> done);
  void change_members(const MemberChange& change,
                      std::move_only_function<void(MemberChangeReply)> done);
  // Sends `data` once to each other member, without the log and without a leader. A member misses
  // it if it is not connected, or if its queue is full.
  // REQUIRES: `data` is not null.
  void broadcast(const base::SharedBytes& data);
  void on_state_durable(Index index) override { loop_.on_state_durable(index); }
  void on_state_progress(Index index) override { loop_.on_state_progress(index); }
  // Cuts the log up to what the host's state holds durably; see Driver.
  void cut_log() { loop_.cut_log(); }
  void send_overdue_heartbeats() override;

  // Hands leadership over, fails what is pending, closes the connections and the log. `done` is
  // called at the end; io.run() then runs out of work by itself.
  void stop(std::function<void()> done);

  const RaftCore& core() const override { return loop_.core(); }
  Index applied() const { return loop_.applied(); }
  Index awaited() const { return loop_.awaited(); }  // see Driver
  bool stopping() const override { return stopping_; }
  std::int64_t time_ms() override { return loop_.time_ms(); }
  std::optional<std::int64_t> time_to_advance_to() override { return loop_.time_to_advance_to(); }
  std::optional<ClockReading> machine_clocks() override { return clocks(); }
  // How far the wall clock of a member is ahead of replicated time; nullopt: not known here.
  std::optional<std::int64_t> clock_offset_ms(NodeId id) { return loop_.clock_offset_ms(id); }
  // Proposals of this node's clients that have no outcome yet.
  std::size_t pending_proposals() const { return loop_.pending_proposals(); }
  // The disk is nearly full: this node does not lead where another can.
  bool is_disk_low() const { return disk_low_; }
  // The disk of this node is an older copy, and others have gone on from there: it takes part in
  // nothing. Which nodes have another history than this one.
  bool is_set_back() const { return loop_.is_set_back(); }
  std::vector<Fork> forks() const { return loop_.forks(); }
  // See Host::on_undecided_forks.
  const std::set<NodeId>& undecided_forks() const { return loop_.undecided_forks(); }
  // There is a leader, but it has been unable to commit for as long as a proposal may wait.
  bool is_commit_stalled() const { return loop_.is_commit_stalled(); }
  // How long the write to raft.db that is in flight has taken so far, or 0 if there is none.
  std::chrono::milliseconds write_stall() const;
  // The snapshot that this node, as the leader, is sending.
  std::optional<SnapshotProgress> snapshot_progress() const { return loop_.snapshot_progress(); }
  // The TLS of connections to other nodes from now on. Before start() where none may be plain.
  void use_peer_tls(TransportTls tls) {
    if (transport_) transport_->use_tls(std::move(tls));
  }
  // The other members; those that it was told of, as long as it knows of no members.
  std::vector<PeerStatus> peers() const {
    return transport_ ? transport_->peers() : std::vector<PeerStatus>();
  }
  // That a node is there twice, this one or another; empty where none is.
  std::string twins() const { return transport_ ? transport_->twins() : std::string(); }
  // See Transport::claimed_by.
  std::string claimed_by() const { return transport_ ? transport_->claimed_by() : std::string(); }
  // The member that has reported a forced recovery, or 0.
  NodeId dropped_by() const { return dropped_by_; }
  // The member that has reported an active command version that this node lacks, or 0.
  NodeId outdated_by() const { return outdated_by_; }
  // After either report, this node is suspended until it restarts. The report outlasts that
  // member's process, because a reboot there must not revive the old cluster.
  bool is_left_behind() const { return dropped_by_ || outdated_by_; }
  // See Transport::dropped_callers.
  std::vector<std::string> dropped_callers() const {
    return transport_ ? transport_->dropped_callers() : std::vector<std::string>();
  }
  // Connections to the raft port that were not let in; nullptr in standalone mode.
  const RefusalCounts* refusals() const { return transport_ ? &transport_->refusals() : nullptr; }

 private:
  // ---- HostLoop::Shell ----
  bool send(const Message& message) override;
  void flush_messages() override;
  void persist(PersistBatch batch, std::function<void()> done) override;
  void schedule_turn() override;
  ClockReading clocks() override;
  void on_role_changed(const RoleChange& change) override;

  void receive(Message message);
  void post_turn(std::chrono::steady_clock::time_point deadline);
  void turn();
  void watch_commits();
  void schedule_tick();
  void watch_disk_space();
  void watch_clocks();
  void watch_reports();
  void update_peers();
  bool is_alone_and_idle() const;
  void end_alone();
  void continue_stop();
  void finish_stop();

  asio::io_context& io_;
  base::Logger& logger_;
  const NodeOptions options_;
  const Host& host_;
  HostLoop loop_;
  StorageThread storage_;
  std::unique_ptr<Transport> transport_;  // none in standalone mode
  asio::steady_timer tick_timer_;
  std::optional<std::chrono::steady_clock::time_point> write_began_;
  bool turn_scheduled_ = false;
  bool has_new_proposal_ = false;  // since the scheduled turn last looked
  unsigned ticks_until_disk_check_ = 0;
  unsigned ticks_until_clock_check_ = 0;
  ClockWatch clock_watch_;
  bool disk_low_ = false;
  LogPosition peers_as_of_{Index{~std::uint64_t{0}}, Term()};
  Term logged_term_;
  NodeId logged_leader_;
  NodeId dropped_by_;
  NodeId outdated_by_;
  NodeId last_leader_;  // also while there is none
  // What this leader has appended and when, until it is committed; a turn's entries share one.
  std::deque<std::pair<Index, std::chrono::steady_clock::time_point>> appended_;

  bool stopping_ = false;
  unsigned hand_over_ticks_left_ = 0;
  unsigned drain_ticks_left_ = 0;
  std::function<void()> stopped_;
};

}  // namespace raft
