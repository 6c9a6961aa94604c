// Records the attempts to send one request to the nodes of a cluster, and decides what follows each
// of them. It is the only code that decides whether a write is in doubt. It is pure, and
// FailoverConnection performs its decisions.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "client/connection.hpp"
#include "client/retry_policy.hpp"

namespace client {

class Attempts {
 public:
  using Duration = std::chrono::nanoseconds;
  enum class Next : unsigned char { accept, other_node, give_up };

  // `request` outlives this object, and it already has its Idempotency-Key if it gets one.
  Attempts(const http::Request& request, std::size_t node_count, RetryPolicy policy);

  // Notes the result of an attempt. All times count from the same moment, such as the first
  // attempt. `began` is the time at which this attempt began.
  Next note(std::size_t node, const std::string& name, Duration began,
            const base::Result<http::Response, ConnectionError>& result);

  // Ends a round, and returns whether another one should begin after the policy's pause.
  bool end_round(Duration now);

  // Describes the failure of the request as a whole.
  ConnectionError error() const;

 private:
  Next note_error(const ConnectionError& error);
  Next note_refusal(const http::Response& response);
  Next note_unknown_outcome();
  bool is_accepted(const http::Response& response) const;

  const http::Request& request_;
  const RetryPolicy policy_;
  std::vector<std::optional<NodeFailure>> failures_;  // This has the latest failure of each node.
  std::optional<Duration> first_received_;            // It is set once a node was reachable.
  // The attempts are counted as RetryPolicy describes.
  int count_ = 0;
  bool is_in_doubt_ = false;  // A write may have been applied.
  bool lacks_leader_ = false;

  // These two describe the current round.
  int received_count_ = 0;
  bool can_recover_ = false;
};

}  // namespace client
