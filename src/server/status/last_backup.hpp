// Logs the backups that this node sends, and remembers the time of the last one in the file
// `last-backup` of the data directory. Instance owns it, and it is used on the io thread.
//
// The time is not replicated, so the alert rule takes the latest time of all nodes. Recording it in
// the Raft log was rejected, because a backup must work without a leader and must not change the
// data that it saves.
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
  std::string client;  // It is empty for a command that opened the database itself.
  std::uint64_t revision = 0;
  std::uint64_t bytes = 0;
  std::string failure = {};  // It is empty if the complete backup was sent.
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
  std::future<void> saving_;  // Another thread writes the file, and the destructor waits for it.
};

}  // namespace server
