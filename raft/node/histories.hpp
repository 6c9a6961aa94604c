// Checks whether other nodes share this node's history. Driver owns this object. This code does no
// I/O.
//
// Raft assumes that two entries with the same index and term are identical. This is true only if no
// node votes twice in a term. A node can vote twice after a rollback to an old disk snapshot. Two
// nodes therefore compare the records of their state machines (Record in raft/core/types.hpp)
// before they exchange entries. They start with the latest record that both have. If that record
// differs, a binary search finds the first difference, which is called the fork.
//
// A side of the fork counts as rolled back in two cases: it lacks a record that it was seen to hold
// earlier, or only the other side has client writes since the fork. If both sides or neither side
// count as rolled back, the fork is undecided and both sides stop. Timestamps are not used, because
// a machine that boots from an old disk image can have any clock.
//
// If both nodes have applied the same entries (LogEvidence), neither was rolled back, but one has a
// damaged state. They stop exchanging entries, which Raft tolerates like a partition. Only a node
// that differs from a majority in this way suspends itself.
//
// A node is outdated if the other node has deleted the record with which its history ends. The two
// cannot be compared, so the outdated node may only catch up from a snapshot. If its Raft log has
// gone past that of the other node although it has fewer records, the histories have diverged.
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
  results_differ,  // The same entries have produced different records.
};

// Two nodes with different histories.
struct Fork {
  NodeId other;
  // own_first and other_first are the first records in which the two histories differ. own_last and
  // other_last are the latest records of the two nodes.
  Record own_first, other_first;
  Record own_last, other_last;
  // True if this node was rolled back and the other node was not.
  bool is_here = false;
  // True if the evidence does not show which of the two nodes was rolled back.
  bool is_undecided = false;
  // True if the records before own_first were deleted, so the fork may be earlier.
  bool is_hidden = false;
  // True for Verdict::results_differ. `is_here` then means that this node differs from a majority.
  bool has_same_log = false;

  // Describes the fork for the log and for clients whose writes are refused.
  std::string describe() const;
};

class Histories {
 public:
  // `interval_ticks` sets how often the comparison is repeated with a node whose history matched.
  Histories(NodeId self, std::uint64_t interval_ticks) : self_(self), interval_(interval_ticks) {}

  // ---- inputs ----
  // Sets the latest record of this node's state machine.
  void on_latest(const Record& latest) { latest_ = latest; }
  // Sets the position in the Raft log up to which that state machine has applied the entries.
  void on_applied(const LogPosition& applied) { applied_ = applied; }
  // Supplies a record of this node that take_lookups() has requested.
  void on_record(const Record& own);
  // Sets the number of the latest record that a client's write created on this node. The value is 0
  // if there is no such record, and nullopt while the host is still searching.
  void on_client_record(std::optional<std::uint64_t> number);
  void receive(NodeId from, std::uint64_t run, const HistoryNews& news,
               std::uint64_t incarnation = 0);
  void receive(NodeId from, std::uint64_t run, const ForkEvidence& evidence);
  // Call this for each LogEvidence, with the result of either node's comparison.
  void on_log_match(NodeId from, std::uint64_t run, LogMatch match);
  // Call this when a message was dropped because is_open() returned false. `run` identifies the
  // sender's process. If that process is new, this node immediately sends its own history to the
  // sender. The sender may know of records that this node has lost, even if the sender does not
  // regard this node as a member.
  void on_closed(NodeId from, std::uint64_t run);
  void tick(const Configuration& members);
  // Restores the results of is_set_back() and undecided() that were saved before this node
  // restarted.
  void restore(bool is_set_back, std::set<NodeId> undecided);

  // ---- output ----
  std::set<std::uint64_t> take_lookups() { return std::exchange(lookups_, {}); }
  // Returns the messages to send and their recipients. The driver fills in `committed` and
  // `takes_back` from the Raft core.
  std::vector<std::pair<NodeId, HistoryNews>> take_news();
  // Returns the evidence to send to `other` after each message of take_news(). Returns nullopt
  // unless the histories have diverged and this node's latest client write is known.
  std::optional<ForkEvidence> evidence_for(NodeId other) const;
  // Returns LogEvidence::match for `id`, or nullopt if no record is known to differ.
  std::optional<LogMatch> log_match_for(NodeId id) const;
  // Returns undecided() if it has changed since the last call.
  std::optional<std::set<NodeId>> take_undecided();
  // Returns the forks whose verdict is new or has changed since the last call.
  std::vector<Fork> take_forks() { return std::exchange(new_forks_, {}); }

