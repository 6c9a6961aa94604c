#include "server/requests/provider_calls.hpp"

#include <algorithm>
#include <asio/post.hpp>
#include <iterator>
#include <map>
#include <string_view>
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

std::optional<std::uint64_t> ProviderCalls::submit(Call call) {
  const std::scoped_lock lock(mutex_);
  waiting_.push_back(std::move(call));
  const std::size_t unfinished = waiting_.size() + running_.size();
  if (threads_.size() < std::min(unfinished, provider_threads_max))
    threads_.emplace_back([this] { work(); });
  wake_.notify_one();
  if (unfinished <= provider_threads_max + provider_calls_waiting_max) return std::nullopt;

  std::map<std::string_view, std::size_t> counts;
  for (const Call& one : waiting_) ++counts[one.source];
  const auto surplus = std::ranges::max_element(
      waiting_.rbegin(), waiting_.rend(), {}, [&](const Call& one) { return counts[one.source]; });
  const std::uint64_t id = surplus->id;
  waiting_.erase(std::prev(surplus.base()));
  return id;
}

void ProviderCalls::work() {
  std::unique_lock lock(mutex_);
  while (true) {
    wake_.wait(lock, [this] { return is_ending_ || !waiting_.empty(); });
    if (is_ending_) return;
    const auto chosen = std::ranges::min_element(
        waiting_, {}, [this](const Call& one) { return running_.count(one.source); });
    const Call call = std::move(*chosen);
    waiting_.erase(chosen);
    const auto place = running_.insert(call.source);
    lock.unlock();
    std::function<void()> next = call.run();
    lock.lock();
    running_.erase(place);
    asio::post(io_, std::move(next));
  }
}

}  // namespace server
