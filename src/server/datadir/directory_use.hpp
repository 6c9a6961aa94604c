// Decides whether a data directory may be opened as a standalone database or as a cluster node.
// Instance::open() makes this check for every server, and for every command that opens a data
// directory directly.
#pragma once

#include <filesystem>
#include <string>

#include "server/replica/node_files.hpp"
#include "sqlite/file_system.hpp"

namespace server {

// `ipam cluster recover` creates this file before it changes the directory and removes it when it
// has finished, so the file reveals an interrupted recovery.
inline constexpr const char* recovery_marker_name = "recovering";

// True if the directory was prepared for a cluster node, whether or not that node ever ran.
bool is_cluster_directory(sqlite::FileSystem& files, const std::filesystem::path& directory);

// Opens the files like open_node_files(), unless that would create or run a standalone database in
// the directory of a cluster node, or a recovery of the directory was interrupted. A standalone
// database that already exists beside a cluster.json still opens.
base::Result<NodeFiles, std::string> open_for_use(sqlite::FileSystem& files, const NodeSpec& spec,
                                                  std::uint64_t incarnation, state::Post post,
                                                  state::OnFailure on_failure);

// Returns the highest command version that the files contain or have activated.
ipam::CommandVersion stored_command_version(const NodeFiles& files);

}  // namespace server
