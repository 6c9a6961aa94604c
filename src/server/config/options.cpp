#include "server/config/options.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "base/assert.hpp"
#include "base/file.hpp"
#include "base/text.hpp"
#include "base/try.hpp"
#include "client/endpoint.hpp"
#include "net/loopback.hpp"
#include "server/config/cluster_secret.hpp"
#include "server/config/ignored_variables.hpp"
#include "server/config/ldap_settings.hpp"
#include "server/config/oidc_settings.hpp"
#include "server/config/proxy_settings.hpp"
#include "server/config/settings.hpp"

namespace server {

using cli::CommandError;
using cli::usage;

namespace {

// The value of a setting's variable. What starts with tcp:// is none of ours: Kubernetes sets
// IPAM_PORT=tcp://10.0.0.1:80 in each pod beside a service named ipam.
std::optional<std::string> get_variable(const Setting& setting,
                                        const cli::Environment& environment) {
  if (setting.variable.empty()) return std::nullopt;
  auto value = environment.get(std::string(setting.variable));
  if (value && value->starts_with("tcp://")) return std::nullopt;
  return value;
}

// Each setting by itself: its option, or else its variable.
Step read_each(const cli::Arguments& arguments, const cli::Environment& environment,
               ServerOptions& options) {
  for (const Setting& setting : server_settings()) {
    const std::string option(setting.option);
    if (auto text = arguments.get(option)) {
      if (setting.value_name.empty()) text = "true";
      options.origins[option] = {Origin::Source::option, "--" + option};
      if (auto done = apply_setting(setting, "--" + option, *text, options); !done) return done;
    } else if (const auto value = get_variable(setting, environment)) {
      options.origins[option] = {Origin::Source::variable, std::string(setting.variable)};
      if (auto done = apply_setting(setting, setting.variable, *value, options); !done)
        return done;
    }
  }
  if (arguments.has("address")) {
    if (arguments.has("host") || arguments.has("port"))
      return std::unexpected(usage("--address cannot be combined with --host or --port"));
    options.origins["host"] = options.origins["port"] = options.origins["address"];
  }
  return {};
}

// What cluster.json gives and neither option nor variable has given.
Step read_file(ServerOptions& options) {
  if (!options.cluster) return {};
  const auto endpoint = client::parse_endpoint(options.cluster->api_addr);
  ASSERT(endpoint.has_value());  // check_cluster_config() has seen it
  const auto is_open = [&options](const Setting& setting) {
    return options.origins.try_emplace(std::string(setting.option),
                                       Origin{Origin::Source::file, options.config_file})
        .second;
  };
  if (is_open(server_setting("host"))) options.host = endpoint->host;
  if (is_open(server_setting("port"))) options.port = endpoint->port;
  const auto folder = std::filesystem::path(options.config_file).parent_path();
  for (const auto& [key, given] : options.cluster->settings) {
    for (const Setting& setting : server_settings()) {
      if (setting.file_key != key || !is_open(setting)) continue;
      const bool is_path = setting.is_file() && !given.empty();
      const std::string text = is_path ? (folder / given).string() : given;
      const std::string name = fmt::format("{}: {}:", options.config_file, key);
      if (auto done = apply_setting(setting, name, text, options); !done) return done;
    }
  }
  return {};
}

Step read_restored_retention(ServerOptions& options) {
  const Setting& setting = server_setting("history-retention");
  const std::string file = std::filesystem::path(options.data_dir) / restored_retention_name;
  std::error_code ec;
  if (options.cluster || options.origins.contains(setting.option) ||
      !std::filesystem::exists(file, ec))
    return {};
  constexpr std::size_t line_bytes = 64;
  const auto text = base::read_file(file, line_bytes);
  if (!text)
    return std::unexpected(
        usage(fmt::format("cannot read {}: {}. Check its owner, or pass "
                          "--history-retention",
                          file, text.error().message())));
  options.origins[std::string(setting.option)] = {Origin::Source::file, file};
  return apply_setting(setting, file, std::string(base::trim(*text, "\n")), options);
}

std::expected<bool, CommandError> is_cluster_mode(const cli::Arguments& arguments,
                                                  const cli::Environment& environment) {
  if (arguments.has("cluster")) return true;
  const auto text = environment.get("IPAM_CLUSTER_MODE");
  if (!text) return false;
  const auto mode = cli::parse_boolean("IPAM_CLUSTER_MODE", *text);
  if (!mode) return std::unexpected(usage(mode.error()));
  return *mode;
}

// --config, --db, IPAM_CONFIG_FILE, IPAM_DB_PATH, default: the first that is given.
void choose_config_file(const cli::Arguments& arguments, const cli::Environment& environment,
                        ServerOptions& options) {
  const auto use = [&options](std::string file, Origin origin) {
    options.config_file = std::move(file);
    options.origins["config"] = std::move(origin);
  };
  const auto in = [](std::string_view directory) {
    return fmt::format("{}/{}", directory, cluster_config_name);
  };
  if (const auto file = arguments.get("config"))
    use(*file, {Origin::Source::option, "--config"});
  else if (const auto directory = arguments.get("db"))
    use(in(*directory), {Origin::Source::option, "--db"});
  else if (const auto variable = environment.get("IPAM_CONFIG_FILE"))
    use(*variable, {Origin::Source::variable, "IPAM_CONFIG_FILE"});
  else if (const auto path = environment.get("IPAM_DB_PATH"))
    use(in(*path), {Origin::Source::variable, "IPAM_DB_PATH"});
  else
    options.config_file = in(cluster_data_dir_default);
}

Step read_data_dir(const cli::Arguments& arguments, const cli::Environment& environment,
                   ServerOptions& options) {
  const auto cluster_mode = is_cluster_mode(arguments, environment);
  if (!cluster_mode) return std::unexpected(cluster_mode.error());
  for (const char* option : {"db", "config"}) {
    if (arguments.get(option) == "")
      return std::unexpected(usage(fmt::format("--{} must not be empty", option)));
  }
  if (!*cluster_mode) {
    if (arguments.has("config")) return std::unexpected(usage("--config needs --cluster"));
    options.origins.erase("config");  // the variable may be set for other commands
    options.data_dir =
        arguments.get("db").value_or(environment.get("IPAM_DB_PATH").value_or(options.data_dir));
    return {};
  }
  if (arguments.has("config") && arguments.has("db")) {
    return std::unexpected(usage(
        "--db cannot be combined with --config, because cluster.json sets the data directory"));
  }
  choose_config_file(arguments, environment, options);
  auto config = read_cluster_config(options.config_file);
  if (!config) return std::unexpected(usage(config.error()));
  options.data_dir = data_directory(*config, options.config_file);
  options.origins["db"] = {Origin::Source::file, options.config_file};
  options.ignored = ignored_variables(*config, options.config_file, environment);
  options.cluster = std::move(*config);
  return {};
}

// --cluster-secret-file, IPAM_CLUSTER_SECRET, IPAM_CLUSTER_SECRET_FILE, cluster.json, or the one in
// the data directory: the first that is given.
Step read_cluster_secret(const cli::Environment& environment, ServerOptions& options) {
  if (!options.cluster) return {};
  const auto origin = options.origins.find("cluster-secret-file");
  const bool by_option =
      origin != options.origins.end() && origin->second.source == Origin::Source::option;
  if (!by_option && environment.get("IPAM_CLUSTER_SECRET")) {
    options.cluster_secret_file.clear();
    options.origins["cluster-secret-file"] = {Origin::Source::variable, "IPAM_CLUSTER_SECRET"};
  }
  const auto given = given_cluster_secret(options.cluster_secret_file, environment);
  if (!given) return std::unexpected(usage(given.error()));
  const auto kept = *given ? given : kept_cluster_secret(options.data_dir);
  if (!kept) return std::unexpected(usage(kept.error()));
  options.cluster_secret = kept->value_or("");
  std::error_code ec;
  const bool is_set = options.origins.contains("peer-auth");
  const bool is_remembered =
      !is_set &&
      std::filesystem::exists(std::filesystem::path(options.data_dir) / peer_auth_marker_name, ec);
  // Tokens would be useless if a stranger could write through the Raft port.
  options.is_peer_auth_implied =
      !is_set && !is_remembered && options.auth_required && options.has_exposed_raft_port();
  if (is_remembered || options.is_peer_auth_implied) options.peer_auth_required = true;
  const bool proves = !options.cluster_secret.empty() || !options.peer_tls_cert.empty();
  if (!options.peer_auth_required || proves) return {};
  const auto place = std::filesystem::path(options.data_dir) / cluster_secret_name;
  std::string_view way_out;
  if (is_remembered)
    way_out = ". The directory has required peer authentication before, so only --peer-auth off "
              "starts the node without it";
  if (options.is_peer_auth_implied)
    way_out = ". Until all nodes run with that secret, add --peer-auth off (see docs/run/tls.md)";
  return std::unexpected(usage(fmt::format(
      "{} needs the cluster's secret, but this node has none. Copy {} from another node to {}, "
      "pass the file with --cluster-secret-file, or use node certificates (--peer-tls-cert){}",
      options.is_peer_auth_implied ? "--auth required implies peer authentication, which"
                                   : "--peer-auth required",
      cluster_secret_name, place.string(), way_out)));
}

// A node with the CA's key uses its own certificate on each port for which none is given.
Step choose_issued_certificate(ServerOptions& options) {
  if (!options.cluster) return {};
  if (options.peer_tls_ca_key.empty()) {
    if (options.tls_names.empty()) return {};
    return std::unexpected(usage("--tls-names needs --peer-tls-ca-key"));
  }
  if (options.peer_tls_ca.empty())
    return std::unexpected(usage("--peer-tls-ca-key needs --peer-tls-ca"));
  options.issued_certificate = std::filesystem::path(options.data_dir) / "issued.pem";
  if (options.tls_cert.empty() && options.tls_key.empty())
    options.tls_cert = options.tls_key = options.issued_certificate;
  if (options.peer_tls_cert.empty() && options.peer_tls_key.empty())
    options.peer_tls_cert = options.peer_tls_key = options.issued_certificate;
  return {};
}

// TLS between the nodes: each shows a certificate and knows whom to trust.
Step check_peer_tls(const ServerOptions& options) {
  std::string given, missing;
  for (const auto& [option, file] : {std::pair{"--peer-tls-cert", &options.peer_tls_cert},
                                     std::pair{"--peer-tls-key", &options.peer_tls_key},
                                     std::pair{"--peer-tls-ca", &options.peer_tls_ca}})
    (file->empty() ? missing : given) = option;
  if (given.empty() || missing.empty()) return {};
  return std::unexpected(usage(fmt::format("{} needs {} as well", given, missing)));
}

// One lost heartbeat must not start an election.
Step check_heartbeat(ServerOptions& options) {
  const auto origin = options.origins.find("heartbeat-ms");
  if (origin == options.origins.end()) {
    options.heartbeat_ms = std::min(options.heartbeat_ms, options.election_timeout_ms / 5);
    return {};
  }
  const auto& range = std::get<NumberKind>(server_setting("heartbeat-ms").kind);
  const auto checked =
      cli::parse_number(origin->second.name, std::to_string(options.heartbeat_ms), range.minimum,
                        options.election_timeout_ms / 2);
  if (!checked)
    return std::unexpected(usage(checked.error().message + " (half the election timeout)"));
  return {};
}

Step check_tls(const ServerOptions& options) {
  if (options.tls_cert.empty() != options.tls_key.empty())
    return std::unexpected(usage("--tls-cert and --tls-key must be used together"));
  if (!options.tls_client_ca.empty() && options.tls_cert.empty())
    return std::unexpected(usage("--tls-client-ca needs --tls-cert and --tls-key"));
  return {};
}

std::expected<cli::OutputFormat, CommandError> read_format(const cli::Arguments& arguments) {
  const std::string name = arguments.get("output").value_or("table");
  if (name == "table" || name == "wide") return cli::OutputFormat::table;
  if (name == "json") return cli::OutputFormat::json;
  if (name == "csv") return cli::OutputFormat::csv;
  return std::unexpected(
      usage(fmt::format("--output must be table, wide, json or csv, not '{}'", name)));
}

struct OptionGroup {
  std::string_view heading;
  std::string_view prefixes;  // An option belongs to the first group that has a prefix of its name.
};

constexpr OptionGroup option_groups[] = {
    {"TLS for clients", "tls-"},
    {"Sign-in", "public-url session- personal-token- oidc- ldap- check-directory"},
    {"Reverse proxy", "proxy-"},
    {"Cluster", "raft- peer- cluster- election- heartbeat- log-entries-"},
    {"Logs and retention", "log- history- audit- idempotency-"},
    {"Limits and timeouts", "connections- request body- answer- handshake- write- pace- idle-"}};
constexpr std::string_view common_server_options[] = {"port",    "host",   "db",
                                                      "cluster", "config", "auth"};

std::vector<cli::OptionSpec> in_groups(std::vector<cli::OptionSpec> options) {
  std::vector<cli::OptionSpec> grouped;
  const auto take = [&](std::string_view heading, const auto& is_member) {
    for (const cli::OptionSpec& option : options)
      if (is_member(option)) grouped.emplace_back(option).group = heading;
    std::erase_if(options, is_member);
  };
  take("", [](const cli::OptionSpec& option) {
    return std::ranges::count(common_server_options, option.name) > 0;
  });
  for (const OptionGroup& group : option_groups)
    for (const std::string_view prefix : base::split_list(group.prefixes, " "))
      take(group.heading,
           [prefix](const cli::OptionSpec& option) { return option.name.starts_with(prefix); });
  take("Other options", [](const cli::OptionSpec&) { return true; });
  return grouped;
}

}  // namespace

bool ServerOptions::has_exposed_raft_port() const {
  if (!cluster || has_peer_tls()) return false;
  const auto endpoint = client::parse_endpoint(raft_listen_address());
  return !endpoint || !net::is_loopback(endpoint->host);
}

cli::CommandSpec server_spec() {
  cli::CommandSpec spec{"server", "Run a standalone server or a cluster node."};
  spec.options = setting_options();
  spec.options.push_back(
      {"explain-config", 0, "",
       "print the value of every setting and where the value came from (option, environment, file "
       "or default), then exit without starting the server"});
  spec.options.push_back(
      {"check-directory", 0, "USER",
       "look this user up on every server of --ldap-url, and print the user's entry and groups or "
       "the step that failed, then exit without starting the server"});
  spec.options = in_groups(std::move(spec.options));
  spec.examples = {"ipam server", "ipam server --port 9000 --db /var/lib/ipam",
                   "ipam server --cluster --config node1-data/cluster.json --port 8081",
                   "ipam server --port 9000 --explain-config"};
  return spec;
}

std::expected<ServerOptions, CommandError> parse_server_options(
    const std::vector<std::string>& args, const cli::Environment& environment) {
  const auto arguments = cli::parse_arguments(server_spec(), args);
  if (!arguments) return std::unexpected(usage(arguments.error()));
  ServerOptions options;
  if (arguments->has("help")) {
    options.help = true;
    return options;
  }
  if (arguments->has("explain-config")) {
    const auto format = read_format(*arguments);
    if (!format) return std::unexpected(format.error());
    options.explain = *format;
  }
  options.checked_user = arguments->get("check-directory");
  if (options.checked_user && options.explain)
    return std::unexpected(usage("--check-directory cannot be combined with --explain-config"));
  // Options before the file: wrong usage is reported even where the file is broken too.
  if (auto done = read_each(*arguments, environment, options); !done)
    return std::unexpected(done.error());
  if (auto done = read_data_dir(*arguments, environment, options); !done)
    return std::unexpected(done.error());
  if (auto done = read_file(options); !done) return std::unexpected(done.error());
  TRY_VOID(read_restored_retention(options));
  if (auto done = choose_issued_certificate(options); !done) return std::unexpected(done.error());
  if (auto done = check_peer_tls(options); !done) return std::unexpected(done.error());
  if (auto done = read_cluster_secret(environment, options); !done)
    return std::unexpected(done.error());
  if (auto done = check_heartbeat(options); !done) return std::unexpected(done.error());
  if (auto done = check_tls(options); !done) return std::unexpected(done.error());
  if (auto done = complete_proxy_settings(options); !done) return std::unexpected(done.error());
  TRY_VOID(check_ldap_settings(options));
  if (auto done = check_oidc_settings(options); !done) return std::unexpected(done.error());
  options.unused_options = arguments->unread_options();
  return options;
}

}  // namespace server
