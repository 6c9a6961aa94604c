#include "client/attempts.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "client/resend.hpp"

namespace client {

namespace {

// Returns whether the response to a retried write also reveals the outcome of the earlier attempts.
// Returns false if the response comes from a proxy, or if a node rejected the request before it
// checked the idempotency key.
bool reports_outcome(const http::Response& response) {
  if (response.status < 300) return true;
  return response.status < 500 && response.status != 408 && response.status != 413 &&
         !is_about_sender(response) && response.content_type.contains("json");
}

}  // namespace

Attempts::Attempts(const http::Request& request, std::size_t node_count, RetryPolicy policy)
    : request_(request), policy_(policy), failures_(node_count) {
  ASSERT(node_count > 0);
  ASSERT(policy.attempts_min > 0);
}

Attempts::Next Attempts::note(std::size_t node, const std::string& name, Span span,
                              const std::expected<http::Response, ConnectionError>& result) {
  ASSERT(node < failures_.size());
  // A write that may have been applied is repeated only if it cannot be applied twice.
  ASSERT(!is_in_doubt_ || is_safe_to_resend(request_));
  if (result && is_accepted(*result)) return Next::accept;
  if (result || result.error().kind != ConnectionError::Kind::not_reachable) {
    first_received_ = first_received_.value_or(span.began);
    ++received_count_;
  }
  if (!result) {
    failures_[node] = NodeFailure{name, result.error().message};
    return note_error(result.error());
  }
  failures_[node] = NodeFailure{name, "", read_problem(*result)};
  // The retry time is meant for an election, which cannot begin before a network outage has ended.
  if (result->status == 503 && !std::exchange(has_seen_503_, true) &&
      span.ended - *first_received_ > policy_.time / 2)
    first_received_ = span.ended;
  return note_refusal(*result);
}

bool Attempts::is_accepted(const http::Response& response) const {
  // Do not accept "410 Gone" for a watch. Each node keeps its own recent events, so another node
  // may still have the requested events.
  if (response.status == 410 && request_.path == "/api/v1/watch") return false;
  // Do not accept "507 Insufficient Storage" for a read, because another node may have enough disk
  // space for a backup.
  if (response.status == 507 && is_read_only(request_)) return false;
  if (policy_.is_patient && is_held_up(response)) return false;
  return !is_temporary(response) && (!is_in_doubt_ || reports_outcome(response));
}

Attempts::Next Attempts::note_error(const ConnectionError& error) {
  Next next = Next::other_node;
  if (error.kind != ConnectionError::Kind::not_reachable) {
    can_recover_ = true;
    next = note_unknown_outcome();
  }
  return error.is_final ? Next::give_up : next;
}

Attempts::Next Attempts::note_refusal(const http::Response& response) {
  lacks_leader_ = lacks_leader_ || is_unconfirmed_read(response);
  can_recover_ = can_recover_ || is_temporary(response) || is_held_up(response);
  if (is_in_doubt(response)) return note_unknown_outcome();
  // Give up if the credentials were rejected, because repeating a wrong token would lock the client
  // out.
  return is_about_sender(response) && !is_held_up(response) ? Next::give_up : Next::other_node;
}

Attempts::Next Attempts::note_unknown_outcome() {
  is_in_doubt_ = !is_read_only(request_);
  return is_safe_to_resend(request_) ? Next::other_node : Next::give_up;
}

bool Attempts::end_round(Duration now) {
  ASSERT(!is_in_doubt_ || first_received_.has_value());
  const int received_count = std::exchange(received_count_, 0);
  const bool can_recover = std::exchange(can_recover_, false);
  count_ += std::max(received_count, 1);
  const bool waits_for_node = policy_.is_patient && received_count == 0;
  if (!can_recover && !is_in_doubt_ && !waits_for_node) return false;
  // Start another round if too few attempts have been made. A write that may have been applied gets
  // at least two attempts, even if the retry time is over. Only a second attempt can reveal whether
  // the write was applied.
  if (count_ < std::max(policy_.attempts_min, is_in_doubt_ ? 2 : 1)) return true;
  return first_received_ && now + policy_.pause < *first_received_ + policy_.time;
}

ConnectionError Attempts::error() const {
  using Kind = ConnectionError::Kind;
  const Kind certain = first_received_ ? Kind::unavailable : Kind::not_reachable;
  ConnectionError error{is_in_doubt_ ? Kind::no_answer : certain,
                        "the request was not sent, because its deadline has passed or a signal "
                        "interrupted it"};
  error.is_final = true;
  error.lacks_leader = lacks_leader_;
  for (const std::optional<NodeFailure>& failure : failures_)
    if (failure) error.failures.push_back(*failure);
  error.message = describe(error, [](const Problem& problem) { return problem.detail; });
  return error;
}

}  // namespace client
