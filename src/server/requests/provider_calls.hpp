// Runs the blocking calls to the identity provider on a few threads of their own. The io thread
// owns this object and calls all of its methods.
#pragma once

#include <asio/io_context.hpp>
#include <condition_variable>
#include <cstddef>
#include <deque>
#include <functional>
#include <mutex>
#include <thread>
#include <vector>

namespace server {

inline constexpr std::size_t provider_threads_max = 8;
inline constexpr std::size_t provider_calls_waiting_max = 64;

class ProviderCalls {
 public:
  // A call runs on one of the threads and must not throw. It returns what the io thread does next.
  using Call = std::function<std::function<void()>()>;

  explicit ProviderCalls(asio::io_context& io) : io_(io) {}
  // Drops the waiting calls, and waits for the running ones.
  ~ProviderCalls();
  ProviderCalls(const ProviderCalls&) = delete;
  ProviderCalls& operator=(const ProviderCalls&) = delete;

  // Returns false if too many calls are waiting.
  bool submit(Call call);

 private:
  void work();

  asio::io_context& io_;
  std::vector<std::thread> threads_;  // They are started when they are first needed.
  std::mutex mutex_;                  // It guards the following members.
  std::condition_variable wake_;
  std::deque<Call> waiting_;
  std::size_t running_ = 0;
  bool is_ending_ = false;
};

}  // namespace server
