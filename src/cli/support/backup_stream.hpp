// Reads and writes backups through standard input and output, pipes and devices. A streamed backup
// is always copied to a temporary file, because SQLite can verify only a file. This code makes
// POSIX calls and is used from one thread.
#pragma once

#include <expected>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "base/file_descriptor.hpp"
#include "cli/run.hpp"

namespace cli {

// True for "-", a pipe, a device, and the name of an open descriptor such as /dev/stdout. These are
// read or written in place and are never replaced.
bool is_stream(const std::string& name);

// Passes the contents of a file or stream to `take` in pieces, until `take` returns false. The name
// "-" means standard input. On failure, returns a message for the user.
std::expected<void, std::string> read_pieces(const std::string& name, Io& io,
                                             const std::function<bool(std::string_view)>& take);

// Rewrites an error message so that it names the user's `source` in place of the temporary file
// `copy`.
std::string about_source(std::string message, const std::string& copy, const std::string& source);

// A private directory in TMPDIR, which is removed with its contents by the destructor.
class ScratchDirectory {
 public:
  static std::expected<std::unique_ptr<ScratchDirectory>, std::string> make();
  ~ScratchDirectory();
  ScratchDirectory(const ScratchDirectory&) = delete;
  ScratchDirectory& operator=(const ScratchDirectory&) = delete;

  const std::string& path() const { return path_; }
  std::string file() const { return path_ + "/backup"; }

 private:
  explicit ScratchDirectory(std::string path) : path_(std::move(path)) {}
  const std::string path_;
};

// The stream that a backup is written to.
class OutputStream {
 public:
  // Opens the stream for writing. If `name` is a named pipe, this waits for a reader.
  // REQUIRES: is_stream(name), and `io` outlives the returned object.
  static std::expected<std::unique_ptr<OutputStream>, std::string> open(const std::string& name,
                                                                        Io& io);

  bool is_standard_output() const { return !descriptor_.is_open(); }
  // Copies all of `source` to the stream, and syncs the stream if it is a disk.
  std::expected<void, std::string> copy_from(std::istream& source);

 private:
  OutputStream(std::string name, Io& io, int descriptor)
      : name_(std::move(name)), io_(io), descriptor_(descriptor) {}
  bool write(std::string_view bytes);

  const std::string name_;
  Io& io_;
  const base::FileDescriptor descriptor_;
};

}  // namespace cli
