// Tells which audit entries are older than a retention period. A forward jump of the clock makes
// earlier entries look older than they are, so their limit is earlier by the size of the jump. A
// jump back only cancels later forward jumps. It never makes an entry older than its date says,
// because it may correct a clock that was already ahead at the start, which no entry records.
//
// clock_decisions.cpp implements this class beside the texts that it reads. This code does no I/O.
#pragma once

#include <string_view>

#include "ipam/model/model.hpp"

namespace ipam {

class AgeLimit {
 public:
  // `date` is the current time minus the retention period.
  explicit AgeLimit(TimeMs date) : date_(date) {}

  // Entries before this date are old. It applies back to the next correction of the clock.
  TimeMs date() const { return date_ - jumped_ms_; }
  // Moves to the entries before this one, from the newest to the oldest. Only corrections of the
  // clock have an effect, so other entries can be left out.
  void pass(std::string_view action, std::string_view details);

 private:
  TimeMs date_;
  TimeMs jumped_ms_ = 0;
};

}  // namespace ipam
