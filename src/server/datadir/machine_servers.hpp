// Lets a command that names no server find the servers on its machine. systemd gives each ipam unit
// a directory below /run/ipam (RuntimeDirectory). The server publishes its URL there, so that users
// who cannot read the data directory can find it too.
#pragma once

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

// Returns this process's directory from RUNTIME_DIRECTORY, or nullptr if there is none. It is
// locked like a data directory, so files that a crashed server left there are ignored.
std::unique_ptr<DirectoryLock> hold_runtime_directory(base::Logger& logger);

// Returns the running servers, sorted by the names of their directories.
std::vector<cli::RunningServer> machine_servers(
    const std::filesystem::path& directory = machine_servers_directory);

// Returns the name of an enabled unit that runs a server, whether or not it is running. The links
// of a package that was removed do not count.
std::optional<std::string> enabled_server_unit(
    const std::filesystem::path& directory = "/etc/systemd/system/multi-user.target.wants");

}  // namespace server
