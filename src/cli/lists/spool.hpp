// Temporary storage for lists that may not fit into memory.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/file_descriptor.hpp"
#include "cli/common/command_error.hpp"

namespace cli {

// An append-only sequence of bytes. It keeps about 1 MiB in memory and moves older bytes to an
// unnamed file in TMPDIR. If that file cannot be created or written, the bytes stay in memory.
class Spool {
 public:
  void append(std::string_view bytes);
  // Appends a record that SpoolReader can read.
  void append_record(std::string_view record);
  void clear();
  std::uint64_t size() const { return file_bytes_ + tail_.size(); }
  // Appends `count` bytes to `out`. Returns false if the file cannot be read.
  bool read(std::uint64_t offset, std::size_t count, std::string& out) const;

 private:
  bool move_tail_to_file();

  base::FileDescriptor file_;
  std::uint64_t file_bytes_ = 0;
  std::string tail_;
  bool can_write_ = true;
};

// Reads the records between two offsets of a spool, which must outlive the reader.
class SpoolReader {
 public:
  SpoolReader(const Spool& spool, std::uint64_t begin, std::uint64_t end)
      : spool_(&spool), offset_(begin), end_(end) {}
  explicit SpoolReader(const Spool& spool) : SpoolReader(spool, 0, spool.size()) {}

  // Returns the next record, or nullopt at the end or after an error. The record is valid until the
  // next call.
  std::optional<std::string_view> next();
  bool has_failed() const { return has_failed_; }

 private:
  bool buffer_at_least(std::size_t count);

  const Spool* spool_;
  std::uint64_t offset_;
  std::uint64_t end_;
  std::string buffer_;
  std::size_t consumed_ = 0;
  bool has_failed_ = false;
};

CommandError unreadable_spool();

}  // namespace cli
