#include "server/replica/restoration.hpp"

#include <fmt/format.h>

#include <system_error>
#include <utility>

#include "raft/storage/log_store.hpp"
#include "server/replica/set_aside.hpp"
#include "sqlite/files.hpp"

namespace server {

namespace {

namespace fs = std::filesystem;

// What a start of the node deletes where the restoration was cut off.
constexpr const char* draft_name = "incoming.db";
// raft.db is made in there.
constexpr const char* log_folder_name = "restoring";

// raft.db as a node finds it. Made in a folder of its own, so that it is there whole or not at all.
std::expected<void, std::string> make_log(sqlite::FileSystem& files, const fs::path& folder,
                                          const NodeSpec& spec, std::uint64_t incarnation,
                                          const raft::PersistBatch& batch) {
  raft::Identity identity;
  identity.cluster_id = spec.cluster_id;
  identity.node_id = raft::NodeId(spec.node_id);
  identity.incarnation = incarnation;
  if (auto made = raft::LogStore::create(files, folder, identity); !made) return made;
  auto store = raft::LogStore::open(files, folder);
  if (!store) return std::unexpected(store.error());
  if (auto loaded = (*store)->load(); !loaded) return std::unexpected(loaded.error());
  try {
    (*store)->persist(batch);
    (*store)->checkpoint();
  } catch (const raft::StorageFailure& failure) {
    return std::unexpected(std::string(failure.what()));
  }
  store->reset();  // which folds its write-ahead log in
  if (files.exists(folder / "raft.db-wal"))
    return std::unexpected(fmt::format(
        "{}: the restore failed because SQLite could not merge raft.db-wal into this file. Check "
        "the disk, and run the restore again",
        (folder / "raft.db").string()));
  sqlite::sync_file(files, folder / "raft.db");
  return {};
}

// state.db first: without raft.db beside it, no node starts.
void put_in_place(sqlite::FileSystem& files, const fs::path& folder, const fs::path& directory) {
  for (const auto& [from, to] : {std::pair{directory / draft_name, directory / "state.db"},
                                 {folder / "raft.db", directory / "raft.db"}})
    if (!sqlite::rename_new_durably(files, from, to))
      throw std::system_error(std::make_error_code(std::errc::file_exists), to.string());
}

// The grace period changes the digest, so the objects are compared instead.
bool differs_only_by_grace(const ipam::StateMachine& backup, const ipam::StateMachine& restored,
                           ipam::TimeMs grace_end) {
  bool is_same = restored.next_expiry() == grace_end &&
                 restored.network_count() == backup.network_count() &&
                 restored.allocation_count() == backup.allocation_count();
  // The restore may have passed the last day of a vacated range.
  const auto unused = [](const ipam::NetworkStats& one) { return one.available + one.vacated; };
  backup.for_each_network([&](const ipam::Network& network) {
    const ipam::Network* const found = restored.network(network.id);
    is_same = is_same && found != nullptr && *found == network &&
              unused(restored.stats(network.id)) == unused(backup.stats(network.id));
  });
  backup.for_each_allocation([&](const ipam::Allocation& allocation) {
    auto found = restored.allocation(allocation.id);
    const bool ended_earlier = allocation.expires_at.value_or(grace_end) < grace_end;
    if (found && ended_earlier && found->expires_at == grace_end) {
      found->expires_at = allocation.expires_at;
      found->revision = allocation.revision;
    }
    is_same = is_same && found == allocation;
  });
  return is_same;
}

// What a node would find when it is started: the state of the backup, followed by the gap.
std::expected<void, std::string> check_result(sqlite::FileSystem& files, const NodeSpec& spec,
                                              const Restoration& restoration) {
  auto opened = open_node_files(files, spec, 0, [](const std::function<void()>&) {},
                                [](const std::string&) {});
  if (!opened) return std::unexpected(opened.error());
  const ipam::StateMachine& expected = restoration.backup.loaded.state_machine;
  const state::WrittenGap& gap = restoration.gap;
  const bool has_counters = opened->state_machine.counters() == gap.counters;
  opened->state_machine.load_counters(expected.counters());  // the digest includes them
  // The revoked tokens must be gone. They are then put back in memory, so that the digests match.
  bool has_revoked = true;
  for (const ipam::Token& token : restoration.revoked) {
    has_revoked = has_revoked && opened->state_machine.token(token.id) == nullptr;
    if (has_revoked) opened->state_machine.load_token(token);
  }
  const bool has_objects =
      gap.extended_leases + gap.extended_quarantines == 0
          ? opened->state_machine.digest() == expected.digest()
          : differs_only_by_grace(expected, opened->state_machine, gap.grace.ends_at);
  const bool is_same = has_counters && has_revoked && has_objects &&
                       opened->durable.applied.last == restoration.founding.batch.snapshot->last &&
                       opened->durable.entries.size() == 1;
  if (is_same) return {};
  return std::unexpected(
      fmt::format("the data restored to {} differs from the backup. Check the disk, "
                  "delete the directory, and try again",
                  spec.data_dir.string()));
}

}  // namespace

fs::path restoration_draft(const fs::path& directory) { return directory / draft_name; }

bool undo_cut_off_restoration(sqlite::FileSystem& files, const fs::path& directory) {
  const auto is_there = [&](const char* name) { return files.exists(directory / name); };
  // The one moment at which all of this is so: state.db is in its place, and raft.db is not yet.
  const bool has_log = files.exists(directory / log_folder_name / "raft.db");
  if (!has_log || !is_there("state.db") || is_there("raft.db")) return false;
  sqlite::remove_database(files, directory / "state.db");
  return true;
}

std::expected<Restoration, std::string> restore_directory(
    sqlite::FileSystem& files, state::CheckedBackup checked, const NodeSpec& spec,
    std::uint64_t incarnation, std::uint64_t epochs, state::GapOptions gap,
    PersonalTokens personal_tokens) {
  const fs::path draft = restoration_draft(spec.data_dir);
  const state::Position& position = checked.loaded.position;
  auto members = raft::decode_configuration(position.configuration);
  if (position.index == 0 || !members)
    return std::unexpected(
        fmt::format("{}: this file comes from a node that never stored any data, so "
                    "there is nothing to restore",
                    draft.string()));
  raft::SnapshotMeta meta{{raft::Index(position.index), raft::Term(position.term)},
                          std::move(*members)};
  state::WrittenGap written{checked.loaded.state_machine.counters(),
                            ipam::Revision(position.index)};
  checked.loaded.state_machine.for_each_token([&](const ipam::Token& token) {
    if (token.is_session() || (token.owner && personal_tokens == PersonalTokens::revoke))
      gap.revoked.push_back(token);
  });
  if (!gap.is_off()) {
    const auto skipped =
        state::write_gap(files, draft, position, gap, "a backup was restored", spec.migrations);
    if (!skipped) return std::unexpected(skipped.error());
    meta.last.index = raft::Index(skipped->revision.value());
    written = *skipped;
  }
  Restoration restoration{std::move(checked),
                          raft::plan_founding(meta, raft::NodeId(spec.node_id), spec.raft_addr,
                                              epochs),
                          written, std::move(gap.revoked)};
  const fs::path folder = spec.data_dir / log_folder_name;
  try {
    sqlite::sync_file(files, draft);
    forget_forks(files, spec.data_dir);
    fs::remove_all(folder);  // of an attempt that was cut off
    fs::create_directory(folder);
    auto made = make_log(files, folder, spec, incarnation, restoration.founding.batch);
    if (made) put_in_place(files, folder, spec.data_dir);
    fs::remove_all(folder);
    if (!made) return std::unexpected(made.error());
  } catch (const std::system_error& error) {
    return std::unexpected(std::string(error.what()));
  }
  if (auto same = check_result(files, spec, restoration); !same)
    return std::unexpected(same.error());
  return restoration;
}

}  // namespace server
