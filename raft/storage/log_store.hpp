// raft.db: the log, the hard state and the identity of one data directory, on SQLite.
// Synchronous; one connection, used by one thread (the caller's raft storage thread).
//
// Durability: persist() returns only after COMMIT with synchronous=FULL. Any failure of it throws
// StorageFailure and poisons the store: nothing is ever retried, the node must stop (README.md).
#pragma once

#include <expected>
#include <filesystem>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "raft/core/message.hpp"
#include "raft/core/types.hpp"
#include "sqlite/file_system.hpp"

namespace raft {

class StorageFailure : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// Drawn or given when the directory is made; checked at each start and in each handshake.
struct Identity {
  std::uint64_t cluster_id = 0;
  NodeId node_id;
  std::uint64_t incarnation = 0;  // random, one per data directory

  friend bool operator==(const Identity&, const Identity&) = default;
};

// One transaction, applied in the order of the members.
struct PersistBatch {
  std::optional<HardState> hard_state;
  // Empties the log: it begins after this position.
  std::optional<SnapshotMeta> snapshot;
  // Contiguous; replaces all entries from entries.front().index on.
  std::vector<Entry> entries;
  // Drops the entries up to here and records the position.
  std::optional<LogPosition> compacted;
  std::optional<std::int64_t> clock_offset_ms = {};  // see DurableState

  bool empty() const {
    return !hard_state && !snapshot && entries.empty() && !compacted && !clock_offset_ms;
  }
};

struct LoadedLog {
  Identity identity;
  HardState hard_state;
  // The log begins after it; {0,0} for a whole log. Never beyond hard_state.commit.
  LogPosition compacted;
  std::vector<Entry> entries;  // each one's checksum has been verified
  // The side file knows of later entries than the database has: acknowledged entries are lost.
  // The node has to vote as if it still had them. Stays so across restarts until the log is as good
  // as one that ends at side_file_last. (A lost term or vote is put back from there by load().)
  bool regressed = false;
  LogPosition side_file_last;
  // raft.db was not closed, and both its write-ahead log and the side file are missing, so any
  // number of entries and votes may be lost. The store refuses to write.
  bool is_end_unknown = false;
  std::optional<std::int64_t> clock_offset_ms;  // see DurableState
};

class LogStore {
 public:
  // Ends every error that means that the log is lost. A caller may replace it with its own advice.
  static constexpr std::string_view remedy =
      "The Raft log of this node is lost. To recover, move the data directory away, and then add "
      "the node to the cluster under a new node id or restore a backup. Never copy the file from "
      "another node.";

  // Makes `directory`/raft.db. Fails where one exists, with a text for the user. `files` outlives
  // the store.
  static std::expected<void, std::string> create(sqlite::FileSystem& files,
                                                 const std::filesystem::path& directory,
                                                 const Identity& identity);
  // Opens and checks an existing one. The text names the file, what is wrong with it and what to
  // do.
  static std::expected<std::unique_ptr<LogStore>, std::string> open(
      sqlite::FileSystem& files, const std::filesystem::path& directory);
  // True also where something cannot be looked at: then it is not certain that nothing is there.
  static bool exists(sqlite::FileSystem& files, const std::filesystem::path& directory);

  ~LogStore();

  // Reads everything; to be called once, after open() and before persist(). The same errors.
  std::expected<LoadedLog, std::string> load();

  const Identity& identity() const;
  // Returns the end of the log that load() found to be lost (LoadedLog::regressed), if any.
  std::optional<LogPosition> lost() const;

  // Throws StorageFailure.
  void persist(const PersistBatch& batch);

  // Of the disk under the directory; nullopt where it cannot be told.
  std::optional<sqlite::Space> space() const;

  // Takes one bounded step toward returning the free pages of raft.db to the file system, if they
  // are most of the file and the disk needs them. If the disk lacks the room for a step, the step
  // is skipped. Any other I/O error throws StorageFailure. Call it after load(), and then about
  // once a second.
  void return_free_pages();

  // Folds the WAL into the database file, where it has grown to a size: to be called after each
  // persist(), once who waits for that one has been told. Throws StorageFailure.
  void checkpoint_if_due();
  void checkpoint();  // the same at any size

  // Throws StorageFailure if raft.db was deleted, replaced or overwritten since it was opened.
  // persist() also checks that the files are in place.
  void check_files();

  struct Verified {
    bool is_finished = false;  // The next call starts again at the beginning of the log.
    std::string damage;        // The next call reads the same rows, unless they are compacted.
  };
  // Verifies the next few rows of the log on the disk. Throws StorageFailure.
  Verified verify_next_rows();

 private:
  struct Implementation;
  explicit LogStore(std::unique_ptr<Implementation> implementation);
  std::unique_ptr<Implementation> implementation_;
};

}  // namespace raft
