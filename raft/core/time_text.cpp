#include "raft/core/time_text.hpp"

#include "base/utc_text.hpp"

namespace raft {

std::string time_text(std::int64_t time_ms) {
  return base::utc_text("{:%F %T} UTC", time_ms / 1000);
}

}  // namespace raft
