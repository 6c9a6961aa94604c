// What nodes say to each other. One struct per message of the paper and the thesis; the bodies that
// the core does not know (forwarded proposals, snapshot chunks) belong to raft/node's driver.
// The wire has what fields() names, in that order (raft/transport/codec).
#pragma once

#include <cstdint>
#include <string>
#include <type_traits>
#include <variant>
#include <vector>

#include "base/fields.hpp"
#include "raft/core/configuration.hpp"
#include "raft/core/types.hpp"

namespace raft {

// Up to and including this entry, a snapshot replaces the log.
struct SnapshotMeta {
  LogPosition last;             // of the last entry that it contains
  Configuration configuration;  // in force as of that entry

  static void fields(auto& it, auto visit) { visit(it.last, it.configuration); }
  friend bool operator==(const SnapshotMeta&, const SnapshotMeta&) = default;
};

// Raft §5.2; a pre-vote (thesis §9.6) asks whether a vote in Message::term would be granted.
struct RequestVote {
  LogPosition last_log;
  bool pre_vote = false;
  bool leadership_transfer = false;  // the leader asked for it: stickiness does not apply

  static void fields(auto& it, auto visit) {
    visit(it.last_log, base::flags(it.pre_vote, it.leadership_transfer));
  }
};
// Message::term is the term asked for where granted, and the responder's own term where not.
struct RequestVoteResponse {
  bool pre_vote = false;
  bool granted = false;

  static void fields(auto& it, auto visit) { visit(base::flags(it.pre_vote, it.granted)); }
};
// Raft §5.3.
struct AppendEntries {
  LogPosition previous;
  Index commit;
  std::uint64_t progress_id = 0;  // names the leader's record of this follower; echoed
  std::vector<Entry> entries;     // contiguous from previous.index + 1

  static void fields(auto& it, auto visit) {
    visit(it.previous, it.commit, base::fixed(it.progress_id), it.entries);
  }
};
struct AppendEntriesResponse {
  std::uint64_t progress_id = 0;
  bool rejected = false;
  // Accepted: the log equals the leader's up to here, durably. Rejected: the previous.index that
  // did not match.
  Index index;
  // Rejected only: the follower's best guess of where the logs agree. Never a match.
  LogPosition hint;

  static void fields(auto& it, auto visit) {
    visit(base::fixed(it.progress_id), it.rejected, it.index, it.hint);
  }
};
// `commit` never exceeds what the follower is known to hold.
struct Heartbeat {
  Index commit;
  std::uint64_t read_round = 0;  // thesis §6.4: echoed, confirms leadership for older reads
  std::uint64_t progress_id = 0;

  static void fields(auto& it, auto visit) {
    visit(it.commit, base::fixed(it.read_round), base::fixed(it.progress_id));
  }
};
struct HeartbeatResponse {
  std::uint64_t read_round = 0;
  std::uint64_t progress_id = 0;

  static void fields(auto& it, auto visit) {
    visit(base::fixed(it.read_round), base::fixed(it.progress_id));
  }
};
// The driver streams the bytes of the snapshot ahead of this message and hands it to the core of
// the receiver only once they are whole. Raft §7.
struct InstallSnapshot {
  SnapshotMeta meta;
  std::uint64_t progress_id = 0;

  static void fields(auto& it, auto visit) { visit(it.meta, base::fixed(it.progress_id)); }
};
// Thesis §3.10.
struct TimeoutNow {
  static void fields(auto&, auto) {}
};
// A follower asks its leader for a read index (thesis §6.4). `context` is the asker's.
struct ReadIndexRequest {
  std::uint64_t context = 0;

  static void fields(auto& it, auto visit) { visit(base::fixed(it.context)); }
};
struct ReadIndexResponse {
  std::uint64_t context = 0;
  bool ok = false;
  Index index;  // where ok

  static void fields(auto& it, auto visit) { visit(base::fixed(it.context), it.ok, it.index); }
};
// "You are no member as of this committed entry."
struct NotMember {
  LogPosition as_of;

