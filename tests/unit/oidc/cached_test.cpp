#include "oidc/cached.hpp"

#include <future>

#include "samples.hpp"

using namespace std::chrono_literals;

namespace {

using NumberCache = oidc::Cached<int>;

// A cache whose fetch function returns the number of fetches so far.
struct CountingSource {
  int get(std::chrono::seconds time) { return **cache.get(begin + time, begin + 9h, "x", fetch); }
  oidc::Outcome<NumberCache::Value> renew(std::chrono::seconds time) {
    return cache.renew(begin + time, begin + 9h, "x", fetch);
  }

  NumberCache cache{1h};
  NumberCache::Time begin = NumberCache::Clock::now();
  int fetches = 0;
  bool is_down = false;
  NumberCache::Fetch fetch = [this](NumberCache::Time) -> oidc::Outcome<int> {
    ++fetches;
    if (is_down) return oidc::provider_failed("down");
    return fetches;
  };
};

}  // namespace

TEST_CASE("a cached value lasts for its lifetime, and longer while its source is down") {
  CountingSource source;
  CHECK(source.get(0s) == 1);
  CHECK(source.get(3599s) == 1);
  CHECK(source.get(3600s) == 2);
  source.is_down = true;
  CHECK(source.get(7200s) == 2);
  CHECK(source.get(7209s) == 2);
  CHECK(source.fetches == 3);
  source.is_down = false;
  CHECK(source.get(7210s) == 4);
}

TEST_CASE("a value is renewed at once, and then at most once in ten seconds") {
  CountingSource source;
  source.get(0s);
  CHECK(**source.renew(0s) == 1);
  CHECK(**source.renew(1s) == 2);
  CHECK(**source.renew(10s) == 2);
  source.is_down = true;
  check_failure(source.renew(11s), kind_failed, "down");
  check_failure(source.renew(12s), kind_failed, "down");
  CHECK(source.fetches == 3);
  CHECK(source.get(12s) == 2);
}

TEST_CASE("a hanging fetch delays no other caller beyond its deadline") {
  CountingSource source;
  std::promise<void> begun;
  std::promise<void> released;
  auto hanging = std::async(std::launch::async, [&] {
    return source.cache.get(source.begin, source.begin + 1h, "x", [&](NumberCache::Time) {
      begun.set_value();
      released.get_future().wait();
      return oidc::Outcome<int>(7);
    });
  });
  begun.get_future().wait();
  const auto waited = source.cache.get(source.begin, source.begin + 10ms, "x", source.fetch);
  released.set_value();
  check_failure(waited, kind_failed, "timed out");
  CHECK(**hanging.get() == 7);
  CHECK(source.get(1s) == 7);
}
