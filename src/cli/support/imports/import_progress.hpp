// Shows the progress of a long import on standard error. A terminal has one line that is rewritten,
// and a log gets a new line now and then.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <string>
#include <utility>

#include "cli/run.hpp"

namespace cli {

class ImportProgress {
 public:
  explicit ImportProgress(Io& io) : io_(io) {}

  void show_read(std::uint64_t rows) {
    if (rows >= long_import_rows) show(fmt::format("Reading: {} rows", rows));
  }
  void show_step(std::string_view verb, std::uint64_t rows, std::uint64_t total) {
    if (total >= long_import_rows)
      show(fmt::format("{}: {} of {} rows ({}%)", verb, rows, total, rows * 100 / total));
  }
  // Erases the line, which must happen before anything else is printed.
  void clear() {
    if (width_ > 0) io_.err << std::string(std::exchange(width_, 0), ' ') + '\r' << std::flush;
  }
  void log(const std::string& line) {
    if (!io_.is_err_terminal) io_.err << line << '\n';
  }

 private:
  static constexpr std::uint64_t long_import_rows = 2000;

  void show(const std::string& line) {
    if (!io_.is_err_terminal) return;
    clear();
    io_.err << line + '\r' << std::flush;
    width_ = line.size();
  }

  Io& io_;
  std::size_t width_ = 0;
};

}  // namespace cli
