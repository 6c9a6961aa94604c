#include "server/requests/provider_calls.hpp"

#include <algorithm>
#include <asio/post.hpp>
#include <utility>

namespace server {

ProviderCalls::~ProviderCalls() {
  {
    const std::scoped_lock lock(mutex_);
    is_ending_ = true;
  }
  wake_.notify_all();
  for (std::thread& thread : threads_) thread.join();
}

bool ProviderCalls::submit(Call call) {
  const std::scoped_lock lock(mutex_);
  const std::size_t unfinished = waiting_.size() + running_;
  if (unfinished >= provider_threads_max + provider_calls_waiting_max) return false;
  if (threads_.size() < std::min(unfinished + 1, provider_threads_max))
    threads_.emplace_back([this] { work(); });
  waiting_.push_back(std::move(call));
  wake_.notify_one();
  return true;
}

void ProviderCalls::work() {
  std::unique_lock lock(mutex_);
  while (true) {
    wake_.wait(lock, [this] { return is_ending_ || !waiting_.empty(); });
    if (is_ending_) return;
    const Call call = std::move(waiting_.front());
    waiting_.pop_front();
    ++running_;
    lock.unlock();
    std::function<void()> next = call();
    lock.lock();
    --running_;
    asio::post(io_, std::move(next));
  }
}

}  // namespace server
