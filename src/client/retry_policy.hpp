// Defines for how long a request is repeated after a temporary failure. A round is one attempt at
// each node. The rules for which requests may be repeated are in resend.hpp.
#pragma once

#include <chrono>

namespace client {

struct RetryPolicy {
  // The client keeps starting new rounds for this long, so that an election or a restart can
  // finish. The time counts from the first attempt that reached a node. It begins again at the
  // first 503 if more than half of it has passed by then.
  std::chrono::milliseconds time{15000};
  std::chrono::milliseconds pause{250};  // The time between two rounds.
  // The minimum number of attempts before the client gives up, even if `time` has passed. A round
  // in which no node was reachable counts as one attempt.
  int attempts_min = 1;
  // If true, the request is also repeated if no node is reachable or if the client exceeded the
  // rate limit. If false, these failures are reported at once, unless a write may have been
  // applied.
  bool is_patient = false;
};

}  // namespace client
