// Reads the source of `ipam restore`: a backup file, a stream, or the state.db of a stopped node
// with its write-ahead log. The source is never changed. Errors are messages for the user.
#pragma once

#include <cstdint>
#include <expected>
#include <filesystem>
#include <string>

#include "cli/run.hpp"
#include "sqlite/file_system.hpp"
#include "state/copies/provenance.hpp"

namespace server {

// True if `source` is a file in SQLite's write-ahead mode, which a backup never is.
bool is_node_database(const std::string& source);

// Performs the checks of the source that are possible before `directory` is created.
std::expected<void, std::string> check_restore_source(const std::string& source,
                                                      const std::filesystem::path& directory);

// Replaces `draft` with a self-contained copy of the source. Throws std::system_error.
std::expected<void, std::string> copy_restore_source(sqlite::FileSystem& files,
                                                     const std::string& source,
                                                     const std::filesystem::path& draft,
                                                     cli::Io& io);

// Returns a line about what a node's state.db at `revision` lacks. It is empty for a backup.
std::string describe_missing_writes(const std::string& source, std::uint64_t revision);

// Returns what is known about the origin of `source`, and leaves only the database in `draft`, its
// checked copy.
std::expected<std::optional<state::Provenance>, std::string> take_provenance(
    sqlite::FileSystem& files, const std::string& source, const std::filesystem::path& draft);

}  // namespace server
