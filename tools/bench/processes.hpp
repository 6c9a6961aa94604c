// Processes and folders that go with the objects which stand for them.
#pragma once

#include <signal.h>
#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace bench {

struct Account {
  uid_t user = 0;
  gid_t group = 0;
};

struct ProcessOptions {
  std::optional<Account> account;  // If this is set, the process runs as that user, in "/".
  // This signal ends the process when its object is destroyed or the benchmark is killed.
  int end_signal = SIGKILL;
};

// A process with its output in a file; it ends with this one at the latest.
class Process {
 public:
  Process(std::vector<std::string> words, std::string log_file, ProcessOptions options = {});
  ~Process();
  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;

  void start();
  void signal(int number);
  int wait();  // the status that waitpid() gives
  bool runs() const { return pid_ > 0; }
  pid_t pid() const { return pid_; }  // 0: does not run
  std::uint64_t resident_bytes() const;      // of /proc/PID/status
  std::uint64_t written_bytes() const;       // The bytes sent to storage, from /proc/PID/io.
  std::chrono::milliseconds cpu_time() const;  // user and system, of /proc/PID/stat

 private:
  std::uint64_t proc_number(const std::string& file, const std::string& label) const;

  const std::vector<std::string> words_;
  const std::string log_file_;
  const ProcessOptions options_;
  pid_t pid_ = 0;
};

// A folder that goes with the object.
class Folder {
 public:
  explicit Folder(const std::string& parent);
  ~Folder();
  Folder(const Folder&) = delete;
  Folder& operator=(const Folder&) = delete;
  const std::string& path() const { return path_; }

 private:
  std::string path_;
};

std::string read_file(const std::string& file);

}  // namespace bench
