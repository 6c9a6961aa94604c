// Measures small disk syncs on a separate thread while a benchmark runs. These syncs do not involve
// ipam. If they are slow during a latency spike, the disk probably caused the spike.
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
