// Logs the backups that this node sends, and remembers the time of the last one in the file
// `last-backup` of the data directory. Instance owns it, and it is used on the io thread.
//
// The time is not replicated, so the Prometheus alert rule uses the latest time among all nodes.
// The time cannot go into the Raft log, because a backup must work without a leader and must not
// change the data.
#pragma once

#include <cstdint>
#include <filesystem>
#include <future>
#include <string>

#include "base/log.hpp"
#include "server/status/node_metrics.hpp"

namespace server {

// How a request for a backup ended.
struct BackupReport {
  // The client that requested the backup. This is empty if a CLI command opened the database
  // directly.
  std::string client;
  std::uint64_t revision = 0;
  std::uint64_t bytes = 0;
  // The reason why the backup failed, or empty if it was sent completely.
  std::string failure = {};
};

class LastBackup {
 public:
  // Reads the file and sets the metric. `logger` and `metrics` must outlive this object.
  LastBackup(base::Logger& logger, std::filesystem::path data_dir, NodeMetrics& metrics);

  void note(const BackupReport& report);

 private:
  base::Logger& logger_;
  const std::filesystem::path data_dir_;
  NodeMetrics& metrics_;
  // The background task that writes the file `last-backup`. The destructor waits for it.
  std::future<void> saving_;
};

}  // namespace server
