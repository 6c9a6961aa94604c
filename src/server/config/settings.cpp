#include "server/config/settings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "base/assert.hpp"
#include "base/try.hpp"
#include "cli/common/duration.hpp"
#include "cli/common/output.hpp"
#include "client/endpoint.hpp"
#include "ipam/model/address.hpp"
#include "server/config/cluster_config.hpp"
#include "server/config/ldap_settings.hpp"
#include "server/config/oidc_settings.hpp"
#include "server/config/options.hpp"
#include "server/config/proxy_settings.hpp"

namespace server {

using cli::usage;

namespace {

constexpr std::uint64_t election_timeout_ms_min = 100;    // below, a slow disk loses elections
constexpr std::uint64_t election_timeout_ms_max = 60000;  // above, nobody waits for fail-over
constexpr std::uint64_t heartbeat_ms_min = 10;
constexpr std::uint64_t heartbeat_ms_max = election_timeout_ms_max / 2;  // and see check_heartbeat
constexpr std::uint64_t log_entries_min = 10;        // each cut is a write
constexpr std::uint64_t log_entries_max = 10000000;  // the log is held in memory
constexpr std::uint64_t idempotency_seconds_min = 60;
constexpr std::uint64_t idempotency_keys_min = 1000;
constexpr std::uint64_t history_days_max = 36500;  // a hundred years
constexpr std::uint64_t session_lifetime_seconds_max = 365 * 86400;
constexpr std::uint64_t personal_token_lifetime_seconds_max = 3650 * 86400;
constexpr std::uint64_t port_max = 65535;
constexpr std::uint64_t connections_max = 1'000'000;  // each has a descriptor, which cost memory
// Every request that is no transaction and no import fits (api::json_body_bytes_max), and the API
// takes none that is larger.
constexpr std::uint64_t body_bytes_min = 64u << 10;
constexpr std::uint64_t body_bytes_max = http::Limits{}.body_bytes_max;
// Two of the largest bodies, or answers, in strings that grew by doubling.
constexpr std::uint64_t buffered_bytes_min = 32u << 20;
constexpr std::uint64_t buffered_bytes_max = 1ull << 40;
constexpr std::uint64_t timeout_ms_min = 100;  // below, an honest client on a busy machine is late
constexpr std::uint64_t timeout_ms_max = 3'600'000;
constexpr std::uint64_t pace_max = 1u << 30;
constexpr std::uint64_t requests_per_second_max = 1'000'000;

Step read_host(std::string_view name, const std::string& text, ServerOptions& options) {
  const auto host = parse_host(text);
  if (!host) return std::unexpected(usage(fmt::format("{} '{}' {}", name, text, host.error())));
  options.host = *host;
  return {};
}

Step read_tls_names(std::string_view name, const std::string& text, ServerOptions& options) {
  options.tls_names = cli::split_list(text);
  if (options.tls_names.empty())
    return std::unexpected(usage(fmt::format("{} must not be empty", name)));
  for (std::string& item : options.tls_names) {
    const auto host = parse_host(item);
    if (!host)
      return std::unexpected(usage(fmt::format(
          "{} takes names or IP addresses without a port, not '{}'", name, cli::printable(item))));
    item = *host;
  }
  return {};
}

std::string show_tls_names(const ServerOptions& options) {
  return fmt::format("{}", fmt::join(options.tls_names, ","));
}

Step read_address(std::string_view name, const std::string& text, ServerOptions& options) {
  const auto endpoint = client::parse_endpoint(text, client::PortZero::allowed);
  if (!endpoint) {
    return std::unexpected(
        usage(fmt::format("{} '{}' {}: it must be host:port", name, text, endpoint.error())));
  }
  options.host = endpoint->host;
  options.port = endpoint->port;
  return {};
}

// Nothing that a name server would have to know: the node listens before any of them answers.
Step read_raft_listen(std::string_view name, const std::string& text, ServerOptions& options) {
  const auto endpoint = client::parse_endpoint(text);
  const bool is_address = endpoint && (ipam::parse_address(endpoint->host) ||
                                       endpoint->host == "localhost");
  if (!is_address)
    return std::unexpected(usage(fmt::format(
        "{} must be an IP address of this machine and a port, such as 10.0.0.1:5001, not '{}'",
        name, cli::printable(text))));
  options.raft_listen = text;
  return {};
}

Kind http_limit(std::size_t http::Limits::* member, std::uint64_t minimum, std::uint64_t maximum) {
  return number([member](ServerOptions& o) -> std::size_t& { return o.http.*member; }, minimum,
                maximum);
}

Kind http_timeout(std::chrono::milliseconds http::Limits::* member) {
  return NumberKind{timeout_ms_min, timeout_ms_max,
                    [member](const ServerOptions& options) {
                      return static_cast<std::uint64_t>((options.http.*member).count());
                    },
                    [member](ServerOptions& options, std::uint64_t value) {
                      options.http.*member = std::chrono::milliseconds(value);
                    }};
}

Kind auth_kind() {
  return ChoiceKind{
      {"required", "off"},
      [](const ServerOptions& options) -> std::size_t { return options.auth_required ? 0 : 1; },
      [](ServerOptions& options, std::size_t word) { options.auth_required = word == 0; }};
}

Kind web_kind() {
  return ChoiceKind{{"on", "off"},
                    [](const ServerOptions& o) -> std::size_t { return o.has_page ? 0 : 1; },
                    [](ServerOptions& o, std::size_t word) { o.has_page = word == 0; }};
}

Kind peer_auth_kind() {
  return ChoiceKind{
      {"required", "off"},
      [](const ServerOptions& o) -> std::size_t { return o.peer_auth_required ? 0 : 1; },
      [](ServerOptions& o, std::size_t word) { o.peer_auth_required = word == 0; }};
}

Kind log_format_kind() {
  static constexpr std::array formats = {base::LogFormat::text, base::LogFormat::json};
  return ChoiceKind{{"text", "json"},
                    [](const ServerOptions& options) -> std::size_t {
                      return options.log_format == base::LogFormat::json ? 1 : 0;
                    },
                    [](ServerOptions& options, std::size_t word) {
                      options.log_format = formats.at(word);
                    }};
}

Kind log_level_kind() {
  static constexpr std::array levels = {base::LogLevel::debug, base::LogLevel::info,
                                        base::LogLevel::warning, base::LogLevel::error};
  return ChoiceKind{{"debug", "info", "warning", "error"},
                    [](const ServerOptions& options) {
                      const auto* const level =
                          std::find(levels.begin(), levels.end(), options.log_level);
                      return static_cast<std::size_t>(level - levels.begin());
                    },
                    [](ServerOptions& options, std::size_t word) {
                      options.log_level = levels.at(word);
                    }};
}

// ---- The table ----
//
// How to add a setting: give ServerOptions a member with its default, and add a row here. That is
// all; the parser, --help, --explain-config, completions, man page and docs/reference/cli.md have
// it then (the last with --write of its test). Kinds, by example:
//
//   a number   {.option = "body-bytes-max", .value_name = "N", .variable = "IPAM_BODY_BYTES_MAX",
//               .kind = number(&ServerOptions::body_bytes_max, 1024, 1u << 30), .help = "…"}
//   in a struct of it   number([](ServerOptions& o) -> auto& { return o.limits.x; }, …)
//   a text     .kind = text(&ServerOptions::name)
//   a file     .kind = file(&ServerOptions::tls_cert); in cluster.json relative to its folder
//   a flag     .kind = flag(&ServerOptions::strict), without value_name
//   a choice   .kind = ChoiceKind{{"off", "on"}, get the word's index, set it}
//   its own    .kind = SpecialKind{read, show, "its default as text"}
//
// The members stand in this order, each left out where there is none. With `.file_key = "tls_cert"`
// cluster.json may give it as well, below variable and option; with `.secret = true` the value is
// never printed. The variable is IPAM_ and the option in capitals, unless it is older than this.
// Invitations carry each key of cluster.json, with its file, unless it has `.is_local`. A setting
// that decides who gets in needs an `.access_group`.
std::vector<Setting> make_settings() {
  return {
      {.option = "port", .short_name = 'p', .value_name = "PORT", .variable = "IPAM_PORT",
       .file_key = "api_addr", .kind = number(&ServerOptions::port, 0, port_max),
       .help = "port to listen on; 0 picks a free port"},
      {.option = "host", .short_name = 'H', .value_name = "HOST", .variable = "IPAM_HOST",
       .file_key = "api_addr",
       .kind = SpecialKind{read_host, [](const ServerOptions& o) { return o.host; }, "0.0.0.0"},
       .help = "address to listen on"},
      {.option = "address", .short_name = 'a', .value_name = "HOST:PORT",
       .kind = SpecialKind{read_address, nullptr, ""},
       .help = "host and port to listen on, instead of --host and --port"},
      {.option = "db", .value_name = "DIR", .variable = "IPAM_DB_PATH", .file_key = "data_dir",
       .kind = SpecialKind{nullptr, [](const ServerOptions& o) { return o.data_dir; }, "ipam-data"},
       .help = "directory in which ipam stores its database"},
      {.option = "cluster", .variable = "IPAM_CLUSTER_MODE",
       .kind = SpecialKind{nullptr,
                           [](const ServerOptions& o) {
                             return std::string(o.cluster ? "true" : "false");
                           },
                           "false"},
       .help = "run as a node of a cluster"},
      {.option = "config", .value_name = "FILE", .variable = "IPAM_CONFIG_FILE",
       .kind = SpecialKind{nullptr, [](const ServerOptions& o) { return o.config_file; },
                           "ipam-cluster-data/cluster.json"},
       .help = "the cluster node's configuration file, which 'ipam cluster init' or 'ipam cluster "
               "join' created"},
      {.option = "auth", .value_name = "MODE", .variable = "IPAM_AUTH", .file_key = "auth",
       .kind = auth_kind(),
       .help = "API authentication: 'required' accepts only requests with a valid token; 'off' "
               "gives every client full access. The default is 'required' if the data has ever "
               "been served that way. Otherwise, no token is needed, but only this machine is "
               "served. If --host or the Raft address is set to something other than loopback, "
               "other machines are editors",
       .must_match = true,
       .is_remembered = true},
      {.option = "proxy-sign-in", .variable = "IPAM_PROXY_SIGN_IN", .file_key = "proxy_sign_in",
       .kind = flag([](ServerOptions& options) -> bool& { return options.sign_in.is_enabled; }),
       .help = "let users sign in through an authenticating reverse proxy. Each user gets the "
               "roles that 'ipam grant add' gave to the user's groups. --proxy-groups also turns "
               "this on",
       .access_group = "proxy"},
      {.option = "proxy-groups", .value_name = "GROUP=TOKEN,...",
       .variable = "IPAM_PROXY_GROUPS", .file_key = "proxy_groups", .kind = proxy_groups_kind(),
       .help = "map the groups of users who sign in through a reverse proxy to API token names. "
               "For example, netops=editors gives the group netops the permissions of the token "
               "named editors. The first matching pair applies, and the group * matches everyone",
       .access_group = "proxy"},
      {.option = "proxy-addresses", .value_name = "CIDR,...", .variable = "IPAM_PROXY_ADDRESSES",
       .file_key = "proxy_addresses", .kind = proxy_addresses_kind(),
       .help = "addresses of trusted reverse proxies. ipam accepts the client address "
               "(X-Forwarded-For) and the user name that these proxies send in HTTP headers",
       .access_group = "proxy"},
      {.option = "proxy-secret-file", .value_name = "FILE", .variable = "IPAM_PROXY_SECRET_FILE",
       .file_key = "proxy_secret_file", .kind = file(&ServerOptions::proxy_secret_file),
       .help = "file with the secret that a trusted proxy must send in the X-Ipam-Proxy-Secret "
               "header",
       .access_group = "proxy", .is_content_compared = true},
      {.option = "proxy-user-header", .value_name = "NAME",
       .variable = "IPAM_PROXY_USER_HEADER", .file_key = "proxy_user_header",
       .kind = proxy_user_header_kind(),
       .help = "header in which the proxy sends the name of the authenticated user",
       .access_group = "proxy"},
      {.option = "proxy-groups-header", .value_name = "NAME",
       .variable = "IPAM_PROXY_GROUPS_HEADER", .file_key = "proxy_groups_header",
       .kind = proxy_groups_header_kind(),
       .help = "header in which the proxy sends the user's groups",
       .access_group = "proxy"},
      {.option = "proxy-groups-separator", .value_name = "CHAR",
       .variable = "IPAM_PROXY_GROUPS_SEPARATOR", .file_key = "proxy_groups_separator",
       .kind = proxy_groups_separator_kind(),
       .help = "character between the groups that the proxy sends: a comma, a vertical bar or a "
               "semicolon",
       .access_group = "proxy"},
      {.option = "public-url", .value_name = "URL",
       .variable = "IPAM_PUBLIC_URL", .file_key = "public_url",
       .kind = public_url_kind(),
       .help = "URL at which users open the web UI. ipam also uses this URL as its OpenID Connect "
               "redirect URI. HTTPS is required, except on a loopback address",
       .access_group = "session"},
      {.option = "oidc-issuer", .value_name = "URL",
       .variable = "IPAM_OIDC_ISSUER", .file_key = "oidc_issuer",
       .kind = oidc_issuer_kind(),
       .help = "issuer URL or discovery URL of the OpenID Connect provider that users sign in "
               "with; --auth must be set to 'required'",
       .access_group = "OIDC"},
      {.option = "oidc-client-id", .value_name = "ID",
       .variable = "IPAM_OIDC_CLIENT_ID", .file_key = "oidc_client_id",
       .kind = text([](ServerOptions& o) -> std::string& { return o.oidc.client_id; }),
       .help = "client ID under which ipam is registered with the OpenID Connect provider",
       .access_group = "OIDC"},
      {.option = "oidc-secret-file", .value_name = "FILE",
       .variable = "IPAM_OIDC_SECRET_FILE", .file_key = "oidc_secret_file",
       .kind = file([](ServerOptions& o) -> std::string& { return o.oidc.secret_file; }),
       .help = "file with the OpenID Connect client secret; the file is read at each sign-in",
       .access_group = "OIDC"},
      {.option = "oidc-ca-file", .value_name = "FILE",
       .variable = "IPAM_OIDC_CA_FILE", .file_key = "oidc_ca_file",
       .kind = file([](ServerOptions& o) -> std::string& { return o.oidc.ca_file; }),
       .help = "PEM file with the CA that signed the OpenID Connect provider's certificate; by "
               "default, the system's CAs are trusted",
       .access_group = "OIDC"},
      {.option = "oidc-scopes", .value_name = "SCOPE,...",
       .variable = "IPAM_OIDC_SCOPES", .file_key = "oidc_scopes",
       .kind = oidc_scopes_kind(),
       .help = "OpenID Connect scopes to request. By default, ipam requests openid, profile and "
               "email, and adds groups if the provider supports that scope",
       .access_group = "OIDC"},
      {.option = "oidc-name-claim", .value_name = "NAME",
       .variable = "IPAM_OIDC_NAME_CLAIM", .file_key = "oidc_name_claim",
       .kind = oidc_name_claim_kind(),
       .help = "OpenID Connect claim that contains the user name. By default, ipam tries "
               "preferred_username, email, upn, unique_name and sub, in that order",
       .access_group = "OIDC"},
      {.option = "oidc-groups-claim", .value_name = "NAME,...",
       .variable = "IPAM_OIDC_GROUPS_CLAIM", .file_key = "oidc_groups_claim",
       .kind = oidc_groups_claim_kind(),
       .help = "OpenID Connect claims that list a user's groups (default: groups). If you add the "
               "claim 'email', each user's verified email address also counts as a group, so you "
               "can give a role to one person",
       .access_group = "OIDC"},
      {.option = "ldap-url", .value_name = "URL,...",
       .variable = "IPAM_LDAP_URL", .file_key = "ldap_url", .kind = ldap_url_kind(),
       .help = "ldaps:// URLs of the servers of the LDAP directory at which users sign in with a "
               "password; --auth must be set to 'required'",
       .access_group = "LDAP"},
      {.option = "ldap-base", .value_name = "DN",
       .variable = "IPAM_LDAP_BASE", .file_key = "ldap_base",
       .kind = text([](ServerOptions& o) -> std::string& { return o.ldap.search_base; }),
       .help = "directory entry below which users are found, such as dc=example,dc=com",
       .access_group = "LDAP"},
      {.option = "ldap-bind-dn", .value_name = "DN",
       .variable = "IPAM_LDAP_BIND_DN", .file_key = "ldap_bind_dn",
       .kind = text([](ServerOptions& o) -> std::string& { return o.ldap.bind_dn; }),
       .help = "service account with which ipam searches the directory",
       .access_group = "LDAP"},
      {.option = "ldap-password-file", .value_name = "FILE",
       .variable = "IPAM_LDAP_PASSWORD_FILE", .file_key = "ldap_password_file",
       .kind = file([](ServerOptions& o) -> std::string& { return o.ldap.password_file; }),
       .help = "file with the password of --ldap-bind-dn; the file is read at each sign-in",
       .access_group = "LDAP"},
      {.option = "ldap-ca-file", .value_name = "FILE",
       .variable = "IPAM_LDAP_CA_FILE", .file_key = "ldap_ca_file",
       .kind = file([](ServerOptions& o) -> std::string& { return o.ldap.ca_file; }),
       .help = "PEM file with the CA that signed the certificates of the directory's servers; by "
               "default, the system's CAs are trusted",
       .access_group = "LDAP"},
      {.option = "session-lifetime", .value_name = "SECONDS",
       .variable = "IPAM_SESSION_LIFETIME", .file_key = "session_lifetime",
       .kind = number(&ServerOptions::session_seconds, 1, session_lifetime_seconds_max),
       .help = "time after which a person must sign in again, in seconds or as a duration such "
               "as 12h",
       .access_group = "session"},
      {.option = "personal-token-lifetime", .value_name = "SECONDS",
       .variable = "IPAM_PERSONAL_TOKEN_LIFETIME", .file_key = "personal_token_lifetime",
       .kind = number(&ServerOptions::personal_token_seconds, 0,
                      personal_token_lifetime_seconds_max),
       .help = "maximum lifetime of the API tokens that users create for themselves, in seconds or "
               "as a duration such as 30d. This is also the default lifetime of such a token. With "
               "0, users cannot create their own tokens",
       .access_group = "session"},
      {.option = "cors-origins", .value_name = "ORIGIN,...", .variable = "IPAM_CORS_ORIGINS",
       .file_key = "cors_origins", .kind = cors_origins_kind(),
       .help = "origins that may call the API from a browser (CORS), such as "
               "https://portal.example.com",
       .access_group = "CORS"},
      {.option = "web", .value_name = "MODE", .variable = "IPAM_WEB", .file_key = "web",
       .kind = web_kind(),
       .help = "'on' serves the web UI at /; 'off' serves only the API"},
      {.option = "netbox-strict", .variable = "IPAM_NETBOX_STRICT", .file_key = "netbox_strict",
       .kind = flag(&ServerOptions::is_netbox_strict),
       .help = "make ipam's NetBox-compatible API behave more exactly like NetBox, which Terraform "
               "needs. For example, the site, tenant, role and VLAN are then not repeated in "
               "custom_fields",
       .must_match = true},
      {.option = "raft-listen", .value_name = "ADDRESS", .variable = "IPAM_RAFT_LISTEN",
       .file_key = "raft_listen",
       .kind = SpecialKind{read_raft_listen, [](const ServerOptions& o) { return o.raft_listen; },
                           ""},
       .help = "IP:PORT on which to listen for other cluster nodes. The default is the node's own "
               "address (raft_addr in cluster.json). If that address is a host name other than "
               "localhost, the node listens on all interfaces",
       .is_local = true},
      {.option = "peer-auth", .value_name = "MODE", .variable = "IPAM_PEER_AUTH",
       .file_key = "peer_auth", .kind = peer_auth_kind(),
       .help = "authentication between cluster nodes: 'required' accepts only nodes that know the "
               "shared secret (see --cluster-secret-file); 'off' also accepts nodes without the "
               "secret. The default is 'required' if the data directory has ever been served that "
               "way, or if --auth is 'required' and Raft uses neither loopback nor TLS",
       .must_match = true,
       .is_remembered = true},
      {.option = "cluster-secret-file", .value_name = "FILE",
       .variable = "IPAM_CLUSTER_SECRET_FILE", .file_key = "cluster_secret_file",
       .kind = file(&ServerOptions::cluster_secret_file),
       .help = "file with the secret that nodes use to authenticate each other (default: "
               "cluster.secret in the data directory). Instead of a file, you can put the secret "
               "in the variable IPAM_CLUSTER_SECRET",
       .is_local = true},
      {.option = "tls-cert", .value_name = "FILE", .variable = "IPAM_TLS_CERT",
       .file_key = "tls_cert", .kind = file(&ServerOptions::tls_cert),
       .help = "PEM file with the server certificate and its chain; the API then accepts only "
               "HTTPS",
       .is_local = true},
      {.option = "tls-key", .value_name = "FILE", .variable = "IPAM_TLS_KEY",
       .file_key = "tls_key", .kind = file(&ServerOptions::tls_key),
       .help = "PEM file with the private key for --tls-cert",
       .is_local = true},
      {.option = "tls-client-ca", .value_name = "FILE", .variable = "IPAM_TLS_CLIENT_CA",
       .file_key = "tls_client_ca", .kind = file(&ServerOptions::tls_client_ca),
       .help = "require clients to present a certificate signed by the CA in this file",
       .access_group = "mTLS", .is_content_compared = true},
      {.option = "peer-tls-cert", .value_name = "FILE", .variable = "IPAM_PEER_TLS_CERT",
       .file_key = "peer_tls_cert", .kind = file(&ServerOptions::peer_tls_cert),
       .help = "PEM file with the certificate that this node presents to other nodes; enables TLS "
               "between nodes",
       .is_local = true},
      {.option = "peer-tls-key", .value_name = "FILE", .variable = "IPAM_PEER_TLS_KEY",
       .file_key = "peer_tls_key", .kind = file(&ServerOptions::peer_tls_key),
       .help = "PEM file with the private key for --peer-tls-cert",
       .is_local = true},
      {.option = "peer-tls-ca", .value_name = "FILE", .variable = "IPAM_PEER_TLS_CA",
       .file_key = "peer_tls_ca", .kind = file(&ServerOptions::peer_tls_ca),
       .help = "PEM file with the CA that signs node certificates; nodes without such a "
               "certificate are rejected"},
      {.option = "peer-tls-ca-key", .value_name = "FILE", .variable = "IPAM_PEER_TLS_CA_KEY",
       .file_key = "peer_tls_ca_key", .kind = file(&ServerOptions::peer_tls_ca_key),
       .help = "PEM file with the private key for --peer-tls-ca. A cluster node then issues and "
               "renews its own certificate, and uses it on each port that has no other"},
      {.option = "tls-names", .value_name = "HOST,...", .variable = "IPAM_TLS_NAMES",
       .file_key = "tls_names", .kind = SpecialKind{read_tls_names, show_tls_names, ""},
       .help = "further names and IP addresses for the certificate that a node issues itself, such "
               "as that of a load balancer"},
      {.option = "log-format", .value_name = "FORMAT", .variable = "IPAM_LOG_FORMAT",
       .kind = log_format_kind(), .help = "log format: text or json"},
      {.option = "log-level", .value_name = "LEVEL", .variable = "IPAM_LOG_LEVEL",
       .kind = log_level_kind(), .help = "lowest level to log: debug, info, warning or error"},
      {.option = "election-timeout-ms", .value_name = "MS",
       .variable = "IPAM_ELECTION_TIMEOUT_MS", .file_key = "election_timeout_ms",
       .kind = number(&ServerOptions::election_timeout_ms, election_timeout_ms_min,
                      election_timeout_ms_max),
       .help = "milliseconds that a node waits without hearing from the cluster's leader before it "
               "starts electing a new leader"},
      {.option = "heartbeat-ms", .value_name = "MS", .variable = "IPAM_HEARTBEAT_MS",
       .file_key = "heartbeat_ms",
       .kind = number(&ServerOptions::heartbeat_ms, heartbeat_ms_min, heartbeat_ms_max),
       .help = "milliseconds between the heartbeats that the cluster's leader sends to the other "
               "nodes; at most half of --election-timeout-ms"},
      {.option = "log-entries-kept", .value_name = "N", .variable = "IPAM_LOG_ENTRIES_KEPT",
       .kind = number(&ServerOptions::log_entries_kept, log_entries_min, log_entries_max),
       .help = "number of recent changes to keep in the replication (Raft) log, so that a node "
               "that falls behind can catch up without copying the whole database. Unless you set "
               "this option, only about 16 MiB of changes are kept. In a cluster, that size does "
               "not apply to the changes of the last ten minutes"},
      {.option = "idempotency-retention", .value_name = "SECONDS",
       .variable = "IPAM_IDEMPOTENCY_RETENTION",
       .file_key = "idempotency_retention",
       .kind = number(&ServerOptions::idempotency_seconds, idempotency_seconds_min,
                      ipam::idempotency_seconds_max),
       .help = "seconds for which ipam remembers a request that has an Idempotency-Key header. A "
               "retry within this time gets the original response and does not repeat the change",
       .must_match = true},
      {.option = "idempotency-keys", .value_name = "N", .variable = "IPAM_IDEMPOTENCY_KEYS",
       .file_key = "idempotency_keys",
       .kind = number(&ServerOptions::idempotency_keys, idempotency_keys_min,
                      ipam::idempotency_keys_max),
       .help = "maximum number of Idempotency-Key headers that ipam remembers in order to "
               "recognize retried requests; each uses about 60 bytes of memory",
       .must_match = true},
      {.option = "history-retention", .value_name = "DAYS", .variable = "IPAM_HISTORY_RETENTION",
       .file_key = "history_retention",
       .kind = number(&ServerOptions::history_days, 0, history_days_max),
       .help = "days of change history to keep; 0 keeps everything",
       .must_match = true},
      {.option = "audit-retention", .value_name = "DAYS", .variable = "IPAM_AUDIT_RETENTION",
       .file_key = "audit_retention",
       .kind = number(&ServerOptions::audit_days, 0, history_days_max),
       .help = "days of audit entries to keep; 0 keeps everything",
       .must_match = true},
      {.option = "mac-vendors", .value_name = "DIR", .variable = "IPAM_MAC_VENDORS",
       .kind = file(&ServerOptions::mac_vendors),
       .help = "directory with the IEEE's files oui.csv, mam.csv, oui36.csv and iab.csv, from "
               "which ipam shows the vendors of discovered devices"},
      {.option = "connections-max", .value_name = "N", .variable = "IPAM_CONNECTIONS_MAX",
       .kind = http_limit(&http::Limits::connections_max, 1, connections_max),
       .help = "maximum number of HTTP connections; at the limit, the connection that has been "
               "idle longest is closed"},
      {.option = "connections-per-address-max", .value_name = "N",
       .variable = "IPAM_CONNECTIONS_PER_ADDRESS_MAX",
       .kind = http_limit(&http::Limits::connections_per_address_max, 1, connections_max),
       .help = "maximum number of HTTP connections from one IPv4 address or IPv6 /64; further "
               "connections are closed"},
      {.option = "requests-per-second", .value_name = "N",
       .variable = "IPAM_REQUESTS_PER_SECOND",
       .kind = number(&ServerOptions::requests_per_second, 0, requests_per_second_max),
       .help = "maximum requests per second for each token or user, or for each client IP address "
               "if authentication is off; 0 disables the limit"},
      {.option = "body-bytes-max", .value_name = "N", .variable = "IPAM_BODY_BYTES_MAX",
       .kind = http_limit(&http::Limits::body_bytes_max, body_bytes_min, body_bytes_max),
       .help = "maximum size of a request body, in bytes"},
      {.option = "request-bytes-max", .value_name = "N", .variable = "IPAM_REQUEST_BYTES_MAX",
       .kind = http_limit(&http::Limits::request_bytes_max, buffered_bytes_min,
                          buffered_bytes_max),
       .help = "maximum total memory for buffering large requests, in bytes"},
      {.option = "answer-bytes-max", .value_name = "N", .variable = "IPAM_ANSWER_BYTES_MAX",
       .kind = http_limit(&http::Limits::answer_bytes_max, buffered_bytes_min, buffered_bytes_max),
       .help = "maximum total memory for responses that clients have not read yet, in bytes"},
      {.option = "handshake-timeout-ms", .value_name = "MS",
       .variable = "IPAM_HANDSHAKE_TIMEOUT_MS",
       .kind = http_timeout(&http::Limits::handshake_timeout),
       .help = "milliseconds that a client has to complete the TLS handshake"},
      {.option = "request-timeout-ms", .value_name = "MS", .variable = "IPAM_REQUEST_TIMEOUT_MS",
       .kind = http_timeout(&http::Limits::request_timeout),
       .help = "milliseconds that a client has to send its request headers. It is also how long a "
               "client may send a request body below the minimum transfer rate "
               "(--pace-bytes-per-second-min) before it is disconnected"},
      {.option = "write-timeout-ms", .value_name = "MS", .variable = "IPAM_WRITE_TIMEOUT_MS",
       .kind = http_timeout(&http::Limits::write_timeout),
       .help = "milliseconds that a client may read a response below the minimum transfer rate "
               "(--pace-bytes-per-second-min) before it is disconnected"},
      {.option = "pace-bytes-per-second-min", .value_name = "N",
       .variable = "IPAM_PACE_BYTES_PER_SECOND_MIN",
       .kind = http_limit(&http::Limits::pace_bytes_per_second_min, 1, pace_max),
       .help = "minimum transfer rate for request bodies and responses, in bytes per second; "
               "slower connections are closed"},
      {.option = "idle-timeout-ms", .value_name = "MS", .variable = "IPAM_IDLE_TIMEOUT_MS",
       .kind = http_timeout(&http::Limits::idle_timeout),
       .help = "milliseconds after which an idle connection is closed"},
  };
}

// "debug, info, warning or error"
std::string enumerate(const std::vector<std::string_view>& words) {
  std::string text;
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (i > 0) text += i + 1 == words.size() ? " or " : ", ";
    text += words[i];
  }
  return text;
}

Step apply_choice(const ChoiceKind& choice, std::string_view name, const std::string& text,
                  ServerOptions& options) {
  const std::string_view word = text == "warn" ? "warning" : std::string_view(text);
  const auto found = std::find(choice.words.begin(), choice.words.end(), word);
  if (found == choice.words.end()) {
    return std::unexpected(
        usage(fmt::format("{} must be {}, not '{}'", name, enumerate(choice.words), text)));
  }
  choice.set(options, static_cast<std::size_t>(found - choice.words.begin()));
  return {};
}

}  // namespace

