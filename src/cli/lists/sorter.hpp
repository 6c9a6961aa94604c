// An external merge sort. It sorts a few megabytes at a time, stores these runs in a spool, and
// merges them while they are read.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/lists/spool.hpp"

namespace cli {

class Sorter {
 public:
  static constexpr std::size_t run_bytes_default = std::size_t{2} << 20;
  explicit Sorter(std::size_t run_bytes = run_bytes_default) : run_bytes_(run_bytes) {}

  // Keys are compared as bytes. Values with equal keys keep their order.
  // REQUIRES: next() has not been called.
  void add(std::string_view key, std::string_view value);
  // Returns the next value in sorted order, or nullopt at the end or after an error. The value is
  // valid until the next call.
  std::optional<std::string_view> next();
  bool has_failed() const { return has_failed_; }

 private:
  struct Head {
    std::string_view key;
    std::string_view value;
    std::size_t run = 0;
  };
  static bool is_later(const Head& a, const Head& b);
  void store_run();
  void advance(std::size_t run);

  const std::size_t run_bytes_;
  std::string unsorted_;  // The records that are not sorted yet, packed as key, value, key, value.
  Spool spool_;
  std::deque<SpoolReader> runs_;
  std::vector<Head> heads_;  // A heap with the next record of each run.
  std::optional<std::size_t> returned_run_;
  bool is_merging_ = false;
  bool has_failed_ = false;
};

}  // namespace cli
