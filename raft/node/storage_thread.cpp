#include "raft/node/storage_thread.hpp"

#include <pthread.h>

#include <asio/post.hpp>
#include <utility>

namespace raft {
namespace {

// The files are checked, and a running verification takes one step, at this interval.
constexpr std::chrono::seconds log_watch_interval{1};
// A start has just read the whole log, so the first verification also waits this long.
constexpr std::chrono::hours log_verification_interval{24};

}  // namespace

StorageThread::StorageThread(asio::io_context& io, std::unique_ptr<LogStore> store,
                             std::function<void(std::string)> on_failure,
                             std::function<void(std::string)> on_damage)
    : io_(io),
      store_(std::move(store)),
      on_failure_(std::move(on_failure)),
      on_damage_(std::move(on_damage)),
      watch_due_(std::chrono::steady_clock::now() + log_watch_interval),
      verification_due_(watch_due_ + log_verification_interval) {
  thread_ = std::thread([this] { run(); });
}

StorageThread::~StorageThread() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  changed_.notify_one();
  thread_.join();
}

void StorageThread::persist(PersistBatch batch, Persisted done) {
  push([batch = std::move(batch), done = std::move(done)](LogStore& store) mutable {
    const auto began = std::chrono::steady_clock::now();
    store.persist(batch);
    const std::chrono::nanoseconds taken = std::chrono::steady_clock::now() - began;
    return [done = std::move(done), taken] { done(taken); };
  });
}

void StorageThread::measure_space(bool returns_free_pages, Measured done) {
  push([returns_free_pages, done = std::move(done)](LogStore& store) {
    if (returns_free_pages) store.return_free_pages();
    return [done, space = store.space()] { done(space); };
  });
}

void StorageThread::push(Job job) {
  {
    const std::lock_guard lock(mutex_);
    jobs_.push_back(std::move(job));
  }
  changed_.notify_one();
}

void StorageThread::run() {
  ::pthread_setname_np(::pthread_self(), "raft.db");  // as `top -H` and the bench show it
  while (true) {
    Job job;
    {
      std::unique_lock lock(mutex_);
      changed_.wait_until(lock, watch_due_, [this] { return stopping_ || !jobs_.empty(); });
      if (jobs_.empty() && stopping_) break;
      if (!jobs_.empty()) {
        job = std::move(jobs_.front());
        jobs_.pop_front();
      }
    }
    try {
      if (job) asio::post(io_, job(*store_));
      store_->checkpoint_if_due();  // nobody waits for it but what comes meanwhile
      watch_if_due();
    } catch (const std::exception& failure) {
      // Never a second try: what an fsync that failed left on the disk is unknown.
      asio::post(io_, [this, text = std::string(failure.what())] { on_failure_(text); });
      break;
    }
  }
  store_.reset();
}

void StorageThread::watch_if_due() {
  const auto now = std::chrono::steady_clock::now();
  if (now < watch_due_) return;
  watch_due_ = now + log_watch_interval;
  store_->check_files();
  if (now < verification_due_) return;
  const LogStore::Verified found = store_->verify_next_rows();
  if (found.is_finished) verification_due_ = now + log_verification_interval;
  if (std::exchange(damage_, found.damage) != found.damage && on_damage_)
    asio::post(io_, [on_damage = on_damage_, damage = damage_] { on_damage(damage); });
}

}  // namespace raft