  static void fields(auto& it, auto visit) { visit(it.as_of); }
};

// ---- driver's own (raft/node) ----

// A proposal as its host made it, with the id under which the host waits for it.
struct ProposalId {
  std::uint64_t origin = 0;    // drawn at random by each process when it starts
  std::uint64_t sequence = 0;  // unique within the process, but not ordered

  static void fields(auto& it, auto visit) {
    visit(base::fixed(it.origin), base::fixed(it.sequence));
  }
  friend auto operator<=>(const ProposalId&, const ProposalId&) = default;
};
struct Proposal {
  ProposalId id;
  base::SharedBytes command;

  static void fields(auto& it, auto visit) { visit(it.id, it.command); }
};
struct ForwardProposals {
  std::vector<Proposal> proposals;

  static void fields(auto& it, auto visit) { visit(it.proposals); }
};
// The leader did certainly not append these.
struct ForwardRefused {
  std::vector<ProposalId> ids;

  static void fields(auto& it, auto visit) { visit(it.ids); }
};
// One piece of the snapshot `meta`, whose whole has `total_bytes`.
struct SnapshotChunk {
  SnapshotMeta meta;
  std::uint64_t progress_id = 0;
  std::uint64_t offset = 0;
  std::uint64_t total_bytes = 0;
  std::uint32_t crc = 0;  // CRC32C of data
  base::SharedBytes data;

  static void fields(auto& it, auto visit) {
    visit(it.meta, base::fixed(it.progress_id), it.offset, it.total_bytes, base::fixed(it.crc),
          it.data);
  }
};
// The receiver holds all bytes below `next_offset`; it says so after each chunk, also a repeated
// one.
struct SnapshotChunkResponse {
  LogPosition last;  // names the snapshot
  std::uint64_t next_offset = 0;
  bool rejected = false;  // does not want it (any more): the sender gives up

  static void fields(auto& it, auto visit) { visit(it.last, it.next_offset, it.rejected); }
};

// Values are sent: never reuse one.
enum class MemberAction : std::uint8_t {
  remove = 0,
  add = 1,
  lead = 2,  // the leader is to hand over to it; node 0: to the voter that has most of the log
  move = 3,  // it listens at another address now
};
constexpr bool is_valid(MemberAction action) { return action <= MemberAction::move; }

// A change of the members asked for at a follower.
struct ChangeMembersRequest {
  std::uint64_t context = 0;  // the asker's
  MemberAction action = MemberAction::add;
  NodeId node_id;
  std::string address;  // of an added one, or one that moves

  static void fields(auto& it, auto visit) {
    visit(base::fixed(it.context), it.action, it.node_id, it.address);
  }
};
struct ChangeMembersResponse {
  std::uint64_t context = 0;
  bool appended = false;
  std::uint8_t refusal = 0;  // raft::Refusal, where it was certainly not appended

  static void fields(auto& it, auto visit) {
    visit(base::fixed(it.context), it.appended, it.refusal);
  }
};

// The digest of the sender's state as of an applied entry (raft/node/digests.hpp).
struct StateDigest {
  Index index;
  std::uint64_t digest = 0;

  static void fields(auto& it, auto visit) { visit(it.index, base::fixed(it.digest)); }
};
// "A majority has this digest as of this entry, and you have another."
struct StateDiverged {
  Index index;
  std::uint64_t expected = 0;

  static void fields(auto& it, auto visit) { visit(it.index, base::fixed(it.expected)); }
};

// The replicated time of the sender, a leader (raft/node/replicated_clock.hpp).
struct LeaderTime {
  std::int64_t time_ms = 0;

  static void fields(auto& it, auto visit) { visit(it.time_ms); }
};

// Before a ChangeMembersResponse with the same context that refuses to remove a voter: who of those
// that would remain does not answer.
struct SilentMembers {
  std::uint64_t context = 0;
  std::vector<NodeId> nodes;

