// Checks the exact bytes that older versions send and receive for each kind of message, with all
// fields set and with none. A failure means that a rolling upgrade would not work.
#include <doctest/doctest.h>

#include "base/crc32c.hpp"
#include "raft/transport/codec.hpp"

using namespace raft;

namespace {

std::string hex_of(base::BytesView bytes) {
  std::string text;
  for (const char byte : bytes)
    for (const int shift : {4, 0}) text += "0123456789abcdef"[byte >> shift & 15];
  return text;
}

// Checks the encoding of a message from node 1 to node 2 in term 3. These three values give the
// same 18 bytes in every message, after the version and the type.
void check(MessageBody body, std::string_view hex) {
  base::Bytes bytes;
  REQUIRE(encode({NodeId(1), NodeId(2), Term(3), std::move(body)}, bytes));
  CHECK(hex_of(bytes.substr(0, 1)) == "01");
  CHECK(hex_of(bytes.substr(2, 17)) == "0100000000000000020000000000000003");
  CHECK(hex_of(bytes.substr(1, 1) + bytes.substr(19)) == hex);
  const auto decoded = decode(bytes);
  REQUIRE(decoded);
  base::Bytes again;
  REQUIRE(encode(*decoded, again));
  CHECK(again == bytes);
}

constexpr LogPosition position{Index(300), Term(301)};

SnapshotMeta meta() {
  SnapshotMeta meta{position, {}};
  meta.configuration.joint = true;
  meta.configuration.epoch = 258;
  meta.configuration.members[NodeId(1)] = {"host:1", true, true, true, 259, 260};
  meta.configuration.members[NodeId(2)] = {};
  return meta;
}

}  // namespace

TEST_CASE("messages of the core are these bytes") {
  check(RequestVote{position, true, false}, "01ac02ad0201");
  check(RequestVote{position, false, true}, "01ac02ad0202");
  check(RequestVote{}, "01000000");
  check(RequestVoteResponse{true, false}, "0201");
  check(RequestVoteResponse{false, true}, "0202");
  check(AppendEntries{position,
                      Index(302),
                      303,
                      {{Index(301), Term(304), EntryKind::command, base::share("data")},
                       {Index(302), Term(305), EntryKind::configuration, base::share("")}}},
        "03ac02ad02ae022f0100000000000002b002010464617461b1020200");
  check(AppendEntries{}, "03000000000000000000000000");
  check(AppendEntriesResponse{300, true, Index(301), position}, "042c0100000000000001ad02ac02ad02");
  check(AppendEntriesResponse{}, "04000000000000000000000000");
  check(Heartbeat{Index(300), 301, 302}, "05ac022d010000000000002e01000000000000");
  check(Heartbeat{}, "050000000000000000000000000000000000");
  check(HeartbeatResponse{300, 301}, "062c010000000000002d01000000000000");
  check(InstallSnapshot{meta(), 300},
        "07ac02ad023d020201000000000000010201000000000000000703010000000000000401000006686f73743a"
        "31020000000000000000000000000000000000000000002c01000000000000");
  check(InstallSnapshot{}, "0700000b02010000000000000000000000000000000000");
  check(TimeoutNow{}, "08");
  check(ReadIndexRequest{300}, "092c01000000000000");
  check(ReadIndexResponse{300, true, Index(301)}, "0a2c0100000000000001ad02");
  check(ReadIndexResponse{}, "0a00000000000000000000");
  check(NotMember{position}, "0bac02ad02");
}

TEST_CASE("messages of the driver are these bytes") {
  check(ForwardProposals{{{{300, 301}, base::share("command")}, {{0, 0}, base::share("")}}},
        "0c022c010000000000002d0100000000000007636f6d6d616e640000000000000000000000000000000000");
  check(ForwardProposals{}, "0c00");
  check(ForwardRefused{{{300, 301}, {302, 303}}},
        "0d022c010000000000002d010000000000002e010000000000002f01000000000000");
  check(ForwardRefused{}, "0d00");
  check(SnapshotChunk{meta(), 300, 301, 400, base::crc32c("data"), base::share("data")},
        "0eac02ad023d020201000000000000010201000000000000000703010000000000000401000006686f73743a"
        "31020000000000000000000000000000000000000000002c01000000000000ad029003d17dd8ae0464617461");
  check(SnapshotChunk{{}, 0, 0, 0, 0, base::share("")},
        "0e00000b0201000000000000000000000000000000000000000000000000");
  check(SnapshotChunkResponse{position, 302, true}, "0fac02ad02ae0201");
  check(SnapshotChunkResponse{}, "0f00000000");
  check(ChangeMembersRequest{300, MemberAction::move, NodeId(301), "host:1"},
        "102c0100000000000003ad0206686f73743a31");
  check(ChangeMembersRequest{0, MemberAction::lead, {}, ""}, "100000000000000000020000");
  check(ChangeMembersResponse{300, true, 200}, "112c0100000000000001c8");
  check(ChangeMembersResponse{}, "1100000000000000000000");
  check(StateDigest{Index(300), 301}, "12ac022d01000000000000");
  check(StateDiverged{Index(300), 301}, "13ac022d01000000000000");
  check(LeaderTime{-300}, "14d4feffffffffffff");
  check(SilentMembers{300, {NodeId(300), NodeId(301)}}, "152c0100000000000002ac02ad02");
  check(SilentMembers{}, "15000000000000000000");
  check(HistoryNews{{3, 5, 7}, {}, 2, 4, true, false, {Index(9), Term(1)}},
        "16030500000000000000070000000000000000000000000000000000000000000000000204010901");
  check(MemberClock{300, -300, true, false}, "172c01000000000000d4feffffffffffff0100");
  check(ForkEvidence{300, true}, "18ac0201");
  check(CommitStalled{}, "19");
  check(StorageDelay{300, 301}, "1aac02ad02");
  check(HostMessage{}, "1b00");
  check(HostMessage{base::share("ab")}, "1b026162");
  check(LogEvidence{Index(300), 5, LogMatch::same}, "1cac020500000001");
}
