// Writes log lines to a pipe, socket or terminal on a separate thread, so that a stalled reader
// cannot block the caller. Once the queue is full, new lines are dropped and counted until the
// queue is empty again. O_NONBLOCK is not used, because that flag would also affect other processes
// that share the descriptor. The Logger owns the queue, and any thread may call push().
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <thread>

namespace base {

inline constexpr std::size_t log_queue_bytes_max = 1u << 20;
// The destructor waits this long for the remaining lines to be written.
inline constexpr std::chrono::milliseconds log_drain_timeout{1000};

class LogQueue {
 public:
  // Formats the line that reports how many lines were dropped. It runs on the queue's thread, and
  // never after the destructor has returned.
  using ReportDropped = std::function<std::string(std::uint64_t count)>;

  LogQueue(int descriptor, ReportDropped report_dropped);
  ~LogQueue();
  LogQueue(const LogQueue&) = delete;
  LogQueue& operator=(const LogQueue&) = delete;

  void push(std::string line);
  // Counts the lines that did not fit into the queue or could not be written.
  std::uint64_t dropped_lines() const;

 private:
  struct Shared;
  // The state that is shared with the thread. It is reference-counted, because a thread that is
  // stuck in write() outlives the queue.
  const std::shared_ptr<Shared> shared_;
  std::thread thread_;                    // The thread is started when the first line is pushed.
};

}  // namespace base
