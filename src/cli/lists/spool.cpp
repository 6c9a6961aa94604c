#include "cli/lists/spool.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>

#include "cli/common/packed.hpp"

namespace cli {
namespace {

constexpr std::size_t spool_memory_bytes = std::size_t{1} << 20;
constexpr std::size_t spool_read_bytes = std::size_t{16} << 10;

// Creates a temporary file and unlinks it at once, so that no file remains if a signal ends the
// process.
base::FileDescriptor open_unnamed_file() {
  std::error_code error;
  std::string name = (std::filesystem::temp_directory_path(error) / "ipam-list-XXXXXX").string();
  if (error) return {};
  base::FileDescriptor file(::mkostemp(name.data(), O_CLOEXEC));
  if (file.is_open()) ::unlink(name.c_str());
  // Do not use the file if it received the descriptor of a closed standard stream, because the
  // program's output could end up in it. The spool then keeps its bytes in memory.
  if (file.get() > STDERR_FILENO) return file;
  return {};
}

}  // namespace

void Spool::append(std::string_view bytes) {
  if (can_write_ && tail_.size() + bytes.size() > spool_memory_bytes)
    can_write_ = move_tail_to_file();
  tail_ += bytes;
}

void Spool::append_record(std::string_view record) {
  std::string length;
  pack_value(length, static_cast<PackedLength>(record.size()));
  append(length);
  append(record);
}

void Spool::clear() {
  file_bytes_ = 0;
  tail_.clear();
}

bool Spool::move_tail_to_file() {
  if (!file_.is_open()) file_ = open_unnamed_file();
  if (!file_.is_open()) return false;
  while (!tail_.empty()) {
    const ssize_t written =
        ::pwrite(file_.get(), tail_.data(), tail_.size(), static_cast<off_t>(file_bytes_));
    if (written < 0 && errno == EINTR) continue;
    if (written <= 0) return false;
    file_bytes_ += static_cast<std::uint64_t>(written);
    tail_.erase(0, static_cast<std::size_t>(written));
  }
  return true;
}

bool Spool::read(std::uint64_t offset, std::size_t count, std::string& out) const {
  ASSERT(offset + count <= size());
  out.resize(out.size() + count);
  while (count > 0 && offset < file_bytes_) {
    const ssize_t got = ::pread(file_.get(), &out[out.size() - count],
                                std::min<std::uint64_t>(count, file_bytes_ - offset),
                                static_cast<off_t>(offset));
    if (got < 0 && errno == EINTR) continue;
    if (got <= 0) return false;
    offset += static_cast<std::uint64_t>(got);
    count -= static_cast<std::size_t>(got);
  }
  if (count > 0) tail_.copy(&out[out.size() - count], count, offset - file_bytes_);
  return true;
}

bool SpoolReader::buffer_at_least(std::size_t count) {
  if (buffer_.size() - consumed_ >= count) return true;
  buffer_.erase(0, consumed_);
  consumed_ = 0;
  const std::size_t more =
      std::min<std::uint64_t>(std::max(count, spool_read_bytes) - buffer_.size(), end_ - offset_);
  has_failed_ = !spool_->read(offset_, more, buffer_);
  offset_ += more;
  return !has_failed_ && buffer_.size() >= count;
}

std::optional<std::string_view> SpoolReader::next() {
  if (has_failed_ || !buffer_at_least(sizeof(PackedLength))) return std::nullopt;
  std::string_view header = std::string_view(buffer_).substr(consumed_);
  const auto length = unpack_value<PackedLength>(header);
  consumed_ += sizeof length;
  if (!buffer_at_least(length)) return std::nullopt;
  consumed_ += length;
  return std::string_view(buffer_).substr(consumed_ - length, length);
}

CommandError unreadable_spool() {
  return failed("the output is incomplete, because a temporary file could not be read; set TMPDIR "
                "to another directory and run the command again");
}

}  // namespace cli
