// Decides whether a data directory may be opened as a standalone database or as a cluster node.
// Instance::open() makes this check for every server, and for every command that opens a data
// directory directly.
#pragma once

#include <filesystem>
#include <string>

#include "server/replica/node_files.hpp"
#include "sqlite/file_system.hpp"

namespace server {

// The name of the file that marks an unfinished recovery. `ipam cluster recover` creates the file
// before it changes the data directory, and removes the file at the end.
inline constexpr const char* recovery_marker_name = "recovering";

// The name of the file that marks a directory as last used by a server, whose next start gives
// leases a grace period. A command that writes without a server removes the file.
inline constexpr const char* server_marker_name = "used-by-server";

// True if the directory was prepared for a cluster node, whether or not that node ever ran.
bool is_cluster_directory(sqlite::FileSystem& files, const std::filesystem::path& directory);

// Opens the node's files with open_node_files(). Fails if `ipam cluster recover` was interrupted in
// the directory, or if a standalone server tries to use the directory of a cluster node. As an
// exception, an existing standalone database opens even if its directory has a cluster.json.
// A sole initial member whose databases were removed starts without members, like a joining node.
std::expected<NodeFiles, std::string> open_for_use(sqlite::FileSystem& files, const NodeSpec& spec,
                                                   std::uint64_t incarnation, state::Post post,
                                                   state::OnFailure on_failure);

// Returns the highest command format version that is used in the Raft log or that the cluster
// configuration has activated.
ipam::CommandVersion stored_command_version(const NodeFiles& files);

// Returns true if state.db or the Raft log records that authentication was required. After a crash,
// only the log may have that record.
bool stores_auth_requirement(const NodeFiles& files);

}  // namespace server
