#include "app/recovery/restore_source.hpp"

#include <fmt/format.h>

#include <fstream>

#include "app/recovery/node_copy.hpp"
#include "cli/common/hints.hpp"
#include "cli/support/backup_stream.hpp"
#include "server/datadir/directory_lock.hpp"
#include "sqlite/files.hpp"
#include "state/copies/backup_file.hpp"

namespace server {
namespace {

// Resolves symbolic links, because SQLite keeps the write-ahead log next to the real file and not
// next to a link to that file.
std::filesystem::path resolved(const std::filesystem::path& path) {
  std::error_code ec;
  return std::filesystem::weakly_canonical(std::filesystem::absolute(path, ec), ec);
}

bool lies_within(const std::filesystem::path& file, const std::filesystem::path& folder) {
  const auto relative = resolved(file).lexically_relative(resolved(folder));
  return !relative.empty() && *relative.begin() != "..";
}

std::expected<void, std::string> copy_bytes(sqlite::FileSystem& files, const std::string& source,
                                            const std::filesystem::path& to, cli::Io& io) {
  const auto target = files.open(to, sqlite::FileMode::create_new);
  std::uint64_t size = 0;
  bool has_room = true;
  auto read = cli::read_pieces(source, io, [&](std::string_view bytes) {
    has_room = sqlite::has_room(files.space(to.parent_path()), bytes.size());
    if (has_room) target->write_at(size, bytes);
    size += bytes.size();
    return has_room;
  });
  if (has_room) return read;
  return std::unexpected(
      fmt::format("{}: too little free disk space for the backup. Free some disk "
                  "space, or choose another --data-dir",
                  to.parent_path().string()));
}

std::string stale_backup_command(const std::string& directory) {
  return fmt::format("`ipam backup FILE{} --stale`", cli::shell_option("db", directory));
}

}  // namespace

bool is_node_database(const std::string& source) {
  if (cli::is_stream(source)) return false;
  // The offset of the "write version" byte in the database header. Its value is 2 in write-ahead
  // mode (SQLite's file format §1.3).
  constexpr std::streamoff write_version_offset = 18;
  std::ifstream file(source, std::ios::binary);
  std::error_code ec;
  return file.seekg(write_version_offset).get() == 2 ||
         std::filesystem::exists(sqlite::with_suffix(resolved(source), "-wal"), ec);
}

std::expected<void, std::string> check_restore_source(const std::string& source,
                                                      const std::filesystem::path& directory) {
  if (cli::is_stream(source)) return {};
  std::error_code ec;
  const auto type = std::filesystem::status(source, ec).type();
  if (type == std::filesystem::file_type::not_found)
    return std::unexpected(fmt::format("{}: there is no such file", source));
  if (type == std::filesystem::file_type::directory)
    return std::unexpected(
        fmt::format("{} is a directory. Give the path of a backup file. To make one "
                    "from a stopped node, run {}. If its raft.db is lost, give the "
                    "path {}",
                    source, stale_backup_command(source),
                    (std::filesystem::path(source) / "state.db").string()));
  if (lies_within(source, directory))
    return std::unexpected(
        fmt::format("{} is inside the data directory that the restore would create. "
                    "Choose another --data-dir, or move the file elsewhere",
                    source));
  if (!is_node_database(source)) return {};
  if (const auto server = server_of(resolved(source).parent_path()))
    return std::unexpected(
        fmt::format("{} is in use by the server at {}. Stop the server first, or "
                    "create a backup with `ipam backup` and restore from that file",
                    source, server->url));
  return {};
}

std::expected<void, std::string> copy_restore_source(sqlite::FileSystem& files,
                                                     const std::string& source,
                                                     const std::filesystem::path& draft,
                                                     cli::Io& io) {
  sqlite::remove_database(files, draft);
  if (auto copied = copy_bytes(files, source, draft, io); !copied) return copied;
  if (!is_node_database(source)) return {};
  const std::filesystem::path log = sqlite::with_suffix(resolved(source), "-wal");
  if (files.exists(log)) {
    auto copied = copy_bytes(files, log, sqlite::with_suffix(draft, "-wal"), io);
    if (!copied) return copied;
  }
  return state::fold_write_ahead_log(files, draft);
}

std::string describe_missing_writes(const std::string& source, std::uint64_t revision) {
  if (!is_node_database(source)) return {};
  const std::filesystem::path directory = resolved(source).parent_path();
  if (const std::size_t count = count_logged_writes(directory, raft::Index(revision)); count > 0)
    return fmt::format("Warning: {} is behind the raft.db beside it, so the restored data lacks {} "
                       "of the node's writes. To keep them, run {}, and restore that file into an "
                       "empty directory instead.\n",
                       source, count, stale_backup_command(directory));
  return fmt::format("Note: {} is the database of a node, not a backup. If that node did not stop "
                     "cleanly, its last writes may be missing.\n",
                     source);
}

std::expected<std::optional<state::Provenance>, std::string> take_provenance(
    sqlite::FileSystem& files, const std::string& source, const std::filesystem::path& draft) {
  if (is_node_database(source))
    return state::provenance_of_directory(files, resolved(source).parent_path());
  try {
    const state::BackupTrailer trailer = state::read_trailer(files, draft);
    std::filesystem::resize_file(draft, trailer.offset);
    return trailer.provenance;
  } catch (const std::system_error& error) {
    return std::unexpected(std::string(error.what()));
  }
}

}  // namespace server
