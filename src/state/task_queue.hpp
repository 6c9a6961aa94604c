// How the work of a StateStore gets from the io thread to its Worker: a queue with a thread behind
// it, as on a node, or one that the caller empties, as in the simulator and its virtual time.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <thread>

#include "state/worker.hpp"

namespace state {

class TaskQueue {
 public:
  virtual ~TaskQueue() = default;  // does what is queued, commits
  virtual void push(Worker::Task task) = 0;
  // Entries and changes that the worker has not yet taken up.
  virtual std::size_t queued_changes() const = 0;
  // See StateStore::stall.
  virtual std::chrono::milliseconds stall() const = 0;
  // Does what is queued, and then what is due; says when it wants to be called again (nullopt:
  // after the next push()). Nothing where a thread does it.
  virtual std::optional<Moment> perform_due(Moment now) = 0;
};

// Entries and changes that wait while the thread sleeps until a commit is due: waking it for each
// entry costs more than writing it. A query waits until they are written.
inline constexpr std::size_t changes_per_wake = 2048;

class ThreadQueue : public TaskQueue {
 public:
  explicit ThreadQueue(std::unique_ptr<Worker> worker);
  ~ThreadQueue() override;  // joins

  void push(Worker::Task task) override;
  std::size_t queued_changes() const override { return queued_changes_; }
  std::chrono::milliseconds stall() const override;
  std::optional<Moment> perform_due(Moment) override { return std::nullopt; }

 private:
  void run();
  void yield_unless_awaited() const;
  Moment begin_step();
  bool take_tasks(std::deque<Worker::Task>& tasks);
  bool wants_wake(const Worker::Task& task) const;

  const std::unique_ptr<Worker> worker_;  // the thread's own
  std::mutex mutex_;                      // what follows up to stopping_
  std::condition_variable wake_;
  std::deque<Worker::Task> queue_;
  std::size_t waiting_changes_ = 0;  // in queue_
  bool wakes_by_itself_ = false;     // within commit_delay, as a transaction is open
  bool is_woken_ = false;
  Moment queued_since_;  // when the first task of queue_ arrived
  bool stopping_ = false;
  Moment taken_since_;  // the same for the tasks that the thread has taken; the thread's own
  std::atomic<std::size_t> queued_changes_ = 0;
  std::atomic<std::size_t> queued_jobs_ = 0;
  std::atomic<Moment> step_began_ = Moment::max();  // the maximum while the thread is idle
  std::thread thread_;
};

class CallerQueue : public TaskQueue {
 public:
  explicit CallerQueue(std::unique_ptr<Worker> worker) : worker_(std::move(worker)) {}
  ~CallerQueue() override;

  void push(Worker::Task task) override;
  std::size_t queued_changes() const override { return queued_changes_; }
  std::chrono::milliseconds stall() const override { return std::chrono::milliseconds(0); }
  std::optional<Moment> perform_due(Moment now) override;

 private:
  const std::unique_ptr<Worker> worker_;
  std::deque<Worker::Task> queue_;
  std::size_t queued_changes_ = 0;
  Moment now_;
};

}  // namespace state
