#include "raft/transport/probe.hpp"

#include <algorithm>
#include <array>
#include <asio/io_context.hpp>
#include <memory>
#include <utility>

#include "net/loopback.hpp"
#include "raft/transport/connection.hpp"
#include "raft/transport/dialer.hpp"
#include "raft/transport/spawn.hpp"

namespace raft {
namespace {

constexpr char tls_alert_record = 21;  // RFC 8446 §5.1

// What the attempts to reach one address have shown.
struct Probe {
  std::optional<Handshake> handshake;
  bool has_answered_tls = false;
  bool is_foreign = false;  // Another kind of server has the port, and it fails TLS as well.
};

// Both arguments outlive the wait.
asio::awaitable<void> request_handshake(Connection& connection, Probe& probe) {
  Handshake own;
  own.node_id = probe_id;
  base::Bytes request;
  append_frame(request, encode(own));
  co_await connection.write(request);
  FrameDecoder decoder(handshake_bytes_max);
  std::array<char, handshake_bytes_max> chunk{};
  while (!decoder.failed()) {
    asio::error_code error;
    const std::size_t size = co_await connection.read_some(asio::buffer(chunk), error);
    if (error) co_return;
    decoder.feed(base::BytesView(chunk.data(), size));
    if (const auto payload = decoder.next()) {
      probe.handshake = decode_handshake(*payload);
      co_return;
    }
  }
  probe.is_foreign = chunk[0] != tls_alert_record;
}

// `io` and `probe` outlive the coroutine.
asio::awaitable<void> probe_node(asio::io_context& io, std::string address,
                                 std::vector<net::TlsContext::Pointer> contexts, Probe& probe) {
  Dialer dialer(io, TransportLimits(), address);
  for (const net::TlsContext::Pointer& tls : contexts) {
    Dialer::Dialled dialled = co_await dialer.dial();
    if (!dialled.socket) co_return;
    const auto connection = std::make_shared<Connection>(std::move(*dialled.socket), tls);
    const auto secured = co_await connection->secure(dialled.host);
    if (tls)
      probe.has_answered_tls =
          secured.has_value() || secured.error().reason == RefusalReason::no_certificate;
    if (secured) co_await request_handshake(*connection, probe);
    if (probe.handshake) co_return;
  }
}

bool is_address_of_this_machine(const asio::ip::tcp::endpoint& endpoint) {
  asio::io_context io;
  asio::ip::tcp::socket socket(io);
  asio::error_code error;
  socket.open(endpoint.protocol(), error);
  if (!error) socket.bind({endpoint.address(), 0}, error);
  return !error;
}

}  // namespace

std::vector<ProbeResult> probe_nodes(const std::vector<std::string>& addresses,
                                     const net::TlsContext::Pointer& tls,
                                     std::chrono::milliseconds timeout) {
  std::vector<net::TlsContext::Pointer> contexts{tls};
  if (tls)
    contexts.emplace_back();
  else if (auto anonymous = net::TlsContext::client({}))
    contexts.push_back(std::move(*anonymous));
  std::vector<Probe> probes(addresses.size());
  base::Logger logger(base::LogLevel::error, base::LogFormat::text);
  asio::io_context io(1);
  for (std::size_t i = 0; i < addresses.size(); ++i)
    spawn(io.get_executor(), logger, "probing " + addresses[i],
          probe_node(io, addresses[i], contexts, probes[i]));
  io.run_for(timeout);
  std::vector<ProbeResult> results;
  results.reserve(probes.size());
  for (const Probe& probe : probes)
    results.push_back(
        {probe.handshake || (probe.has_answered_tls && !probe.is_foreign), probe.handshake});
  return results;
}

bool leads_to(const std::string& dialed, const std::string& own) {
  if (dialed == own) return true;
  const auto target = split_address(dialed), self = split_address(own);
  if (!target || !self || target->port != self->port) return false;
  const auto endpoints = look_up(target->host, target->port).endpoints;
  asio::error_code is_name;
  const asio::ip::address ip = asio::ip::make_address(self->host, is_name);
  const bool listens_everywhere = is_name ? !net::is_loopback(self->host) : ip.is_unspecified();
  if (listens_everywhere && std::ranges::any_of(endpoints, is_address_of_this_machine)) return true;
  return std::ranges::find_first_of(endpoints, look_up(self->host, self->port).endpoints) !=
         endpoints.end();
}

}  // namespace raft
