#include "cli/common/draft_file.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>

#include "base/file.hpp"

namespace cli {

// For its owner alone: it may say where everything in a company is.
DraftFile::DraftFile(std::string file)
    : file_(std::move(file)),
      draft_(file_ + ".part"),
      descriptor_(::open(draft_.c_str(), O_WRONLY | O_CREAT | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC,
                         0600)) {
  if (!is_replaceable(draft_)) return;
  if (descriptor_ < 0 || !lock() || ::ftruncate(descriptor_, 0) != 0 ||
      ::fchmod(descriptor_, 0600) != 0)
    fail(draft_, "written");
}

bool DraftFile::is_replaceable(const std::string& file) {
  const int error = errno;
  std::error_code ec;
  if (std::filesystem::is_other(file, ec))
    error_ = fmt::format("{} is a pipe or a device and cannot be replaced. Choose another "
                         "file", file);
  errno = error;
  return error_.empty();
}

// One process at a time: another one would write into what this one has checked. Who got the lock
// late may have opened what is FILE by now.
bool DraftFile::lock() {
  if (::flock(descriptor_, LOCK_EX | LOCK_NB) != 0) {
    error_ = fmt::format("{} is being written by another process. Wait for that process to finish, "
                         "or choose another file", draft_);
    return false;
  }
  struct stat opened{}, named{};
  const bool is_named = ::fstat(descriptor_, &opened) == 0 &&
                        ::lstat(draft_.c_str(), &named) == 0 && opened.st_ino == named.st_ino &&
                        opened.st_dev == named.st_dev;
  if (!is_named) error_ = fmt::format("{} was replaced or removed by another process. Choose "
                                      "another file", draft_);
  is_mine_ = is_named;
  return is_named;
}

DraftFile::~DraftFile() {
  if (descriptor_ < 0) return;
  if (is_mine_ && !is_finished_) ::unlink(draft_.c_str());
  ::close(descriptor_);
}

bool DraftFile::fail(const std::string& file, std::string_view what) {
  return fail(file, what, {errno, std::generic_category()});
}

bool DraftFile::fail(const std::string& file, std::string_view what, std::error_code error) {
  if (error_.empty()) error_ = fmt::format("{} cannot be {}: {}", file, what, error.message());
  return false;
}

bool DraftFile::inherit_access() {
  if (!error_.empty()) return false;
  struct stat old{};
  if (::stat(file_.c_str(), &old) != 0) {
    if (errno != ENOENT) return fail(file_, "read");
    return ::fchmod(descriptor_, 0644) == 0 || fail(draft_, "written");
  }
  // Only root can give a file away. Anybody else must at least keep it readable for its readers.
  const bool is_readable =
      ::fchown(descriptor_, old.st_uid, old.st_gid) == 0 ||
      (::fchown(descriptor_, static_cast<uid_t>(-1), old.st_gid) == 0 &&
       (old.st_mode & S_IRGRP) != 0) ||
      (old.st_mode & S_IROTH) != 0;
  if (!is_readable) return fail(draft_, fmt::format("given the owner and group of {}", file_));
  return ::fchmod(descriptor_, old.st_mode & 0777) == 0 || fail(draft_, "written");
}

bool DraftFile::write(std::string_view bytes) {
  if (!error_.empty()) return false;
  const std::error_code error = base::write_all(descriptor_, bytes);
  if (error) return fail(draft_, "written", error);
  // A backup may share its disk with a node, whose log would wait behind one large sync.
  constexpr off_t piece_bytes = 2 << 20;
  const off_t end = ::lseek(descriptor_, 0, SEEK_CUR);
  return end % piece_bytes >= static_cast<off_t>(bytes.size()) || sync();
}

bool DraftFile::sync() {
  if (!error_.empty()) return false;
  return ::fsync(descriptor_) == 0 || fail(draft_, "synced");
}

bool DraftFile::finish(bool replace) {
  if (!error_.empty() || !is_replaceable(file_)) return false;
  std::error_code error;
  if (replace) std::filesystem::rename(draft_, file_, error);
  else error = base::rename_new(draft_, file_);
  if (error) return fail(file_, "made", error);
  is_finished_ = true;
  error = base::sync_parent_directory(file_);
  return !error || fail(file_, "synced", error);
}

}  // namespace cli
