#include "server/replica/node_files.hpp"

#include <fmt/format.h>

#include <system_error>
#include <utility>

#include "base/shell_quoting.hpp"
#include "base/try.hpp"
#include "raft/node/recovery.hpp"
#include "server/replica/set_aside.hpp"
#include "server/replica/storage_advice.hpp"

namespace server {
namespace {

using Error = std::string;

bool has_state_wal(sqlite::FileSystem& files, const NodeSpec& spec) {
  try {
    return files.exists(spec.data_dir / "state.db-wal");
  } catch (const std::system_error&) {
    return false;
  }
}

// A founder begins with the members of the file, as of before the first entry; a node that waits to
// be added begins with none.
raft::Configuration initial_configuration(sqlite::FileSystem& files, const NodeSpec& spec) {
  raft::Configuration configuration;
  const bool had_data = has_data_aside(files, spec.data_dir);
  if (!spec.initial_members.contains(spec.node_id) || had_data) return configuration;
  for (const auto& [id, address] : spec.initial_members) {
    raft::Member member;
    member.address = address;
    member.voter = true;
    configuration.members[raft::NodeId(id)] = member;
  }
  return configuration;
}

std::expected<void, Error> check_identity(const NodeSpec& spec, const raft::Identity& found) {
  const std::string directory = spec.data_dir.string();
  if (found.cluster_id != spec.cluster_id)
    return std::unexpected(fmt::format(
        "{}/raft.db belongs to cluster {}, but this node is configured for cluster {}. Use the "
        "data directory of this node, or correct the cluster id",
        directory, found.cluster_id, spec.cluster_id));
  if (found.node_id.value() != spec.node_id)
    return std::unexpected(fmt::format(
        "{}/raft.db belongs to node {}, but this node is configured as node {}. Use the data "
        "directory of this node, or correct the node id",
        directory, found.node_id.value(), spec.node_id));
  return {};
}

std::expected<std::unique_ptr<raft::LogStore>, Error> open_log(sqlite::FileSystem& files,
                                                               const NodeSpec& spec,
                                                               std::uint64_t incarnation) {
  if (!raft::LogStore::exists(files, spec.data_dir)) {
    if (files.exists(spec.data_dir / "state.db"))
      return std::unexpected(fmt::format(
          "{0}/raft.db is missing, although {0}/state.db exists. A node cannot run without its "
          "Raft log. {1}",
          spec.data_dir.string(), advice_for_lost_log(spec)));
    try {
      forget_forks(files, spec.data_dir);
    } catch (const std::system_error& error) {
      return std::unexpected(std::string(error.what()));
    }
    raft::Identity identity;
    identity.cluster_id = spec.cluster_id;
    identity.node_id = raft::NodeId(spec.node_id);
    identity.incarnation = incarnation;
    if (auto made = raft::LogStore::create(files, spec.data_dir, identity); !made)
      return std::unexpected(made.error());
  }
  return raft::LogStore::open(files, spec.data_dir);
}

// state.db may have come further than raft.db: the process died after it had put a received
// snapshot into place and before it had emptied the log. The log then begins after the state.
std::expected<void, Error> reconcile(const NodeSpec& spec, raft::LogStore& store,
                                     raft::LoadedLog& log, const raft::SnapshotMeta& applied) {
  const raft::Log view(log.compacted, log.entries);
  if (view.matches(applied.last)) return {};
  if (applied.last.index < log.compacted.index)
    return std::unexpected(fmt::format(
        "{0}/state.db ends at entry {1}, but the log in {0}/raft.db begins after entry {2}, so "
        "the entries in between are missing. Either state.db was lost or replaced by an older "
        "copy, or state.db-wal was lost. {3}{4}",
        spec.data_dir.string(), applied.last.index.value(), log.compacted.index.value(),
        advice_for_lost_state(spec),
        applied.last.index == raft::Index()
            ? std::string()
            : fmt::format(" If you have no backup, `ipam restore {}/state.db --data-dir "
                          "NEW_DIRECTORY` recovers the data up to log entry {}.",
                          base::shell_word(spec.data_dir.string()), applied.last.index.value())));
  // Entries that the snapshot has overtaken were never committed, though they may be of a later
  // term than its last one (Raft figure 8). One that was cannot be another than the state has.
  const bool was_committed = log.hard_state.commit >= applied.last.index;
  if (const auto term = view.term_at(applied.last.index);
      term && *term > applied.last.term && was_committed)
    return std::unexpected(fmt::format(
        "{0}/state.db and {0}/raft.db do not belong together, because log entry {1} has term {2} "
        "in state.db and term {3} in raft.db. {4}",
        spec.data_dir.string(), applied.last.index.value(), applied.last.term.value(),
        term->value(), advice_for_lost_log(spec)));
  try {
    store.persist(raft::finish_installation(log, applied));
  } catch (const raft::StorageFailure& failure) {
    return std::unexpected(std::string(failure.what()));
  }
  return {};
}

// REQUIRES: reconcile() has run, because state.db may hold the entries that the log has lost.
std::string explain_missing_log(const NodeSpec& spec, const raft::LoadedLog& log) {
  if (!log.regressed && !log.is_end_unknown) return {};
  const raft::LogPosition last = raft::Log(log.compacted, log.entries).last();
  if (log.is_end_unknown) return explain_unknown_end(spec, last.index);
  if (raft::up_to_date(last, log.side_file_last)) return {};
  return explain_missing_entries(spec, last.index, log.side_file_last.index);
}

}  // namespace

std::expected<void, std::string> check_program(const NodeSpec& spec,
                                               const raft::Configuration& members) {
  if (members.command_version() <= spec.command_version) return {};
  return std::unexpected(
      fmt::format("the ipam binary of node {} is too old. The binary supports the format of the "
                  "replicated log (the command version) up to version {}, but the cluster uses "
                  "version {}. Install the version of ipam that the other nodes run, or the "
                  "version that this node ran before",
                  spec.node_id, spec.command_version, members.command_version()));
}

std::expected<NodeFiles, std::string> open_node_files(sqlite::FileSystem& files,
                                                      const NodeSpec& spec,
                                                      std::uint64_t incarnation, state::Post post,
                                                      state::OnFailure on_failure,
                                                      state::Execution execution) {
  auto store = open_log(files, spec, incarnation);
  if (!store) return std::unexpected(with_advice(spec, store.error()));
  auto log = (*store)->load();
  if (!log) return std::unexpected(with_advice(spec, log.error()));
  if (auto same = check_identity(spec, log->identity); !same) return std::unexpected(same.error());
  try {
    // A full disk may have ended the previous process.
    if (!spec.only_reads) (*store)->return_free_pages();
  } catch (const raft::StorageFailure& failure) {
    return std::unexpected(std::string(failure.what()));
  }
  auto state = state::StateStore::open(files, spec.data_dir, std::move(post),
                                       std::move(on_failure), execution, spec.migrations);
  const bool is_log_complete =
      log->compacted.index == raft::Index() && !log->regressed && !log->is_end_unknown;
  if (!state)
    return std::unexpected(
        with_advice(spec, state.error(), {is_log_complete, has_state_wal(files, spec)}));
  state::Loaded loaded = (*state)->take_loaded();

  raft::SnapshotMeta applied;
  applied.last = {raft::Index(loaded.position.index), raft::Term(loaded.position.term)};
  const bool stored = !loaded.position.configuration.empty();
  if (stored) {
    auto configuration = raft::decode_configuration(loaded.position.configuration);
    if (!configuration)
      return std::unexpected(
          fmt::format("{}/state.db is damaged (its list of cluster members cannot be "
                      "read). {}",
                      spec.data_dir.string(), advice_for_lost_state(spec, {is_log_complete})));
    applied.configuration = std::move(*configuration);
  } else {
    applied.configuration = initial_configuration(files, spec);
  }
  TRY_VOID(check_program(spec, applied.configuration));
  if (log->is_end_unknown && !raft::Log(log->compacted, log->entries).matches(applied.last))
    return std::unexpected(explain_unknown_end(spec, applied.last.index));
  if (auto fits = reconcile(spec, **store, *log, applied); !fits)
    return std::unexpected(with_advice(spec, fits.error()));

  NodeFiles opened;
  opened.missing_log = explain_missing_log(spec, *log);
  opened.may_start = opened.missing_log.empty() || (spec.cluster_mode && !log->is_end_unknown);
  opened.identity = log->identity;
  opened.durable = {log->hard_state, log->compacted, std::move(log->entries), std::move(applied),
                    log->regressed ? log->side_file_last : raft::LogPosition(),
                    log->clock_offset_ms};
  opened.log_store = std::move(*store);
  opened.state_store = std::move(*state);
  opened.state_machine = std::move(loaded.state_machine);
  opened.first_audit_entry = std::move(loaded.first_audit_entry);
  opened.last_audit_entry = std::move(loaded.last_audit_entry);
  opened.configuration_stored = stored;
  return opened;
}

}  // namespace server
