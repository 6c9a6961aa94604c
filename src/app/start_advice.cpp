#include "app/start_advice.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <filesystem>

#include "app/state_directory.hpp"
#include "base/shell_quoting.hpp"

namespace server {

std::optional<ServerUnit> unit_of_directory(std::uint64_t node_id, const std::string& directory) {
  auto unit = installed_unit(node_id);
  std::error_code ec;
  if (unit && std::filesystem::equivalent(unit->data_dir, directory, ec)) return unit;
  return std::nullopt;
}

bool was_secured(const ipam::StateMachine& state) {
  bool is_secured = state.counters().requires_authentication;
  state.for_each_token([&is_secured](const ipam::Token& token) {
    if (token.last_used_at || token.owner) is_secured = true;
  });
  return is_secured;
}

std::string start_advice(const std::optional<ClusterConfig>& cluster, const std::string& path,
                         EarlierUse use) {
  const bool is_secured = use == EarlierUse::secured;
  const auto lacks = [&cluster](const char* key) {
    return !cluster || !cluster->settings.contains(key);
  };
  const bool needs_auth = is_secured && lacks("auth");
  const auto unit = cluster ? unit_of_directory(cluster->node_id, data_directory(*cluster, path))
                            : unit_of_directory(0, path);
  if (unit)
    return fmt::format("\n{}{}Start it with:\n  systemctl enable --now {}\n",
                       state_directory_advice(unit->data_dir),
                       needs_auth ? "Keep IPAM_AUTH=required in the service's settings.\n" : "",
                       unit->name);
  std::string start = fmt::format("\nStart it with:\n  ipam server {} {}{}\n",
                                  cluster ? "--cluster --config" : "--db", base::shell_word(path),
                                  needs_auth ? " --auth required" : "");
  if (use == EarlierUse::none || (cluster && cluster->has_authority())) return start;
  std::string text =
      "\nipam cannot know the following security settings. If a service has them, start that\n"
      "service. Otherwise, add those that you use to the command below.\n"
      "  Listening address:    --host\n";
  if (!is_secured && lacks("auth")) text += "  Tokens:               --auth\n";
  if (lacks("oidc_issuer") && lacks("ldap_url") && lacks("proxy_sign_in") && lacks("proxy_groups"))
    text += "  Sign-in:              --public-url, --oidc-*, --ldap-*, --proxy-*\n";
  if (lacks("tls_cert")) text += "  TLS for clients:      --tls-cert, --tls-key\n";
  if (lacks("tls_client_ca")) text += "  Client certificates:  --tls-client-ca\n";
  if (cluster && lacks("peer_auth"))
    text += "  Peer authentication:  --peer-auth, --cluster-secret-file\n";
  if (cluster && lacks("peer_tls_cert"))
    text += "  TLS between nodes:    --peer-tls-cert, --peer-tls-key, --peer-tls-ca\n";
  return text + start;
}

std::string growth_advice(const ClusterConfig& cluster, const std::string& directory,
                          bool is_secured) {
  const std::string selector = node_selector(cluster, directory);
  std::string text;
  if (!is_secured)
    text = fmt::format("Then create the first token:\n  ipam token create root --role admin{}\n",
                       selector);
  const auto ca = cluster.settings.find("peer_tls_ca");
  text += fmt::format("Then invite each further node:\n  ipam cluster invite {} HOST{}\n",
                      cluster.node_id == 1 ? 2 : 1, selector);
  if (ca != cluster.settings.end())
    text += fmt::format("\nClients verify the nodes with a copy of {} (--ca-cert).\n",
                        (std::filesystem::path(directory) / ca->second).string());
  return text;
}

std::string node_selector(const ClusterConfig& cluster, const std::string& directory) {
  if (unit_of_directory(cluster.node_id, directory)) return " --cluster";
  return " --cluster --db " + base::shell_word(directory);
}

}  // namespace server
