// Records the attempts to send one request to the nodes of a cluster, and decides what to do after
// each attempt. Only this class decides whether a write is "in doubt", which means that it may or
// may not have been applied. The class does no I/O. FailoverConnection carries out its decisions.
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
  // When an attempt ran. All times count from the same moment, such as the first attempt.
  struct Span {
    Duration began;
    Duration ended;
  };

  // `request` must outlive this object. If the request needs an Idempotency-Key, the caller must
  // have added the key already.
  Attempts(const http::Request& request, std::size_t node_count, RetryPolicy policy);

  // Records the result of an attempt, and returns what to do next.
  Next note(std::size_t node, const std::string& name, Span span,
            const std::expected<http::Response, ConnectionError>& result);

  // Ends a round of attempts, one at each node. Returns whether another round should begin after
  // the retry policy's pause.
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
  std::vector<std::optional<NodeFailure>> failures_;  // The latest failure of each node.
  // The start of the retry time. It is set once an attempt has reached a node.
  std::optional<Duration> first_received_;
  bool has_seen_503_ = false;
  // The number of failed attempts, counted as described at RetryPolicy::attempts_min.
  int count_ = 0;
  bool is_in_doubt_ = false;  // True if an attempt may have applied the write.
  bool lacks_leader_ = false;

  // These two members describe the current round. They hold the number of nodes that received the
  // request, and whether any failure is worth a retry.
  int received_count_ = 0;
  bool can_recover_ = false;
};

}  // namespace client
