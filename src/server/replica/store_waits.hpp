// Puts a time limit on every wait for the state.db thread, so that requests fail instead of hanging
// when the disk hangs. It reads no clock; the owner reports the elapsed time. Owned by Replica, and
// used on the io thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string_view>
#include <utility>

namespace server {

// The state.db thread counts as stalled if it finishes no job for this long while a caller waits.
inline constexpr std::chrono::milliseconds store_silence_max{10'000};
// The maximum time that a query waits in the queue, even if the state.db thread is making progress.
inline constexpr std::chrono::milliseconds store_wait_max{60'000};
// The error of a query that has waited for too long.
inline constexpr std::string_view store_timeout_text = "state.db did not respond in time";

class StoreWaits {
 public:
  // A lengthy job, such as a backup, has no time limit as long as the state.db thread keeps
  // responding. A brief job is limited to store_wait_max.
  enum class Job : std::uint8_t { brief, lengthy };

  // Wraps `done` in a callback with a time limit, and returns that callback for passing to the
  // store. `done` is called exactly once. It receives the store's result, or the result of
  // `timed_out()` if the time limit passes first.
  template <class Value>
  std::function<void(Value)> limit(Job job, std::move_only_function<void(Value)> done,
                                   Value (*timed_out)()) {
    const auto shared = std::make_shared<decltype(done)>(std::move(done));
    const std::uint64_t id = next_id_++;
    waits_.emplace(id, Wait{job, now_, [shared, timed_out] { (*shared)(timed_out()); }});
    return [this, id, weak = std::weak_ptr(shared)](Value value) {
      note_progress();
      const auto waiting = weak.lock();
      if (waiting && waits_.erase(id) > 0) (*waiting)(std::move(value));
    };
  }

  // Call this whenever the state.db thread has finished a job.
  void note_progress() { silence_ = {}; }
  // Advances the time, and fails the waits that have exceeded their limit.
  void advance(std::chrono::milliseconds elapsed);

  // Returns true if the state.db thread has stopped making progress, so that queuing another job is
  // pointless.
  bool is_stalled() const { return silence_ >= store_silence_max; }
  // Returns true if a lengthy job is pending. The owner must then send separate queries to check
  // that the state.db thread still responds.
  bool has_lengthy_job() const;

 private:
  struct Wait {
    Job job;
    std::chrono::milliseconds since;
    std::function<void()> fail;
  };

  std::map<std::uint64_t, Wait> waits_;
  std::uint64_t next_id_ = 1;
  std::chrono::milliseconds now_{};
  std::chrono::milliseconds silence_{};
};

}  // namespace server
