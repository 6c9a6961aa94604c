// Lets a command that names no server find the servers on its machine. systemd gives each ipam unit
// a directory below /run/ipam (RuntimeDirectory). The server publishes its URL there, so that users
// who cannot read the data directory can find it too.
#pragma once

#include <filesystem>
#include <memory>
#include <vector>

#include "base/log.hpp"
#include "cli/common/running_server.hpp"
#include "server/datadir/directory_lock.hpp"

namespace server {

inline constexpr const char* machine_servers_directory = "/run/ipam";

// Ours, as RUNTIME_DIRECTORY names it; nullptr where there is none. It is locked like a data
// directory, so that what a server that crashed has left there counts for nothing.
std::unique_ptr<DirectoryLock> hold_runtime_directory(base::Logger& logger);

// Those that serve, in the order of their directories' names.
std::vector<cli::RunningServer> machine_servers(
    const std::filesystem::path& directory = machine_servers_directory);

}  // namespace server
