#include "client/channel.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <vector>

#include "base/file_descriptor.hpp"
#include "base/try.hpp"
#include "client/liveness.hpp"
#include "client/lookup.hpp"
#include "http/response_parser.hpp"

namespace client {

namespace {

constexpr std::size_t receive_bytes = 16384;

// How long each wait for a socket may take.
struct SocketWait {
  std::chrono::milliseconds timeout;
  WaitLimits limits;
  bool checks_liveness = false;
};

// Waits until the socket can do what `events` says; the reason where it cannot in time.
IoResult<> wait_for(const base::FileDescriptor& socket, short events, const SocketWait& wait) {
  const auto until = WaitLimits::Clock::now() + wait.timeout;
  return wait.checks_liveness ? wait_while_alive(socket.get(), events, wait.limits, until)
                              : wait.limits.wait(socket.get(), events, until);
}

IoResult<base::FileDescriptor> connect_address(const addrinfo& address, const SocketWait& wait) {
  base::FileDescriptor socket(
      ::socket(address.ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  if (socket.get() < 0) return io_failure(std::strerror(errno));
  if (::connect(socket.get(), address.ai_addr, address.ai_addrlen) == 0) return socket;
  if (errno != EINPROGRESS) return io_failure(std::strerror(errno));
  TRY_VOID(wait_for(socket, POLLOUT, wait));
  int error = 0;
  socklen_t size = sizeof error;
  if (::getsockopt(socket.get(), SOL_SOCKET, SO_ERROR, &error, &size) != 0) error = errno;
  if (error != 0) return io_failure(std::strerror(error));
  return socket;
}

IoResult<> send_all(const base::FileDescriptor& socket, std::string_view bytes,
                    const SocketWait& wait) {
  while (!bytes.empty()) {
    std::string_view part = bytes;
    if (wait.checks_liveness) {
      const auto room =
          wait_for_window(socket.get(), wait.limits, WaitLimits::Clock::now() + wait.timeout);
      if (!room) return std::unexpected(room.error());
      part = bytes.substr(0, *room);
    }
    const ssize_t sent = ::send(socket.get(), part.data(), part.size(), MSG_NOSIGNAL);
    if (sent > 0) {
      bytes.remove_prefix(static_cast<std::size_t>(sent));
      continue;
    }
    if (errno == EINTR) continue;
    if (errno != EAGAIN && errno != EWOULDBLOCK) return io_failure(std::strerror(errno));
    TRY_VOID(wait_for(socket, POLLOUT, wait));
  }
  return {};
}

// At least one byte; 0 at the end.
IoResult<std::size_t> receive_some(const base::FileDescriptor& socket, std::span<char> into,
                                   const SocketWait& wait) {
  while (true) {
    const ssize_t received = ::recv(socket.get(), into.data(), into.size(), 0);
    if (received >= 0) return static_cast<std::size_t>(received);
    if (errno == EAGAIN || errno == EWOULDBLOCK) {
      TRY_VOID(wait_for(socket, POLLIN, wait));
    } else if (errno != EINTR) {
      return io_failure(std::strerror(errno));
    }
  }
}

std::string sockaddr_bytes(const addrinfo& address) {
  std::string bytes(address.ai_addrlen, '\0');
  std::memcpy(bytes.data(), address.ai_addr, bytes.size());
  return bytes;
}

std::vector<const addrinfo*> in_dialing_order(const addrinfo* first, const Dialing& dialing) {
  std::vector<const addrinfo*> all;
  for (const addrinfo* address = first; address != nullptr; address = address->ai_next)
    all.push_back(address);
  const auto silent = std::ranges::find_if(all, [&dialing](const addrinfo* address) {
    return dialing.alternatives && sockaddr_bytes(*address) == dialing.alternatives->silent_address;
  });
  if (silent != all.end()) std::rotate(all.begin(), silent + 1, all.end());
  return all;
}

std::string names_text(const std::vector<std::string>& names) {
  std::string text;
  for (const std::string& name : names) text += (text.empty() ? "" : ", ") + name;
  return text.empty() ? "no host at all" : text;
}

}  // namespace

std::expected<Channel, std::string> Channel::open(const Endpoint& endpoint,
                                                  const net::TlsContext::Pointer& tls,
                                                  Timeout timeout, WaitLimits limits,
                                                  TlsSettingNames names, const Dialing& dialing) {
  const std::optional<Proxy>& proxy = dialing.proxy;
  const std::string hop =
      proxy ? fmt::format("through the proxy {}: ", to_string(proxy->endpoint)) : "";
  const Endpoint& peer = proxy ? proxy->endpoint : endpoint;
  const auto addresses = dialing.limits_lookup ? look_up_within(peer, limits) : look_up(peer);
  if (!addresses) return std::unexpected(hop + addresses.error());
  std::string connect_error = "no address";
  std::optional<IoError> handshake_error;  // It explains more than an unreachable address.
  const auto candidates = in_dialing_order(addresses->get(), dialing);
  for (const addrinfo* const address : candidates) {
    auto socket = connect_address(*address, {timeout, limits});
    if (!socket) {
      connect_error = socket.error().text;
      continue;
    }
    Channel channel(std::move(*socket), endpoint, limits);
    channel.alternatives_ = dialing.alternatives;
    channel.address_ = sockaddr_bytes(*address);
    channel.can_leave_ =
        candidates.size() > 1 || (dialing.alternatives && dialing.alternatives->has_other_host);
    channel.wait_out_outages(false);
    if (proxy) {
      if (auto checked = channel.tunnel(*proxy, timeout); !checked)
        return std::unexpected(hop + checked.error().text);
    }
    if (!tls) return channel;
    channel.names_ = names;
    channel.tls_ = std::make_unique<net::TlsEngine>(tls, endpoint.host);
    // The kernel of a frozen server still accepts connections, so only the handshake fails.
    auto shaken = channel.handshake(timeout);
    if (shaken) return channel;
    if (!handshake_error || handshake_error->is_timeout) handshake_error = shaken.error();
  }
  return std::unexpected(handshake_error ? handshake_error->text : hop + connect_error);
}

void Channel::wait_out_outages(bool waits) {
  if (!checks_liveness()) return;
  leaves_until_response_ = !waits && !can_leave_ && alternatives_->is_resend_cheap;
  const bool leaves = (can_leave_ && !waits) || leaves_until_response_;
  enable_liveness_checks(socket_.get(), leaves ? unacknowledged_seconds_max : outage_seconds_max);
}

std::optional<Channel::Timeout> Channel::note_outage() {
  if (!checks_liveness()) return std::nullopt;
  const auto outage = measure_outage(socket_.get());
  if (outage) alternatives_->silent_address = address_;
  return outage;
}

IoResult<> Channel::tunnel(const Proxy& proxy, Timeout timeout) {
  using Step = http::ResponseParser::Step;
  TRY_VOID(send(connect_request(proxy, endpoint_), timeout));
  http::ResponseParser parser(http::Limits{});
  parser.expect(http::Method::head);  // The tunnel begins after the headers.
  for (Step step = Step::need_more; step != Step::response;) {
    const auto received = receive(parser.prepare(), timeout);
    if (!received) return std::unexpected(received.error());
    parser.commit(*received);
    step = *received > 0 ? parser.next() : parser.finish();
    if (step == Step::error) return io_failure(std::string(parser.error()));
  }
  const int status = parser.response().status;
  if (status / 100 == 2) return {};
  return io_failure(fmt::format("CONNECT was refused with status {}", status));
}

IoResult<> Channel::handshake(Timeout timeout) {
  while (true) {
    const auto step = tls_->handshake();
    auto sent = send_output(timeout);
    if (step == net::TlsEngine::Step::failed) return io_failure(advice());
    if (!sent) return sent;
    if (step == net::TlsEngine::Step::done) return {};
    bool ended = false;
    TRY_VOID(feed(timeout, ended));
    if (ended) return io_failure("the server closed the connection during the TLS handshake");
  }
}

// Why TLS failed, and what to do about it.
std::string Channel::advice() {
  using Distrust = net::TlsEngine::Distrust;
  switch (tls_->distrust()) {
    case Distrust::unknown_issuer:
      return fmt::format(
          "the certificate of {} is not trusted ({}); pass the certificate of its CA with {}",
          endpoint_.host, tls_->distrust_text(), names_.authority);
    case Distrust::other_host:
      return fmt::format(
          "the certificate of {} is valid only for {}; use one of those names in the URL, or issue "
          "a certificate that includes {}",
          endpoint_.host, names_text(tls_->refused_names()), endpoint_.host);
    case Distrust::other: break;
    case Distrust::none: {
      const std::string& failure = tls_->failure();
      const auto has = [&failure](std::string_view part) {
        return failure.find(part) != std::string::npos;
      };
      // What OpenSSL calls an alert, and what it calls bytes that are none of TLS.
      if (has("certificate required") || has("sslv3 alert handshake failure"))
        return fmt::format("the server requires a client certificate; pass one with {} ({})",
                           names_.certificate_and_key, failure);
      if (has("unknown ca") || has("bad certificate") || has("certificate expired"))
        return fmt::format("the server does not trust the certificate of {} ({})",
                           names_.certificate, failure);
      if (has("wrong version number") || has("packet length too long"))
        return fmt::format("the server does not use TLS on this port; {}",
                           names_.plain_port_advice);
      return "TLS failed: " + failure;
    }
  }
  return fmt::format("the certificate of {} is not trusted: {}", endpoint_.host,
                     tls_->distrust_text());
}

IoResult<> Channel::send_output(Timeout timeout) {
  std::string bytes;
  tls_->take_output(bytes);
  return send_all(socket_, bytes, {timeout, limits_, checks_liveness()});
}

IoResult<> Channel::feed(Timeout timeout, bool& ended) {
  // A server can send TLS records without data forever, so that no wait would notice the limits.
  if (auto waited = limits_.wait(-1, 0, {}); !has_timed_out(waited)) return waited;
  std::array<char, receive_bytes> bytes;
  const auto received = receive_some(socket_, bytes, {timeout, limits_, checks_liveness()});
  if (!received) return std::unexpected(received.error());
  ended = *received == 0;
  tls_->feed({bytes.data(), *received});
  return {};
}

IoResult<> Channel::send(std::string_view bytes, Timeout timeout) {
  if (!tls_) return send_all(socket_, bytes, {timeout, limits_, checks_liveness()});
  if (tls_->write(bytes) != net::TlsEngine::Step::done) return io_failure(advice());
  return send_output(timeout);
}

// On a link with dropouts, a long response would never finish if each dropout restarted it.
IoResult<std::size_t> Channel::receive(std::span<char> into, Timeout timeout) {
  auto received = receive_plain(into, timeout);
  if (received && leaves_until_response_) wait_out_outages(true);
  return received;
}

IoResult<std::size_t> Channel::receive_plain(std::span<char> into, Timeout timeout) {
  if (!tls_) return receive_some(socket_, into, {timeout, limits_, checks_liveness()});
  while (true) {
    std::size_t size = 0;
    const auto step = tls_->read(into, size);
    has_received_ = has_received_ || size > 0;
    if (step == net::TlsEngine::Step::done) return size;
    if (step == net::TlsEngine::Step::closed) return std::size_t{0};
    if (step == net::TlsEngine::Step::failed) {
      // Any other failure says nothing of what became of the request.
      refused_ = !has_received_ && tls_->blames_certificate();
      return io_failure(advice());
    }
    bool ended = false;
    TRY_VOID(feed(timeout, ended));
    if (ended) return io_failure("the connection was closed unexpectedly");
  }
}

}  // namespace client
