#include "syncer/notify/recorder.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <system_error>
#include <tuple>
#include <utility>

#include "base/file.hpp"
#include "base/file_descriptor.hpp"
#include "metrics/text_format.hpp"
#include "syncer/notify/receiver.hpp"

namespace syncer::notify {
namespace {

constexpr std::size_t state_file_bytes_max = 4096;

}  // namespace

std::expected<StateFile, std::string> StateFile::lock(const std::string& name) {
  namespace fs = std::filesystem;
  const auto unusable = [&name](const std::string& reason) {
    return std::unexpected(
        fmt::format("cannot use the state file {}: {}. Check --state", name, reason));
  };
  std::error_code error;
  const std::string path = fs::weakly_canonical(fs::absolute(name, error), error).string();
  if (error) return unusable(error.message());
  if (const fs::file_status status = fs::status(path, error);
      fs::exists(status) && !fs::is_regular_file(status))
    return unusable("it is not a regular file");
  // The lock file is opened read-only, which is enough for flock(). A service can therefore lock a
  // file that root has created.
  base::FileDescriptor descriptor(
      ::open((path + ".lock").c_str(), O_RDONLY | O_CREAT | O_CLOEXEC, 0644));
  if (descriptor.get() >= 0 && ::flock(descriptor.get(), LOCK_EX | LOCK_NB) == 0)
    return StateFile{path, std::move(descriptor)};
  if (errno != EWOULDBLOCK) return unusable(std::generic_category().message(errno));
  return std::unexpected(fmt::format(
      "another process is using the state file {}. Stop it, or give each receiver its own --state",
      name));
}

std::expected<std::optional<Position>, std::string> StateFile::read() const {
  const auto text = base::read_file(path, state_file_bytes_max);
  if (!text && text.error() == std::errc::no_such_file_or_directory)
    return std::optional<Position>();
  if (!text && text.error() != std::errc::file_too_large)
    return std::unexpected(
        fmt::format("cannot read the state file {}: {}", path, text.error().message()));
  if (auto position = text ? decode_state(*text) : std::nullopt) return position;
  return std::unexpected(fmt::format(
      "the state file {} is damaged, or it was not written by this version of ipam notify. To "
      "replace it, run the command with --reset --once and --since",
      path));
}

Recorder::Recorder(StateFile state, MetricsFile metrics, std::ostream& log)
    : state_(std::move(state)),
      metrics_(std::move(metrics)),
      log_(log),
      thread_([this] { run(); }) {}

Recorder::~Recorder() {
  {
    const std::scoped_lock lock(mutex_);
    is_stopping_ = true;
  }
  wakeup_.notify_one();
  thread_.join();
}

void Recorder::advance(Position position) {
  const std::scoped_lock lock(mutex_);
  progress_.position = std::move(position);
}

void Recorder::note_success() {
  const std::scoped_lock lock(mutex_);
  progress_.last_success = wall_time_ms();
}

void Recorder::note_waiting(std::optional<ipam::TimeMs> time) {
  const std::scoped_lock lock(mutex_);
  progress_.waiting_since = time;
}

bool Recorder::is_failing() const {
  const std::scoped_lock lock(mutex_);
  return is_failing_;
}

void Recorder::run() {
  std::unique_lock lock(mutex_);
  while (!wakeup_.wait_for(lock, save_interval, [this] { return is_stopping_; })) {
    lock.unlock();
    // The result is ignored here, because the main thread reports a failure before its next
    // delivery.
    std::ignore = save();
    lock.lock();
  }
}

std::expected<void, std::string> Recorder::save() {
  const std::scoped_lock files_lock(files_mutex_);
  std::unique_lock lock(mutex_);
  const Progress progress = progress_;
  lock.unlock();
  std::error_code error;
  if (progress.position && progress.position != saved_)
    error =
        base::replace_file(state_.path, encode_state(*progress.position), base::Durability::synced);
  if (!error) saved_ = progress.position;
  write_metrics(progress);
  lock.lock();
  is_failing_ = static_cast<bool>(error);
  if (!error) return {};
  return std::unexpected(
      fmt::format("cannot save the state file {}: {}", state_.path, error.message()));
}

void Recorder::write_metrics(const Progress& progress) {
  if (metrics_.path.empty()) return;
  std::string text;
  metrics::TextWriter writer(text);
  const auto gauge = [&](std::string_view name, std::string_view help, ipam::TimeMs value_ms) {
    const auto seconds = static_cast<std::uint64_t>(std::max<ipam::TimeMs>(value_ms, 0) / 1000);
    writer.family(name, metrics::Type::gauge, help);
    if (metrics_.name.empty())
      writer.sample(seconds);
    else
      writer.sample(seconds, {{"name", metrics_.name}});
  };
  gauge("ipam_notify_lag_seconds", "Age of the oldest undelivered event, or 0 if none is known.",
        progress.waiting_since ? wall_time_ms() - *progress.waiting_since : 0);
  gauge("ipam_notify_last_success_timestamp_seconds",
        "Unix time at which an event was last delivered or nothing was waiting, or 0 if this "
        "process has had no success.",
        progress.last_success);
  if (text == written_metrics_) return;
  const std::error_code error = base::replace_file(metrics_.path, text, base::Durability::unsynced);
  if (!error) written_metrics_ = std::move(text);
  // The complete line is written with a single <<, so that it cannot mix with the other thread's
  // output.
  if (error && !has_metrics_error_)
    log_ << fmt::format("Warning: cannot write {}: {}. Check --metrics-file\n", metrics_.path,
                        error.message());
  has_metrics_error_ = static_cast<bool>(error);
}

}  // namespace syncer::notify