  // ---- queries ----
  // Returns true if this node may exchange Raft messages with the node `other`. Both nodes must
  // have found that their histories match. `run` identifies the other node's process. A host
  // that sets no `run` is not compared.
  bool is_open(NodeId other, std::uint64_t run) const;
  // Like the overload above, for the latest known process of `other`. A node that has not reported
  // a history yet is treated as having `run` 0.
  bool is_open(NodeId other) const;
  // Returns true if `other` has committed more than this node's log, which ends at `last`, and that
  // log has entries whose records the two have not compared yet.
  bool is_ahead_of_uncompared(NodeId other, const LogPosition& last) const;
  // Returns true if the node, which may be this one, is outdated (see above). Nobody may follow it
  // or vote for it.
  bool is_outdated(NodeId id) const;
  // Returns true if this node was rolled back to an old disk snapshot, and has since accepted
  // writes or followed a leader. It is also true if its results differ from those of a majority.
  bool is_set_back() const { return set_back_; }
  // Returns the nodes that have an undecided fork with this node. A node leaves the set when its
  // history matches, when it has no data, or when new evidence decides the fork.
  const std::set<NodeId>& undecided() const { return undecided_; }
  // Returns true if this node must not vote, lead or accept entries, because it was rolled back or
  // is part of an undecided fork.
  bool stands_aside() const;
  // Returns true if a fork was found, whether or not it has a verdict yet.
  bool has_diverged() const;
  Verdict verdict_on(NodeId other) const;
  // Returns true if the other node counts as rolled back and the fork was found at least three
  // intervals ago, which leaves time for contrary evidence to arrive.
  bool may_take_back(NodeId other) const;
  std::vector<Fork> forks() const;  // Returns only the forks that have a verdict.

 private:
  struct Other {
    std::uint64_t run = 0, incarnation = 0;
    // The two records from the other node's last message. The first is the other node's latest
    // record, and the second is the record that this node requested.
    std::array<Record, 2> heard;
    // The number of the record that the other node has requested, or 0 if no request is pending.
    std::uint64_t question = 0;
    Record answer;               // The requested record, which the next message sends.
    bool agrees = false;         // The other node has found that the histories match.
    std::uint64_t same_up_to = 0;
    // The highest number that could not be compared, because either node has deleted the record.
    std::uint64_t deleted_up_to = 0;
    LogPosition committed;  // from the other node's last message
    // `seen` is the highest record number that the other node is known to have held. It is kept
    // when the other node restarts. `was_seen` is the other node's `seen` value for this node.
    std::uint64_t seen = 0, was_seen = 0;
    // The earliest known pair of records that differ: this node's record, then the other node's.
    std::optional<std::pair<Record, Record>> different;
    bool same = false;
    // The tick at which the binary search ended. From then on, `different` is the first difference
    // between the two histories.
    std::optional<std::uint64_t> fork_found_tick;
    std::optional<ForkEvidence> evidence;
    std::optional<LogMatch> log_match;  // This is empty until LogEvidence has arrived.
    Verdict verdict = Verdict::none;
    bool is_due = false;       // A message must be sent to the other node.
    // True if the comparison must be repeated, even if the histories matched before.
    bool looks_again = false;

    bool lacks_proof() const { return deleted_up_to > same_up_to; }
  };

  const Record* own(std::uint64_t number);
  bool compare(Other& other);
  void review(NodeId id, Other& other);
  void note_fork(NodeId id, Other& other);
  static bool is_hidden(const Other& other);
  Verdict weigh(const Other& other) const;
  void judge(NodeId id, Other& other);
  void yield_to_majority(const Configuration& members);
  Fork fork_with(NodeId id, const Other& other) const;
  std::uint64_t next_question(const Other& other) const;

  const NodeId self_;
  const std::uint64_t interval_;
  std::uint64_t ticks_ = 0;
  Record latest_;
  LogPosition applied_;
  std::map<std::uint64_t, Record> records_;  // the records of this node that were looked up
  std::set<std::uint64_t> lookups_;
  std::map<NodeId, Other> others_;
  std::vector<Fork> new_forks_;
  std::optional<std::uint64_t> client_record_;
  bool set_back_ = false;
  std::set<NodeId> undecided_, reported_undecided_;
};

}  // namespace raft
