#include "raft/transport/transport.hpp"

#include "base/assert.hpp"
#include "raft/transport/listener.hpp"
#include "raft/transport/peer.hpp"

namespace raft {

// Shared with the events of the listener, so that a callback may destroy the Transport.
struct Transport::Implementation : std::enable_shared_from_this<Implementation> {
  Implementation(asio::io_context& io_context, base::Logger& log, const Handshake& handshake,
                 const Credentials& proof, TransportEvents callbacks,
                 const TransportLimits& bounds)
      : io(io_context), logger(log), self(std::make_shared<Handshake>(handshake)),
        credentials(proof), events(std::move(callbacks)), limits(bounds) {
    self->proof = proof_of(credentials);
  }

  struct Known {
    std::shared_ptr<Peer> peer;
    // Set by set_peers(). The others are learned: nodes that are connected to us, at most
    // inbound_connections_max.
    bool configured = false;
  };

  void make_listener();
  void dial(NodeId id, const std::string& address, bool configured);
  void set_peers(const std::map<NodeId, std::string>& address_of);
  void follow(NodeId next);
  bool send(const Message& message);
  void flush();
  void close();

  asio::io_context& io;
  base::Logger& logger;
  const std::shared_ptr<Handshake> self;  // shared with the connections
  const Credentials credentials;
  const std::shared_ptr<TransportTls> tls = std::make_shared<TransportTls>();  // shared as well
  const TransportEvents events;
  const TransportLimits limits;
  std::shared_ptr<Listener> listener;
  std::map<NodeId, Known> known;
  NodeId leader;  // as follow() has said
  bool closed = false;
};

void Transport::Implementation::make_listener() {
  ListenerEvents hooks;
  hooks.on_connect = [weak = weak_from_this()](const Handshake& other) {
    const auto owner = weak.lock();
    if (!owner || owner->closed) return;
    const auto found = owner->known.find(other.node_id);
    const bool reachable =
        found != owner->known.end() &&
        (found->second.configured || (!found->second.peer->closed() &&
                                      found->second.peer->address() == other.address));
    if (!reachable) return owner->dial(other.node_id, other.address, false);
    if (other.node_id == owner->leader)
      found->second.peer->seen_at(owner->listener->seen(owner->leader));
    found->second.peer->dial_now();  // it has just started, perhaps
  };
  hooks.on_message = [weak = weak_from_this()](Message message) {
    const auto owner = weak.lock();
    if (owner && !owner->closed) owner->events.on_message(std::move(message));
  };
  hooks.on_bytes_arriving = [weak = weak_from_this()](NodeId id) {
    const auto owner = weak.lock();
    if (owner && !owner->closed && owner->events.on_bytes_arriving)
      owner->events.on_bytes_arriving(id);
  };
  hooks.on_disconnect = [weak = weak_from_this()](NodeId id) {
    const auto owner = weak.lock();
    if (!owner || owner->closed) return;
    const auto found = owner->known.find(id);
    if (found != owner->known.end() && !found->second.configured) {
      found->second.peer->close();
      owner->known.erase(found);
    }
    owner->events.on_disconnect(id);
  };
  hooks.reached = [weak = weak_from_this()](NodeId id) {
    const auto owner = weak.lock();
    if (!owner || owner->closed) return ListenerEvents::Reached();
    const auto found = owner->known.find(id);
    if (found == owner->known.end()) return ListenerEvents::Reached();
    return ListenerEvents::Reached{found->second.peer->reached_run(),
                                   found->second.peer->address()};
  };
  listener = std::make_shared<Listener>(io, logger, limits, self, credentials, tls,
                                        std::move(hooks));
}

void Transport::Implementation::dial(NodeId id, const std::string& address, bool configured) {
  Known& entry = known[id];
  if (entry.peer) entry.peer->close();
  entry.configured = configured;
  entry.peer = std::make_shared<Peer>(io, logger, limits, self, credentials, tls, id, address);
  entry.peer->may_retire(!configured);
  if (id == leader) entry.peer->seen_at(listener->seen(id));
  entry.peer->start();
}

void Transport::Implementation::set_peers(const std::map<NodeId, std::string>& address_of) {
  if (closed) return;
  ASSERT(!address_of.contains(self->node_id));
  for (auto it = known.begin(); it != known.end();) {
    Known& entry = it->second;
    if (entry.configured && !address_of.contains(it->first)) {
      // A removed node that is still connected has to be told that it was removed.
      entry.configured = false;
      entry.peer->may_retire(true);
      if (!listener->address_of(it->first)) {
        entry.peer->close();
        it = known.erase(it);
        continue;
      }
    }
    ++it;
  }
  for (const auto& [id, address] : address_of) {
    const auto found = known.find(id);
    if (found == known.end() || found->second.peer->closed() ||
        found->second.peer->address() != address) {
      dial(id, address, true);
    } else {
      found->second.configured = true;
      found->second.peer->may_retire(false);
    }
  }
}

void Transport::Implementation::follow(NodeId next) {
  if (closed || next == leader) return;
  if (const auto found = known.find(leader); found != known.end())
    found->second.peer->seen_at(std::nullopt);
  leader = next;
  if (const auto found = known.find(leader); found != known.end())
    found->second.peer->seen_at(listener->seen(leader));
}

bool Transport::Implementation::send(const Message& message) {
  ASSERT(message.from == self->node_id);
  if (closed) return false;
  const auto found = known.find(message.to);
  if (found != known.end() && !found->second.peer->closed())
    return found->second.peer->send(message);
  // A learned peer that retired: dialled again, too late for this message.
  if (const auto address = listener->address_of(message.to)) dial(message.to, *address, false);
  return false;
}

void Transport::Implementation::flush() {
  for (const auto& [id, entry] : known) entry.peer->flush();
}

void Transport::Implementation::close() {
  if (closed) return;
  closed = true;
  listener->close();
  for (const auto& [id, entry] : known) entry.peer->close();
  known.clear();
}

Transport::Transport(asio::io_context& io, base::Logger& logger, const Handshake& self,
                     TransportEvents events, const TransportLimits& limits,
                     const Credentials& credentials)
    : implementation_(std::make_shared<Implementation>(io, logger, self, credentials,
                                                       std::move(events), limits)) {
  ASSERT(self.node_id && (!credentials.required || !credentials.secret.empty()));
  implementation_->make_listener();
}

Transport::~Transport() { close(); }

std::expected<void, std::string> Transport::listen(const std::string& address) {
  return implementation_->listener->listen(address);
}

std::uint16_t Transport::port() const { return implementation_->listener->port(); }

void Transport::set_peers(const std::map<NodeId, std::string>& address_of) {
  implementation_->set_peers(address_of);
}

void Transport::call_as_voter(NodeId peer, bool is_voter) {
  const auto found = implementation_->known.find(peer);
  if (found != implementation_->known.end()) found->second.peer->call_as_voter(is_voter);
}

void Transport::set_cluster(std::uint64_t epoch, std::uint32_t command_version_in_force) {
  implementation_->self->cluster_epoch = epoch;
  implementation_->self->command_version_in_force = command_version_in_force;
  for (const auto& [id, entry] : implementation_->known) entry.peer->check_again();
}

void Transport::set_first_record(const Record& first) {
  if (implementation_->self->first_record == first) return;
  implementation_->self->first_record = first;
  for (const auto& [id, entry] : implementation_->known) entry.peer->check_again();
}

std::vector<PeerStatus> Transport::peers() const {
  std::vector<PeerStatus> peers;
  for (const auto& [id, entry] : implementation_->known) {
    if (!entry.configured) continue;
    const bool reaches_us = implementation_->listener->address_of(id).has_value();
    peers.push_back({id, entry.peer->address(), entry.peer->is_connected(), reaches_us,
                     entry.peer->failure(), entry.peer->process(),
                     implementation_->listener->note_of(id), entry.peer->reports_recovery(),
                     entry.peer->reports_upgrade(), entry.peer->is_below_floor()});
  }
  return peers;
}

void Transport::use_tls(TransportTls tls) {
  ASSERT((tls.accepting != nullptr) == (tls.dialling != nullptr));
  *implementation_->tls = std::move(tls);
}

void Transport::follow(NodeId leader) { implementation_->follow(leader); }

bool Transport::send(const Message& message) { return implementation_->send(message); }

void Transport::flush() { implementation_->flush(); }

std::string Transport::twins() const {
  for (const auto& [id, entry] : implementation_->known)
    if (!entry.peer->twin().empty()) return entry.peer->twin();
  return implementation_->listener->twins();
}

const std::string& Transport::claimed_by() const { return implementation_->listener->claimed_by(); }

std::vector<std::string> Transport::dropped_callers() const {
  return implementation_->listener->dropped_callers();
}

const RefusalCounts& Transport::refusals() const {
  return implementation_->listener->refusals();
}

void Transport::close() { implementation_->close(); }

}  // namespace raft
