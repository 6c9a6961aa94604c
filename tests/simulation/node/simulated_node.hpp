// One whole node: raft::HostLoop with its Driver, server::Replica, raft::LogStore and
// state::StateStore with the real SQLite, on a simulated disk, wire and clock. It is the shell that
// raft::Node and server::Instance are in production, and watches what goes in and out of them.
//
// Broken invariants that it names itself (others: invariants.hpp, disk.hpp, oracle.hpp,
// recovery.hpp, wire.hpp):
//   one_write_at_a_time      the driver hands out a batch only when the one before is durable
//   durable_log              also: a batch is on the platter when persist() has returned
//   opens_again              a node opens its directory after any crash
//   removed_when_removed     a node stops for being removed only where it was
//   node_keeps_working       a node gives up only where its disk failed
//   sets_aside_for_quorum    a node sets its data aside only if it was rolled back, that can be
//                            known, and a quorum has the other history
//   leader_hears_quorum      as in level 1
//   match_was_acknowledged   a leader credits a member only with entries that it acknowledged
//   backup_is_whole          a backup that was made can be read, is of an index that is not before
//                            the request, and holds what the oracle has as of it
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "cut_off_entries.hpp"
#include "oracle.hpp"
#include "raft/node/host_loop.hpp"
#include "raft/transport/handshake.hpp"
#include "recovery.hpp"
#include "server/replica/replica.hpp"
#include "simulated_files.hpp"
#include "tests/simulation/world.hpp"

namespace simulation {

// What nodes go by that were set back and went on from there, or that another cluster has.
struct OtherHistory {
  Invariants invariants;
  Oracle oracle;
};

struct NodeWorld : World {
  NodeWorld(std::uint64_t seed, raft::Configuration initial)
      : World(seed), oracle(std::move(initial)) {}

  void clocks_were_set(std::int64_t by_ms) {
    oracle.clocks_were_set(by_ms);
    for (OtherHistory& other : others) other.oracle.clocks_were_set(by_ms);
  }
  void clock_is_wrong() {
    oracle.clock_is_wrong();
    for (OtherHistory& other : others) other.oracle.clock_is_wrong();
  }

  Oracle oracle;
  std::deque<OtherHistory> others;
  // Nodes were rolled back, there is evidence of it, and the remaining ones are a quorum.
  bool others_are_quorum = false;
  base::Logger logger{base::LogLevel::off, base::LogFormat::text};
};

struct NodeSettings {
  raft::DriverOptions driver;  // id, seed and origin are the node's own
  Time tick = 50 * millisecond;
  std::int64_t up_ms = 0;  // for how long the machines had run at the beginning
  bool is_standalone = false;  // no node is ever added
  sqlite::Tuning tuning;
  bool lazy_turns = false;     // a turn comes a little later, several inputs at once
  unsigned image_percent = 3;  // of writes after which the platter is looked at
  // A rolling update to the latest version of commands: when, and from node to node.
  Time update_begins = 0, update_gap = 0;
  ipam::CommandVersion first_version = ipam::command_version_floor;  // before that update
  bool has_opening_drill = false;          // see drills.hpp
};

enum class Stop : std::uint8_t { power_cut, killed, gracefully };

// Of a disk as a power cut would leave it, and what must be on it.
struct DiskCopy {
  std::shared_ptr<const SimulatedDisk> image;
  Disk model;
  CutOffEntries cut_off;
  std::optional<raft::PersistBatch> in_flight;  // perhaps written
  raft::LogPosition lost;
  bool clock_is_written = false;  // how far it is off, since it was set last
  std::uint64_t clock_sets = 0;
};

class SimulatedNode : public raft::HostLoop::Shell, public raft::Proposer {
 public:
  // `founders` is empty for one that waits to be added. `other`: it has a cluster of its own.
  SimulatedNode(NodeWorld& world, raft::NodeId id, const NodeSettings& settings,
                std::map<std::uint64_t, std::string> founders, OtherHistory* other = nullptr)
      : SimulatedNode(world, id, id, settings, std::move(founders), other) {}
  // A clone of that node's machine. Its events are those of `place`; no address leads to it.
  SimulatedNode(NodeWorld& world, const SimulatedNode& original, const DiskCopy& copy,
                raft::NodeId place, OtherHistory& other);
  ~SimulatedNode() override;

  // ---- life ----
  // Opens its directory and begins. Where that fails it is tried again after a while, or is
  // damaged().
  void start();
  void stop(Stop how);  // REQUIRES: running()
  void retire();        // for good
  bool running() const { return process_ != nullptr && process_->loop != nullptr; }
  // Does not open for what a lying or rotten disk has done: an operator must replace it.
  bool damaged() const { return damaged_; }
  bool was_removed() const { return removed_; }
  // Lost acknowledged entries and has not got them back.
  bool recovering() const { return !raft::up_to_date(model_.last(), lost_); }
  bool is_installing() const { return running() && process_->installing; }
  std::uint64_t generation() const { return generation_; }
  Time lived_at() const { return running() ? world_.now : ended_at_; }

