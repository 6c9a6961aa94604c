// Reads the data directory of a stopped node through a temporary copy. Opening the original would
// change it, and it must never apply entries that its cluster may have replaced.
#pragma once

#include <cstddef>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "cli/run.hpp"
#include "cli/support/backup_stream.hpp"
#include "server/replica/node_files.hpp"

namespace server {

// Returns false for entries that the servers write themselves, such as elections and expiries.
bool holds_client_write(const raft::Entry& entry);

// Counts the clients' writes after `index` in the directory's raft.db. An unreadable log has none.
std::size_t count_logged_writes(const std::filesystem::path& directory, raft::Index index);

// Returns whether the directory's own disk has the room that a reading command needs.
bool has_room_to_read(const std::filesystem::path& directory, cli::DataUse use);

// Copies the databases to TMPDIR, for a command that lacks the room to read them in place. The
// error is a message for the user. REQUIRES: the caller holds the directory's lock.
std::expected<std::unique_ptr<cli::ScratchDirectory>, std::string> copy_databases(
    const std::filesystem::path& directory, cli::DataUse use);

struct NodeCopy {
  std::unique_ptr<cli::ScratchDirectory> scratch;
  NodeSpec spec;                   // It opens the copy.
  std::vector<std::string> notes;  // They tell the user how far to trust its data.
};

// The error is a message for the user.
std::expected<NodeCopy, std::string> copy_stopped_node(const std::filesystem::path& directory);

}  // namespace server
