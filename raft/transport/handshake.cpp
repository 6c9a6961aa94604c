#include "raft/transport/handshake.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/assert.hpp"
#include "base/try.hpp"
#include "raft/core/configuration.hpp"
#include "raft/core/epoch.hpp"
#include "raft/core/time_text.hpp"

namespace raft {
namespace {

constexpr std::uint64_t handshake_magic = 0x6572'6977'7466'6172;  // "raftwire"

// It goes into log lines: no line breaks, no escape sequences.
bool printable(base::BytesView text) {
  return std::all_of(text.begin(), text.end(), [](char c) { return c > ' ' && c < 0x7f; });
}

// Says nothing of which of the two is to give way: each of them says this.
std::expected<void, PeerRefusal> check_founding(const Handshake& self, const Handshake& other) {
  const Record &own = self.first_record, &its = other.first_record;
  if (own.number == 0 || its.number == 0 || own.hash == its.hash) return {};
  return std::unexpected(PeerRefusal{
      RefusalReason::other_cluster,
      fmt::format("node {} has data of another cluster, created {}. The cluster of this node (node "
                  "{}) was created {}. A node can join only with an empty data directory. Export "
                  "the data of the joining node, empty its data directory, and "
                  "import the file after the node has joined",
                  other.node_id.value(), time_text(its.time_ms), self.node_id.value(),
                  time_text(own.time_ms))});
}

std::expected<void, PeerRefusal> check_programs(const Handshake& self, const Handshake& other) {
  const std::uint32_t known = self.process.command_version;
  const std::uint32_t known_there = other.process.command_version;
  if (known_there < self.command_version_in_force)
    return std::unexpected(PeerRefusal{
        RefusalReason::old_program,
        fmt::format("the binary of node {} supports the format of the replicated log (the command "
                    "version) up to version {}, and this cluster uses version {}. Upgrade that "
                    "node to the release that the other nodes run",
                    other.node_id.value(), known_there, self.command_version_in_force)});
  if (known < other.command_version_in_force)
    return std::unexpected(PeerRefusal{
        RefusalReason::old_program,
        fmt::format("the other node's cluster uses version {} of the replicated log's format (the "
                    "command version), but the binary of this node (node {}) supports only "
                    "versions up to {}. Upgrade this node to the release that the other nodes "
                    "run",
                    other.command_version_in_force, self.node_id.value(), known)});
  if (known_there < self.command_version_floor)
    return std::unexpected(PeerRefusal{
        RefusalReason::old_program,
        fmt::format("node {} runs a release that is too old to share a cluster with this one "
                    "(command version {}, but {} is required). Reinstall the old release here and "
                    "upgrade one release at a time, or stop all nodes and upgrade them together",
                    other.node_id.value(), known_there, self.command_version_floor)});
  return {};
}

}  // namespace

base::Bytes encode(const Handshake& handshake) {
  ASSERT(handshake.node_id && handshake.address.size() <= address_bytes_max &&
         handshake.twin.size() <= address_bytes_max && handshake.note.size() <= note_bytes_max);
  base::Bytes out;
  base::ByteWriter writer(out);
  writer.u64(handshake_magic);
  writer.u16(handshake.protocol_min);
  writer.u16(handshake.protocol_max);
  writer.u64(handshake.cluster_id);
  writer.u64(handshake.cluster_epoch);
  writer.u64(handshake.node_id.value());
  writer.u64(handshake.process.incarnation);
  writer.u32(handshake.process.command_version);
  writer.string(handshake.address);
  writer.u8(static_cast<std::uint8_t>(handshake.proof));
  writer.raw({handshake.nonce.data(), handshake.nonce.size()});
  writer.u32(handshake.command_version_in_force);
  writer.u64(handshake.process.run);
  writer.string(handshake.twin);
  writer.u64(handshake.first_record.hash);
  writer.i64(handshake.first_record.time_ms);
  if (handshake.called_voter || !handshake.note.empty()) writer.string(handshake.note);
  if (handshake.called_voter) writer.u64(handshake.called_voter.value());
  return out;
}

std::optional<Handshake> decode_handshake(base::BytesView bytes) {
  base::ByteReader reader(bytes);
  if (reader.u64() != handshake_magic) return std::nullopt;
  Handshake handshake;
  handshake.protocol_min = reader.u16();
  handshake.protocol_max = reader.u16();
  handshake.cluster_id = reader.u64();
  handshake.cluster_epoch = reader.u64();
  handshake.node_id = NodeId{reader.u64()};
  handshake.process.incarnation = reader.u64();
  handshake.process.command_version = reader.u32();
  handshake.address = reader.string();
  if (handshake.protocol_max >= protocol_oldest) {
    const std::uint8_t proof = reader.u8();
    if (proof > static_cast<std::uint8_t>(Proof::required)) return std::nullopt;
    handshake.proof = static_cast<Proof>(proof);
    const base::BytesView nonce = reader.raw(handshake.nonce.size());
    std::copy(nonce.begin(), nonce.end(), handshake.nonce.begin());
    handshake.command_version_in_force = reader.u32();
    handshake.process.run = reader.u64();
    handshake.twin = reader.string();
    handshake.first_record.hash = reader.u64();
    handshake.first_record.time_ms = reader.i64();
    handshake.first_record.number = handshake.first_record.hash == 0 ? 0 : 1;
    base::ByteReader rest = reader;  // A missing or unusable note is no reason to refuse a node.
    const base::BytesView note = rest.string();
    if (rest.ok() && note.size() <= note_bytes_max && printable(note)) handshake.note = note;
    const NodeId called{rest.u64()};
    if (rest.ok()) handshake.called_voter = called;
  }
  if (!reader.ok() || !handshake.node_id || handshake.address.size() > address_bytes_max ||
      handshake.twin.size() > address_bytes_max || !printable(handshake.address) ||
      !printable(handshake.twin) || handshake.protocol_min > handshake.protocol_max)
    return std::nullopt;
  return handshake;
}

std::expected<void, PeerRefusal> check_again(const Handshake& self, const Handshake& other) {
  TRY_VOID(check_founding(self, other));
  return check_programs(self, other);
}

std::expected<void, PeerRefusal> check(const Handshake& self, const Handshake& other) {
  using enum RefusalReason;
  const auto refusal = [](RefusalReason reason, std::string text) {
    return PeerRefusal{reason, std::move(text)};
  };
  if (other.node_id == probe_id && other.cluster_id == 0)
    return std::unexpected(
        refusal(not_a_node, "it only asked whether this node runs, as a recovery does first"));
  if (other.cluster_id != self.cluster_id)
    return std::unexpected(
        refusal(other_cluster,
                fmt::format("the other node belongs to cluster {}, but this node belongs to "
                            "cluster {}. Check the Raft addresses and the cluster id of both "
                            "nodes",
                            other.cluster_id, self.cluster_id)));
  if (other.protocol_min > self.protocol_max || other.protocol_max < self.protocol_min) {
    TRY_VOID(check_programs(self, other));
    return std::unexpected(refusal(
        other_protocol,
        fmt::format("the other node supports peer protocol versions {} to {}, but this "
                    "node supports {} to {}. Upgrade the older node",
                    other.protocol_min, other.protocol_max, self.protocol_min, self.protocol_max)));
  }
  TRY_VOID(check_founding(self, other));
  if (other.cluster_epoch != self.cluster_epoch && other.cluster_epoch != 0 &&
      self.cluster_epoch != 0)
    return std::unexpected(refusal(
        other_cluster,
        fmt::format("the other node has cluster epoch {}, but this node has epoch {}. The epoch "
                    "changes when a cluster is recovered or restored, so the two nodes now belong "
                    "to separate clusters. Each cluster may have data that the other lacks. Choose "
                    "the cluster to keep, and export the data of the other cluster. "
                    "Then add the nodes of the other cluster again with empty data "
                    "directories (see docs/run/recovery.md)",
                    other.cluster_epoch, self.cluster_epoch)));
  if (other.node_id == self.node_id)
    return std::unexpected(refusal(
        wrong_node, fmt::format("the other node has the same node id as this node ({}). Each node "
                                "needs its own id and its own Raft address",
                                self.node_id.value())));
  if (!other.twin.empty())
    return std::unexpected(
        refusal(twin, describe_twins(self.node_id, "on this machine and at " + other.twin)));
  if (self.proof == Proof::required && other.proof == Proof::none)
    return std::unexpected(
        refusal(no_proof,
                "this node requires the cluster secret, but the other node has no "
                "cluster secret. If that node is serving, restart this node with "
                "--peer-auth off, and see docs/run/tls.md. Otherwise, copy "
                "cluster.secret to that node, and restart it"));
  if (other.proof == Proof::required && self.proof == Proof::none)
    return std::unexpected(
        refusal(no_proof,
                "the other node requires authentication with the cluster secret, and "
                "this node has none. Copy cluster.secret from another node to this "
                "node"));
  return check_programs(self, other);
}

bool is_claim(const Handshake& dialer, const Handshake& acceptor) {
  return dialer.called_voter == acceptor.node_id && dialer.cluster_id == acceptor.cluster_id &&
         !check_founding(dialer, acceptor);
}

bool reports_recovery(const Handshake& dialer, const Handshake& acceptor) {
  return std::min(dialer.protocol_max, acceptor.protocol_max) >= protocol_oldest &&
         dialer.cluster_id == acceptor.cluster_id && check_founding(dialer, acceptor).has_value() &&
         dialer.cluster_epoch != 0 && is_recovered(acceptor.cluster_epoch) &&
         era_of(acceptor.cluster_epoch) > era_of(dialer.cluster_epoch);
}

bool reports_upgrade(const Handshake& dialer, const Handshake& acceptor) {
  return dialer.cluster_id == acceptor.cluster_id && check_founding(dialer, acceptor).has_value() &&
         dialer.cluster_epoch != 0 && dialer.cluster_epoch == acceptor.cluster_epoch &&
         dialer.process.command_version < acceptor.command_version_in_force;
}

bool is_below_floor(const Handshake& self, const Handshake& other) {
  const std::uint32_t known_there = other.process.command_version;
  const auto checked = check(self, other);
  return !checked && checked.error().reason == RefusalReason::old_program &&
         known_there >= self.command_version_in_force && known_there < self.command_version_floor;
}

std::uint64_t run_that_counts(std::uint64_t reached_run, std::uint64_t first_run, bool is_heard) {
  if (reached_run != 0) return reached_run;
  return is_heard ? first_run : 0;
}

std::string describe_twins(NodeId node, std::string_view places) {
  return fmt::format("node {} is running twice: {}. One process runs on a copy of the other's "
                     "disk. Stop the process that runs on the copied disk. To use that machine as "
                     "another node, add it with an empty data directory and a new node id",
                     node.value(), places);
}

bool is_proved(const Handshake& self, const Handshake& other) {
  if (self.proof == Proof::none || other.proof == Proof::none) return false;
  return self.proof == Proof::required || other.proof == Proof::required;
}

}  // namespace raft
