// Opening a database file of ours: alone (exclusive lock), with a write-ahead log and full syncs,
// and only if it is whole and of the right kind. One place for the settings and for the texts that
// a user reads when a file is damaged, foreign or in use.
#pragma once

#include <cstdint>
#include <expected>
#include <filesystem>
#include <string>

#include "sqlite/file_system.hpp"
#include "sqlite/sqlite.hpp"

namespace sqlite {

// The page cache of a newly opened file.
inline constexpr int usual_cache_pages = 4000;  // 16 MiB

// What kind of file it must be.
struct Format {
  std::string_view kind;             // for texts: "Raft log"
  std::int32_t application_id = 0;   // PRAGMA application_id
  std::int32_t version = 0;          // PRAGMA user_version
  std::string_view remedy;           // what the user can do where the file is lost; a sentence
  std::int32_t later_versions = 0;   // How many versions after `version` are accepted too.
};

// Who checks the structure of a file that is opened.
enum class Check : std::uint8_t {
  now,    // opening does
  later,  // whoever opens it, by check_structure() or a StructureCheck
};

// Opens, locks and checks; what it then holds is durable. Syncs at every commit; the owner
// checkpoints. A write-ahead log that is found may come from another moment than the file, so
// closing leaves both unchanged until the owner has read them and calls checkpoint_on_close(true).
// The error is "FILE: what is wrong. What to do."
std::expected<Connection, std::string> open_database(FileSystem& files,
                                                     const std::filesystem::path& path,
                                                     const Format& format,
                                                     Check check = Check::now);

// Whether every page is where it belongs, and every key in its order (PRAGMA quick_check): "ok" or
// what is wrong. Throws Error. `is_cancelled` is passed to Connection::read_ahead().
std::string check_structure(Connection& connection, const std::function<bool()>& is_cancelled = {});

// Opens a standalone copy to be read; nothing is written, in the file or beside it. Its structure
// is not checked. The same errors; one that has or wants a write-ahead log is refused.
std::expected<Connection, std::string> open_copy(FileSystem& files,
                                                 const std::filesystem::path& path,
                                                 const Format& format);

// Makes `path` by the SQL of `schema` as one step: a crash leaves all of it or nothing
// that open_database() would see. False where one, or its write-ahead log, exists. Throws Error or
// std::system_error.
bool create_database(FileSystem& files, const std::filesystem::path& path, const Format& format,
                     const std::string& schema);

// The sentence of open_database() for an error that came up later.
std::string describe(const std::filesystem::path& path, const Format& format, const Error& error);
// The same for damage that the owner found in the content.
std::string describe_damage(const std::filesystem::path& path, const Format& format,
                            std::string_view what);

}  // namespace sqlite