  // ---- copies of its disk (node_copies.cpp) ----
  // nullopt: the disk is at fault, or was.
  std::optional<DiskCopy> copy_disk() const;
  // Its machine is set back to the copy. REQUIRES: not running. The others have all that it had...
  void set_back(const DiskCopy& copy);
  // ...or it is to go on from there among those that were set back with it.
  void set_back(const DiskCopy& copy, OtherHistory& other);
  // Replaces its disk with an empty one. REQUIRES: not running.
  void wipe();
  // The clock tells what it told when the copy was made.
  bool has_clock_of(const DiskCopy& copy) const {
    return copy.clock_is_written && clock_sets_ == copy.clock_sets;
  }
  // Of the cluster that the simulation is about, rather than of one of its own.
  bool is_of_cluster() const { return oracle_ == &world_.oracle; }

  // ---- events; REQUIRE running() ----
  void tick();
  void on_turn();
  void receive(const InFlight& in_flight);
  void receive_bytes(const SimulatedNode& sender);  // A frame is still arriving.
  void on_write_done();
  void on_posted();
  void on_state_work();
  void on_leases();
  void on_disconnected(raft::NodeId peer);
  // After every event: sees to what it has brought about.
  void after_event();

  // ---- operations; REQUIRE running() ----
  // nullopt: answered at once. `done` is not called after a crash.
  std::optional<raft::ProposalId> write(const ipam::Command& command,
                                        std::function<void(server::WriteResult)> done);
  void read(std::function<void(bool ok)> done);
  void change_members(const raft::MemberChange& change,
                      std::function<void(raft::MemberChangeReply)> done);
  void transfer_leader(raft::NodeId target);
  // Writes the state out and cuts the log up to there.
  void cut_log();
  // Asks state.db and compares with the oracle.
  void check_history();
  // Has a backup made, reads it, and compares it with the oracle.
  void check_backup();

  raft::NodeId id() const { return id_; }
  std::uint64_t run() const { return process_ ? process_->seed | 1 : 0; }
  // Whether a process that says it is that node is let in. `reached`: the one at its address.
  bool lets_in(const raft::Message& message, std::uint64_t reached);
  // What has to hold for the history that it has.
  Invariants& invariants() { return *invariants_; }
  Oracle& oracle() { return *oracle_; }
  const raft::RaftCore& core() const override { return process_->loop->core(); }
  server::Replica& replica() { return *process_->replica; }
  SimulatedDisk& disk() { return disk_; }
  const Disk& model() const { return model_; }
  std::string address() const;
  // What it would say to others now about its program and its cluster.
  raft::Handshake handshake() const;

  Time answered_at = 0;  // a client, who was told what is current

  // ---- circumstances, set by the faults ----
  Time paused_until = 0;
  Time resumes_at = 0;  // what waits for the end of a pause comes then, also where it ends earlier
  Time write_delay_min = 0;  // is added to every write of both databases
  Time state_stalled_until = 0;  // until then, the thread of state.db does nothing
  Time write_delay_max = 3 * millisecond;
  Time slow_until = 0;  // until then, writes of the log take seconds
  Time callback_delay = 0;  // Results from the thread of state.db arrive this much later.
  Time tick_period;
  // `is_promised`: the product promises to cope, so the oracle keeps checking the leases.
  void set_wall_clock(std::int64_t offset_ms, bool is_promised = false);
  void set_uptime(std::int64_t uptime_ms);  // REQUIRES: not running()
  // What raft.db says of it holds no more. Before the first start there is nothing to know.
  // Nor does what a process made of it that has just begun: the nodes may not have agreed on the
  // time yet.
  void note_clock_set();
  // The power is cut in the next write that cuts the log or replaces it, or soon after.
  bool cut_power_at_rare_write = false;
  // The next snapshot that comes here meets a power cut, a pause or a slow disk.
  bool trouble_in_snapshot = false;
  // The thread of state.db stalls for this long in the next installation of a snapshot.
  Time next_install_takes = 0;
  bool suspect = false;  // its disk has lied or rotted
  // The program that it starts the next time knows up to this version.
  ipam::CommandVersion installed = ipam::command_version_floor;
  bool corrects_time = true;  // 1.0.0 did not, so its data can have a correction pending.

 private:
  SimulatedNode(NodeWorld& world, raft::NodeId id, raft::NodeId place,
                const NodeSettings& settings, std::map<std::uint64_t, std::string> founders,
                OtherHistory* other);

