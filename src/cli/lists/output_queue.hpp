// Buffers standard output, so that a slow reader such as a pager does not block the download of a
// list. The server would close a connection that the CLI stops reading.
#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <ostream>
#include <string_view>
#include <thread>

#include "cli/lists/spool.hpp"

namespace cli {

// Buffers the first 256 KiB without printing, so that a short list is printed completely or not at
// all. After that, a separate thread prints the text. Text that is not printed yet waits in a
// Spool.
class OutputQueue {
 public:
  // Nobody else may use `out` until drain() or the destructor has returned.
  explicit OutputQueue(std::ostream& out) : out_(out) {}
  OutputQueue(const OutputQueue&) = delete;
  OutputQueue& operator=(const OutputQueue&) = delete;
  // If output has already begun, prints the remaining text. Otherwise discards all of the text.
  ~OutputQueue();

  void write(std::string_view text);
  // Prints everything. Later writes go directly to the stream and may block.
  void drain();
  bool has_printed() const { return is_drained_ || writer_.joinable(); }
  // After a failure, the stream is in its bad state and all further text is discarded.
  bool has_failed() const { return has_failed_; }

 private:
  void print_backlog();

  std::ostream& out_;
  std::mutex mutex_;  // It guards backlog_, printed_ and is_drained_.
  std::condition_variable changed_;
  Spool backlog_;
  std::uint64_t printed_ = 0;
  bool is_drained_ = false;
  std::atomic<bool> has_failed_ = false;
  std::thread writer_;
};

}  // namespace cli
