// Owns the state file and the metrics file. The command's main thread notes its progress here, and
// a second thread writes the files. They therefore stay current while a receiver hangs, and a slow
// disk does not delay each event.
#pragma once

#include <chrono>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <optional>
#include <ostream>
#include <string>
#include <thread>

#include "base/result.hpp"
#include "client/channel.hpp"
#include "syncer/notify/events.hpp"

namespace syncer::notify {

inline constexpr std::chrono::milliseconds save_interval{250};

// The lock on a state file. It is held on FILE.lock, because each save replaces the file itself.
struct StateFile {
  static base::Result<StateFile, std::string> lock(const std::string& name);
  // Returns nothing if the file does not exist. An error names --reset if the file is damaged.
  base::Result<std::optional<Position>, std::string> read() const;

  std::string path;  // It is absolute and contains no symbolic link.
  client::Socket lock_descriptor;
};

struct MetricsFile {
  std::string path;  // If it is empty, no metrics are written.
  std::string name;  // If it is not empty, it is the label `name` of the gauges.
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
  // Notes the time of the oldest undelivered event, or that there is none.
  void note_waiting(std::optional<ipam::TimeMs> time);

  // Writes what has changed, and returns why the state file could not be written.
  std::optional<std::string> save();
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

  std::mutex files_mutex_;  // It guards the files and these members, and it is locked first.
  std::optional<Position> saved_;
  std::string written_metrics_;
  bool has_metrics_error_ = false;

  mutable std::mutex mutex_;  // It guards these members, and it is never held during a write.
  std::condition_variable wakeup_;
  Progress progress_;
  bool is_failing_ = false;
  bool is_stopping_ = false;

  std::thread thread_;
};

}  // namespace syncer::notify
