// Verifies a finished copy of state.db completely. This takes as long as reading the file twice, so
// it runs on two threads while the owner keeps writing state.db. Owned by the Worker.
#pragma once

#include <atomic>
#include <filesystem>
#include <future>
#include <memory>
#include <string>

#include "state/database/database.hpp"

namespace state {

// Returns the CRC32C of the complete file, or 0 once `is_cancelled` is set.
std::uint32_t checksum_of_file(sqlite::File& file, const std::atomic<bool>& is_cancelled = false);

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
  // Returns the CRC32C of the file. REQUIRES: finish() has found it intact.
  std::uint32_t checksum() const { return checksum_; }

 private:
  std::unique_ptr<Database> open(sqlite::FileSystem& files, const std::filesystem::path& path,
                                 Migrations migrations);
  ipam::Verification run(std::launch policy);

  std::atomic<bool> is_cancelled_ = false;
  std::unique_ptr<Database> for_structure_, for_content_;
  std::unique_ptr<sqlite::File> file_;
  std::uint32_t checksum_ = 0;
  // Declared last, because its destructor joins the thread.
  std::future<ipam::Verification> found_;
};

}  // namespace state
