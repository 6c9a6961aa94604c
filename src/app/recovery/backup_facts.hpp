// What a backup holds, once it was read and checked whole: for `ipam backup` and `ipam restore`.
#pragma once

#include <string>

#include "cli/run.hpp"
#include "state/copies/backup_file.hpp"

namespace server {

cli::BackupFacts facts_of(const state::CheckedBackup& backup);
// The error names the file.
std::expected<cli::BackupFacts, std::string> check_backup(const std::string& file);
std::expected<cli::BackupFacts, std::string> check_download(const std::string& file,
                                                            std::uint32_t checksum,
                                                            std::uint64_t rows);
cli::BackupCluster cluster_of_backup(const std::string& file);

}  // namespace server
