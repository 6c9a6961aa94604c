// Reads the data directory of a stopped node through a temporary copy. Opening the original would
// change it, and it must never apply entries that its cluster may have replaced.
#pragma once

#include <cstddef>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "cli/support/backup_stream.hpp"
#include "server/replica/node_files.hpp"

namespace server {

// Returns false for entries that the servers write themselves, such as elections and expiries.
bool holds_client_write(const raft::Entry& entry);

// Counts the clients' writes after `index` in the directory's raft.db. An unreadable log has none.
std::size_t count_logged_writes(const std::filesystem::path& directory, raft::Index index);

struct NodeCopy {
  std::unique_ptr<cli::ScratchDirectory> scratch;
  NodeSpec spec;                   // It opens the copy.
  std::vector<std::string> notes;  // They tell the user how far to trust its data.
};

// The error is a message for the user.
base::Result<NodeCopy, std::string> copy_stopped_node(const std::filesystem::path& directory);

}  // namespace server
