#include "cli/lists/output_queue.hpp"

#include <algorithm>
#include <string>

namespace cli {
namespace {

constexpr std::size_t output_piece_bytes = std::size_t{256} << 10;

}  // namespace

OutputQueue::~OutputQueue() {
  if (writer_.joinable()) drain();
}

void OutputQueue::write(std::string_view text) {
  if (has_failed_) return;
  if (is_drained_) {
    has_failed_ = !(out_ << text);
    return;
  }
  std::unique_lock lock(mutex_);
  backlog_.append(text);
  const bool is_long = backlog_.size() >= output_piece_bytes;
  lock.unlock();
  if (!is_long) return;
  if (!writer_.joinable()) writer_ = std::thread([this] { print_backlog(); });
  changed_.notify_one();
}

void OutputQueue::drain() {
  std::unique_lock lock(mutex_);
  is_drained_ = true;
  lock.unlock();
  changed_.notify_one();
  if (writer_.joinable())
    writer_.join();
  else
    print_backlog();
}

void OutputQueue::print_backlog() {
  std::string piece;
  while (!has_failed_) {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return is_drained_ || backlog_.size() >= output_piece_bytes; });
    if (backlog_.size() == 0) return;
    const std::size_t count =
        std::min<std::uint64_t>(backlog_.size() - printed_, 2 * output_piece_bytes);
    piece.clear();
    if (!backlog_.read(printed_, count, piece)) out_.setstate(std::ios::badbit);
    printed_ += count;
    if (printed_ == backlog_.size()) {
      backlog_.clear();
      printed_ = 0;
    }
    lock.unlock();
    has_failed_ = !(out_ << piece);
  }
}

}  // namespace cli
