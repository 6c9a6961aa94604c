// Messages between nodes over TCP. Each node dials every other one and sends its messages on the
// connection it dialled; it reads those of the others on the connections that it accepted.
// Runs on the io thread; not thread-safe. Loses messages rather than queue without limit: Raft
// sends again.
#pragma once

#include <asio/io_context.hpp>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/log.hpp"
#include "raft/core/message.hpp"
#include "raft/transport/connection.hpp"
#include "raft/transport/limits.hpp"

namespace raft {

// Called on the io thread; must not throw. Each may call back into the transport, also close().
struct TransportEvents {
  // A well-formed message from a peer that passed the handshake; message.from is that peer.
  std::function<void(Message)> on_message;
  // The connection that `peer` had dialled broke, and no newer one has taken its place: its process
  // may have died.
  std::function<void(NodeId peer)> on_disconnect;
  // Bytes from `peer` have arrived and ended in the middle of a message. This callback is optional.
  std::function<void(NodeId peer)> on_bytes_arriving = {};
};

// Another node among the peers, and the connections to it and from it.
struct PeerStatus {
  NodeId id;
  std::string address;
  bool is_reached = false;
  bool reaches_us = false;
  std::string failure;  // why it is not reached; empty as long as no try has ended
  ProcessInfo process = {};  // from the handshake of the latest connection to it
  std::string note = {};     // Handshake::note, while it is connected to this node.
  // What the peer proved at its configured address, in the latest attempt to connect.
  bool reports_recovery = false;  // A forced recovery has dropped this node.
  bool reports_upgrade = false;   // A command version that this node lacks is active.
  bool is_below_floor = false;    // See raft::is_below_floor. This needs no proof.
};

class Transport {
 public:
  // `io`, `logger` outlive the transport and the coroutines that close() leaves to end in io.run().
  Transport(asio::io_context& io, base::Logger& logger, const Handshake& self,
            TransportEvents events, const TransportLimits& limits = {},
            const Credentials& credentials = {});
  ~Transport();

  // Listens for those who dial host:port. An address of this machine, and localhost, are listened
  // to alone; a name, and the address of a NAT, on all interfaces: where they lead is for others to
  // know. Port 0 takes a free one. The error is a text for the user. Once.
  std::expected<void, std::string> listen(const std::string& address);
  std::uint16_t port() const;  // 0 where not listening

  // Dials those who are new, hangs up on those who are gone. Never contains the node itself.
  // Addresses are resolved anew at each dial. Reconnects with a growing, bounded, jittered delay.
  void set_peers(const std::map<NodeId, std::string>& address_of);
  // Later handshakes tell the peer whether it is a voter. An unknown peer is ignored.
  void call_as_voter(NodeId peer, bool is_voter);

  // Who leads; none: NodeId(). Where the leader's address leads nowhere, it is answered where it
  // has come from: a log that is behind has an old address of it, and gets no further without an
  // answer. Nobody else is: it could be a copy of a node that is down.
  void follow(NodeId leader);

  // What handshakes from now on say and compare.
  void set_cluster(std::uint64_t epoch, std::uint32_t command_version_in_force);
  void set_first_record(const Record& first);
  // Those of set_peers().
  std::vector<PeerStatus> peers() const;

  // With what connections from now on are made; those that are there go on. Before listen() and
  // set_peers() where none may be plain.
  void use_tls(TransportTls tls);

  // Queues `message` for message.to until flush(). False where it was certainly not sent: no
  // connection, unknown peer, full queue, or beyond a limit of codec.hpp. A node that is not among
  // the peers but has dialled us is dialled back at the address of its handshake, while its
  // connection lasts. REQUIRES: message.from is this node.
  bool send(const Message& message);
  // What is queued leaves: one write for each peer, as far as its socket takes it at once.
  void flush();

  // That a node is there twice, this one or another, and where; empty where none is.
  std::string twins() const;
  // Names the latest node that has called this one as a voter of a cluster with other data, as in
  // "node 2 at 10.0.0.2". It is empty if none has since the start.
  const std::string& claimed_by() const;
  // Names, in the same way, the nodes that a forced recovery has dropped from this cluster and that
  // have tried to connect within TransportLimits::dropped_silence.
  std::vector<std::string> dropped_callers() const;

  // Connections that were not let in, since the start.
  const RefusalCounts& refusals() const;

  // Closes everything; the coroutines end by themselves soon after.
  void close();

 private:
  struct Implementation;
  std::shared_ptr<Implementation> implementation_;
};

}  // namespace raft
