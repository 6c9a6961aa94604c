// Counts the work of filters, so that a step ends after a bounded amount of it, however few objects
// it has visited. Whatever reads a string for a filter calls count_work(), and every walk asks
// is_step_over() before it examines an object. The count belongs to the thread, because one step
// can use several filters and indexes.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>

namespace api {

// The unit of work is one byte of a plain search for a substring.
inline constexpr std::uint64_t step_work_max = 1'000'000;

// Marks the duration of a step. A nested step shares the limit of the outer one, and work outside
// any step has no limit.
class StepWork {
 public:
  StepWork() { limit_ = std::min(limit_, total_ + step_work_max); }
  StepWork(const StepWork&) = delete;
  StepWork& operator=(const StepWork&) = delete;
  ~StepWork() { limit_ = outer_limit_; }

  // Returns all work that this thread has counted.
  static std::uint64_t total() { return total_; }

 private:
  friend void count_work(std::size_t work);
  friend bool is_step_spent();

  static inline thread_local std::uint64_t total_ = 0;
  static inline thread_local std::uint64_t limit_ = std::numeric_limits<std::uint64_t>::max();
  std::uint64_t outer_limit_ = limit_;
};

inline void count_work(std::size_t work) { StepWork::total_ += work; }
inline bool is_step_spent() { return StepWork::total_ >= StepWork::limit_; }

// Returns true if a walk that has made `visits` in this step must pause. The first visit is always
// allowed, so that every step makes progress.
inline bool is_step_over(std::size_t visits, std::size_t visits_max) {
  return visits >= visits_max || (visits > 0 && is_step_spent());
}

}  // namespace api
