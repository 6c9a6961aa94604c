// Owns a file descriptor of any kind, such as a file, a socket or an eventfd, and closes it.
#pragma once

#include <unistd.h>

#include <utility>

namespace base {

class FileDescriptor {
 public:
  FileDescriptor() = default;
  // Takes the result of a call such as open(), which is negative if the call failed.
  explicit FileDescriptor(int descriptor) : descriptor_(descriptor) {}
  FileDescriptor(FileDescriptor&& other) noexcept
      : descriptor_(std::exchange(other.descriptor_, -1)) {}
  FileDescriptor& operator=(FileDescriptor&& other) noexcept {
    FileDescriptor taken(std::move(other));
    std::swap(descriptor_, taken.descriptor_);
    return *this;
  }
  ~FileDescriptor() {
    if (is_open()) ::close(descriptor_);
  }

  bool is_open() const { return descriptor_ >= 0; }
  int get() const { return descriptor_; }

 private:
  int descriptor_ = -1;
};

}  // namespace base
