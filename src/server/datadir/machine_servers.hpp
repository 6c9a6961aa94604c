// Finds the ipam servers that run on this machine, for CLI commands that are run without --server.
// systemd gives each ipam unit a directory below /run/ipam (RuntimeDirectory). Each server writes
// its URL there, so that even users without access to the data directory can find the server.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/log.hpp"
#include "cli/common/running_server.hpp"
#include "server/datadir/directory_lock.hpp"

namespace server {

inline constexpr const char* machine_servers_directory = "/run/ipam";

// Locks the directory in $RUNTIME_DIRECTORY and returns the lock, or nullptr if this process has no
// such directory. Clients ignore a directory that is not locked, so they never use the files of a
// crashed server.
std::unique_ptr<DirectoryLock> hold_runtime_directory(base::Logger& logger);

// Returns the running servers, sorted by the names of their directories.
std::vector<cli::RunningServer> machine_servers(
    const std::filesystem::path& directory = machine_servers_directory);

// Returns the name of an enabled systemd unit for an ipam server, even if the unit is stopped.
// Symbolic links that an uninstalled package left behind are ignored.
std::optional<std::string> enabled_server_unit(
    const std::filesystem::path& directory = "/etc/systemd/system/multi-user.target.wants");

struct ServerUnit {
  std::string name;
  std::string data_dir;
};

// Returns the systemd unit for this node, or for a standalone server if `node_id` is 0, provided
// that its file is installed on this machine.
std::optional<ServerUnit> installed_unit(std::uint64_t node_id);

}  // namespace server
