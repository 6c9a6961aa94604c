#include "app/recovery/backup_facts.hpp"

#include "api/core/render.hpp"
#include "base/sha256.hpp"
#include "raft/core/configuration.hpp"
#include "sqlite/posix_file_system.hpp"

namespace server {

cli::BackupFacts facts_of(const state::CheckedBackup& backup) {
  const ipam::StateMachine& state = backup.loaded.state_machine;
  cli::BackupFacts facts;
  facts.revision = backup.loaded.position.index;
  facts.digest = api::digest_text(state.counters().digest);
  facts.bytes = backup.bytes;
  state.for_each_vrf([&facts](const ipam::Vrf&) { ++facts.vrfs; });
  facts.networks = state.network_count();
  facts.allocations = state.allocation_count();
  facts.audit_entries = backup.verification.entries;
  facts.audit_hash = base::to_hex(backup.verification.head);
  facts.rows = backup.verification.rows;
  return facts;
}

std::expected<cli::BackupFacts, std::string> check_backup(const std::string& file) {
  sqlite::PosixFileSystem files;
  const auto checked = state::check_backup(files, file);
  if (!checked) return std::unexpected(checked.error());
  return facts_of(*checked);
}

std::expected<cli::BackupFacts, std::string> check_download(const std::string& file,
                                                            std::uint32_t checksum,
                                                            std::uint64_t rows) {
  sqlite::PosixFileSystem files;
  const auto checked = state::check_download(files, file, checksum, rows);
  if (!checked) return std::unexpected(checked.error());
  return facts_of(*checked);
}

cli::BackupCluster cluster_of_backup(const std::string& file) {
  sqlite::PosixFileSystem files;
  const state::BackupCluster cluster = state::cluster_of_backup(files, file);
  const auto members = raft::decode_configuration(cluster.configuration);
  return {cluster.identity, members ? members->epoch : 0};
}

}  // namespace server
