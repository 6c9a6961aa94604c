// A file that is there whole or not at all: written as FILE.part, made durable, and only then given
// its name. POSIX calls; used from one thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <system_error>

namespace cli {

class DraftFile {
 public:
  // Replaces an unfinished one of an earlier process; one that another process is writing is an
  // error.
  explicit DraftFile(std::string file);
  ~DraftFile();  // removes what was not finished
  DraftFile(const DraftFile&) = delete;
  DraftFile& operator=(const DraftFile&) = delete;

  const std::string& draft() const { return draft_; }  // "FILE.part"
  // The first failure of any of these, as a text for the user; from then on nothing is done.
  const std::string& error() const { return error_; }
  // The draft is private to its owner. This gives it the owner, group and mode of the file that it
  // will replace, or the mode 0644 if there is none, so that another service can read it.
  bool inherit_access();
  bool write(std::string_view bytes);
  bool sync();
  // REQUIRES: sync(). Without `replace` a file of that name is an error. A pipe or a device
  // always is.
  bool finish(bool replace);

 private:
  bool lock();
  bool is_replaceable(const std::string& file);
  bool fail(const std::string& file, std::string_view what);  // The reason is in errno.
  bool fail(const std::string& file, std::string_view what, std::error_code error);

  const std::string file_;
  const std::string draft_;
  int descriptor_ = -1;
  bool is_mine_ = false;
  bool is_finished_ = false;
  std::string error_;
};

}  // namespace cli
