// One TCP connection, plain or with TLS over it, with a deadline: when it passes, the socket is
// closed and whatever waits on it ends with an error. Held by shared_ptr by the coroutines that use
// it. io thread only.
#pragma once

#include <asio/awaitable.hpp>
#include <asio/buffer.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/steady_timer.hpp>
#include <chrono>
#include <expected>
#include <memory>
#include <optional>
#include <string>

#include "net/stream.hpp"
#include "raft/transport/frame.hpp"
#include "raft/transport/introduction.hpp"

namespace raft {

// The TLS of new connections in both directions; none in either: plain. Each side shows a
// certificate, and asks for one of the CA that it trusts.
struct TransportTls {
  net::TlsContext::Pointer accepting;
  net::TlsContext::Pointer dialling;
};

class Connection : public std::enable_shared_from_this<Connection> {
 public:
  // `socket` is connected; `tls`: with TLS.
  Connection(asio::ip::tcp::socket socket, net::TlsContext::Pointer tls)
      : stream_(std::move(socket), std::move(tls)),
        timer_(stream_.socket().get_executor()) {}

  // Replaces the deadline. Cheap: the timer is set anew only where the deadline comes nearer.
  void expire_after(std::chrono::milliseconds duration);
  void expire_never() { deadline_ = std::chrono::steady_clock::time_point::max(); }

  void close();
  bool closed() const { return closed_; }
  // "timed out" where the deadline closed it, otherwise what TLS or `error` says.
  std::string reason(const asio::error_code& error) const;

  // No delay, and a peer whose machine vanished is noticed by the kernel within seconds.
  void set_options();

  // How long the other machine has not acknowledged what was sent to it; 0: it has.
  std::chrono::milliseconds unacknowledged_for();

  // First of all: the handshake of TLS, where there is any. `host`: of
  // one that was dialled, whom the certificate has to name.
  asio::awaitable<std::expected<void, PeerRefusal>> secure(std::string host);

  // Returns how many bytes were taken at once. After a failure, that is 0, and whoever waits for
  // the connection gets the error. REQUIRES: no write waits.
  std::size_t try_write(base::BytesView bytes);
  // Returns true if TLS has taken bytes that did not fit the socket. The next write() sends them.
  bool has_unsent() const { return stream_.has_unsent(); }
  // False where it could not be written; the connection is closed then. `bytes` outlives the wait.
  asio::awaitable<bool> write(base::BytesView bytes);
  // Bytes read, at least one; 0 where the connection ended: `error` says how. `buffer` and `error`
  // outlive the wait.
  asio::awaitable<std::size_t> read_some(asio::mutable_buffer buffer, asio::error_code& error);
  // Carries the introduction to its end. What follows
  // it stays in `decoder`. Both outlive the wait.
  asio::awaitable<std::expected<void, PeerRefusal>> introduce(Introduction& introduction,
                                                              FrameDecoder& decoder);

 private:
  void start_timer();
  asio::awaitable<void> hear_out();

  net::Stream stream_;
  asio::steady_timer timer_;
  std::chrono::steady_clock::time_point deadline_ = std::chrono::steady_clock::time_point::max();
  bool timer_runs_ = false;
  bool timed_out_ = false;
  bool closed_ = false;
};

// For the handshake of one connection. Throws std::system_error where the system has no randomness.
Nonce new_nonce();

// The text of `error`, as it stands in the middle of a sentence.
std::string text_of(const asio::error_code& error);

}  // namespace raft
