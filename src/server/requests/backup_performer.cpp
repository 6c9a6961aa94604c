#include "server/requests/backup_performer.hpp"

#include <algorithm>
#include <utility>

#include "api/core/problems.hpp"

namespace server {

namespace {

// Read in one go on the thread of state.db: some tenths of a millisecond.
constexpr std::size_t piece_bytes_max = 256 << 10;

using Made = std::expected<state::StateStore::Backup, state::StateStore::BackupFailure>;
using Read = std::expected<base::Bytes, std::string>;

Read read_timed_out() { return std::unexpected(std::string(store_timeout_text)); }

api::BackupFailure failure_of(const state::StateStore::BackupFailure& failure) {
  using Reason = state::StateStore::BackupFailure::Reason;
  api::BackupFailure out{api::BackupFailure::Reason::failed, failure.text};
  if (failure.reason == Reason::too_many) out.reason = api::BackupFailure::Reason::too_many;
  if (failure.reason == Reason::no_room) out.reason = api::BackupFailure::Reason::no_room;
  return out;
}

}  // namespace

class BackupPerformer::Stream : public http::BodySource {
 public:
  Stream(std::weak_ptr<Shared> shared, const state::StateStore::Backup& backup,
         std::string client)
      : shared_(std::move(shared)), backup_(backup), client_(std::move(client)) {}
  ~Stream() override { abandon(); }

  void next(TakePiece done) override {
    const auto shared = shared_.lock();
    if (!shared || is_dropped_) return done({{}, After::broken});
    const std::size_t size = static_cast<std::size_t>(
        std::min<std::uint64_t>(backup_.bytes - offset_, piece_bytes_max));
    offset_ += size;
    const After after = offset_ == backup_.bytes ? After::end : After::more;
    auto read = [weak = shared_, sent = report({}), size, after, done = std::move(done)](
                    Read bytes) mutable {
      const bool is_read = bytes && bytes->size() == size;
      if (!is_read) sent.failure = "the copy of state.db cannot be read";
      if (const auto self = weak.lock(); self && after == After::end) self->on_ended(sent);
      // Its head is sent: there is no other way to say that it cannot be read.
      if (!is_read) return done({{}, After::broken});
      done({std::move(*bytes), after});
    };
    shared->store.read_backup(
        backup_.number, offset_ - size, size,
        shared->waits.limit<Read>(StoreWaits::Job::brief, std::move(read), read_timed_out));
    if (after == After::end) drop();
  }
  // A read under way ends soon by itself.
  void cancel() override { abandon(); }

 private:
  BackupReport report(std::string failure) const {
    return {client_, backup_.position.index, backup_.bytes, std::move(failure)};
  }

  void abandon() {
    if (const auto shared = shared_.lock(); shared && !is_dropped_)
      shared->on_ended(report("the transfer ended before it was complete"));
    drop();
  }

  void drop() {
    if (std::exchange(is_dropped_, true)) return;
    if (const auto shared = shared_.lock()) shared->store.delete_backup(backup_.number);
  }

  const std::weak_ptr<Shared> shared_;
  const state::StateStore::Backup backup_;
  const std::string client_;
  std::uint64_t offset_ = 0;
  bool is_dropped_ = false;
};

void BackupPerformer::perform(const api::MakeBackup& action, std::string client, Done done) {
  if (!shared_) return done(api::problem_shutting_down());
  const std::uint64_t id = next_++;
  shared_->waiting.emplace(id, std::move(done));
  auto made = [shared = std::weak_ptr(shared_), id, render = action.render,
               client = std::move(client)](Made backup) {
    const auto self = shared.lock();
    if (!self) return;  // its file goes with the store
    const auto waiting = self->waiting.extract(id);
    if (!backup) self->on_ended({client, 0, 0, backup.error().text});
    if (!backup && backup.error().reason == state::StateStore::BackupFailure::Reason::damaged)
      return waiting.mapped()(api::problem(
          api::Problem::not_ready,
          backup.error().text + ", so no backup was made. Use another node, and see /health for "
                                "the repair"));
    if (!backup) return waiting.mapped()(render(std::unexpected(failure_of(backup.error()))));
    const api::Backup given{backup->position.index, backup->digest, backup->bytes,
                            std::make_shared<Stream>(shared, *backup, client), backup->checksum,
                            backup->rows};
    waiting.mapped()(render(given));
  };
  shared_->store.make_backup(std::move(made));
}

void BackupPerformer::stop() {
  if (!shared_) return;
  const auto shared = std::exchange(shared_, nullptr);
  for (const auto& [id, done] : std::exchange(shared->waiting, {}))
    done(api::problem_shutting_down());
}

}  // namespace server
