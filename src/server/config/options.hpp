// The options of `ipam server`, from command line, environment and cluster.json, in this order; all
// checked, so that the runtime can take them as they are. What there is to set: settings.hpp.
#pragma once

#include <cstdint>
#include <expected>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "api/auth/proxy_sign_in.hpp"
#include "base/log.hpp"
#include "cli/common/arguments.hpp"
#include "cli/common/command_error.hpp"
#include "cli/common/hints.hpp"
#include "cli/common/output.hpp"
#include "http/limits.hpp"
#include "ipam/model/model.hpp"
#include "ldap/settings.hpp"
#include "oidc/settings.hpp"
#include "server/config/cluster_config.hpp"

namespace server {

// A standalone server has no cluster.json, so a restore leaves the default of --history-retention
// in this file of the data directory.
inline constexpr const char* restored_retention_name = "history-retention";

// Where a value came from.
struct Origin {
  enum class Source : std::uint8_t { option, variable, file };
  Source source = Source::option;
  std::string name;  // "--port", "IPAM_PORT" or the path of cluster.json
};

struct ServerOptions {
  bool help = false;  // --help: nothing else is read then
  std::optional<cli::OutputFormat> explain;  // --explain-config: print the settings, start nothing
  std::optional<std::string> checked_user;   // With --check-directory, no server starts either.
  std::string host = "0.0.0.0";
  std::uint16_t port = 8080;  // 0: any that is free
  // The directory that holds raft.db and state.db.
  std::string data_dir = "ipam-data";
  bool is_data_temporary = false;  // `ipam demo` deletes its data when it ends.
  // Cluster mode exactly where this is set.
  std::optional<ClusterConfig> cluster;
  std::string raft_listen;  // empty: as raft_addr says
  bool auth_required = false;  // whoever asks needs a token
  api::ProxyRules sign_in;     // by a proxy in front, where it is on
  std::string proxy_secret_file;
  oidc::Settings oidc;        // Its `redirect_uri` is --public-url, exactly as it was given.
  std::string public_origin;  // The origin of --public-url, as a browser sends it.
  bool is_public_url_https = false;
  ldap::Settings ldap;
  std::uint64_t session_seconds = std::uint64_t{12} * 3600;
  std::uint64_t personal_token_seconds = std::uint64_t{30} * 86400;  // 0 forbids personal tokens.
  std::vector<std::string> cors_origins;
  bool has_page = true;        // the web page is served
  bool is_netbox_strict = false;
  bool peer_auth_required = false;  // nodes need to prove the cluster's secret
  bool is_peer_auth_implied = false;  // by --auth required, and so only for this start
  std::string cluster_secret_file;
  std::string cluster_secret;  // empty: none
  // PEM files. HTTP speaks TLS where there is a certificate; the key is there exactly then.
  std::string tls_cert;
  std::string tls_key;
  std::string tls_client_ca;  // clients have to show a certificate of it; empty: they need not
  // PEM files of TLS between the nodes; all three or none.
  std::string peer_tls_cert;
  std::string peer_tls_key;
  std::string peer_tls_ca;
  std::string peer_tls_ca_key;
  std::vector<std::string> tls_names;
  // The file for the certificate and key that the node issues itself. It is empty without a CA key.
  std::string issued_certificate;
  std::string config_file;  // where `cluster` was read from
  std::vector<std::string> ignored;  // what was given and does not count, a sentence each
  std::vector<std::string> unused_options = {};  // Those of client commands, such as "token".
  cli::Hints hints = {};  // These complete the error that stops the server.
  base::LogFormat log_format = base::LogFormat::text;
  base::LogLevel log_level = base::LogLevel::info;
  std::uint32_t election_timeout_ms = 1000;
  std::uint32_t heartbeat_ms = 100;
  std::uint64_t log_entries_kept = 10000;
  // 60 to ipam::idempotency_seconds_max.
  std::uint32_t idempotency_seconds = ipam::idempotency_seconds_default;
  std::uint32_t idempotency_keys = ipam::idempotency_keys_default;
  std::uint32_t history_days = 400;  // a year and a month, to compare with; 0: for ever
  std::uint32_t audit_days = 0;      // 0 keeps all audit entries.
  std::string mac_vendors = "/var/lib/ieee-data";
  http::Limits http;
  // Off by default: only the operator knows how fast an honest client may be.
  std::uint32_t requests_per_second = 0;  // of each token or address; 0: as many as they like
  // By option; one that is not there has its default.
  std::map<std::string, Origin, std::less<>> origins;

  bool has_peer_tls() const { return cluster && !peer_tls_cert.empty(); }
  // REQUIRES: cluster mode.
  const std::string& raft_listen_address() const {
    return raft_listen.empty() ? cluster->raft_addr : raft_listen;
  }
  // True if other machines can reach the Raft port, and need no certificate there.
  bool has_exposed_raft_port() const;
};

// `args` is what follows `server`. Reads cluster.json in cluster mode. An error names the flag
// or the variable, or the file and its key; all are wrong usage (exit code 2).
std::expected<ServerOptions, cli::CommandError> parse_server_options(
    const std::vector<std::string>& args, const cli::Environment& environment);

cli::CommandSpec server_spec();

}  // namespace server