  class WatchedHost;
  struct Process {
    std::uint64_t seed = 0;
    std::uint64_t incarnation = 0;
    ipam::CommandVersion program = ipam::command_version_floor;
    std::uint64_t errors_before = 0;  // of the disk: those do not excuse this process
    std::unique_ptr<raft::LogStore> log;
    std::unique_ptr<server::Replica> replica;
    std::unique_ptr<WatchedHost> host;
    std::unique_ptr<raft::HostLoop> loop;
    std::optional<raft::PersistBatch> writing;
    bool writing_known_time = false;  // rather than what it guesses from a clock that was set
    std::uint64_t writing_after_sets = 0;  // of its clock
    std::function<void()> written;
    std::deque<std::function<void()>> posted;
    bool turn_scheduled = false, work_scheduled = false;
    bool work_wanted = true;  // something may have been queued for state.db
    bool installing = false;
    Time install_stalled_until = 0;
    std::map<raft::NodeId, raft::Index> acknowledged;  // the highest index from each peer
    bool stop_wanted = false, failed = false, removed = false;
    bool stands_aside = false;
    std::set<raft::NodeId> undecided_forks;
    bool data_outdated = false;  // the others have gone on without it
    bool backing_up = false;
    std::uint64_t history_checks = 0;
    // What the invariants have seen of the log: terms from seen_from on.
    raft::Index seen_from;
    std::vector<raft::Term> seen;
    std::uint64_t ticks = 0;
    std::map<raft::NodeId, std::uint64_t> heard_at_tick;
    std::map<raft::NodeId, std::pair<std::uint64_t, Time>> let_in;  // its run; when it was heard
    std::uint64_t leads_since_tick = 0;
    std::pair<raft::Term, raft::Index> leads_as_of;
    std::optional<raft::ProposalId> last_proposed;
  };

  // ---- raft::HostLoop::Shell ----
  bool send(const raft::Message& message) override;
  void flush_messages() override {}  // each is on its way by itself
  void persist(raft::PersistBatch batch, std::function<void()> done) override;
  void schedule_turn() override;
  raft::ClockReading clocks() override;
  std::uint64_t entropy() override { return 0; }
  // ---- raft::Proposer ----
  std::optional<raft::ProposalId> propose(base::SharedBytes command) override;
  void on_state_durable(raft::Index index) override;
  void on_state_progress(raft::Index index) override;
  void send_overdue_heartbeats() override;
  bool stopping() const override { return false; }
  std::int64_t time_ms() override { return process_->loop->time_ms(); }
  std::optional<std::int64_t> time_to_advance_to() override {
    return process_->loop->time_to_advance_to();
  }

  std::optional<raft::ClockReading> machine_clocks() override { return clocks(); }

  void post(std::function<void()> work);
  void schedule_work(Time at);
  void observe();
  void observe_log();
  void check_leads_with_quorum();
  void check_batch(const raft::PersistBatch& batch);
  void check_match(raft::NodeId peer);
  void check_platter();
  void check_allocations(ipam::AtQuery<ipam::Allocation> query,
                         std::vector<ipam::Allocation> found);
  void checkpoint_log();
  void accept(server::NodeFiles& files);
  void on_open_failed(const std::string& text, std::uint64_t errors_before);
  void interrupt_writes();
  void cut_power();
  void end_process();
  void restart_after(Time delay);
  void meet_trouble();
  void begin_anew();
  std::string directory() const;
  raft::DriverOptions driver_options() const;
  raft::ProcessInfo process_info() const;

  NodeWorld& world_;
  Invariants* invariants_;
  Oracle* oracle_;
  const raft::NodeId id_, place_;
  const NodeSettings settings_;
  const std::map<std::uint64_t, std::string> founders_;
  SimulatedDisk disk_;
  SimulatedFiles files_;
  Disk model_;  // what must be durable
  Disk left_;   // that it had before it was set back and went on elsewhere
  std::optional<raft::PersistBatch> in_flight_;  // perhaps written when the last process ended
  State state_;                                  // of the replica, for the invariants
  std::uint64_t generation_ = 0;
  bool removed_ = false, damaged_ = false;
  std::int64_t wall_offset_ms_ = 0;
  std::int64_t uptime_offset_ms_ = settings_.up_ms;
  std::uint64_t clock_sets_ = 0;
  Time started_at_ = 0, ended_at_ = 0;  // the process
  bool clock_was_set_ = false;  // since raft.db was last told how far it is off
  raft::LogPosition lost_;
  CutOffEntries cut_off_;
  std::unique_ptr<Process> process_;
};

}  // namespace simulation
