#include "cli/target.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <vector>

#include "client/failover_connection.hpp"

namespace cli {

namespace {

using TargetResult = base::Result<Target, CommandError>;

using Nodes = std::vector<client::FailoverConnection::Node>;

// Every request passes through this connection, which adds idempotency keys and retries.
Target target_of(const Hooks& hooks, Nodes nodes, std::string name) {
  return {std::make_unique<client::FailoverConnection>(
              std::move(nodes), client::FailoverOptions{.clock = hooks.retry_clock}),
          std::move(name)};
}

TargetResult connect_to(const Hooks& hooks, const net::ClientTls& tls, std::string_view source,
                        const std::string& text) {
  const bool is_list = text.find(',') != std::string::npos;
  std::vector<client::ServerUrl> urls;
  for (const std::string& item : is_list ? split_list(text) : std::vector<std::string>{text}) {
    auto url = client::parse_server_url(item);
    if (!url) return base::fail(usage(fmt::format("{} '{}' {}", source, item, url.error())));
    urls.push_back(std::move(*url));
  }
  if (urls.empty()) return base::fail(usage(fmt::format("{} '{}' has no URL", source, text)));
  net::TlsContext::Pointer context;
  if (std::ranges::any_of(urls, &client::ServerUrl::tls)) {
    auto made = net::TlsContext::client(tls);
    if (!made) return base::fail(failed(made.error()));
    context = std::move(*made);
  }
  Nodes nodes;
  nodes.reserve(urls.size());
  for (const client::ServerUrl& url : urls)
    nodes.push_back({to_string(url), hooks.connect(url, url.tls ? context : nullptr)});
  std::string name = nodes.size() == 1 ? nodes[0].name : text;
  return target_of(hooks, std::move(nodes), std::move(name));
}

// A server of this machine: it knows whoever can read its local token, and we know its certificate,
// which need not name the loopback address.
TargetResult client_of(const Hooks& hooks, net::ClientTls tls, const RunningServer& server) {
  tls.fingerprint = server.fingerprint;
  auto target = connect_to(hooks, tls, "server", server.url);
  if (target) target->token = hooks.local_token_of(server.data_dir).value_or("");
  return target;
}

// A server that runs says best where it listens (--port may differ from the file's api_addr).
TargetResult cluster_node_of_config(const Hooks& hooks, const net::ClientTls& tls,
                                    const std::string& file) {
  const auto config = hooks.read_cluster_config(file);
  if (!config) return base::fail(failed(config.error()));
  const auto running = hooks.server_of(config->data_dir);
  if (running) return client_of(hooks, tls, *running);
  return connect_to(hooks, tls, "api_addr", config->url);
}

TargetResult cluster_node_of_directory(const Hooks& hooks, const net::ClientTls& tls,
                                       const std::string& data_dir) {
  if (const auto running = hooks.server_of(data_dir)) return client_of(hooks, tls, *running);
  const auto config = hooks.read_cluster_config(data_dir + "/cluster.json");
  if (config) return connect_to(hooks, tls, "api_addr", config->url);
  return base::fail(CommandError{
      ExitCode::not_reachable,
      fmt::format("no cluster node is running with the data directory {}; start the node with "
                  "`ipam server --cluster`, or choose a server with --server URL",
                  data_dir)});
}

TargetResult standalone(const Hooks& hooks, const net::ClientTls& tls,
                        const std::string& data_dir, bool needs_server, DataUse use) {
  if (const auto running = hooks.server_of(data_dir)) return client_of(hooks, tls, *running);
  if (needs_server) {
    return base::fail(CommandError{
        ExitCode::not_reachable,
        fmt::format("this command requires a running server, but none is running with the data "
                    "directory {}; start one with `ipam server`, or choose one with --server URL",
                    data_dir)});
  }
  auto embedded = hooks.open_embedded(data_dir, use);
  // A server may have taken the directory between the two questions: what was opened may be that.
  if (embedded) {
    Nodes nodes;
    nodes.push_back({data_dir, std::move(*embedded)});
    Target target = target_of(hooks, std::move(nodes), data_dir);
    target.token = hooks.local_token_of(data_dir).value_or("");
    return target;
  }
  if (const auto running = hooks.server_of(data_dir)) return client_of(hooks, tls, *running);
  return base::fail(failed(embedded.error()));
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
    return base::fail(usage(fmt::format(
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

// Whom to trust and what to show, from options and variables.
base::Result<net::ClientTls, CommandError> choose_tls(const Arguments& arguments,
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
    return base::fail(usage("--client-cert and --client-key must be used together"));
  return tls;
}

}  // namespace

TargetResult choose_target(const Arguments& arguments, const Environment& environment,
                           const Hooks& hooks, bool cluster_command, bool needs_server,
                           DataUse use) {
  bool cluster = arguments.has("cluster") || cluster_command;
  if (!cluster) {
    if (const auto text = environment.get("IPAM_CLUSTER_MODE")) {
      const auto mode = parse_boolean("IPAM_CLUSTER_MODE", *text);
      if (!mode) return base::fail(usage(mode.error()));
      cluster = *mode;
    }
  }
  const auto choice = choose_tls(arguments, environment);
  if (!choice) return base::fail(choice.error());
  const net::ClientTls& tls = *choice;
  const auto directory = [&hooks, &tls, cluster, needs_server, use](const std::string& data_dir) {
    return cluster ? cluster_node_of_directory(hooks, tls, data_dir)
                   : standalone(hooks, tls, data_dir, needs_server, use);
  };
  if (const auto url = arguments.get("server")) return connect_to(hooks, tls, "--server", *url);
  if (const auto file = arguments.get("config")) return cluster_node_of_config(hooks, tls, *file);
  if (const auto data_dir = arguments.get("db")) {
    if (data_dir->empty()) return base::fail(usage("--db must not be empty"));
    return directory(*data_dir);
  }
  if (const auto url = environment.get("IPAM_SERVER"))
    return connect_to(hooks, tls, "IPAM_SERVER", *url);
  if (cluster) {
    if (const auto file = environment.get("IPAM_CONFIG_FILE"))
      return cluster_node_of_config(hooks, tls, *file);
  }
  if (const auto data_dir = environment.get("IPAM_DB_PATH")) return directory(*data_dir);
  const std::string data_dir = cluster ? cluster_data_dir_default : data_dir_default;
  if (hooks.has_database(data_dir)) {
    auto target = directory(data_dir);
    if (target) target->note = note_of_hidden_service(hooks, data_dir);
    return target;
  }
  if (auto service = service_of_machine(hooks, tls, cluster)) return std::move(*service);
  // A database that was created here during a restart would hide the service from then on.
  // A cluster command also gets here while a standalone service runs.
  if (const auto unit = hooks.enabled_unit(); unit && hooks.machine_servers().empty()) {
    return base::fail(CommandError{
        ExitCode::not_reachable,
        fmt::format("the service {0} is enabled on this machine, but it is not running. Start it "
                    "with `systemctl start {0}`, or use --server URL or --db DIR",
                    *unit)});
  }
  return directory(data_dir);
}

base::Result<std::string, CommandError> choose_token(const Arguments& arguments,
                                                     const Environment& environment) {
  const bool given = arguments.has("token");
  const std::string token =
      given ? *arguments.get("token") : environment.get("IPAM_TOKEN").value_or("");
  // RFC 6750 §2.1 allows fewer; what matters is that nothing can end the header field.
  const bool visible =
      std::all_of(token.begin(), token.end(), [](char c) { return c > ' ' && c <= '~'; });
  if (!visible) {
    return base::fail(usage(fmt::format("{} contains a character that is not valid in a token",
                                        given ? "--token" : "IPAM_TOKEN")));
  }
  return token;
}

}  // namespace cli
