#include "server/datadir/machine_servers.hpp"

#include <algorithm>
#include <cstdlib>
#include <string>
#include <utility>

namespace server {

std::unique_ptr<DirectoryLock> hold_runtime_directory(base::Logger& logger) {
  const char* const given = std::getenv("RUNTIME_DIRECTORY");
  // Accept only ipam's own directories, because the process may have inherited the variable from
  // another systemd service.
  if (given == nullptr || !std::string(given).starts_with("/run/ipam/")) return nullptr;
  auto lock = DirectoryLock::try_acquire(given);
  if (lock && *lock) {
    (*lock)->let_all_read();
    return std::move(*lock);
  }
  logger.warning(
      "server", "ipam commands on this machine cannot find this server without --server: {}",
      lock.has_value() ? std::string(given) + " is in use by another ipam process" : lock.error());
  return nullptr;
}

std::vector<cli::RunningServer> machine_servers(const std::filesystem::path& directory) {
  std::error_code ec;
  std::vector<std::filesystem::path> found;
  for (std::filesystem::directory_iterator entry(directory, ec), end; !ec && entry != end;
       entry.increment(ec))
    found.push_back(entry->path());
  std::sort(found.begin(), found.end());
  std::vector<cli::RunningServer> servers;
  for (const std::filesystem::path& path : found) {
    if (auto server = server_of(path)) servers.push_back(std::move(*server));
  }
  return servers;
}

std::optional<std::string> enabled_server_unit(const std::filesystem::path& directory) {
  std::error_code ec;
  for (std::filesystem::directory_iterator entry(directory, ec), end; !ec && entry != end;
       entry.increment(ec)) {
    std::string name = entry->path().filename();
    std::error_code ignored;
    if ((name == "ipam.service" || name.starts_with("ipam-cluster@")) &&
        std::filesystem::exists(entry->path(), ignored))
      return name;
  }
  return std::nullopt;
}

std::optional<ServerUnit> installed_unit(std::uint64_t node_id) {
  const char* const file = node_id == 0 ? "ipam.service" : "ipam-cluster@.service";
  for (const char* const root : {"/etc", "/run", "/usr/local/lib", "/usr/lib", "/lib"}) {
    std::error_code ec;
    if (!std::filesystem::exists(std::filesystem::path(root) / "systemd/system" / file, ec))
      continue;
    if (node_id == 0) return ServerUnit{"ipam", "/var/lib/ipam"};
    const std::string id = std::to_string(node_id);
    return ServerUnit{"ipam-cluster@" + id, "/var/lib/ipam-node" + id};
  }
  return std::nullopt;
}

}  // namespace server
