// The first frame on a connection, in both directions. Pure.
// Every protocol version begins with u64 magic, u16 protocol_min, u16 protocol_max, u64 cluster_id,
// u64 cluster_epoch, u64 node_id, u64 incarnation, u32 command_version, string address. Version 7
// continues with u8 proof, 32 bytes nonce, u32 version of commands in force, u64 run, string twin,
// and u64 hash and i64 time in ms of the first record, 0 and 0 where there is none. Then come
// string note and u64 called voter; empty fields at the end are left out. A later version may
// append fields, which are ignored.
#pragma once

#include <array>
#include <expected>
#include <optional>
#include <string>

#include "base/bytes.hpp"
#include "raft/core/types.hpp"
#include "raft/transport/refusal.hpp"

namespace raft {

// Whether the sender proves that it knows the cluster's secret. The values are on the wire.
enum class Proof : std::uint8_t {
  none = 0,      // it has no secret
  offered = 1,   // where the other side has one too
  required = 2,  // it lets nobody in without
};

// Random bytes of one connection: what was proved on another is worth nothing on this one.
using Nonce = std::array<char, 32>;

inline constexpr std::uint16_t protocol_oldest = 7;
inline constexpr std::uint16_t protocol_latest = 7;

// The node ID of a tool that only asks whether a node is running (probe.hpp).
inline constexpr NodeId probe_id{~std::uint64_t{0}};

// What a connection says first; the other side checks it and answers with its own.
struct Handshake {
  std::uint16_t protocol_min = protocol_oldest;
  std::uint16_t protocol_max = protocol_latest;
  std::uint64_t cluster_id = 0;
  // Of the configuration that the sender knows; 0: none yet.
  std::uint64_t cluster_epoch = 0;
  NodeId node_id;
  // Its run tells a node that was restarted from one that is there twice, because somebody has
  // copied its disk.
  ProcessInfo process;
  // Where the sender's own raft listener can be dialled. A peer that is in no configuration of ours
  // yet (or no more) is answered there.
  std::string address;
  Proof proof = Proof::none;
  Nonce nonce{};
  // In the configuration that the sender knows: who knows less must not be a member. 0: none yet.
  std::uint32_t command_version_in_force = 0;
  // Where the other process is that has the id of whom this goes to; empty: there is none.
  std::string twin;
  // Of the sender's state machine: it is on all members, for ever, and on no node of another
  // cluster, whatever ids that has. None: it has no data.
  Record first_record;
  // Printable ASCII without spaces that the application wants its peers to know. Only the dialing
  // side sends it, so that a port scanner does not receive it.
  std::string note = {};
  // The node that the sender has dialed, if that node is a voter of the sender's cluster.
  NodeId called_voter = {};
  // CoreOptions::command_version_floor. It is not sent, and it is no version in force: a node that
  // hears of such a version stops serving, so one upgraded node would stop the others.
  std::uint32_t command_version_floor = 0;
};

// Room for the fields, the longest addresses and what later versions append.
inline constexpr std::size_t handshake_bytes_max = 1024;
inline constexpr std::size_t note_bytes_max = 256;

// REQUIRES: address and twin have at most address_bytes_max (configuration.hpp), and the note has
// at most note_bytes_max.
base::Bytes encode(const Handshake& handshake);
// nullopt where the other side is not one of us: another magic, or no handshake at all.
// Of a protocol before protocol_oldest, it reads only the beginning, so that check() can refuse it.
std::optional<Handshake> decode_handshake(base::BytesView bytes);

// Succeeds if `self` may talk to `other`, once what proof() says is proved.
std::expected<void, PeerRefusal> check(const Handshake& self, const Handshake& other);
// The same for what changes while a connection lasts: the version of commands in force, and whose
// data a node has that had none.
std::expected<void, PeerRefusal> check_again(const Handshake& self, const Handshake& other);
// Returns true if the acceptor is a voter of the dialer's cluster, but has the data of another one.
// check() refuses such a pair.
bool is_claim(const Handshake& dialer, const Handshake& acceptor);
// Returns true if the acceptor continues the dialer's cluster after a forced recovery, which has
// dropped the dialer. check() refuses such a pair too.
bool reports_recovery(const Handshake& dialer, const Handshake& acceptor);
// Returns true if the acceptor is in the dialer's cluster and epoch, and has activated a command
// version that the dialer lacks. check() refuses such a pair too.
bool reports_upgrade(const Handshake& dialer, const Handshake& acceptor);
// Returns true if `other` is a node of this cluster that is refused only for the floor of `self`.
// The cluster still uses a version that `other` knows, so it is `self` that was upgraded too far.
bool is_below_floor(const Handshake& self, const Handshake& other);
// Which process counts as a node where two say that they are it: the one that its address leads to,
// else the one that came first, for as long as it is heard. 0: whoever comes.
std::uint64_t run_that_counts(std::uint64_t reached_run, std::uint64_t first_run, bool is_heard);
// "node 2 is there twice: …", with what to do; `places`: "here and at 10.0.0.2:5001".
std::string describe_twins(NodeId node, std::string_view places);
// Whether they prove the secret to each other: where one of them requires it, and both have one.
// Otherwise nodes with different secrets get along: founders of which each made its own.
bool is_proved(const Handshake& self, const Handshake& other);

}  // namespace raft
