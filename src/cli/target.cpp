#include "cli/target.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <vector>

#include "base/try.hpp"
#include "cli/common/hints.hpp"
#include "client/failover_connection.hpp"
#include "net/loopback.hpp"

namespace cli {

namespace {

using TargetResult = std::expected<Target, CommandError>;

using Nodes = std::vector<client::FailoverConnection::Node>;

// Every request passes through this connection, which adds idempotency keys and retries.
Target target_of(const Hooks& hooks, Nodes nodes, std::string name) {
  auto connection = std::make_unique<client::FailoverConnection>(
      std::move(nodes), client::FailoverOptions{.clock = hooks.retry_clock});
  connection->keep_open(true);
  return {std::move(connection), std::move(name)};
}

// Creates `context` from `tls` if it is null and a URL needs it.
TargetResult connect_in_context(const Hooks& hooks, const net::ClientTls& tls,
                                net::TlsContext::Pointer& context, std::string_view source,
                                const std::string& text) {
  TRY(const auto urls, parse_server_urls(source, text));
  if (!context && std::ranges::any_of(urls, &client::ServerUrl::tls)) {
    auto made = net::TlsContext::client(tls);
    if (!made) return std::unexpected(failed(made.error()));
    context = std::move(*made);
  }
  Nodes nodes;
  nodes.reserve(urls.size());
  for (const client::ServerUrl& url : urls)
    nodes.push_back({to_string(url), hooks.connect(url, url.tls ? context : nullptr)});
  std::string name = nodes.size() == 1 ? nodes[0].name : text;
  return target_of(hooks, std::move(nodes), std::move(name));
}

void use_local_token(const Hooks& hooks, const std::string& data_dir, Target& target) {
  target.data_dir = data_dir;
  target.token = hooks.local_token_of(data_dir).value_or("");
}

// A server of this machine: it knows whoever can read its local token, and we know its certificate,
// which need not name the loopback address.
TargetResult client_of(const Hooks& hooks, net::ClientTls tls, const RunningServer& server) {
  tls.fingerprint = server.fingerprint;
  auto target = connect_to(hooks, tls, "server", server.url);
  if (target) use_local_token(hooks, server.data_dir, *target);
  return target;
}

TargetResult selected_with(std::string selector, TargetResult target) {
  if (target) target->selector = std::move(selector);
  return target;
}

// A server that runs says best where it listens (--port may differ from the file's api_addr).
TargetResult cluster_node_of_config(const Hooks& hooks, const net::ClientTls& tls,
                                    const std::string& file) {
  const auto config = hooks.read_cluster_config(file);
  if (!config) return std::unexpected(failed(config.error()));
  const auto running = hooks.server_of(config->data_dir);
  // Hints cannot repeat --config, because only the cluster commands accept it.
  if (running)
    return selected_with(" --cluster" + shell_option("db", config->data_dir),
                         client_of(hooks, tls, *running));
  return selected_with(shell_option("server", config->url),
                       connect_to(hooks, tls, "api_addr", config->url));
}

TargetResult cluster_node_of_directory(const Hooks& hooks, const net::ClientTls& tls,
                                       const std::string& data_dir) {
  if (const auto running = hooks.server_of(data_dir)) return client_of(hooks, tls, *running);
  const auto config = hooks.read_cluster_config(data_dir + "/cluster.json");
  if (config) return connect_to(hooks, tls, "api_addr", config->url);
  return std::unexpected(CommandError{
      ExitCode::not_reachable,
      fmt::format("no cluster node is running with the data directory {}; select a running cluster "
                  "with --server URL or IPAM_SERVER, or start the node with `ipam server "
                  "--cluster --config FILE`",
                  data_dir)});
}

TargetResult standalone(const Hooks& hooks, const net::ClientTls& tls,
                        const std::string& data_dir, bool needs_server, DataUse use) {
  if (const auto running = hooks.server_of(data_dir)) return client_of(hooks, tls, *running);
  if (needs_server) {
    return std::unexpected(CommandError{
        ExitCode::not_reachable,
        fmt::format("this command requires a running server, but none is running with the data "
                    "directory {}; start one with `ipam server{}`, or choose one with --server URL",
                    data_dir, data_dir == data_dir_default ? "" : shell_option("db", data_dir))});
  }
  auto embedded = hooks.open_embedded(data_dir, use);
  // A server may have taken the directory between the two questions: what was opened may be that.
  if (embedded) {
    Nodes nodes;
    nodes.push_back({data_dir, std::move(*embedded)});
    Target target = target_of(hooks, std::move(nodes), data_dir);
    use_local_token(hooks, data_dir, target);
    return target;
  }
  if (const auto running = hooks.server_of(data_dir)) return client_of(hooks, tls, *running);
  return std::unexpected(failed(embedded.error()));
}

// For whoever names nothing and has nothing of their own here. nullopt: no service runs.
std::optional<TargetResult> service_of_machine(const Hooks& hooks, const net::ClientTls& tls,
                                               bool cluster) {
  std::vector<RunningServer> servers = hooks.machine_servers();
  if (cluster) std::erase_if(servers, [](const auto& server) { return server.cluster_id == 0; });
  if (servers.empty()) return std::nullopt;
  const RunningServer& first = servers.front();
  // The nodes of one cluster have one database.
  const auto other = std::find_if(servers.begin() + 1, servers.end(), [&first](const auto& server) {
    return first.cluster_id == 0 || server.cluster_id != first.cluster_id;
  });
  if (other != servers.end()) {
    return std::unexpected(usage(fmt::format(
        "this machine runs servers with different databases, at {} and {}; choose a server with "
        "--server URL",
        first.url, other->url)));
  }
  return client_of(hooks, tls, first);
}

// Returns an empty string unless a database in the default directory hides a running service.
std::string note_of_hidden_service(const Hooks& hooks, const std::string& data_dir) {
  const std::vector<RunningServer> servers = hooks.machine_servers();
  if (servers.empty() || hooks.server_of(data_dir)) return "";
  return fmt::format(
      "using the database in ./{0}, and not the service at {1}. To use the service, run the "
      "command in another directory. To hide this note, pass --db {0}",
      data_dir, servers.front().url);
}

TargetResult chosen_by(std::string_view reason, TargetResult target) {
  if (target) target->reason = reason;
  return target;
}

// Uses the saved token and CA only if every URL is a saved one. `login` may be null.
TargetResult connect_with_login(const Hooks& hooks, net::ClientTls tls, const SavedLogin* login,
                                std::string_view source, const std::string& text) {
  TRY(const auto urls, parse_server_urls(source, text));
  if (login != nullptr) login = login->saved_for(urls);
  const std::string selector = shell_option("server", text);
  if (login == nullptr)
    return selected_with(selector, chosen_by(source, connect_to(hooks, tls, source, text)));
  tls = login->completed(std::move(tls));
  auto target = chosen_by(source, connect_in_context(hooks, tls, login->tls_context, source, text));
  if (target) {
    target->selector = selector;
    target->token = login->token;
    target->login_use = LoginUse::credentials;
  }
  return target;
}

// Returns true unless XDG_CONFIG_HOME has chosen the login, which the next command may then lack.
bool is_usual_login(const SavedLogin& login, const Environment& environment) {
  const Environment usual{[&environment](const std::string& name) {
    return name == "XDG_CONFIG_HOME" ? std::nullopt : environment.get(name);
  }};
  return login.file == login_file(usual);
}

// `data_dir` is the default directory, which the login hides.
TargetResult saved_cluster(const Hooks& hooks, const net::ClientTls& tls, const SavedLogin& login,
                           const Environment& environment, const std::string& data_dir) {
  const std::string source = "the login in " + login.file;
  if (!login.problem.empty())
    return std::unexpected(
        failed(fmt::format("cannot use {}: {}. Run `ipam login URL`, or `ipam "
                           "logout`",
                           source, login.problem)));
  auto target = connect_with_login(hooks, tls, &login, source, login.url_list());
  if (!target) return target;
  target->login_use = LoginUse::urls_and_credentials;
  if (is_usual_login(login, environment)) target->selector.clear();
  if (!hooks.has_database(data_dir)) return target;
  if (const auto running = hooks.server_of(data_dir); !running || !is_saved_server(login, *running))
    target->note = fmt::format("using your login at {0}, and not the database in ./{1}. To use "
                               "that database, pass --db {1}", cluster_name(login), data_dir);
  return target;
}

// Returns true if the user has asked for the cluster node of this machine.
std::expected<bool, CommandError> wants_local_node(const Arguments& arguments,
                                                   const Environment& environment,
                                                   bool cluster_command) {
  if (arguments.has("cluster")) return true;
  const auto text = environment.get("IPAM_CLUSTER_MODE");
  if (!text) return false;
  const auto mode = parse_boolean("IPAM_CLUSTER_MODE", *text);
  if (mode) return *mode;
  if (cluster_command) return true;
  return std::unexpected(usage(mode.error()));
}

}  // namespace

TargetResult choose_target(const Arguments& arguments, const Environment& environment,
                           const Hooks& hooks, const SavedLogin* login, bool cluster_command,
                           bool needs_server, DataUse use) {
  TRY(const bool is_local_node, wants_local_node(arguments, environment, cluster_command));
  if (is_local_node) login = nullptr;
  const bool cluster = is_local_node || cluster_command;
  TRY(const net::ClientTls tls, choose_tls(arguments, environment));
  const std::string mode = cluster ? " --cluster" : "";
  const std::string_view by_default = "the default directory";
  const auto directory = [&](std::string_view reason, const std::string& data_dir) {
    std::error_code unreadable;
    const bool may_open = !cluster || (use == DataUse::stale_backup &&
                                       std::filesystem::exists(data_dir + "/raft.db", unreadable));
    return selected_with(
        reason == by_default ? mode : mode + shell_option("db", data_dir),
        chosen_by(reason, may_open ? standalone(hooks, tls, data_dir, needs_server, use)
                                   : cluster_node_of_directory(hooks, tls, data_dir)));
  };
  if (const auto url = arguments.get("server"))
    return connect_with_login(hooks, tls, login, "--server", *url);
  if (const auto file = arguments.get("config"))
    return chosen_by("--config", cluster_node_of_config(hooks, tls, *file));
  if (const auto data_dir = arguments.get("db")) {
    if (data_dir->empty()) return std::unexpected(usage("--db must not be empty"));
    return directory("--db", *data_dir);
  }
  if (const auto url = environment.get("IPAM_SERVER"))
    return connect_with_login(hooks, tls, login, "IPAM_SERVER", *url);
  if (const auto file = environment.get("IPAM_CONFIG_FILE"); file && cluster)
    return chosen_by("IPAM_CONFIG_FILE", cluster_node_of_config(hooks, tls, *file));
  if (const auto data_dir = environment.get("IPAM_DB_PATH"))
    return directory("IPAM_DB_PATH", *data_dir);
  const std::string data_dir = cluster ? cluster_data_dir_default : data_dir_default;
  if (login != nullptr) return saved_cluster(hooks, tls, *login, environment, data_dir);
  if (hooks.has_database(data_dir)) {
    auto target = directory(by_default, data_dir);
    if (target) target->note = note_of_hidden_service(hooks, data_dir);
    return target;
  }
  if (auto service = service_of_machine(hooks, tls, cluster))
    return selected_with(mode, chosen_by("this machine's service", std::move(*service)));
  // A database that was created here during a restart would hide the service from then on.
  // A cluster command also gets here while a standalone service runs.
  if (const auto unit = hooks.enabled_unit(); unit && hooks.machine_servers().empty()) {
    return std::unexpected(CommandError{
        ExitCode::not_reachable,
        fmt::format("the service {0} is enabled on this machine, but it is not running. Start it "
                    "with `systemctl start {0}`, or use --server URL or --db DIR",
                    *unit)});
  }
  return directory(by_default, data_dir);
}

std::expected<std::vector<client::ServerUrl>, CommandError> parse_server_urls(
    std::string_view source, const std::string& text) {
  if (text.find('@') != std::string::npos)
    return std::unexpected(usage(fmt::format(
        "{} must not contain a user or a password: give a token with --token or IPAM_TOKEN",
        source)));
  const bool is_list = text.find(',') != std::string::npos;
  std::vector<client::ServerUrl> urls;
  for (const std::string& item : is_list ? split_list(text) : std::vector<std::string>{text}) {
    auto url = client::parse_server_url(item);
    if (!url) return std::unexpected(usage(fmt::format("{} '{}' {}", source, item, url.error())));
    // Every request adds the root of the API, which people often copy with the URL.
    constexpr std::string_view api_root = "/api/v1";
    if (url->prefix.ends_with(api_root)) url->prefix.resize(url->prefix.size() - api_root.size());
    urls.push_back(std::move(*url));
  }
  if (urls.empty()) return std::unexpected(usage(fmt::format("{} '{}' has no URL", source, text)));
  return urls;
}

TargetResult connect_to(const Hooks& hooks, const net::ClientTls& tls, std::string_view source,
                        const std::string& text) {
  net::TlsContext::Pointer context;
  return connect_in_context(hooks, tls, context, source, text);
}

std::string cluster_name(const SavedLogin& login) {
  std::string first = client::authority_of(login.urls.at(0));
  const std::size_t others = login.urls.size() - 1;
  if (others == 0) return first;
  return fmt::format("{} and {} other node{}", first, others, others == 1 ? "" : "s");
}

bool is_saved_server(const SavedLogin& login, const RunningServer& server) {
  const auto url = client::parse_server_url(server.url);
  const auto is_its_local_port = [&url](const client::ServerUrl& saved) {
    return saved.endpoint.port == url->endpoint.port && net::is_loopback(saved.endpoint.host);
  };
  return url && (login.has_url(*url) || std::ranges::any_of(login.urls, is_its_local_port));
}

std::expected<net::ClientTls, CommandError> choose_tls(const Arguments& arguments,
                                                       const Environment& environment) {
  const auto file = [&](const char* option, const char* variable) {
    const auto given = arguments.get(option);
    return given ? *given : environment.get(variable).value_or("");
  };
  net::ClientTls tls;
  tls.ca_file = file("ca-cert", "IPAM_CA_CERT");
  tls.certificate_file = file("client-cert", "IPAM_CLIENT_CERT");
  tls.key_file = file("client-key", "IPAM_CLIENT_KEY");
  tls.protocol = "http/1.1";
  if (tls.certificate_file.empty() != tls.key_file.empty())
    return std::unexpected(usage("--client-cert and --client-key must be used together"));
  return tls;
}

std::expected<std::string, CommandError> choose_token(const Arguments& arguments,
                                                      const Environment& environment) {
  const bool given = arguments.has("token");
  const std::string token =
      given ? *arguments.get("token") : environment.get("IPAM_TOKEN").value_or("");
  if (!has_only_token_characters(token)) {
    return std::unexpected(usage(fmt::format("{} contains a character that is not valid in a token",
                                             given ? "--token" : "IPAM_TOKEN")));
  }
  return token;
}

}  // namespace cli
