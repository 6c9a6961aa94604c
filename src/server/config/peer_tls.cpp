#include "server/config/peer_tls.hpp"

#include <fmt/format.h>

#include "net/tls_engine.hpp"
#include "raft/transport/address.hpp"

namespace server {

std::expected<PeerTls, std::string> load_peer_tls(const ServerOptions& options) {
  auto accepting = net::TlsContext::server(
      {options.peer_tls_cert, options.peer_tls_key, options.peer_tls_ca, ""});
  if (!accepting) return std::unexpected(accepting.error());
  auto dialling = net::TlsContext::client(
      {options.peer_tls_ca, "", options.peer_tls_cert, options.peer_tls_key, ""});
  if (!dialling) return std::unexpected(dialling.error());
  PeerTls out;
  out.tls = {std::move(*accepting), std::move(*dialling)};
  const std::time_t now = std::time(nullptr);
  for (const net::Lifetime& lifetime : out.tls.accepting->lifetimes()) {
    if (lifetime.includes(now)) continue;
    out.refusal = lifetime.describe(now);
    out.is_refused_for_date = true;
    return out;
  }
  const std::string host =
      raft::split_address(options.cluster->raft_addr).value_or(raft::HostPort()).host;
  if (auto tried = net::try_handshake(out.tls.dialling, out.tls.accepting, host); !tried)
    out.refusal = fmt::format("the certificate in {} is not valid for {} with the CA in {} ({})",
                              options.peer_tls_cert, host, options.peer_tls_ca, tried.error());
  return out;
}

bool accept_each_other(const raft::TransportTls& one, const raft::TransportTls& other) {
  return net::try_handshake(one.dialling, other.accepting, "").has_value();
}

}  // namespace server
