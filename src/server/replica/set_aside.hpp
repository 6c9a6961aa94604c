// Moves diverged data into the folder set-aside-N of the data directory. This is needed when the
// other nodes have continued from an earlier copy of this node's data. The node then starts without
// data, as if its disk had been replaced. Only the operator deletes the moved files.
#pragma once

#include <filesystem>
#include <set>

#include "raft/core/types.hpp"
#include "sqlite/file_system.hpp"

namespace server {

// Makes the next start move the data to set-aside-N, even after a crash. Throws std::system_error.
void mark_for_setting_aside(sqlite::FileSystem& files, const std::filesystem::path& directory);
// Removes the marker files that mark_for_setting_aside() and note_set_back() created. Call this
// when the operator has chosen to keep this node's data.
void forget_set_back(sqlite::FileSystem& files, const std::filesystem::path& directory);

// Removes the marks of note_set_back() and note_undecided_forks(). Call this before a new raft.db
// is created, because they describe the previous one. Throws std::system_error.
void forget_forks(sqlite::FileSystem& files, const std::filesystem::path& directory);

// Moves the data to set-aside-N if mark_for_setting_aside() was called. Returns that folder, or an
// empty path if nothing was moved. Throws std::system_error.
// REQUIRES: the directory's lock is held.
std::filesystem::path set_aside_if_marked(sqlite::FileSystem& files,
                                          const std::filesystem::path& directory);

// Records that the node was rolled back. It then takes no part in the cluster until its data has
// been moved aside or the operator runs `ipam cluster recover`.
void note_set_back(sqlite::FileSystem& files, const std::filesystem::path& directory);
bool was_set_back(sqlite::FileSystem& files, const std::filesystem::path& directory);

// These two functions store and load the ids of nodes whose logs have diverged from this node's
// log, when it is unknown which side was rolled back. See raft::Host::on_undecided_forks.
void note_undecided_forks(sqlite::FileSystem& files, const std::filesystem::path& directory,
                          const std::set<raft::NodeId>& nodes);
std::set<raft::NodeId> undecided_forks(sqlite::FileSystem& files,
                                       const std::filesystem::path& directory);

// Returns true if the node has moved data aside. Such a node never bootstraps a cluster, whatever
// its configuration says.
bool has_data_aside(sqlite::FileSystem& files, const std::filesystem::path& directory);

}  // namespace server
