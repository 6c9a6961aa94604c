#include "server/requests/provider_calls.hpp"

#include <doctest/doctest.h>

#include <semaphore>

TEST_CASE("one source that fills the queue of provider calls cannot keep others out") {
  using server::provider_calls_waiting_max;
  using server::provider_threads_max;
  asio::io_context io;
  std::counting_semaphore<> begun{0};
  std::counting_semaphore<> released{0};
  std::uint64_t last_begun = 0;
  server::ProviderCalls calls(io);
  const auto submit = [&](std::uint64_t id, const char* source) {
    return calls.submit({id, source, [&, id]() -> std::function<void()> {
                           last_begun = id;
                           begun.release();
                           released.acquire();
                           return [] {};
                         }});
  };
  constexpr std::uint64_t capacity = provider_threads_max + provider_calls_waiting_max;
  for (std::uint64_t id = 1; id <= capacity; ++id) {
    CHECK_FALSE(submit(id, "flood"));
    if (id <= provider_threads_max) begun.acquire();
  }
  CHECK(submit(1000, "flood") == 1000);
  CHECK(submit(2000, "office") == capacity);

  // The first free thread takes the newest call, because that call's source has no other call
  // running.
  released.release();
  begun.acquire();
  CHECK(last_begun == 2000);
  for (std::size_t waiting = 1; waiting < provider_calls_waiting_max; ++waiting) {
    released.release();
    begun.acquire();
  }
  released.release(provider_threads_max);
}
