// Owns the state file and the metrics file. The command's main thread notes its progress here, and
// a second thread writes the files. The files therefore stay current while a receiver hangs, and a
// slow disk does not delay each event.
#pragma once

#include <chrono>
#include <condition_variable>
#include <expected>
#include <memory>
#include <mutex>
#include <optional>
#include <ostream>
#include <string>
#include <thread>

#include "base/file_descriptor.hpp"
#include "syncer/notify/events.hpp"

namespace syncer::notify {

inline constexpr std::chrono::milliseconds save_interval{250};

// The state file of `ipam notify`, together with its lock. The lock is held on a separate file,
// FILE.lock, because each save replaces the state file.
struct StateFile {
  static std::expected<StateFile, std::string> lock(const std::string& name);
  // Reads the saved position. Returns nothing if the file does not exist. If the file is damaged,
  // the error suggests --reset.
  std::expected<std::optional<Position>, std::string> read() const;

  std::string path;  // An absolute path without symbolic links.
  base::FileDescriptor lock_descriptor;
};

struct MetricsFile {
  std::string path;  // If empty, no metrics are written.
  std::string name;  // If not empty, the gauges get the label `name` with this value.
};

class Recorder {
 public:
  // `log` outlives the recorder.
  Recorder(StateFile state, MetricsFile metrics, std::ostream& log);
  Recorder(const Recorder&) = delete;
  Recorder& operator=(const Recorder&) = delete;
  // Call save() first, because the destructor writes nothing.
  ~Recorder();

  const std::string& state_path() const { return state_.path; }

  void advance(Position position);
  void note_success();
  // Records the time of the oldest undelivered event. Pass nullopt if no event is waiting.
  void note_waiting(std::optional<ipam::TimeMs> time);

  // Writes whatever has changed. Fails if the state file could not be written.
  std::expected<void, std::string> save();
  // Returns whether the latest attempt to write the state file has failed.
  bool is_failing() const;

 private:
  struct Progress {
    std::optional<Position> position;
    std::optional<ipam::TimeMs> waiting_since;
    ipam::TimeMs last_success = 0;
  };

  void run();
  void write_metrics(const Progress& progress);

  const StateFile state_;
  const MetricsFile metrics_;
  std::ostream& log_;

  // Guards the state file, the metrics file and the next three members. If both mutexes are needed,
  // lock this one before mutex_.
  std::mutex files_mutex_;
  std::optional<Position> saved_;
  std::string written_metrics_;
  bool has_metrics_error_ = false;

  mutable std::mutex mutex_;  // Guards the members below. It is never held while a file is written.
  std::condition_variable wakeup_;
  Progress progress_;
  bool is_failing_ = false;
  bool is_stopping_ = false;

  std::thread thread_;
};

}  // namespace syncer::notify
