// Times small disk syncs on a thread of its own while a benchmark runs. They do not involve ipam,
// so a latency spike that coincides with a slow control sync points to the disk.
#pragma once

#include <future>
#include <stop_token>
#include <string>

#include "bench/histogram.hpp"

namespace bench {

class ControlSync {
 public:
  // Creates the file, and overwrites and syncs one block of it twenty times a second.
  explicit ControlSync(const std::string& file);
  ControlSync(const ControlSync&) = delete;
  ControlSync& operator=(const ControlSync&) = delete;
  ~ControlSync() { stop_.request_stop(); }

  // Stops the thread and returns the times. Throws if the file could not be written.
  Histogram finish();

 private:
  std::stop_source stop_;
  std::future<Histogram> times_;
};

}  // namespace bench
