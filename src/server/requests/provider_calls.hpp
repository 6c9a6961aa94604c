// Runs the blocking calls to the identity provider on a few threads of their own. The io thread
// owns this object and calls all of its methods.
//
// Unauthenticated clients can trigger these calls, so the threads and the queue are shared fairly
// among client addresses (`source`). One client can use all the capacity only while no other client
// needs it.
#pragma once

#include <asio/io_context.hpp>
#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <vector>

namespace server {

inline constexpr std::size_t provider_threads_max = 8;
inline constexpr std::size_t provider_calls_waiting_max = 64;
// The time limit for a call to the identity provider, including the wait for a thread. It leaves
// enough time to respond to the client within ten seconds.
inline constexpr auto provider_timeout = std::chrono::seconds(9);

class ProviderCalls {
 public:
  // The function that makes a call. It runs on a worker thread and must not throw. It returns a
  // continuation, which then runs on the io thread.
  using Work = std::function<std::function<void()>()>;
  struct Call {
    std::uint64_t id = 0;
    std::string source;
    Work run;
  };

  explicit ProviderCalls(asio::io_context& io) : io_(io) {}
  // Drops the waiting calls, and waits for the running ones.
  ~ProviderCalls();
  ProviderCalls(const ProviderCalls&) = delete;
  ProviderCalls& operator=(const ProviderCalls&) = delete;

  // Queues a call. If the queue is full, one call is dropped and its id is returned. The dropped
  // call is the newest call of the source with the most waiting calls, so it may be `call` itself.
  std::optional<std::uint64_t> submit(Call call);

 private:
  void work();

  asio::io_context& io_;
  std::vector<std::thread> threads_;  // The worker threads, which start when first needed.
  std::mutex mutex_;                  // Guards the members below.
  std::condition_variable wake_;
  std::deque<Call> waiting_;
  std::multiset<std::string> running_;  // The source of each running call.
  bool is_ending_ = false;
};

}  // namespace server
