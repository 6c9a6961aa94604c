// Gives both ports of a server their certificates, and reloads them when their files change. If the
// node has the key of its CA, it also issues and renews its own certificate. `serve` owns it and
// calls it on the io thread. Renewals run on the thread that watches the files.
#pragma once

#include <asio/io_context.hpp>
#include <ctime>
#include <expected>
#include <functional>
#include <string>
#include <string_view>
#include <thread>

#include "base/log.hpp"
#include "http/server.hpp"
#include "net/tls_context.hpp"
#include "server/config/options.hpp"
#include "server/instance.hpp"

namespace server {

class CertificateKeeper {
 public:
  using Done = std::expected<void, std::string>;

  // All references outlive the keeper. `on_reloaded` is called when the API has a new certificate.
  CertificateKeeper(asio::io_context& io, base::Logger& logger, const ServerOptions& options,
                    Instance& instance, http::Server& http, std::function<void()> on_reloaded);

  // Call this before the ports accept connections.
  Done start();
  // Without a cause, only refused files are read again, because a certificate may have become
  // valid. Refused files leave the previous certificate in use.
  void reload(std::string_view cause);
  void stop() { is_stopped_ = true; }

  // Returns the fingerprint of the API's certificate, or an empty string for plain HTTP.
  std::string fingerprint() const { return certificate_ ? certificate_->fingerprint() : ""; }

 private:
  Done issue_if_due();
  void report_renewal(const Done& renewal);
  void watch_certificates();
  Done load_tls();
  Done use_peer_tls();
  void reload_tls(std::string_view cause);
  void keep_certificate(PortCertificates& port, std::string_view cause, std::string_view kind,
                        std::string_view error);

  asio::io_context& io_;
  base::Logger& logger_;
  const ServerOptions& options_;
  Instance& instance_;
  http::Server& http_;
  const std::function<void()> on_reloaded_;
  net::TlsContext::Pointer certificate_;
  raft::TransportTls peer_tls_;
  bool is_stopped_ = false;
  bool has_renewal_failed_ = false;

  std::time_t renewal_time_ = 0;  // Once the watch has begun, only its thread uses this.
  std::jthread certificate_watch_;
};

}  // namespace server