const std::vector<Setting>& server_settings() {
  static const std::vector<Setting> settings = make_settings();
  return settings;
}

const Setting& server_setting(std::string_view option) {
  const auto& all = server_settings();
  const auto found = std::find_if(all.begin(), all.end(), [option](const Setting& setting) {
    return setting.option == option;
  });
  ASSERT(found != all.end());
  return *found;
}

Step apply_setting(const Setting& setting, std::string_view name, const std::string& text,
                   ServerOptions& options) {
  if (const auto* kind = std::get_if<NumberKind>(&setting.kind)) {
    const auto number = cli::convert_duration(name, setting.value_name, text);
    if (!number) return std::unexpected(usage(number.error()));
    const auto value = cli::parse_number(name, *number, kind->minimum, kind->maximum);
    if (!value) return std::unexpected(usage(value.error()));
    kind->set(options, *value);
    return {};
  }
  if (const auto* kind = std::get_if<TextKind>(&setting.kind)) {
    if (text.empty()) return std::unexpected(usage(fmt::format("{} must not be empty", name)));
    kind->place(options) = text;
    return {};
  }
  if (const auto* kind = std::get_if<ChoiceKind>(&setting.kind))
    return apply_choice(*kind, name, text, options);
  if (const auto* kind = std::get_if<FlagKind>(&setting.kind)) {
    const auto value = cli::parse_boolean(name, text);
    if (!value) return std::unexpected(usage(value.error()));
    kind->place(options) = *value;
    return {};
  }
  const auto& special = std::get<SpecialKind>(setting.kind);
  return special.read == nullptr ? Step() : special.read(name, text, options);
}

