// How commands that name no server find that of their machine. systemd gives each unit of ours a
// directory below /run/ipam (RuntimeDirectory); its server says there how it is reached, also to
// those who may not read the data directory.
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
