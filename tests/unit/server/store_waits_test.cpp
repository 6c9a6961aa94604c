#include "server/replica/store_waits.hpp"

#include <doctest/doctest.h>

#include <vector>

namespace store_waits_test {

using Job = server::StoreWaits::Job;
using namespace std::chrono_literals;

struct Waiter {
  std::function<void(int)> wait(Job job) {
    return waits.limit<int>(
        job, [this](int value) { answers.push_back(value); }, [] { return -1; });
  }
  server::StoreWaits waits;
  std::vector<int> answers;
};

TEST_CASE("everything that waits for a silent state.db fails once, and a late answer revives it") {
  Waiter waiter;
  waiter.waits.advance(1h);  // An idle thread does not count as stalled.
  const auto query = waiter.wait(Job::brief);
  const auto backup = waiter.wait(Job::lengthy);
  waiter.waits.advance(server::store_silence_max - 1ms);
  CHECK(waiter.answers.empty());
  waiter.waits.advance(1ms);
  CHECK(waiter.answers == std::vector{-1, -1});
  CHECK(waiter.waits.is_stalled());
  query(7);
  backup(8);
  CHECK(waiter.answers.size() == 2);
  CHECK(!waiter.waits.is_stalled());
}

TEST_CASE("while state.db makes progress, a query has a limit and a lengthy job has none") {
  Waiter waiter;
  const auto query = waiter.wait(Job::brief);
  const auto backup = waiter.wait(Job::lengthy);
  for (auto waited = 0s; waited < server::store_wait_max; waited += 1s) {
    CHECK(waiter.answers.empty());
    waiter.waits.note_progress();
    waiter.waits.advance(1s);
  }
  CHECK(waiter.waits.has_lengthy_job());
  backup(8);
  CHECK(waiter.answers == std::vector{-1, 8});
}

}  // namespace store_waits_test
