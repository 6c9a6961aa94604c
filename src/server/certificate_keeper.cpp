#include "server/certificate_keeper.hpp"

#include <fmt/format.h>

#include <asio/post.hpp>
#include <chrono>
#include <filesystem>
#include <set>
#include <utility>

#include "base/file.hpp"
#include "base/try.hpp"
#include "client/endpoint.hpp"
#include "net/authority.hpp"
#include "server/config/file_watch.hpp"
#include "server/config/peer_tls.hpp"

namespace server {
namespace {

// Renewals can fail for two months before a certificate expires.
constexpr std::chrono::seconds issued_lifetime = std::chrono::days(90);
constexpr std::chrono::seconds renewal_interval = std::chrono::days(30);

}  // namespace

CertificateKeeper::CertificateKeeper(asio::io_context& io, base::Logger& logger,
                                     const ServerOptions& options, Instance& instance,
                                     http::Server& http, std::function<void()> on_reloaded)
    : io_(io), logger_(logger), options_(options), instance_(instance), http_(http),
      on_reloaded_(std::move(on_reloaded)) {}

CertificateKeeper::Done CertificateKeeper::start() {
  Done issued = issue_if_due();
  std::error_code ec;
  if (!issued && !std::filesystem::exists(options_.issued_certificate, ec)) return issued;
  report_renewal(issued);
  watch_certificates();
  TRY_VOID(load_tls());
  return use_peer_tls();
}

// The certificate and its key share one file, so that they are replaced together. The watch then
// notices that file like any other.
CertificateKeeper::Done CertificateKeeper::issue_if_due() {
  const std::time_t now = std::time(nullptr);
  const std::string& file = options_.issued_certificate;
  if (!options_.cluster || file.empty() || now < renewal_time_) return {};
  TRY(const auto own, client::parse_endpoint(options_.cluster->raft_addr));
  std::set<std::string> hosts{own.host, "localhost", "127.0.0.1", "::1"};
  hosts.insert(options_.tls_names.begin(), options_.tls_names.end());
  const net::CertificateOrder order{options_.peer_tls_ca,
                                    options_.peer_tls_ca_key,
                                    fmt::format("ipam node {}", options_.cluster->node_id),
                                    {hosts.begin(), hosts.end()},
                                    now + issued_lifetime.count()};
  TRY(const auto issued, net::issue_certificate(order));
  if (const auto ec = base::replace_file(file, issued.certificate + issued.key,
                                         base::Durability::synced, base::owner_only))
    return std::unexpected(fmt::format("cannot write {}: {}", file, ec.message()));
  renewal_time_ = now + renewal_interval.count();
  return {};
}

void CertificateKeeper::report_renewal(const Done& renewal) {
  if (!renewal && !has_renewal_failed_)
    logger_.error("server",
                  "cannot renew this node's certificate: {}. The node uses the previous one and "
                  "keeps trying",
                  renewal.error());
  has_renewal_failed_ = !renewal;
}

// Reads the certificate and the CA for the connections to other nodes to come. A certificate that
// peers would refuse does not replace another one. At the start, it only causes a warning.
CertificateKeeper::Done CertificateKeeper::use_peer_tls() {
  if (!options_.has_peer_tls()) return {};
  auto loaded = load_peer_tls(options_);
  if (!loaded) return std::unexpected(loaded.error());
  if (peer_tls_.accepting && !loaded->refusal.empty()) return std::unexpected(loaded->refusal);
  const net::TlsContext& context = *loaded->tls.accepting;
  logger_.info("server", "peer TLS uses the certificate in {}, sha256 {}",
               options_.peer_tls_cert, context.fingerprint());
  if (peer_tls_.accepting && !accept_each_other(peer_tls_, loaded->tls))
    logger_.warning("server",
                    "the new peer certificate and CA do not work with the previous ones. Give "
                    "all other nodes new files too, because a node that still has the old "
                    "files cannot reconnect to this node");
  instance_.status().certificates().raft = {context.lifetimes(),
                                             loaded->is_refused_for_date ? "" : loaded->refusal};
  peer_tls_ = std::move(loaded->tls);
  instance_.use_peer_tls(peer_tls_);
  return {};
}

// Reads the certificate for the connections to come.
CertificateKeeper::Done CertificateKeeper::load_tls() {
  if (options_.tls_cert.empty()) return {};
  auto loaded = net::TlsContext::server(
      {options_.tls_cert, options_.tls_key, options_.tls_client_ca, "http/1.1"});
  if (!loaded) return std::unexpected(loaded.error());
  // Clients would refuse it, so it must not replace a certificate that they accept.
  const std::time_t now = std::time(nullptr);
  const net::Lifetime& lifetime = (*loaded)->lifetimes().front();
  if (certificate_ && certificate_->lifetimes().front().includes(now) && !lifetime.includes(now))
    return std::unexpected(lifetime.describe(now));
  certificate_ = std::move(*loaded);
  http_.use_tls(certificate_);
  instance_.status().certificates().http = {certificate_->lifetimes()};
  return {};
}

// The watch begins before the files are first read, so that it misses no change.
void CertificateKeeper::watch_certificates() {
  if (options_.tls_cert.empty() && !options_.has_peer_tls()) return;
  certificate_watch_ = watch_files(
      {options_.tls_cert, options_.tls_key, options_.tls_client_ca, options_.peer_tls_cert,
       options_.peer_tls_key, options_.peer_tls_ca},
      [this](bool have_changed) {
        asio::post(io_, [this, have_changed, renewal = issue_if_due()] {
          report_renewal(renewal);
          reload(have_changed ? "files changed" : "");
        });
      });
}

void CertificateKeeper::reload(std::string_view cause) {
  if (is_stopped_) return;
  auto& ports = instance_.status().certificates();
  const auto is_due = [cause](const PortCertificates& port) {
    return !cause.empty() || !port.reload_failure.empty();
  };
  if (!options_.tls_cert.empty() && is_due(ports.http)) reload_tls(cause);
  if (is_due(ports.raft))
    if (const auto loaded = use_peer_tls(); !loaded)
      keep_certificate(ports.raft, cause, "peer certificate", loaded.error());
  if (!cause.empty()) instance_.log_problems();
}

void CertificateKeeper::keep_certificate(PortCertificates& port, std::string_view cause,
                                         std::string_view kind, std::string_view error) {
  port.reload_failure = fmt::format("reload failed, so the old {} stays in use: {}", kind, error);
  if (!cause.empty()) logger_.error("server", "{}: {}", cause, port.reload_failure);
}

void CertificateKeeper::reload_tls(std::string_view cause) {
  if (const auto loaded = load_tls(); !loaded)
    return keep_certificate(instance_.status().certificates().http, cause, "certificate",
                            loaded.error());
  on_reloaded_();
  logger_.info("server", "{}: new connections get the certificate in {}, sha256 {}",
               cause.empty() ? "retry" : cause, options_.tls_cert, certificate_->fingerprint());
}

}  // namespace server
