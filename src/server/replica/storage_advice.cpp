#include "server/replica/storage_advice.hpp"

#include <fmt/format.h>

#include "base/shell_quoting.hpp"

namespace server {
namespace {

std::string path_of(const NodeSpec& spec, std::string_view name) {
  return (spec.data_dir / name).string();
}

constexpr std::string_view refill_advice =
    "If the other nodes are running and form a majority, stop this node, move its raft.* and "
    "state.db* files away and start it again. This node then gets all data from the leader.";

std::string rescue_command(const NodeSpec& spec) {
  return fmt::format("`ipam restore {} --data-dir NEW_DIRECTORY`",
                     base::shell_word(path_of(spec, "state.db")));
}

}  // namespace

std::string advice_for_lost_log(const NodeSpec& spec) {
  if (spec.cluster_mode)
    return fmt::format("{} If no other node has the data, recover the data of this node into a new "
                       "directory with {}.", refill_advice,
                       rescue_command(spec));
  return fmt::format("Run {} to recover the remaining data into a new directory. Then start the "
                     "server on that new directory. The recovered data may lack the latest writes, "
                     "so check which addresses are in use.",
                     rescue_command(spec));
}

std::string advice_for_lost_state(const NodeSpec& spec, const Remains& remains) {
  if (remains.is_log_complete)
    return "Move state.db and state.db-wal out of the data directory and start the server again. "
           "The server rebuilds both files from raft.db, which still holds every write.";
  if (!spec.cluster_mode && remains.has_state_wal)
    return "If the directory was copied while the server was running, move state.db-wal out of the "
           "data directory and start the server again. The server may be able to recover the "
           "writes in that file from raft.db. If the directory is not such a copy, or if the start "
           "still fails, restore a backup into a new directory with `ipam restore BACKUP_FILE "
           "--data-dir NEW_DIRECTORY`. Then start the server on that new directory.";
  if (!spec.cluster_mode)
    return "Restore a backup into a new directory with `ipam restore BACKUP_FILE --data-dir "
           "NEW_DIRECTORY`, and start the server on that new directory.";
  return fmt::format("{} If no other node has the data, restore a backup into a new directory with "
                     "`ipam restore BACKUP_FILE --data-dir NEW_DIRECTORY`.", refill_advice);
}

std::string with_advice(const NodeSpec& spec, std::string error, const Remains& remains) {
  const auto replace = [&error](std::string_view remedy, const std::string& advice) {
    if (error.ends_with(remedy)) error.replace(error.size() - remedy.size(), remedy.size(), advice);
  };
  replace(raft::LogStore::remedy, advice_for_lost_log(spec));
  replace(state::lost_database_remedy, advice_for_lost_state(spec, remains));
  return error;
}

std::string explain_missing_entries(const NodeSpec& spec, raft::Index found, raft::Index written) {
  const std::string missing =
      written > found ? fmt::format("entries {} to {}", found.value() + 1, written.value())
                      : fmt::format("the entries of the latest term, up to {}", written.value());
  const std::string cause = fmt::format(
      "{}: the log lacks {}, which may hold acknowledged writes. Either raft.db-wal was lost, or "
      "the directory was copied while the server was running.",
      path_of(spec, "raft.db"), missing);
  if (!spec.cluster_mode) return fmt::format("{} {}", cause, advice_for_lost_log(spec));
  return fmt::format("{} This node cannot become the leader until it has received the missing log "
                     "entries, so start the other nodes. If no other node has those entries, "
                     "recover the remaining data into a new directory with {}.",
                     cause, rescue_command(spec));
}

std::string explain_unknown_end(const NodeSpec& spec, raft::Index found) {
  return fmt::format(
      "{}: this file comes from a server that was running or had crashed, but raft.db-wal and "
      "raft.last are missing. Any writes after entry {} were in raft.db-wal. If you still have the "
      "complete data directory, use all of its files. {}",
      path_of(spec, "raft.db"), found.value(), advice_for_lost_log(spec));
}

std::string explain_state_damage(const NodeSpec& spec, std::string_view what) {
  return fmt::format("{} is damaged ({}). Requests that need the damaged record fail.{} Check the "
                     "disk. {}",
                     path_of(spec, "state.db"), what,
                     spec.cluster_mode
                         ? " This node avoids being the leader if another node can lead."
                         : "",
                     spec.cluster_mode
                         ? refill_advice
                         : "Save the current data with `ipam export`. Then restore an intact "
                           "backup into a new directory with `ipam restore BACKUP_FILE --data-dir "
                           "NEW_DIRECTORY`.");
}

std::string explain_log_damage(const NodeSpec& spec, std::string_view what) {
  return fmt::format("{} is damaged ({}), so the next start would fail. Check the disk. {}",
                     path_of(spec, "raft.db"), what,
                     spec.cluster_mode
                         ? refill_advice
                         : fmt::format("Stop the server and recover its data into a new directory "
                                       "with {}. Then start the server on that new directory.",
                                       rescue_command(spec)));
}

}  // namespace server
