#include "raft/replica/data_directory.hpp"

#include <fmt/format.h>

#include "base/try.hpp"
#include "raft/core/log.hpp"
#include "raft/node/recovery.hpp"
#include "sqlite/files.hpp"

namespace raft {
namespace {

void create_durably(sqlite::FileSystem& files, const std::filesystem::path& directory) {
  if (std::filesystem::is_directory(directory)) return;
  create_durably(files, directory.parent_path());
  std::filesystem::create_directory(directory);
  files.sync_directory(directory.parent_path());
}

}  // namespace

std::expected<DataDirectory::Contents, std::string> DataDirectory::open(const Identity& identity) {
  create_durably(files_, std::filesystem::absolute(path_));
  if (!LogStore::exists(files_, path_)) {
    if (files_.exists(snapshot_path())) return damaged("raft.db is missing");
    if (auto made = LogStore::create(files_, path_, identity); !made)
      return std::unexpected(made.error());
  }
  TRY(auto store, LogStore::open(files_, path_));
  TRY(LoadedLog log, store->load());
  if (log.identity.node_id != identity.node_id)
    return std::unexpected(fmt::format("{} belongs to node {}. Give node {} its own data directory",
                                       path_.string(), log.identity.node_id.value(),
                                       identity.node_id.value()));
  if (log.is_end_unknown) return damaged("raft.db-wal and raft.last are missing");

  std::optional<Snapshot> snapshot;
  if (files_.exists(snapshot_path())) {
    snapshot = decode_snapshot(read_snapshot());
    if (!snapshot) return damaged("the snapshot is damaged");
    files_.sync_directory(path_);  // The previous process may have died just after the rename.
  }
  const SnapshotMeta saved = snapshot ? snapshot->header.meta : SnapshotMeta();
  if (saved.last.index < log.compacted.index) return damaged("the snapshot is missing or too old");
  if (!Log(log.compacted, log.entries).matches(saved.last)) {
    if (saved.last.index <= log.hard_state.commit)
      return damaged("the snapshot does not belong to the log");
    store->persist(finish_installation(log, saved));
  }
  return Contents{std::move(store), std::move(log), std::move(snapshot)};
}

void DataDirectory::write_snapshot(base::BytesView bytes) {
  const std::filesystem::path temporary = sqlite::with_suffix(snapshot_path(), ".new");
  files_.remove(temporary);
  const auto file = files_.open(temporary, sqlite::FileMode::create_new);
  file->write_at(0, bytes);
  file->sync();
  sqlite::rename_durably(files_, temporary, snapshot_path());
}

base::Bytes DataDirectory::read_snapshot() {
  const auto file = files_.open(snapshot_path(), sqlite::FileMode::read);
  return file->read_at(0, file->size());
}

std::unexpected<std::string> DataDirectory::damaged(std::string_view what) const {
  return std::unexpected(
      fmt::format("{}: {}. If the other nodes have a quorum, move this directory "
                  "away and start the node again to receive their data",
                  path_.string(), what));
}

}  // namespace raft
