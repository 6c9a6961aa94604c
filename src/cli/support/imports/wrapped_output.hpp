// Wraps the lines of an import's report on a terminal. The report is the same in a pipe.
#pragma once

#include <ostream>
#include <streambuf>
#include <string>

#include "cli/common/canvas.hpp"

namespace cli {

// While this object exists, each line that is written to the stream is wrapped.
// REQUIRES: the last line is complete when the object is destroyed.
class WrappedOutput : private std::streambuf {
 public:
  WrappedOutput(std::ostream& stream, bool is_terminal, const Canvas& canvas)
      : stream_(stream), target_(stream.rdbuf()), canvas_(canvas) {
    if (is_terminal && canvas.width > 0) stream_.rdbuf(this);
  }
  ~WrappedOutput() override {
    if (stream_.rdbuf() == this) stream_.rdbuf(target_);
  }
  WrappedOutput(const WrappedOutput&) = delete;
  WrappedOutput& operator=(const WrappedOutput&) = delete;
  WrappedOutput(WrappedOutput&&) = delete;
  WrappedOutput& operator=(WrappedOutput&&) = delete;

 private:
  int_type overflow(int_type c) override {
    if (c == traits_type::eof()) return 0;
    if (c != '\n') {
      line_.push_back(traits_type::to_char_type(c));
      return c;
    }
    const std::string text = wrapped("", line_, 2, canvas_);
    line_.clear();
    const auto size = static_cast<std::streamsize>(text.size());
    return target_->sputn(text.data(), size) == size ? c : traits_type::eof();
  }

  std::ostream& stream_;
  std::streambuf* target_;
  Canvas canvas_;
  std::string line_;
};

}  // namespace cli
