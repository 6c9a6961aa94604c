#include "app/forced_recovery.hpp"

#include <system_error>
#include <utility>

#include "server/datadir/directory_use.hpp"
#include "server/replica/set_aside.hpp"
#include "server/replica/whole_log.hpp"
#include "state/backup_file.hpp"

namespace server {

base::Result<base::Ok, std::string> force_recovery(sqlite::FileSystem& files, const NodeSpec& spec,
                                                   NodeFiles node, const raft::Recovery& plan,
                                                   std::uint64_t gap) {
  const std::filesystem::path marker = spec.data_dir / recovery_marker_name;
  try {
    files.open(marker, sqlite::FileMode::create);
    files.sync_directory(spec.data_dir);
    raft::PersistBatch batch = plan.batch;
    if (gap > 0) {
      base::Logger logger(base::LogLevel::off, base::LogFormat::text);
      auto applied = apply_whole_log(logger, spec, node, state::Execution::caller);
      if (!applied) return applied;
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
