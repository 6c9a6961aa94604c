#include "bench/control_sync.hpp"

#include <chrono>
#include <thread>

#include "bench/machine.hpp"

namespace bench {
namespace {

constexpr std::chrono::milliseconds control_sync_interval{50};

Histogram sync_until_stopped(const std::string& file, const std::stop_token& stop) {
  Histogram times;
  while (!stop.stop_requested()) {
    times.record(time_one_sync(file, 0));
    std::this_thread::sleep_for(control_sync_interval);
  }
  return times;
}

}  // namespace

ControlSync::ControlSync(const std::string& file)
    : times_(std::async(std::launch::async, sync_until_stopped, file, stop_.get_token())) {}

Histogram ControlSync::finish() {
  stop_.request_stop();
  return times_.get();
}

}  // namespace bench
