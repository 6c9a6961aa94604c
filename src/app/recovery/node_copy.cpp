#include "app/recovery/node_copy.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <span>
#include <system_error>
#include <utility>

#include "base/shell_quoting.hpp"
#include "base/try.hpp"
#include "raft/node/envelope.hpp"
#include "server/config/cluster_config.hpp"
#include "server/datadir/directory_lock.hpp"
#include "sqlite/posix_file_system.hpp"
#include "state/copies/provenance.hpp"

namespace server {
namespace {

using FileNames = std::span<const char* const>;
constexpr std::array log_files{"raft.db", "raft.db-wal", "raft.last"};
constexpr std::array state_files{"state.db", "state.db-wal", state::provenance_name};

std::uint64_t size_of_existing(const std::filesystem::path& directory, FileNames names) {
  std::uint64_t total = 0;
  for (const char* name : names) {
    std::error_code ec;
    if (const auto bytes = std::filesystem::file_size(directory / name, ec); !ec) total += bytes;
  }
  return total;
}

// If the free space is unknown, the operation is tried and reports its own error.
std::optional<sqlite::Space> known_space(const std::filesystem::path& directory) {
  try {
    return sqlite::PosixFileSystem().space(directory);
  } catch (const std::system_error&) {
    return std::nullopt;
  }
}

// A backup copies state.db once more, next to the database.
std::expected<std::unique_ptr<cli::ScratchDirectory>, std::string> make_scratch_with_room(
    const std::filesystem::path& directory, cli::DataUse use) {
  TRY(auto scratch, cli::ScratchDirectory::make());
  const std::uint64_t bytes =
      size_of_existing(directory, log_files) +
      (use == cli::DataUse::read ? 1 : 2) * size_of_existing(directory, state_files);
  const auto space = known_space(scratch->path());
  if (!space || sqlite::has_room(*space, bytes)) return scratch;
  return std::unexpected(fmt::format(
      "{} has too little free disk space for a temporary copy of {}, so nothing was saved. Set "
      "TMPDIR to a directory with at least {} MiB free",
      std::filesystem::path(scratch->path()).parent_path().string(), directory.string(),
      ((bytes + sqlite::reserve_bytes_max) >> 20) + 1));
}

std::expected<void, std::string> copy_existing(const std::filesystem::path& from,
                                               const std::filesystem::path& to, FileNames names) {
  using std::filesystem::perms;
  for (const char* name : names) {
    std::error_code ec;
    if (std::filesystem::copy_file(from / name, to / name, ec))
      std::filesystem::permissions(to / name, perms::owner_read | perms::owner_write, ec);
    if (ec && ec != std::errc::no_such_file_or_directory)
      return std::unexpected(fmt::format(
          "cannot copy {} to {}: {}. Run the command as a user who may read it, and set TMPDIR to "
          "a directory with room for two copies of the node's data",
          (from / name).string(), to.parent_path().string(), ec.message()));
  }
  return {};
}

std::expected<raft::LoadedLog, std::string> copy_log(const std::filesystem::path& from,
                                                     const std::filesystem::path& to) {
  TRY_VOID(copy_existing(from, to, log_files));
  sqlite::PosixFileSystem files;
  const auto store = raft::LogStore::open(files, to);
  auto log = store ? (*store)->load() : std::unexpected(store.error());
  if (log) return log;
  return std::unexpected(fmt::format(
      "{} is damaged, so nothing was saved. To rescue the remaining data, run `ipam restore {} "
      "--data-dir NEW_DIRECTORY`",
      (from / "raft.db").string(), base::shell_word((from / "state.db").string())));
}

std::size_t writes_after(const std::vector<raft::Entry>& entries, raft::Index index) {
  return std::ranges::count_if(entries, [index](const raft::Entry& entry) {
    return entry.index > index && holds_client_write(entry);
  });
}

}  // namespace

bool holds_client_write(const raft::Entry& entry) {
  if (entry.kind != raft::EntryKind::command) return false;
  const auto envelope = raft::open_envelope(*entry.data);
  if (!envelope) return false;
  const auto logged = ipam::decode_command(envelope->command);
  return logged && ipam::traits_of(logged->command.body).permission != ipam::Permission::server;
}

std::size_t count_logged_writes(const std::filesystem::path& directory, raft::Index index) {
  const auto scratch = cli::ScratchDirectory::make();
  if (!scratch) return 0;
  const auto log = copy_log(directory, (*scratch)->path());
  return log ? writes_after(log->entries, index) : 0;
}

bool has_room_to_read(const std::filesystem::path& directory, cli::DataUse use) {
  const auto space = known_space(directory);
  if (!space) return true;
  // Even a read writes to the disk, because it first applies the end of the log to state.db.
  if (use == cli::DataUse::read) return space->free_bytes >= sqlite::reserve_bytes_min;
  return sqlite::has_room(*space, size_of_existing(directory, state_files));
}

std::expected<std::unique_ptr<cli::ScratchDirectory>, std::string> copy_databases(
    const std::filesystem::path& directory, cli::DataUse use) {
  TRY(auto scratch, make_scratch_with_room(directory, use));
  TRY_VOID(copy_existing(directory, scratch->path(), log_files));
  TRY_VOID(copy_existing(directory, scratch->path(), state_files));
  return scratch;
}

std::expected<NodeCopy, std::string> copy_stopped_node(const std::filesystem::path& directory) {
  // A directory on a read-only disk cannot be locked, but no node can start in it either.
  const auto lock = DirectoryLock::acquire(directory, [] { return true; });
  if (lock && !*lock)
    return std::unexpected(
        fmt::format("another ipam process is using {}; try again when it has "
                    "finished",
                    directory.string()));
  NodeCopy copy;
  TRY(copy.scratch, make_scratch_with_room(directory, cli::DataUse::stale_backup));
  NodeSpec& spec = copy.spec;
  spec.data_dir = copy.scratch->path();
  TRY(const raft::LoadedLog log, copy_log(directory, spec.data_dir));
  TRY_VOID(copy_existing(directory, spec.data_dir, state_files));
  spec.cluster_mode = true;
  spec.only_reads = true;
  spec.node_id = log.identity.node_id.value();
  spec.cluster_id = log.identity.cluster_id;
  if (const auto config = read_cluster_config(directory / cluster_config_name))
    spec.initial_members = config->initial_members;

  sqlite::PosixFileSystem files;
  const auto node = open_node_files(
      files, spec, 0, [](const std::function<void()>& work) { work(); }, [](const std::string&) {},
      state::Execution::caller);
  if (!node) return std::unexpected(cli::about_source(node.error(), spec.data_dir, directory));
  if (!node->may_start)
    return std::unexpected(cli::about_source(node->missing_log, spec.data_dir, directory));
  const raft::DurableState& durable = node->durable;
  if (durable.entries.empty() && durable.applied.last.index == raft::Index())
    return std::unexpected(
        fmt::format("the node in {} has never received any data, so nothing was "
                    "saved. Back up another node",
                    directory.string()));
  copy.notes.push_back(fmt::format(
      "node {} is stopped, so the backup lacks the writes that it never received", spec.node_id));
  if (!node->missing_log.empty())
    copy.notes.emplace_back("its raft.db is incomplete, so its own last writes are missing too");
  const raft::Index committed = std::max(durable.hard_state.commit, durable.applied.last.index);
  if (const std::size_t count = writes_after(durable.entries, committed); count > 0)
    copy.notes.push_back(fmt::format(
        "the backup includes {} {} after revision {} that may never have been acknowledged", count,
        count == 1 ? "write" : "writes", committed.value()));
  return copy;
}

}  // namespace server
