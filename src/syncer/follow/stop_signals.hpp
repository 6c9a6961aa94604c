// Catches SIGTERM and SIGINT while the object exists. A process may have only one such object at a
// time.
#pragma once

#include <csignal>

#include "base/file_descriptor.hpp"

namespace syncer {

class StopSignals {
 public:
  // Throws std::system_error if the process has no free descriptor.
  StopSignals();
  StopSignals(const StopSignals&) = delete;
  StopSignals& operator=(const StopSignals&) = delete;
  ~StopSignals();

  // This descriptor becomes readable when a signal arrives, and it stays readable.
  int descriptor() const { return descriptor_.get(); }

 private:
  base::FileDescriptor descriptor_;
  struct sigaction earlier_terminate_ {};
  struct sigaction earlier_interrupt_ {};
};

}  // namespace syncer
