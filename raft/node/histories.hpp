// Checks whether other nodes share this node's history. Raft assumes that two entries with the same
// index and term are identical. That holds only if no node votes twice in a term, which a node can
// do after a rollback to an old disk snapshot. Before two nodes exchange entries, they therefore
// compare the records of their state machines (Record in raft/core/types.hpp). They start with the
// latest record that both have. If it differs, a binary search finds the first difference.
//
// If the histories have diverged, a side counts as rolled back if it lacks a record that it was
// seen to hold, or if only the other side has client writes since the fork. If that applies to both
// sides or to neither, the fork is undecided and both sides stop. Timestamps decide nothing,
// because a machine that boots from an old disk image can have any clock. Pure; owned by Driver.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "raft/core/message.hpp"

namespace raft {

enum class Verdict : std::uint8_t {
  none,  // the histories have not diverged, or evidence is still arriving
  rolled_back_here,
  rolled_back_there,
  undecided,
};

// Two nodes with different histories.
struct Fork {
  NodeId other;
  // These are the first records that differ and the latest records of both nodes.
  Record own_first, other_first;
  Record own_last, other_last;
  // This node was rolled back, and the other one was not.
  bool is_here = false;
  // Nothing shows which of the two was rolled back.
  bool is_undecided = false;

  // Describes the fork for the log and for clients whose writes are refused.
  std::string describe() const;
};

class Histories {
 public:
  // `ticks` is the interval at which a node with a matching history is checked again.
  Histories(NodeId self, std::uint64_t interval_ticks) : self_(self), interval_(interval_ticks) {}

  // ---- inputs ----
  // The latest record of this node's state machine.
  void on_latest(const Record& latest) { latest_ = latest; }
  // Supplies a record of this node that take_lookups() has requested.
  void on_record(const Record& own);
  // See Host::latest_client_record.
  void on_client_record(std::optional<std::uint64_t> number);
  void receive(NodeId from, std::uint64_t run, const HistoryNews& news,
               std::uint64_t incarnation = 0);
  void receive(NodeId from, std::uint64_t run, const ForkEvidence& evidence);
  // Called when is_open() has blocked a message from a process. A new process gets this node's
  // history at once, because it may know records that this node has lost even if it does not count
  // this node as a member.
  void on_closed(NodeId from, std::uint64_t run);
  void tick(const Configuration& members);
  // Restores what an earlier process of this node had found.
  void restore(bool is_set_back, std::set<NodeId> undecided);

  // ---- output ----
  std::set<std::uint64_t> take_lookups() { return std::exchange(lookups_, {}); }
  // Returns the messages to send and their recipients. The driver adds the core's information.
  std::vector<std::pair<NodeId, HistoryNews>> take_news();
  // What is sent after the news, if the histories have diverged.
  std::optional<ForkEvidence> evidence_for(NodeId other) const;
  // Returns undecided() if it has changed since the last call.
  std::optional<std::set<NodeId>> take_undecided();
  // The forks that got a verdict, or a different one, since the last call.
  std::vector<Fork> take_forks() { return std::exchange(new_forks_, {}); }

  // ---- queries ---- Whether messages of this process may pass, both ways. Programs that say
  // nothing of their history (run 0) pass as they always did.
  bool is_open(NodeId other, std::uint64_t run) const;
  bool is_open(NodeId other) const;  // Checks the node's latest process; true if none was seen.
  // This node was rolled back, and has since accepted writes or followed a leader.
  bool is_set_back() const { return set_back_; }
  // The nodes with which a fork is undecided. A node stays here until it shows the same history or
  // no data, or until new evidence decides the fork.
  const std::set<NodeId>& undecided() const { return undecided_; }
  // This node must not vote, lead or accept entries.
  bool stands_aside() const;
  // A fork was found, with or without a verdict.
  bool has_diverged() const;
  Verdict verdict_on(NodeId other) const;
  // The other node counts as rolled back, and no contrary evidence has arrived for a while.
  bool may_take_back(NodeId other) const;
  std::vector<Fork> forks() const;  // Returns only the forks that have a verdict.

 private:
  struct Other {
    std::uint64_t run = 0, incarnation = 0;
    // These come from the other node's last message: its latest record and the requested record.
    std::array<Record, 2> heard;
    std::uint64_t question = 0;  // the other node's open request; 0 if there is none
    Record answer;               // to it
    bool agrees = false;         // The other node has found that the histories match.
    std::uint64_t same_up_to = 0;
    // Each node has seen the other one hold records up to these numbers. They survive restarts of
    // the other node.
    std::uint64_t seen = 0, was_seen = 0;
    // The earliest known pair of different records has this node's record first.
    std::optional<std::pair<Record, Record>> different;
    bool same = false;
    std::optional<std::uint64_t> fork_found_tick;  // `different` is the first record that differs
    std::optional<ForkEvidence> evidence;
    Verdict verdict = Verdict::none;
    bool is_due = false;       // A message must be sent.
    bool looks_again = false;  // The comparison is repeated although the histories matched.
  };

  const Record* own(std::uint64_t number);
  void review(NodeId id, Other& other);
  void note_fork(NodeId id, Other& other);
  Verdict weigh(const Other& other) const;
  void judge(NodeId id, Other& other);
  Fork fork_with(NodeId id, const Other& other) const;
  std::uint64_t next_question(const Other& other) const;

  const NodeId self_;
  const std::uint64_t interval_;
  std::uint64_t ticks_ = 0;
  Record latest_;
  std::map<std::uint64_t, Record> records_;  // the records of this node that were looked up
  std::set<std::uint64_t> lookups_;
  std::map<NodeId, Other> others_;
  std::vector<Fork> new_forks_;
  std::optional<std::uint64_t> client_record_;
  bool set_back_ = false;
  std::set<NodeId> undecided_, reported_undecided_;
};

}  // namespace raft