std::string show_setting(const Setting& setting, const ServerOptions& options) {
  ServerOptions copy = options;  // `place` gives a reference that could be written to
  if (const auto* kind = std::get_if<NumberKind>(&setting.kind))
    return std::to_string(kind->get(copy));
  if (const auto* kind = std::get_if<TextKind>(&setting.kind)) return kind->place(copy);
  if (const auto* kind = std::get_if<ChoiceKind>(&setting.kind))
    return std::string(kind->words.at(kind->get(copy)));
  if (const auto* kind = std::get_if<FlagKind>(&setting.kind))
    return kind->place(copy) ? "true" : "false";
  const auto& special = std::get<SpecialKind>(setting.kind);
  return special.show == nullptr ? "" : special.show(copy);
}

std::string default_of(const Setting& setting) {
  if (const auto* kind = std::get_if<SpecialKind>(&setting.kind))
    return std::string(kind->default_text);
  return show_setting(setting, ServerOptions{});
}

std::vector<cli::OptionSpec> setting_options() {
  std::vector<cli::OptionSpec> options;
  for (const Setting& setting : server_settings()) {
    cli::OptionSpec option{std::string(setting.option), setting.short_name,
                           std::string(setting.value_name), std::string(setting.help)};
    if (const auto* kind = std::get_if<ChoiceKind>(&setting.kind))
      option.choices.assign(kind->words.begin(), kind->words.end());
    if (!setting.value_name.empty() && !setting.is_remembered)
      option.fallback = default_of(setting);
    option.variable = setting.variable;
    options.push_back(std::move(option));
  }
  return options;
}

std::expected<std::string, std::string> parse_host(const std::string& text) {
  const bool bare_ipv6 = text.find(':') != std::string::npos && !text.starts_with('[');
  TRY(const auto endpoint, client::parse_endpoint((bare_ipv6 ? "[" + text + "]" : text) + ":1"));
  return endpoint.host;
}

bool is_setting_key(std::string_view key) {
  const auto& all = server_settings();
  return std::any_of(all.begin(), all.end(),
                     [key](const Setting& setting) { return setting.file_key == key; });
}

}  // namespace server
