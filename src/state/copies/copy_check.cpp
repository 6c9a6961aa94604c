#include "state/copies/copy_check.hpp"

#include <sqlite3.h>

#include <chrono>
#include <stdexcept>
#include <utility>

#include "base/crc32c.hpp"
#include "state/checks/verification.hpp"

namespace state {

std::uint32_t checksum_of_file(sqlite::File& file, const std::atomic<bool>& is_cancelled) {
  constexpr std::size_t piece_bytes = std::size_t{128} << 10;
  std::uint32_t checksum = 0;
  for (std::uint64_t offset = 0, size = file.size(); offset < size; offset += piece_bytes) {
    if (is_cancelled) return 0;
    checksum = base::crc32c(file.read_at(offset, piece_bytes), checksum);
  }
  return checksum;
}

CopyCheck::CopyCheck(sqlite::FileSystem& files, const std::filesystem::path& path,
                     Execution execution, Migrations migrations)
    : for_structure_(open(files, path, migrations)),
      for_content_(open(files, path, migrations)),
      file_(files.open(path, sqlite::FileMode::read)) {
  const auto policy = execution == Execution::thread ? std::launch::async : std::launch::deferred;
  found_ = std::async(policy, [this, policy] { return run(policy); });
}

ipam::Verification CopyCheck::run(std::launch policy) {
  auto content = std::async(policy, [this] {
    checksum_ = checksum_of_file(*file_, is_cancelled_);
    Database& copy = *for_content_;
    return verify_content(copy.connection(), copy.schema(), copy.counters());
  });
  ipam::Verification structure = verify_structure(for_structure_->connection());
  if (structure.intact) return content.get();
  is_cancelled_ = true;
  return structure;
}

std::unique_ptr<Database> CopyCheck::open(sqlite::FileSystem& files,
                                          const std::filesystem::path& path,
                                          Migrations migrations) {
  auto opened = Database::open_copy(files, path, migrations);
  if (!opened) throw std::runtime_error(opened.error());
  // The check is cancelled through a progress handler, because sqlite3_interrupt() would not stop
  // the statements that start after the call.
  constexpr int instructions_between_calls = 10'000;
  sqlite3_progress_handler(
      (*opened)->connection().handle(), instructions_between_calls,
      [](void* self) { return static_cast<CopyCheck*>(self)->is_cancelled_ ? 1 : 0; }, this);
  return *std::move(opened);
}

CopyCheck::~CopyCheck() { is_cancelled_ = true; }

bool CopyCheck::can_finish() const {
  return found_.wait_for(std::chrono::seconds(0)) != std::future_status::timeout;
}

}  // namespace state
