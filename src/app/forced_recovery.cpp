#include "app/forced_recovery.hpp"

#include <system_error>
#include <utility>

#include "base/assert.hpp"
#include "raft/node/envelope.hpp"
#include "server/datadir/directory_use.hpp"
#include "server/replica/replica.hpp"
#include "server/replica/set_aside.hpp"
#include "state/backup_file.hpp"

namespace server {
namespace {

raft::AppliedEntry as_applied(const raft::Entry& entry) {
  raft::AppliedEntry applied{{entry.index, entry.term}, entry.kind, {}, 0, entry.data, *entry.data};
  if (entry.kind != raft::EntryKind::command) return applied;
  const auto envelope = raft::open_envelope(*entry.data);
  ASSERT(envelope);  // its checksum was right, so a leader wrote it
  applied.id = envelope->id;
  applied.timestamp_ms = envelope->timestamp_ms;
  applied.content = envelope->command;
  return applied;
}

// Applies the entries that state.db lacks, committed or not, and closes state.db.
base::Result<base::Ok, std::string> apply_whole_log(const NodeSpec& spec, NodeFiles& node) {
  base::Logger logger(base::LogLevel::off, base::LogFormat::text);
  ReplicaEvents events;
  events.on_stop_wanted = [](const std::string&, bool) {};  // failure() is read below
  std::string failure = "state.db could not be written";
  Replica replica(logger, spec, 0, node, std::move(events));
  for (const raft::Entry& entry : node.durable.entries) {
    if (entry.index <= replica.applied()) continue;
    replica.apply(as_applied(entry));
    if (!replica.failure().empty()) return base::fail(replica.failure());
    replica.store().perform_due(state::Moment());
  }
  replica.store().flush([&failure](const state::StateStore::Flushed& flushed) {
    failure = flushed ? "" : flushed.error();
  });
  replica.store().perform_due(state::Moment());
  if (!failure.empty()) return base::fail(failure);
  return base::Ok();
}

}  // namespace

base::Result<base::Ok, std::string> force_recovery(sqlite::FileSystem& files, const NodeSpec& spec,
                                                   NodeFiles node, const raft::Recovery& plan,
                                                   std::uint64_t gap) {
  const std::filesystem::path marker = spec.data_dir / recovery_marker_name;
  try {
    files.open(marker, sqlite::FileMode::create);
    files.sync_directory(spec.data_dir);
    raft::PersistBatch batch = plan.batch;
    if (gap > 0) {
      if (auto applied = apply_whole_log(spec, node); !applied) return applied;
      const state::Position end{plan.log_end.index.value(), batch.hard_state->term.value(),
                                raft::encode(plan.before)};
      const auto skipped = state::write_gap(files, spec.data_dir / "state.db", end, gap,
                                            "the cluster was recovered without a quorum");
      if (!skipped) return base::fail(skipped.error());
      batch = raft::batch_after_gap(plan, raft::Index(skipped->revision.value()));
    }
    node.log_store->persist(batch);
    files.remove(marker);
    forget_set_back(files, spec.data_dir);  // which syncs the directory
  } catch (const raft::StorageFailure& failure) {
    return base::fail(std::string(failure.what()));
  } catch (const std::system_error& error) {
    return base::fail(std::string(error.what()));
  }
  return base::Ok();
}

}  // namespace server
