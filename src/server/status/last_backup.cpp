#include "server/status/last_backup.hpp"

#include <chrono>
#include <system_error>
#include <utility>

#include "base/file.hpp"
#include "base/text.hpp"
#include "ipam/model/timestamp.hpp"

namespace server {
namespace {

constexpr const char* last_backup_name = "last-backup";
constexpr std::size_t last_backup_bytes_max = 4096;

}  // namespace

LastBackup::LastBackup(base::Logger& logger, std::filesystem::path data_dir, NodeMetrics& metrics)
    : logger_(logger), data_dir_(std::move(data_dir)), metrics_(metrics) {
  const auto text = base::read_file(data_dir_ / last_backup_name, last_backup_bytes_max);
  const auto time = text ? ipam::parse_rfc3339(base::trim(*text, "\n")) : std::nullopt;
  metrics_.last_backup_seconds = time.value_or(0) / 1000;
}

void LastBackup::note(const BackupReport& report) {
  // Remove the leading @ for the log. It marks `client` as the name of a token or a person instead
  // of an IP address.
  const std::string client = report.client.substr(report.client.starts_with('@') ? 1 : 0);
  if (!report.failure.empty()) {
    logger_.warning("server", "no backup was sent to {}: {}", client, report.failure);
    return;
  }
  logger_.info("server", "sent a backup of revision {} ({} bytes) to {}", report.revision,
               report.bytes, client);
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  metrics_.last_backup_seconds = std::chrono::duration_cast<std::chrono::seconds>(now).count();
  // Skip saving if the previous backup's time is still being written. Either that time is recent
  // enough, or the disk is hung and another write would not help.
  if (saving_.valid() && saving_.wait_for(std::chrono::seconds(0)) != std::future_status::ready)
    return;
  saving_ = std::async(std::launch::async, [this, time = metrics_.last_backup_seconds * 1000] {
    const std::error_code error =
        base::replace_file(data_dir_ / last_backup_name, ipam::to_rfc3339(time) + '\n',
                           base::Durability::synced, base::owner_only);
    if (error) {
      logger_.warning("server",
                      "the time of the backup cannot be saved, so a restart will reset "
                      "its metric: {}: {}",
                      (data_dir_ / last_backup_name).string(), error.message());
    }
  });
}

}  // namespace server
