#include "server/replica/whole_log.hpp"

#include <utility>

#include "raft/node/envelope.hpp"
#include "server/replica/replica.hpp"

namespace server {

void apply_stored_entry(Replica& replica, const raft::Entry& entry) {
  raft::AppliedEntry next{{entry.index, entry.term}, entry.kind, {}, 0, entry.data, *entry.data};
  if (entry.kind == raft::EntryKind::command) {
    const auto envelope = raft::open_envelope(*entry.data);
    if (!envelope) return replica.on_failure("raft.db contains an unreadable log entry");
    next.timestamp_ms = envelope->timestamp_ms;
    next.content = envelope->command;
  }
  replica.apply(next);
}

std::expected<void, std::string> apply_whole_log(base::Logger& logger, const NodeSpec& spec,
                                                 NodeFiles& files, state::Execution execution) {
  ReplicaEvents events;
  // Ignore stop requests, because the loop below checks replica.failure() instead.
  events.on_stop_wanted = [](const std::string&, bool) {};
  std::string failure = "state.db could not be written";
  Replica replica(logger, spec, 0, files, std::move(events));
  for (const raft::Entry& entry : files.durable.entries) {
    if (entry.index <= replica.applied()) continue;
    apply_stored_entry(replica, entry);
    if (!replica.failure().empty()) return std::unexpected(replica.failure());
    replica.store().perform_due(state::Moment());
  }
  // With Execution::thread, no flush is needed here. The store's destructor writes the queued
  // changes.
  if (execution == state::Execution::thread) return {};
  replica.store().flush([&failure](const state::StateStore::Flushed& flushed) {
    failure = flushed ? "" : flushed.error();
  });
  replica.store().perform_due(state::Moment());
  if (!failure.empty()) return std::unexpected(failure);
  return {};
}

}  // namespace server
