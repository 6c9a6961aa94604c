#include "server/replica/set_aside.hpp"

#include <fmt/format.h>

#include <sstream>

#include "sqlite/sqlite.hpp"

namespace server {
namespace {

namespace fs = std::filesystem;

// The name of the folder that marks an unfinished move. The folder exists only while diverged data
// is being moved to set-aside-N.
constexpr const char* unfinished_name = "setting-aside";

// The name of the file that marks a node as rolled back to an old disk snapshot. While the file
// exists, the node does not take part in the cluster.
constexpr const char* note_name = "set-back";

// The name of a file with one node id per line. The logs of these nodes have diverged from this
// node's log, and it is unknown which side was rolled back.
constexpr const char* diverged_name = "diverged";

fs::path folder(const fs::path& directory, unsigned number) {
  return directory / fmt::format("set-aside-{}", number);
}

// Switches the moved state.db out of WAL mode, so that `ipam restore` can read it like a backup. A
// failure is ignored, because no data is lost and `ipam restore` reports the problem.
void make_readable(sqlite::FileSystem& files, const fs::path& state) {
  try {
    sqlite::Connection(state, sqlite::OpenMode::existing, files.vfs())
        .text("PRAGMA journal_mode=DELETE");
  } catch (const sqlite::Error&) {
    return;
  }
}

}  // namespace

void mark_for_setting_aside(sqlite::FileSystem& files, const fs::path& directory) {
  fs::create_directory(directory / unfinished_name);
  files.sync_directory(directory);
}

void note_set_back(sqlite::FileSystem& files, const fs::path& directory) {
  files.open(directory / note_name, sqlite::FileMode::create)->sync();
  files.sync_directory(directory);
}

bool was_set_back(sqlite::FileSystem& files, const fs::path& directory) {
  return files.exists(directory / note_name);
}

void note_undecided_forks(sqlite::FileSystem& files, const fs::path& directory,
                          const std::set<raft::NodeId>& nodes) {
  if (nodes.empty()) {
    files.remove(directory / diverged_name);
  } else {
    std::string text;
    for (const raft::NodeId id : nodes) text += fmt::format("{}\n", id.value());
    const fs::path draft = directory / "diverged.new";
    files.remove(draft);
    const auto file = files.open(draft, sqlite::FileMode::create_new);
    file->write_at(0, text);
    file->sync();
    files.rename(draft, directory / diverged_name);
  }
  files.sync_directory(directory);
}

std::set<raft::NodeId> undecided_forks(sqlite::FileSystem& files, const fs::path& directory) {
  std::set<raft::NodeId> nodes;
  if (!files.exists(directory / diverged_name)) return nodes;
  const auto file = files.open(directory / diverged_name, sqlite::FileMode::read);
  std::istringstream lines(file->read_at(0, file->size()));
  for (std::uint64_t id = 0; lines >> id;) nodes.emplace(id);
  return nodes;
}

void forget_forks(sqlite::FileSystem& files, const fs::path& directory) {
  for (const char* name : {diverged_name, note_name}) {
    if (!files.exists(directory / name)) continue;
    files.remove(directory / name);
    files.sync_directory(directory);
  }
}

void forget_set_back(sqlite::FileSystem& files, const fs::path& directory) {
  forget_forks(files, directory);
  std::error_code not_there;
  fs::remove(directory / unfinished_name, not_there);
  files.sync_directory(directory);
}

fs::path set_aside_if_marked(sqlite::FileSystem& files, const fs::path& directory) {
  const fs::path draft = directory / unfinished_name;
  if (!files.exists(draft)) return {};
  if (files.exists(directory / "state.db")) make_readable(files, directory / "state.db");
  for (const char* name : {"state.db-wal", "state.db", "raft.db-wal", "raft.db", "raft.last"})
    if (files.exists(directory / name)) files.rename(directory / name, draft / name);
  files.remove(directory / note_name);
  files.remove(directory / diverged_name);
  files.sync_directory(draft);
  unsigned number = 1;
  while (files.exists(folder(directory, number))) ++number;
  files.rename(draft, folder(directory, number));
  files.sync_directory(directory);
  return folder(directory, number);
}

bool has_data_aside(sqlite::FileSystem& files, const fs::path& directory) {
  return files.exists(folder(directory, 1));
}

}  // namespace server
