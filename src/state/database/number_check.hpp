// Checks the ids of a table's rows, which the start reads in ascending order. An id at or above the
// counter would be assigned again. An id that occurs twice comes from a damaged tree, in which the
// reader could loop forever.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <string_view>

#include "state/tables/row_checksum.hpp"

namespace state {

class NumberCheck {
 public:
  NumberCheck(std::string_view table, std::uint64_t next) : table_(table), next_(next) {}

  void see(std::uint64_t number) {
    if (number == 0 || number >= next_) fail(number, "has an id that was never assigned");
    if (number <= last_) fail(number, "is duplicated or out of order");
    last_ = number;
  }

 private:
  [[noreturn]] void fail(std::uint64_t number, std::string_view what) const {
    throw Damage(fmt::format("row {} of table {} {}", number, table_, what));
  }

  const std::string_view table_;
  const std::uint64_t next_;
  std::uint64_t last_ = 0;
};

}  // namespace state
