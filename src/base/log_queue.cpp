#include "base/log_queue.hpp"

#include <poll.h>
#include <unistd.h>

#include <cerrno>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <string_view>
#include <utility>

namespace base {
namespace {

// Blocks until the line is written, even if the descriptor is non-blocking.
bool write_whole_line(int descriptor, std::string_view line) {
  while (!line.empty()) {
    const ssize_t written = ::write(descriptor, line.data(), line.size());
    if (written >= 0) {
      line.remove_prefix(static_cast<std::size_t>(written));
    } else if (errno == EAGAIN) {
      pollfd writable{descriptor, POLLOUT, 0};
      ::poll(&writable, 1, -1);
    } else if (errno != EINTR) {
      return false;
    }
  }
  return true;
}

}  // namespace

struct LogQueue::Shared {
  int descriptor = -1;
  ReportDropped report_dropped;

  std::mutex mutex;  // guards the members below
  std::condition_variable changed;
  std::deque<std::string> lines;
  std::size_t bytes = 0;
  std::uint64_t dropped = 0;
  std::uint64_t unreported = 0;
  bool is_writing = false;
  bool is_closed = false;

  bool has_work() const { return !lines.empty() || unreported > 0; }

  std::string next_line() {
    if (lines.empty()) return report_dropped(std::exchange(unreported, 0));
    std::string line = std::move(lines.front());
    lines.pop_front();
    bytes -= line.size();
    return line;
  }

  void run() {
    std::unique_lock lock(mutex);
    while (true) {
      changed.wait(lock, [this] { return is_closed || has_work(); });
      if (is_closed) return;
      const std::string line = next_line();
      is_writing = true;
      lock.unlock();
      const bool is_written = write_whole_line(descriptor, line);
      lock.lock();
      is_writing = false;
      if (!is_written) ++dropped;
      changed.notify_all();
    }
  }
};

LogQueue::LogQueue(int descriptor, ReportDropped report_dropped)
    : shared_(std::make_shared<Shared>()) {
  shared_->descriptor = descriptor;
  shared_->report_dropped = std::move(report_dropped);
}

LogQueue::~LogQueue() {
  if (!thread_.joinable()) return;
  std::unique_lock lock(shared_->mutex);
  const bool is_drained = shared_->changed.wait_for(
      lock, log_drain_timeout, [this] { return !shared_->has_work() && !shared_->is_writing; });
  shared_->is_closed = true;
  shared_->changed.notify_all();
  lock.unlock();
  if (is_drained) thread_.join();
  else thread_.detach();
}

void LogQueue::push(std::string line) {
  const std::lock_guard lock(shared_->mutex);
  if (!thread_.joinable()) thread_ = std::thread([shared = shared_] { shared->run(); });
  if (shared_->unreported > 0 || shared_->bytes + line.size() > log_queue_bytes_max) {
    ++shared_->dropped;
    ++shared_->unreported;
  } else {
    shared_->bytes += line.size();
    shared_->lines.push_back(std::move(line));
  }
  shared_->changed.notify_all();
}

std::uint64_t LogQueue::dropped_lines() const {
  const std::lock_guard lock(shared_->mutex);
  return shared_->dropped;
}

}  // namespace base
