#include "app/settings/config_commands.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <sstream>
#include <map>
#include <optional>
#include <string>
#include <tuple>

#include "app/node_directory.hpp"
#include "app/settings/config_change.hpp"
#include "app/settings/service_environment.hpp"
#include "app/start_advice.hpp"
#include "base/file_descriptor.hpp"
#include "base/shell_quoting.hpp"
#include "base/text.hpp"
#include "base/try.hpp"
#include "server/config/cluster_secret.hpp"
#include "server/config/options.hpp"
#include "server/config/settings.hpp"

namespace server {
namespace {

// An empty value removes its key.
using ConfigEdits = std::map<std::string, std::string>;

constexpr std::string_view keys_of_identity[] = {
    "node_id", "cluster_id", "data_dir", "join", "initial_members", "enable_single_node"};
// A running node notices a new content of these files.
constexpr std::string_view keys_of_reloaded_files[] = {"ldap_password_file", "oidc_secret_file",
                                                       "tls_cert", "tls_key"};

// Returns nullptr for an unknown key, and for the addresses, which are members of ClusterConfig.
const Setting* setting_of_key(const std::string& key) {
  const auto found = std::ranges::find(server_settings(), key, &Setting::file_key);
  return key.empty() || key == "api_addr" || found == server_settings().end() ? nullptr : &*found;
}

cli::CommandResult check_config_key(const std::string& key) {
  if (std::ranges::contains(keys_of_identity, key))
    return std::unexpected(cli::usage(fmt::format(
        "{} is fixed when the node is created. To replace a node, see docs/run/membership.md",
        key)));
  std::vector<std::string> known{"raft_addr"};
  std::string option = key;
  std::ranges::replace(option, '_', '-');
  for (const Setting& setting : server_settings()) {
    if (!setting.file_key.empty()) known.emplace_back(setting.file_key);
    if (setting.option != option || setting.file_key == key || setting.variable.empty()) continue;
    return std::unexpected(cli::usage(
        setting.file_key.empty()
            ? fmt::format("cluster.json cannot hold {}; set {} in the node's environment", key,
                          setting.variable)
            : fmt::format("the key for --{} is {}", option, setting.file_key)));
  }
  if (std::ranges::contains(known, key)) return {};
  const std::string similar = cli::nearest(key, known);
  return std::unexpected(cli::usage(fmt::format(
      "unknown setting '{}'; {}", cli::printable(key),
      similar.empty() ? "see docs/reference/cli.md" : "did you mean " + similar + "?")));
}

std::expected<ConfigEdits, cli::CommandError> read_config_edits(const cli::Arguments& arguments,
                                                                bool has_values) {
  ConfigEdits edits;
  for (std::string_view value : arguments.positionals()) {
    const std::string key(base::take_until(value, '='));
    TRY_VOID(check_config_key(key));
    if (value.empty() == has_values)
      return std::unexpected(cli::usage(
          fmt::format("use either `ipam config set {0}=VALUE` or `ipam config unset {0}`", key)));
    if (!edits.emplace(key, value).second)
      return std::unexpected(cli::usage(key + " is given twice"));
    // A start does not check a value for as long as a variable overrides it.
    ServerOptions checked;
    if (const Setting* const setting = setting_of_key(key); setting != nullptr && has_values)
      TRY_VOID(apply_setting(*setting, key, std::string(value), checked));
  }
  return edits;
}

// The node may be stopped, and may never have run.
std::expected<std::string, cli::CommandError> find_local_config(
    const cli::Arguments& arguments, const cli::Environment& environment) {
  std::ignore = arguments.has("cluster");  // It is implied, so it deserves no warning.
  if (arguments.has("server"))
    return std::unexpected(
        cli::usage("settings are local to a node, so run this command on its machine "
                   "and without --server"));
  if (const auto file = named_config_file(arguments, environment)) return *file;
  std::vector<std::filesystem::path> directories{cluster_data_dir_default};
  std::error_code ec;
  for (const auto& entry : std::filesystem::directory_iterator("/var/lib", ec))
    if (base::trim(entry.path().filename().string(), "0123456789") == "ipam-node")
      directories.push_back(entry);
  std::erase_if(directories, [&ec](const std::filesystem::path& directory) {
    return !std::filesystem::exists(directory / cluster_config_name, ec);
  });
  if (directories.size() == 1) return (directories[0] / cluster_config_name).string();
  return std::unexpected(cli::failed(
      directories.empty()
          ? "found no cluster.json. Run this command as root on a node, or name the node's "
            "directory with --db. A standalone server takes only options and environment variables"
          : fmt::format("this machine has nodes in {} and {}; choose one with --db",
                        directories[0].string(), directories[1].string())));
}

// A file keeps its name if possible, because a running node reads it there. The name of the source
// is never used, since a directory's "ca.pem" would then replace the cluster's.
std::string installed_name(const ClusterConfig& config, const std::string& key) {
  std::string name = key;
  if (key == "peer_tls_ca") name = "ca.pem";
  if (key == "peer_tls_ca_key") name = "ca.key";
  if (key == "cluster_secret_file") name = cluster_secret_name;
  if (const auto old = config.settings.find(key);
      old != config.settings.end() && is_free_file_name(old->second) &&
      old->second != "issued.pem" && old->second != cluster_secret_name)
    name = old->second;
  const auto has_name = [&key, &name](const auto& other) {
    return other.first != key && std::filesystem::path(other.second).lexically_normal() == name;
  };
  while (std::ranges::any_of(config.settings, has_name)) name.insert(0, key + ".");
  return name;
}

void edit_config(const std::string& key, const std::string& value, ConfigChange& change) {
  ClusterConfig& config = change.config;
  if (key == "raft_addr") {
    config.raft_addr = value;
    if (config.initial_members.contains(config.node_id))
      config.initial_members[config.node_id] = value;
  } else if (key == "api_addr") {
    config.api_addr = value.empty() ? ClusterConfig().api_addr : value;
    if (value.empty() && config.has_authority()) listen_on_both_families(config);
  } else if (value.empty()) {
    config.settings.erase(key);
  } else if (const Setting* setting = setting_of_key(key); setting && setting->is_file()) {
    change.sources[key] = value;
    config.settings[key] = installed_name(config, key);
  } else {
    config.settings[key] = value;
  }
}

void warn_of_overrides(const ConfigEdits& edits, const cli::Environment& environment,
                       std::string_view owner, std::vector<std::string>& warnings) {
  const auto check = [&](const std::string& key, const std::string& variable) {
    if (edits.contains(key) && environment.get(variable))
      warnings.push_back(fmt::format("{} in the environment of {} overrides {}; remove it there",
                                     variable, owner, key));
  };
  check("cluster_secret_file", "IPAM_CLUSTER_SECRET");
  for (const Setting& setting : server_settings()) {
    const std::string key(setting.file_key);
    check(key, std::string(setting.variable));
    if (setting.is_remembered && edits.contains(key) && edits.at(key).empty())
      warnings.push_back(fmt::format("once required, {0} stays so unless you set {0}=off", key));
  }
}

void print_config_edits(const ConfigEdits& edits, const ClusterConfig& before,
                        const ConfigChange& change, std::ostream& out) {
  out << fmt::format("Node {} ({}):\n", before.node_id, change.file);
  for (const auto& [key, value] : edits) {
    const Setting* const setting = setting_of_key(key);
    std::string text = "is " + (value.empty() ? "not set" : value);
    if (change.sources.contains(key))
      text = fmt::format("is ./{}, a copy of {}", change.config.settings.at(key), value);
    else if (setting != nullptr && setting->is_file() && before.settings.contains(key))
      text += fmt::format(", but its file {} was kept", before.settings.at(key));
    out << fmt::format("  {} {}\n", key, cli::printable(text));
  }
}

void print_remaining_steps(const ConfigEdits& edits, const ClusterConfig& before,
                           const ClusterConfig& config, const std::optional<ServerUnit>& unit,
                           std::ostream& out) {
  bool needs_restart = config != before;
  bool is_shared = edits.contains("cluster_secret_file");
  for (const auto& [key, value] : edits) {
    const Setting* const setting = setting_of_key(key);
    if (setting != nullptr && !setting->is_local) is_shared = true;
    if (value.empty() || !std::ranges::contains(keys_of_reloaded_files, key)) needs_restart = true;
  }
  out << '\n';
  if (is_shared) out << "Make the same change on the other nodes.\n";
  if (!needs_restart)
    out << "A node that already uses these files reads them again without a restart.\n";
  else
    out << "To apply the change, restart one node at a time"
        << (unit ? ":\n  systemctl restart " + unit->name : ".") << '\n';
  if (edits.contains("cluster_secret_file"))
    out << "Do not wait for /health, because a node needs a majority with the same secret.\n";
  if (edits.contains("raft_addr"))
    out << fmt::format("Then run this on another member:\n"
                       "  ipam cluster set-address {} {} --cluster\n",
                       config.node_id, base::shell_word(config.raft_addr));
  if (is_shared && config.has_authority())
    out << "Then save a new invitation (`ipam cluster invite`), because a restore uses its "
           "settings.\n";
}

cli::CommandResult change_config(const cli::Arguments& arguments, const cli::Environment& own,
                                 cli::Io& io, bool has_values) {
  TRY(const ConfigEdits edits, read_config_edits(arguments, has_values));
  TRY(const std::string file, find_local_config(arguments, own));
  // Without the lock, one of two simultaneous changes would be lost.
  const auto folder = std::filesystem::path(file).replace_filename(".");
  const base::FileDescriptor lock(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!lock.is_open() || ::flock(lock.get(), LOCK_EX) != 0)
    return std::unexpected(cli::failed(
        fmt::format("cannot change {}: {}", file, std::generic_category().message(errno))));
  if (std::error_code ec; std::filesystem::is_symlink(file, ec))
    return std::unexpected(
        cli::failed(file + " is a symbolic link; edit the file that it leads to"));
  const auto before = read_cluster_config(file);
  if (!before) return std::unexpected(cli::failed(before.error()));
  ConfigChange change{file, *before};
  for (const auto& [key, value] : edits) edit_config(key, value, change);
  if (edits.contains("raft_addr") || edits.contains("api_addr"))
    if (!check_node_ports(change.config))
      return std::unexpected(cli::usage("raft_addr and api_addr need different ports"));

  const auto unit = unit_of_directory(before->node_id, data_directory(*before, file));
  const cli::Environment environment = unit ? service_environment(before->node_id) : own;
  TRY(auto warnings, apply_config_change(change, environment));
  warn_of_overrides(edits, environment, unit ? unit->name : "this shell", warnings);
  print_config_edits(edits, *before, change, io.out);
  std::ostringstream steps;
  print_remaining_steps(edits, *before, change.config, unit, steps);
  io.print_steps(steps.str());
  for (const std::string& text : warnings) io.print_note("Warning: " + cli::printable(text));
  return {};
}

template <bool has_values>
std::optional<cli::CommandResult> run_config(const cli::Arguments& arguments,
                                             const cli::Environment& environment, cli::Io& io) {
  return change_config(arguments, environment, io, has_values);
}

}  // namespace

std::vector<cli::Command> config_commands() {
  const cli::OptionSpec config{"config", 0, "FILE",
                               "cluster.json to change (default: that of this machine's node)"};
  const cli::CommandSpec set{
      "config set",
      "Change settings of the local cluster node. The command checks the result as a start would, "
      "and copies the files that you name into the node's directory. It does not restart the node.",
      {{"KEY=VALUE", "key of cluster.json and its new value", false, true}},
      {config},
      {"ipam config set history_retention=730",
       "ipam config set tls_cert=company.pem tls_key=company.key --db node1-data"}};
  const cli::CommandSpec unset{"config unset",
                               "Return settings of the local node to their defaults.",
                               {{"KEY", "key to remove from cluster.json", false, true}},
                               {config},
                               {"ipam config unset tls_cert tls_key"}};
  return {{.spec = set, .perform_without_server = run_config<true>},
          {.spec = unset, .perform_without_server = run_config<false>}};
}

}  // namespace server
