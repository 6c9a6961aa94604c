// Verifies a finished copy of state.db completely. This takes as long as reading the file twice, so
// it runs on its own thread while the owner keeps writing state.db. Owned by the Worker.
#pragma once

#include <atomic>
#include <filesystem>
#include <future>
#include <memory>
#include <string>

#include "state/database/database.hpp"

namespace state {

class CopyCheck {
 public:
  // Starts the check. With Execution::caller, no thread is started and finish() does the work.
  // Throws if the copy cannot be opened.
  CopyCheck(sqlite::FileSystem& files, const std::filesystem::path& path, Execution execution,
            Migrations migrations);
  ~CopyCheck();  // Interrupts the thread and joins it.
  CopyCheck(const CopyCheck&) = delete;
  CopyCheck& operator=(const CopyCheck&) = delete;

  // True if finish() would not wait for the thread.
  bool can_finish() const;
  // Waits for the check to end and returns its result. Throws if the copy cannot be read.
  ipam::Verification finish() { return found_.get(); }

 private:
  std::unique_ptr<Database> copy_;
  std::atomic<bool> is_cancelled_ = false;
  // Declared last, because its destructor joins the thread.
  std::future<ipam::Verification> found_;
};

}  // namespace state
