#include "server/datadir/provenance_keeper.hpp"

#include <chrono>
#include <utility>

#include "base/file.hpp"
#include "server/config/shared_settings.hpp"

namespace server {

ProvenanceKeeper::ProvenanceKeeper(base::Logger& logger, sqlite::FileSystem& files,
                                   const std::filesystem::path& data_dir, state::Provenance own,
                                   std::vector<std::string> voters)
    : logger_(logger), file_(data_dir / state::provenance_name), provenance_(std::move(own)) {
  const auto stored = state::provenance_of_directory(files, data_dir);
  if (stored) provenance_.retention = stored->retention;
  provenance_.retention = retention_of(std::move(voters));
  if (stored != provenance_) save();
}

void ProvenanceKeeper::update(std::vector<std::string> voters) {
  if (saving_.valid() && saving_.wait_for(std::chrono::seconds(0)) != std::future_status::ready)
    return;
  const state::Retention retention = retention_of(std::move(voters));
  if (std::exchange(provenance_.retention, retention) != retention)
    saving_ = std::async(std::launch::async, [this] { save(); });
}

// An absent voter may be the one with the longest retention, so no period shrinks meanwhile.
state::Retention ProvenanceKeeper::retention_of(std::vector<std::string> voters) const {
  const bool is_complete = std::erase(voters, std::string()) == 0;
  const auto days = [&voters](std::string_view option) {
    const std::chrono::milliseconds period(longest_retention_ms(option, voters));
    return static_cast<std::uint32_t>(period / std::chrono::days(1));
  };
  const state::Retention known{days("history-retention"), days("audit-retention")};
  return is_complete ? known : state::longer_retention(known, provenance_.retention);
}

void ProvenanceKeeper::save() const {
  std::error_code ec = base::replace_file(file_, state::encode_provenance(provenance_),
                                          base::Durability::synced, base::owner_only);
  if (!ec) return;
  logger_.warning("server",
                  "cannot write {}: {}. Backups from this node will not record the retention and "
                  "the CA, so check the disk and restart the node",
                  file_.string(), ec.message());
  // An outdated file could make a restore delete too much.
  std::filesystem::remove(file_, ec);
}

}  // namespace server
