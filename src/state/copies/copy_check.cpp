#include "state/copies/copy_check.hpp"

#include <sqlite3.h>

#include <chrono>
#include <stdexcept>
#include <utility>

namespace state {

CopyCheck::CopyCheck(sqlite::FileSystem& files, const std::filesystem::path& path,
                     Execution execution, Migrations migrations) {
  auto opened = Database::open_copy(files, path, migrations);
  if (!opened) throw std::runtime_error(opened.error());
  copy_ = std::move(opened).value();
  // The check is cancelled through a progress handler, because sqlite3_interrupt() would not stop
  // the statements that start after the call.
  constexpr int instructions_between_calls = 10'000;
  sqlite3_progress_handler(
      copy_->connection().handle(), instructions_between_calls,
      [](void* self) { return static_cast<CopyCheck*>(self)->is_cancelled_ ? 1 : 0; }, this);
  found_ = std::async(
      execution == Execution::thread ? std::launch::async : std::launch::deferred,
      [this] { return std::get<ipam::Verification>(copy_->query(ipam::VerifyQuery{})); });
}

CopyCheck::~CopyCheck() { is_cancelled_ = true; }

bool CopyCheck::can_finish() const {
  return found_.wait_for(std::chrono::seconds(0)) != std::future_status::timeout;
}

}  // namespace state
