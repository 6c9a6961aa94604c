#include "app/recovery/forced_recovery.hpp"

#include <algorithm>
#include <system_error>
#include <utility>

#include "base/try.hpp"
#include "server/datadir/directory_use.hpp"
#include "server/replica/set_aside.hpp"
#include "server/replica/whole_log.hpp"

namespace server {

std::expected<state::WrittenGap, std::string> force_recovery(sqlite::FileSystem& files,
                                                             const NodeSpec& spec, NodeFiles node,
                                                             const raft::Recovery& plan,
                                                             state::GapOptions gap) {
  const std::filesystem::path marker = spec.data_dir / recovery_marker_name;
  // Add the saved clock offset if it is positive. After the restart, the node's time is the wall
  // clock plus this offset, so ignoring it would shorten the grace period.
  const std::int64_t offset_ms = node.durable.clock_offset_ms.value_or(0);
  gap.wall_now += std::max<std::int64_t>(offset_ms - node.state_machine.counters().set_back, 0);
  state::WrittenGap written;
  try {
    files.open(marker, sqlite::FileMode::create);
    files.sync_directory(spec.data_dir);
    raft::PersistBatch batch = plan.batch;
    if (!gap.is_off()) {
      base::Logger logger(base::LogLevel::off, base::LogFormat::text);
      TRY_VOID(apply_whole_log(logger, spec, node, state::Execution::caller));
      const state::Position end{plan.log_end.index.value(), batch.hard_state->term.value(),
                                raft::encode(plan.before)};
      TRY(written, state::write_gap(files, spec.data_dir / "state.db", end, gap,
                                    "the cluster was recovered without a quorum"));
      const raft::Index last(written.revision.value());
      if (last > plan.log_end.index) batch = raft::batch_after_gap(plan, last);
    }
    node.log_store->persist(batch);
    files.remove(marker);
    forget_set_back(files, spec.data_dir);  // This also syncs the directory.
  } catch (const raft::StorageFailure& failure) {
    return std::unexpected(std::string(failure.what()));
  } catch (const std::system_error& error) {
    return std::unexpected(std::string(error.what()));
  }
  return written;
}

}  // namespace server
