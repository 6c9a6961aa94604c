#include "raft/transport/listener.hpp"

#include <algorithm>
#include <asio/buffer.hpp>
#include <asio/ip/v6_only.hpp>
#include <asio/redirect_error.hpp>
#include <asio/use_awaitable.hpp>
#include <cerrno>

#include "base/assert.hpp"
#include "net/loopback.hpp"
#include "raft/transport/address.hpp"
#include "raft/transport/codec.hpp"
#include "raft/transport/spawn.hpp"

namespace raft {
namespace {

using asio::ip::tcp;

// Each connection has one buffer of this size: a batch of small messages in one read.
constexpr std::size_t read_bytes = 64u << 10;
// After a failed accept, such as one without a free file descriptor.
constexpr std::chrono::milliseconds accept_pause_duration{100};
constexpr std::chrono::milliseconds twin_check_interval{1000};

std::string name_of(const tcp::endpoint& endpoint) {
  return fmt::format("{}:{}", endpoint.address().to_string(), endpoint.port());
}

// An IPv4 one as such, also where it came to a socket of IPv6.
asio::ip::address plain(const asio::ip::address& address) {
  if (!address.is_v6() || !address.to_v6().is_v4_mapped()) return address;
  return asio::ip::make_address_v4(asio::ip::v4_mapped, address.to_v6());
}

// A host of IPv6 has a whole /64 to come from.
asio::ip::address origin_of(const asio::ip::address& address) {
  if (!address.is_v6()) return address;
  asio::ip::address_v6::bytes_type bytes = address.to_v6().to_bytes();
  std::fill(bytes.begin() + 8, bytes.end(), std::uint8_t{0});
  return asio::ip::address_v6(bytes);
}

// Where to listen for those who dial `host`; empty: everywhere. What a name leads to is for others
// to know: here it may be 127.0.1.1 (Debian), or another address tomorrow.
std::vector<asio::ip::address> own_addresses(const std::string& host) {
  asio::error_code is_name;
  const asio::ip::address address = asio::ip::make_address(host, is_name);
  if (!is_name) return {address};
  if (!net::is_loopback(host)) return {};
  return {asio::ip::address_v4::loopback(), asio::ip::address_v6::loopback()};
}

std::chrono::milliseconds now() {
  return std::chrono::duration_cast<std::chrono::milliseconds>(
      std::chrono::steady_clock::now().time_since_epoch());
}

}  // namespace

Listener::Listener(asio::io_context& io, base::Logger& logger, const TransportLimits& limits,
                   std::shared_ptr<const Handshake> self, const Credentials& credentials,
                   std::shared_ptr<const TransportTls> tls, ListenerEvents events)
    : io_(io), logger_(logger), limits_(limits), self_(std::move(self)),
      credentials_(credentials), tls_(std::move(tls)), events_(std::move(events)),
      accept_pause_(io), refusals_(limits.refusal_window, limits.refusal_lines_max) {}

Listener::Inbound::Inbound(tcp::socket socket, net::TlsContext::Pointer tls,
                           const tcp::endpoint& from)
    : name(name_of(from)), address(plain(from.address())), origin(origin_of(address)),
      connection(std::make_shared<Connection>(std::move(socket), std::move(tls))) {}

std::expected<void, std::string> Listener::listen(const std::string& address) {
  ASSERT(acceptors_.empty() && !closed_);
  const std::optional<HostPort> own = split_address(address);
  if (!own)
    return std::unexpected(
        fmt::format("cannot listen on {}: the address is not in the form host:port", address));
  port_ = own->port;
  asio::error_code failure;
  for (const asio::ip::address& ip : own_addresses(own->host)) {
    const asio::error_code error = listen_at(tcp::endpoint(ip, port_));
    const bool not_ours = error.value() == EADDRNOTAVAIL || error.value() == EAFNOSUPPORT;
    if (error && !not_ours) failure = error;
  }
  // A name, or the address of a NAT: every interface may be the one that others come by.
  if (acceptors_.empty() && !failure) {
    failure = listen_at(tcp::endpoint(asio::ip::address_v6::any(), port_));
    if (failure && failure != asio::error::address_in_use)
      failure = listen_at(tcp::endpoint(asio::ip::address_v4::any(), port_));
  }
  if (failure) {
    acceptors_.clear();
    port_ = 0;
    if (failure == asio::error::address_in_use)
      return std::unexpected(fmt::format(
          "cannot listen on {}: address already in use; is another node running?", address));
    return std::unexpected(fmt::format("cannot listen on {}: {}", address, text_of(failure)));
  }
  for (const Acceptor& acceptor : acceptors_)
    spawn(io_.get_executor(), logger_, "accepting peers", accept(shared_from_this(), acceptor));
  return {};
}

asio::error_code Listener::listen_at(const tcp::endpoint& endpoint) {
  asio::error_code error;
  const auto acceptor = std::make_shared<tcp::acceptor>(io_);
  acceptor->open(endpoint.protocol(), error);
  if (error) return error;
  // A restart must not wait until the connections of the former process have left TIME_WAIT.
  acceptor->set_option(tcp::acceptor::reuse_address(true), error);
  if (endpoint.address().is_v6())
    acceptor->set_option(asio::ip::v6_only(!endpoint.address().is_unspecified()), error);
  acceptor->bind(endpoint, error);
  if (error) return error;
  acceptor->listen(tcp::acceptor::max_listen_connections, error);
  if (error) return error;
  port_ = acceptor->local_endpoint(error).port();
  if (!error) acceptors_.push_back(acceptor);
  return error;
}

void Listener::close() {
  closed_ = true;
  asio::error_code ignored;
  for (const Acceptor& acceptor : acceptors_) acceptor->close(ignored);
  accept_pause_.cancel();
  for (const auto& inbound : inbound_) inbound->connection->close();
}

std::optional<std::string> Listener::address_of(NodeId id) const {
  const auto found = established_.find(id);
  if (closed_ || found == established_.end()) return std::nullopt;
  return found->second->other.address;
}

std::string Listener::note_of(NodeId id) const {
  const auto found = established_.find(id);
  return found == established_.end() ? std::string() : found->second->other.note;
}

std::optional<Sighting> Listener::seen(NodeId id) const {
  const auto found = established_.find(id);
  if (closed_ || found == established_.end()) return std::nullopt;
  const std::optional<HostPort> says = split_address(found->second->other.address);
  if (!says) return std::nullopt;
  return Sighting{{found->second->address, says->port}, says->host};
}

asio::awaitable<void> Listener::accept(std::shared_ptr<Listener> self, Acceptor acceptor) {
  while (!self->closed_) {
    asio::error_code error;
    tcp::socket socket = co_await acceptor->async_accept(
        asio::redirect_error(asio::use_awaitable, error));
    if (self->closed_) break;
    if (!error) {
      self->take(std::move(socket));
      continue;
    }
    self->logger_.warning("raft", "cannot accept a connection: {}", text_of(error));
    self->accept_pause_.expires_after(accept_pause_duration);
    co_await self->accept_pause_.async_wait(asio::redirect_error(asio::use_awaitable, error));
  }
}

void Listener::take(tcp::socket socket) {
  asio::error_code gone;
  const tcp::endpoint from = socket.remote_endpoint(gone);
  if (gone) return;
  const auto inbound = std::make_shared<Inbound>(std::move(socket), tls_->accepting, from);
  inbound->connection->set_options();
  make_room_for(*inbound);
  inbound_.insert(inbound);
  strangers_.push_back(inbound);
  spawn(io_.get_executor(), logger_, "connection from " + inbound->name,
        serve(shared_from_this(), inbound));
}

// A node introduces itself within moments, a stranger that waits does not: so the oldest goes, of
// the same address where that has too many.
void Listener::make_room_for(const Inbound& newcomer) {
  const auto is_neighbour = [&newcomer](const std::shared_ptr<Inbound>& stranger) {
    return stranger->origin == newcomer.origin;
  };
  const auto neighbours = std::count_if(strangers_.begin(), strangers_.end(), is_neighbour);
  auto oldest = strangers_.end();
  if (static_cast<std::size_t>(neighbours) >= limits_.strangers_per_address_max)
    oldest = std::find_if(strangers_.begin(), strangers_.end(), is_neighbour);
  else if (strangers_.size() >= limits_.strangers_max)
    oldest = strangers_.begin();
  if (oldest == strangers_.end()) return;
  (*oldest)->crowded_out = true;
  (*oldest)->connection->close();
  strangers_.erase(oldest);
}

asio::awaitable<void> Listener::serve(std::shared_ptr<Listener> self,
                                      std::shared_ptr<Inbound> inbound) {
  FrameDecoder decoder(handshake_bytes_max);
  std::expected<void, PeerRefusal> introduced;
  std::string reason;
  std::exception_ptr escaped;  // from a callback: not ours, but the connection must not stay behind
  try {
    introduced = co_await self->introduce(*inbound, decoder);
    if (introduced.has_value() && !self->closed_) {
      self->establish(inbound);
      reason = co_await self->receive(*inbound, decoder);
    }
  } catch (...) {
    escaped = std::current_exception();
    reason = "an internal error occurred while processing a message from the other node";
  }
  if (inbound->established)
    self->end(inbound, reason);
  else
    self->refuse(inbound, introduced.error_or(PeerRefusal{RefusalReason::broke_off, reason}));
  if (escaped) std::rethrow_exception(escaped);
}

asio::awaitable<std::expected<void, PeerRefusal>> Listener::introduce(Inbound& inbound,
                                                                      FrameDecoder& decoder) {
  Connection& connection = *inbound.connection;
  connection.expire_after(limits_.handshake_timeout);
  Handshake own = *self_;
  own.nonce = new_nonce();
  own.note.clear();
  Introduction introduction(Introduction::Role::acceptor, own, credentials_, NodeId(),
                            [this, &inbound](const Handshake& other) {
                              std::string twin = twin_of(other);
                              if (!twin.empty()) note_twins(other.node_id, twin, inbound);
                              return twin;
                            });
  auto introduced = co_await connection.secure({});
  if (introduced) introduced = co_await connection.introduce(introduction, decoder);
  if (introduction.has_claim())
    claimed_by_ = fmt::format("node {} at {}", introduction.other().node_id.value(),
                              inbound.address.to_string());
  if (introduction.has_recovery()) note_dropped(introduction.other().node_id, inbound);
  if (inbound.crowded_out)
    co_return std::unexpected(PeerRefusal{RefusalReason::crowded,
                                          "too many connections have not completed the "
                                          "handshake, so the oldest one was closed"});
  if (!introduced) co_return introduced;
  inbound.other = introduction.other();
  if (!established_.contains(inbound.other.node_id) &&
      established_.size() >= limits_.inbound_connections_max)
    co_return std::unexpected(PeerRefusal{
        RefusalReason::crowded,
        fmt::format("the limit of {} peer connections is reached", established_.size())});
  decoder.set_limit(frame_bytes_max);
  co_return std::expected<void, PeerRefusal>();
}

// Where another process is that counts as this node. A restarted node is no twin: the connections
// of its earlier process have ended, or are silent.
std::string Listener::twin_of(const Handshake& other) const {
  if (other.process.run == 0) return {};
  const ListenerEvents::Reached reached = events_.reached(other.node_id);
  const auto found = established_.find(other.node_id);
  const Inbound* const first = found == established_.end() ? nullptr : found->second.get();
  const std::uint64_t counts =
      run_that_counts(reached.run, first != nullptr ? first->other.process.run : 0,
                      first != nullptr && now() - first->heard < limits_.twin_silence);
  if (counts == 0 || counts == other.process.run) return {};
  return reached.run != 0 ? reached.address : first->origin.to_string();
}

void Listener::note_twins(NodeId node, const std::string& first, const Inbound& refused) {
  twins_ = describe_twins(node, fmt::format("at {} and at {}", first, refused.origin.to_string()));
  twins_refused_ = now();
}

std::string Listener::twins() const {
  // They dial again every second.
  return now() - twins_refused_ < 2 * limits_.twin_silence ? twins_ : std::string();
}

void Listener::note_dropped(NodeId node, const Inbound& refused) {
  dropped_[node] = {refused.address, now()};
  const auto last_heard = [](const auto& caller) { return caller.second.heard; };
  if (dropped_.size() > members_max)
    dropped_.erase(std::ranges::min_element(dropped_, {}, last_heard));
}

std::vector<std::string> Listener::dropped_callers() const {
  std::vector<std::string> names;
  for (const auto& [id, caller] : dropped_)
    if (now() - caller.heard < limits_.dropped_silence)
      names.push_back(fmt::format("node {} at {}", id.value(), caller.address.to_string()));
  return names;
}

void Listener::establish(const std::shared_ptr<Inbound>& inbound) {
  inbound->established = true;
  inbound->heard = now();
  dropped_.erase(inbound->other.node_id);
  strangers_.remove(inbound);
  std::shared_ptr<Inbound>& current = established_[inbound->other.node_id];
  if (current) {  // the peer knows that the older one is broken before we do
    current->replaced = true;
    current->connection->close();
  }
  current = inbound;
  logger_.debug("raft", "node {} has connected", inbound->other.node_id.value());
  events_.on_connect(inbound->other);
}

asio::awaitable<std::string> Listener::receive(Inbound& inbound, FrameDecoder& decoder) {
  Connection& connection = *inbound.connection;
  std::vector<char> chunk(read_bytes);
  while (!closed_) {
    std::string reason = deliver(inbound, decoder);
    if (!reason.empty()) co_return reason;
    if (connection.closed()) break;
    connection.expire_after(limits_.inbound_silence_timeout);
    asio::error_code error;
    const std::size_t size = co_await connection.read_some(asio::buffer(chunk), error);
    if (error) co_return connection.reason(error);
    const auto heard = now();
    // The address may have come to lead to another process since.
    const bool asks = heard / twin_check_interval != inbound.heard / twin_check_interval;
    inbound.heard = heard;
    if (const std::string twin = asks ? twin_of(inbound.other) : std::string(); !twin.empty())
      co_return describe_twins(inbound.other.node_id, "at that address and at " + twin);
    decoder.feed(base::BytesView(chunk.data(), size));
  }
  co_return "closed";
}

std::string Listener::deliver(const Inbound& inbound, FrameDecoder& decoder) {
  if (auto checked = check_again(*self_, inbound.other); !checked) return checked.error().text;
  // A callback may close this connection, or all of them.
  while (!closed_ && !inbound.connection->closed()) {
    const std::optional<base::BytesView> payload = decoder.next();
    if (decoder.failed()) return "the other node sent a damaged frame";
    if (!payload && decoder.has_unread_bytes()) events_.on_bytes_arriving(inbound.other.node_id);
    if (!payload) break;
    if (payload->empty()) continue;  // a sign of life
    std::optional<Message> message = decode(*payload);
    if (!message) return "the other node sent a malformed message";
    if (message->from != inbound.other.node_id || message->to != self_->node_id)
      return fmt::format("the other node sent a message with the wrong sender or recipient (from "
                         "node {} to node {})", message->from.value(),
                         message->to.value());
    message->sender = inbound.other.process;
    events_.on_message(std::move(*message));
  }
  return {};
}

void Listener::refuse(const std::shared_ptr<Inbound>& inbound, const PeerRefusal& refusal) {
  inbound->connection->close();
  inbound_.erase(inbound);
  strangers_.remove(inbound);
  if (closed_) return;
  const std::optional<std::uint64_t> not_logged = refusals_.note(refusal, now());
  if (!not_logged) return;
  const std::string others =
      *not_logged == 0 ? "" : fmt::format(" (and {} more since the last such line)", *not_logged);
  logger_.warning("raft", "refused the connection from {}: {}{}", inbound->name, refusal.text,
                  others);
}

void Listener::end(const std::shared_ptr<Inbound>& inbound, const std::string& reason) {
  inbound->connection->close();
  inbound_.erase(inbound);
  if (inbound->replaced) return;
  const NodeId id = inbound->other.node_id;
  established_.erase(id);
  if (closed_) return;
  logger_.info("raft", "connection from node {} at {} ended: {}", id.value(), inbound->name,
               reason);
  events_.on_disconnect(id);
}

}  // namespace raft
