#include "state/task_queue.hpp"

#include <pthread.h>

#include <algorithm>
#include <utility>

namespace state {
namespace {

constexpr std::size_t tasks_per_yield = 8;
// With this many changes waiting, the thread stops yielding, so that a query waits only briefly.
constexpr std::size_t yielding_changes_max = 16'384;

// Beside busy programs, each yield costs several time slices. A state that lags for seconds would
// make the leader step down, so the thread stops yielding once its oldest task is this old.
constexpr std::chrono::seconds yielding_age_max{1};

// Only a job weighs nothing, because an append without changes still moves the position.
std::size_t weight(const Worker::Task& task) {
  const auto* append = std::get_if<Worker::Append>(&task);
  return append != nullptr ? 1 + append->changes->size() : 0;
}

}  // namespace

// ---- ThreadQueue ----

ThreadQueue::ThreadQueue(std::unique_ptr<Worker> worker)
    : worker_(std::move(worker)), thread_([this] { run(); }) {}

ThreadQueue::~ThreadQueue() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  wake_.notify_one();
  thread_.join();
}

void ThreadQueue::push(Worker::Task task) {
  const std::size_t changes = weight(task);
  queued_changes_ += changes;
  if (changes == 0) ++queued_jobs_;
  bool wakes = false;
  {
    const std::lock_guard lock(mutex_);
    waiting_changes_ += changes;
    wakes = !is_woken_ && wants_wake(task);
    is_woken_ = is_woken_ || wakes;
    if (queue_.empty()) queued_since_ = std::chrono::steady_clock::now();
    queue_.push_back(std::move(task));
  }
  if (wakes) wake_.notify_one();
}

bool ThreadQueue::wants_wake(const Worker::Task& task) const {
  return !wakes_by_itself_ || waiting_changes_ >= changes_per_wake ||
         std::holds_alternative<Worker::Job>(task);
}

void ThreadQueue::run() {
  ::pthread_setname_np(::pthread_self(), "state.db");  // as `top -H` and the bench show it
  std::deque<Worker::Task> tasks;
  while (take_tasks(tasks)) {
    const bool is_light = queued_changes_ < yielding_changes_max;
    for (std::size_t performed = 0; Worker::Task& task : tasks) {
      const std::size_t taken = weight(task);
      worker_->perform(std::move(task), begin_step());
      queued_changes_ -= taken;
      if (taken == 0) --queued_jobs_;
      if (is_light && ++performed % tasks_per_yield == 0) yield_unless_awaited();
    }
    tasks.clear();
    worker_->advance(begin_step());
    step_began_.store(Moment::max(), std::memory_order_relaxed);
  }
  worker_->finish();
}

// Clients wait for the io and raft.db threads, which may need this core. Lowering this thread's
// priority instead would starve it on a busy machine, and the systemd units forbid that call.
void ThreadQueue::yield_unless_awaited() const {
  if (queued_jobs_ == 0 && queued_changes_ < yielding_changes_max &&
      std::chrono::steady_clock::now() - taken_since_ < yielding_age_max)
    std::this_thread::yield();
}

Moment ThreadQueue::begin_step() {
  const Moment now = std::chrono::steady_clock::now();
  step_began_.store(now + worker_->commit_allowance(), std::memory_order_relaxed);
  return now;
}

std::chrono::milliseconds ThreadQueue::stall() const {
  const Moment now = std::chrono::steady_clock::now();
  const Moment began = std::min(now, step_began_.load(std::memory_order_relaxed));
  return std::chrono::floor<std::chrono::milliseconds>(now - began);
}

// Waits for work, or until the worker wants to go on. False: stop.
bool ThreadQueue::take_tasks(std::deque<Worker::Task>& tasks) {
  const auto due = worker_->next_due();
  std::unique_lock lock(mutex_);
  wakes_by_itself_ = worker_->has_open_transaction();
  const auto ready = [&] {
    return stopping_ || is_woken_ || (!wakes_by_itself_ && !queue_.empty());
  };
  if (due)
    wake_.wait_until(lock, *due, ready);
  else
    wake_.wait(lock, ready);
  is_woken_ = false;
  if (stopping_ && queue_.empty()) return false;
  tasks.swap(queue_);
  taken_since_ = queued_since_;
  waiting_changes_ = 0;
  return true;
}

// ---- CallerQueue ----

CallerQueue::~CallerQueue() {
  perform_due(now_);
  worker_->finish();
}

void CallerQueue::push(Worker::Task task) {
  queued_changes_ += weight(task);
  queue_.push_back(std::move(task));
}

std::optional<Moment> CallerQueue::perform_due(Moment now) {
  now_ = now;
  while (!queue_.empty()) {
    Worker::Task task = std::move(queue_.front());
    queue_.pop_front();
    const std::size_t taken = weight(task);
    worker_->perform(std::move(task), now);
    queued_changes_ -= taken;
  }
  worker_->advance(now);
  return worker_->next_due();
}

}  // namespace state
