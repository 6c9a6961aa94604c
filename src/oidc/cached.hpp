// A cached value that is fetched on demand and shared by threads. Only one thread fetches at a
// time, and it holds no lock during the fetch. Meanwhile, other threads use the old value. If there
// is no old value, they wait until their own deadline.
#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string_view>

#include "base/assert.hpp"
#include "oidc/responses.hpp"

namespace oidc {

inline constexpr std::chrono::seconds refetch_pause_seconds{10};
// The time limit for refreshing an old value. It is short because the refresh delays the sign-in
// that triggers it.
inline constexpr std::chrono::seconds refresh_seconds_max{3};

template <class T>
class Cached {
 public:
  using Clock = std::chrono::steady_clock;
  using Time = Clock::time_point;
  using Value = std::shared_ptr<const T>;
  using Fetch = std::function<Outcome<T>(Time deadline)>;

  explicit Cached(Clock::duration lifetime) : lifetime_(lifetime) {}

  // Returns the value, and fetches it if it is missing or too old at `now`. An old value is kept
  // for as long as fetching fails. `source` names the value in an error.
  Outcome<Value> get(Time now, Time deadline, std::string_view source, const Fetch& fetch) {
    std::unique_lock lock(mutex_);
    if (!idle_.wait_until(lock, deadline, [this] { return value_ || !is_fetching_; }))
      return timed_out(source);
    if (!value_) return run(lock, now, deadline, fetch);
    if (is_fetching_ || now < refresh_at_) return value_;
    if (!run(lock, now, std::min(deadline, now + refresh_seconds_max), fetch))
      refresh_at_ = now + refetch_pause_seconds;
    return value_;
  }

  // Fetches the value again because the caller has found the result of get() to be outdated. `now`
  // is the time that the caller passed to get(). If the previous renewal was less than
  // `refetch_pause_seconds` ago, nothing is fetched, and that renewal's result is returned.
  Outcome<Value> renew(Time now, Time deadline, std::string_view source, const Fetch& fetch) {
    std::unique_lock lock(mutex_);
    if (!idle_.wait_until(lock, deadline, [this] { return !is_fetching_; }))
      return timed_out(source);
    ASSERT(value_ != nullptr);
    if (fetched_at_ >= now) return value_;
    if (now >= renewable_at_) {
      renewable_at_ = now + refetch_pause_seconds;
      if (const auto result = run(lock, now, deadline, fetch); !result) failure_ = result.error();
    }
    if (failure_) return std::unexpected(*failure_);
    return value_;
  }

 private:
  // Releases the lock for the duration of a fetch, even if the fetch throws.
  class Fetching {
   public:
    Fetching(Cached& cache, std::unique_lock<std::mutex>& lock) : cache_(cache), lock_(lock) {
      ASSERT(!cache_.is_fetching_);
      cache_.is_fetching_ = true;
      lock_.unlock();
    }
    ~Fetching() {
      lock_.lock();
      cache_.is_fetching_ = false;
      cache_.idle_.notify_all();
    }

   private:
    Cached& cache_;
    std::unique_lock<std::mutex>& lock_;
  };

  static std::unexpected<Failure> timed_out(std::string_view source) {
    return provider_failed("no answer from " + std::string(source) + ": timed out");
  }

  Outcome<Value> run(std::unique_lock<std::mutex>& lock, Time now, Time deadline,
                     const Fetch& fetch) {
    Outcome<T> result = [&] {
      const Fetching fetching(*this, lock);
      return fetch(deadline);
    }();
    if (!result) return std::unexpected(result.error());
    value_ = std::make_shared<const T>(std::move(*result));
    fetched_at_ = now;
    refresh_at_ = now + lifetime_;
    failure_.reset();
    return value_;
  }

  const Clock::duration lifetime_;
  std::mutex mutex_;
  std::condition_variable idle_;
  bool is_fetching_ = false;
  Value value_;
  Time fetched_at_;
  Time refresh_at_;
  Time renewable_at_ = Time::min();
  std::optional<Failure> failure_;  // Set if the latest renewal failed.
};

}  // namespace oidc
