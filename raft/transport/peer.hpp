// The connection that this node dials to one other node, to send it messages. Reconnects by itself
// until close(). The acceptor sends nothing after the introduction, so a read that completes says
// that the connection is gone. Owned by Transport and by its own coroutines; io thread only.
#pragma once

#include <asio/awaitable.hpp>
#include <asio/io_context.hpp>
#include <asio/steady_timer.hpp>
#include <chrono>
#include <expected>
#include <memory>
#include <string>

#include "base/log.hpp"
#include "base/random.hpp"
#include "raft/core/message.hpp"
#include "raft/transport/connection.hpp"
#include "raft/transport/dialer.hpp"
#include "raft/transport/limits.hpp"

namespace raft {

class Peer : public std::enable_shared_from_this<Peer> {
 public:
  // `io`, `logger` outlive the coroutines.
  Peer(asio::io_context& io, base::Logger& logger, const TransportLimits& limits,
       std::shared_ptr<const Handshake> self, const Credentials& credentials,
       std::shared_ptr<const TransportTls> tls, NodeId id, std::string address);

  void start();  // once
  void close();
  // Hangs up where what handshakes say now keeps the two apart.
  void check_again();
  // Ends the pause before the next dial.
  void dial_now();
  // See Dialer.
  void seen_at(std::optional<Sighting> sighting);
  bool closed() const { return closed_; }
  const std::string& address() const { return address_; }
  bool is_connected() const { return link_ != nullptr; }
  // Why there is no connection; empty where there is one, or none was tried yet.
  const std::string& failure() const { return last_failure_; }
  const ProcessInfo& process() const { return other_.process; }
  // That this very node is there twice, where the other side refuses it for that; else empty.
  const std::string& twin() const { return twin_; }
  // See PeerStatus.
  bool reports_recovery() const { return reports_recovery_; }
  bool reports_upgrade() const { return reports_upgrade_; }
  bool is_below_floor() const { return is_below_floor_; }

  // A peer that may retire closes itself when nothing was sent for learned_idle_timeout.
  void may_retire(bool yes) { may_retire_ = yes; }
  void call_as_voter(bool yes) { is_voter_ = yes; }

  // The process that the address leads to (ProcessInfo::run); 0: none that answers, or says so.
  std::uint64_t reached_run();
  // Queues until flush(). False where it was certainly not sent: not connected, queue full, too
  // large, or of a later protocol than the other side speaks.
  bool send(const Message& message);
  // What is queued leaves: at once as far as the socket takes it, the rest by the writer.
  void flush();

 private:
  // One established connection. Messages are encoded into `queued`, and all that queued up leaves
  // in one write: in flush(), or where an earlier write still waits, by the writer, which swaps it
  // with `in_flight`.
  struct Link {
    Link(asio::io_context& io, std::shared_ptr<Connection> used)
        : connection(std::move(used)), wake(io) {}
    std::shared_ptr<Connection> connection;
    asio::steady_timer wake;
    base::Bytes queued, in_flight;
    std::size_t queued_messages = 0, in_flight_messages = 0;
    bool writer_waits = false;
    void close();
    // Writes what the socket takes without waiting. Returns true if nothing is left.
    bool write_at_once();
  };

  static asio::awaitable<void> run(std::shared_ptr<Peer> self);
  static asio::awaitable<void> write(std::shared_ptr<Peer> self, std::shared_ptr<Link> link);
  // Introduces the node. The text says what failed; empty where the connection is established.
  asio::awaitable<std::string> connect(Connection& connection, std::string host);
  // TLS where there is any, then what both sides say first.
  asio::awaitable<std::expected<void, PeerRefusal>> introduce(Connection& connection,
                                                              std::string host);
  // Ends when the connection does.
  asio::awaitable<std::string> watch(Connection& connection);
  // False where the connection broke.
  asio::awaitable<bool> write_queued(Link& link);
  asio::awaitable<void> pause();
  void log_failure(const std::string& failure);
  bool retired() const;

  asio::io_context& io_;
  base::Logger& logger_;
  const TransportLimits limits_;
  const std::shared_ptr<const Handshake> self_;  // the transport changes it
  const Credentials credentials_;
  const std::shared_ptr<const TransportTls> tls_;  // the transport changes it
  const NodeId id_;
  const std::string address_;
  Dialer dialer_;
  base::Random random_;

  std::shared_ptr<Connection> dialing_;
  std::shared_ptr<Link> link_;  // where established
  Handshake other_;             // of the latest connection
  asio::steady_timer pause_timer_;
  TransportLimits::Duration delay_;
  std::chrono::steady_clock::time_point last_send_;
  std::string last_failure_;  // an equal one is not logged again
  std::string twin_;
  bool reports_recovery_ = false;
  bool reports_upgrade_ = false;
  bool is_below_floor_ = false;
  bool dials_its_address_ = true;  // False if the latest attempt went to where the node was seen.
  bool may_retire_ = false;
  bool is_voter_ = false;
  bool closed_ = false;
};

}  // namespace raft
