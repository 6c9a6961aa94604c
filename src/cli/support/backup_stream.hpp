// Backups on standard input and output, in pipes and on devices. SQLite can only check a file, so a
// streamed backup always passes through one. POSIX calls; used from one thread.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "cli/run.hpp"

namespace cli {

// True for "-", a pipe, a device, and the name of an open descriptor such as /dev/stdout. These are
// read or written in place and are never replaced.
bool is_stream(const std::string& name);

// Passes the contents of a file or stream to `take`, piece by piece, until that returns false. "-"
// is standard input. The error is a message for the user.
base::Result<base::Ok, std::string> read_pieces(
    const std::string& name, Io& io, const std::function<bool(std::string_view)>& take);

// Replaces the path of the temporary copy in an error message with the name of the file or stream
// that the user gave.
std::string about_source(std::string message, const std::string& copy, const std::string& source);

// A private directory in TMPDIR, which is removed with its contents by the destructor.
class ScratchDirectory {
 public:
  static base::Result<std::unique_ptr<ScratchDirectory>, std::string> make();
  ~ScratchDirectory();
  ScratchDirectory(const ScratchDirectory&) = delete;
  ScratchDirectory& operator=(const ScratchDirectory&) = delete;

  std::string file() const { return path_ + "/backup"; }

 private:
  explicit ScratchDirectory(std::string path) : path_(std::move(path)) {}
  const std::string path_;
};

// The stream that a backup is written to.
class OutputStream {
 public:
  // Waits for a reader if `name` is a named pipe. REQUIRES: is_stream(name); `io` outlives it.
  static base::Result<std::unique_ptr<OutputStream>, std::string> open(const std::string& name,
                                                                       Io& io);
  ~OutputStream();
  OutputStream(const OutputStream&) = delete;
  OutputStream& operator=(const OutputStream&) = delete;

  bool is_standard_output() const { return descriptor_ < 0; }
  // Writes all of `source`, and syncs it if the stream is a disk.
  base::Result<base::Ok, std::string> copy_from(std::istream& source);

 private:
  OutputStream(std::string name, Io& io, int descriptor)
      : name_(std::move(name)), io_(io), descriptor_(descriptor) {}
  bool write(std::string_view bytes);

  const std::string name_;
  Io& io_;
  const int descriptor_;
};

}  // namespace cli