  static void fields(auto& it, auto visit) { visit(base::fixed(it.context), it.nodes); }
};

// What the sender has of history, for the receiver to compare with its own
// (raft/node/histories.hpp).
struct HistoryNews {
  Record latest;               // of the sender; number 0: it has no data
  Record answer;               // its record of the number that the receiver has asked for
  std::uint64_t question = 0;  // the number of the record that it wants to know; 0: none
  // The latest of its records that it has seen the receiver to have, in this life of its process.
  std::uint64_t seen = 0;
  bool agrees = false;         // it has found that the two have one history
  // It leads, with a quorum that does without the receiver, which is a member: if that comes
  // without data, it is caught up.
  bool takes_back = false;
  LogPosition committed;  // as far as the sender knows

  static void fields(auto& it, auto visit) {
    visit(it.latest, it.answer, it.question, it.seen, base::flags(it.agrees, it.takes_back),
          it.committed);
  }
};

// What the clocks of the sender say (raft/node/member_clocks.hpp).
struct MemberClock {
  std::int64_t wall_ms = 0;  // of its machine
  std::int64_t time_ms = 0;  // replicated time, as far as it knows; 0: it has no idea
  bool is_known = false;     // it has that from a leader, or a majority agreed on it
  bool unused = false;       // It keeps its place in the peer protocol.

  static void fields(auto& it, auto visit) {
    visit(it.wall_ms, it.time_ms, it.is_known, it.unused);
  }
};

// Follows HistoryNews once the sender has found that the two histories have diverged.
struct ForkEvidence {
  std::uint64_t client_record = 0;  // the number of its latest record of a client write; 0: none
  bool is_rolled_back = false;      // it has found that its own disk was rolled back

  static void fields(auto& it, auto visit) { visit(it.client_record, it.is_rolled_back); }
};

// The sender leads, but has been unable to commit for a while (raft/node/commit_watch.hpp).
struct CommitStalled {
  static void fields(auto&, auto) {}
};

// How long the sender has recently waited for its storage (raft/node/storage_watch.hpp).
struct StorageDelay {
  std::uint64_t write_ms = 0;  // The time that a write to the log took.
  std::uint64_t state_ms = 0;  // The time until an applied entry was durable in the host's state.

  static void fields(auto& it, auto visit) { visit(it.write_ms, it.state_ms); }
};

// Carries bytes from the sender's host to the receiver's host, outside the log (Node::broadcast).
struct HostMessage {
  base::SharedBytes data = base::share({});

  static void fields(auto& it, auto visit) { visit(it.data); }
};

// Tells whether one node's applied entries are a prefix of the other's. The values are sent.
enum class LogMatch : std::uint8_t { unknown = 0, same = 1, different = 2 };
constexpr bool is_valid(LogMatch match) { return match <= LogMatch::different; }

// Follows HistoryNews, ahead of any ForkEvidence, once the sender has found a record that differs.
struct LogEvidence {
  Index applied;                       // This is 0 if the sender has no fingerprint.
  std::uint32_t fingerprint = 0;       // It identifies the sender's log up to `applied`.
  LogMatch match = LogMatch::unknown;  // This is what the sender knows so far.

  static void fields(auto& it, auto visit) {
    visit(it.applied, base::fixed(it.fingerprint), it.match);
  }
};

// The place in this list is sent: new ones come last.
using MessageBody =
    std::variant<RequestVote, RequestVoteResponse, AppendEntries, AppendEntriesResponse, Heartbeat,
                  HeartbeatResponse, InstallSnapshot, TimeoutNow, ReadIndexRequest,
                  ReadIndexResponse, NotMember, ForwardProposals, ForwardRefused, SnapshotChunk,
                  SnapshotChunkResponse, ChangeMembersRequest, ChangeMembersResponse,
                  StateDigest, StateDiverged, LeaderTime, SilentMembers,
                  HistoryNews, MemberClock, ForkEvidence, CommitStalled, StorageDelay,
                  HostMessage, LogEvidence>;

struct Message {
  NodeId from;
  NodeId to;
  Term term;  // the sender's, except in pre-vote requests and grants
  MessageBody body;
  ProcessInfo sender = {};  // set by the transport of the receiver
};

}  // namespace raft
