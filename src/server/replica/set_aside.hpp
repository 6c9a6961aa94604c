// Moves diverged data into the folder set-aside-N of the data directory. This is needed when the
// other nodes have continued from an earlier copy of this node's data. The node then starts without
// data, as if its disk had been replaced. Only the operator deletes the moved files.
#pragma once

#include <filesystem>
#include <set>

#include "raft/core/types.hpp"
#include "sqlite/file_system.hpp"

namespace server {

// Makes the next start set the data aside, also after a crash. Throws std::system_error.
void mark_for_setting_aside(sqlite::FileSystem& files, const std::filesystem::path& directory);
// The operator wants this data: neither this nor note_set_back() counts any more.
void forget_set_back(sqlite::FileSystem& files, const std::filesystem::path& directory);

// What was marked is set aside now; gives the folder, or an empty path where nothing was marked.
// REQUIRES: the directory's lock is held. Throws std::system_error.
std::filesystem::path set_aside_if_marked(sqlite::FileSystem& files,
                                          const std::filesystem::path& directory);

// The node was found to be set back, and stands aside after each start until its data is set aside,
// or its operator goes on with it (`ipam cluster recover`).
void note_set_back(sqlite::FileSystem& files, const std::filesystem::path& directory);
bool was_set_back(sqlite::FileSystem& files, const std::filesystem::path& directory);

// Stores and loads the nodes with which a fork is undecided (raft::Host::on_undecided_forks).
void note_undecided_forks(sqlite::FileSystem& files, const std::filesystem::path& directory,
                          const std::set<raft::NodeId>& nodes);
std::set<raft::NodeId> undecided_forks(sqlite::FileSystem& files,
                                       const std::filesystem::path& directory);

// The node had data once: whatever its configuration says, it founds no cluster.
bool has_data_aside(sqlite::FileSystem& files, const std::filesystem::path& directory);

}  // namespace server
