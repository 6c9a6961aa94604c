// Checks the structure of a database file on a thread of its own, while its owner uses the file.
#pragma once

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <future>
#include <string>

#include "sqlite/sqlite.hpp"

namespace sqlite {

class StructureCheck {
 public:
  enum class Work : std::uint8_t {
    complete,
    read_ahead,  // Only read the file into the system's cache.
  };

  // The check sees the file as of its last checkpoint.
  // REQUIRES: the owner has the file open and locked, that checkpoint was complete, and no other
  // one begins before finish() or the end of this object.
  StructureCheck(const std::filesystem::path& path, const char* vfs, Work work = Work::complete);
  ~StructureCheck();  // Interrupts the thread and joins it.
  StructureCheck(const StructureCheck&) = delete;
  StructureCheck& operator=(const StructureCheck&) = delete;

  // True if finish() would not wait.
  bool can_finish() const;
  // Waits for its end. "ok", or what is wrong. Throws Error.
  std::string finish() { return found_.get(); }

 private:
  std::string run(Work work);

  Connection connection_;  // of the thread
  std::atomic<bool> is_cancelled_ = false;
  std::future<std::string> found_;
};

}  // namespace sqlite
