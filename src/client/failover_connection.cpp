#include "client/failover_connection.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "base/entropy.hpp"
#include "base/try.hpp"
#include "client/attempts.hpp"
#include "client/liveness.hpp"
#include "client/probes.hpp"
#include "client/resend.hpp"

namespace client {

namespace {

// An attempt at a machine without power lasts longer than this.
constexpr std::chrono::seconds silent_attempt_time_min{unacknowledged_seconds_max - 1};

// A larger upload would never finish on a link with dropouts, if each of them restarted it.
constexpr std::size_t cheap_body_bytes_max = 64 * 1024;

std::string random_idempotency_key() {
  return fmt::format("{:016x}{:016x}", base::fresh_id(), base::fresh_id());
}

std::vector<FailoverConnection::Node> http_nodes(const std::vector<ServerUrl>& urls,
                                                 const net::TlsContext::Pointer& tls,
                                                 Timeouts timeouts, TlsSettingNames names) {
  std::vector<FailoverConnection::Node> nodes;
  nodes.reserve(urls.size());
  for (const ServerUrl& url : urls)
    nodes.push_back({to_string(url), std::make_unique<HttpConnection>(url, tls, timeouts, names)});
  return nodes;
}

}  // namespace

FailoverConnection::FailoverConnection(const std::vector<ServerUrl>& urls,
                                       const net::TlsContext::Pointer& tls, Timeouts timeouts,
                                       FailoverOptions options, TlsSettingNames names)
    : FailoverConnection(http_nodes(urls, tls, timeouts, names), std::move(options)) {}

FailoverConnection::FailoverConnection(std::vector<Node> nodes, FailoverOptions options)
    : nodes_(std::move(nodes)), options_(std::move(options)) {
  ASSERT(!nodes_.empty());
  for (const Node& node : nodes_)
    if (auto* const remote = dynamic_cast<HttpConnection*>(node.connection.get())) {
      alternatives_.push_back(std::make_shared<Alternatives>());
      alternatives_.back()->has_other_host = nodes_.size() > 1;
      remote->set_dialing({.alternatives = alternatives_.back()});
    }
  FailoverConnection::limit_waits({});
}

FailoverConnection::Answer FailoverConnection::try_nodes(http::Request request, Wait wait,
                                                         const Attempt& attempt,
                                                         const bool& has_delivered) {
  if (honors_idempotency_key(request) && request.header("Idempotency-Key") == nullptr)
    request.headers.push_back({"Idempotency-Key", random_idempotency_key()});
  if (!is_read_only(request) && !honors_idempotency_key(request)) disconnect();
  const bool is_resend_cheap = options_.retry.time.count() > 0 && wait == Wait::usual &&
                               is_safe_to_resend(request) &&
                               request.body.size() < cheap_body_bytes_max;
  for (const auto& one : alternatives_) one->is_resend_cheap = is_resend_cheap;
  RetryPolicy policy = options_.retry;
  // The first attempt can use up the retry time, for example behind a proxy that has lost its node.
  if (is_resend_cheap) policy.attempts_min = std::max(policy.attempts_min, 2);
  Attempts attempts(request, nodes_.size(), policy);
  const RetryClock& clock = options_.clock;
  const RetryClock::TimePoint start = clock.now();
  bool was_silent = false;
  do {
    std::vector<std::size_t> untried(nodes_.size());
    for (std::size_t i = 0; i < untried.size(); ++i) untried[i] = (current_ + i) % nodes_.size();
    while (!untried.empty()) {
      // A request that is already slow sends no more probes, because the nodes may be overloaded.
      // After a silent node, however, the next one may be at the same failed site.
      if (!has_working_node_ && (was_silent || clock.now() - start < options_.probe_time))
        current_ = choose_node(untried, request);
      while (!std::ranges::contains(untried, current_)) current_ = (current_ + 1) % nodes_.size();
      if (limits_.are_reached()) return std::unexpected(attempts.error());
      avoided_.reset();
      const Node& node = nodes_[current_];
      const Attempts::Duration began = clock.now() - start;
      Answer answer = attempt(*node.connection, request);
      track_outage(answer);
      const Attempts::Duration ended = clock.now() - start;
      was_silent = !answer && ended - began > silent_attempt_time_min;
      const Attempts::Next next = attempts.note(current_, node.name, {began, ended}, answer);
      has_working_node_ = next == Attempts::Next::accept;
      if (has_working_node_) return answer;
      // A load balancer may choose another node for a new connection.
      node.connection->disconnect();
      // A healthy node may have closed an idle connection, so it gets another try in this round.
      if (answer || !answer.error().lost_kept_connection) std::erase(untried, current_);
      current_ = (current_ + 1) % nodes_.size();
      if (next == Attempts::Next::give_up || has_delivered)
        return std::unexpected(attempts.error());
    }
  } while ((attempts.end_round(clock.now() - start) || clock.now() < outage_end_) &&
           clock.wait_until(limits_, clock.now() + options_.retry.pause));
  return std::unexpected(attempts.error());
}

void FailoverConnection::track_outage(const Answer& answer) {
  if ((answer && !is_temporary(*answer)) || options_.retry.time.count() == 0) {
    outage_end_ = RetryClock::TimePoint::min();
    return;
  }
  // A client may reach its node again before the nodes reach each other.
  if (answer) return;
  const auto outage = answer.error().outage;
  // A machine that accepts every connection and then falls silent must not prolong the wait.
  if (outage && outage_end_ == RetryClock::TimePoint::min())
    outage_end_ = options_.clock.now() - *outage + std::chrono::seconds(outage_seconds_max);
}

std::size_t FailoverConnection::choose_node(std::vector<std::size_t> candidates,
                                            const http::Request& request) const {
  if (candidates.size() > 1 && candidates.back() == avoided_) candidates.pop_back();
  if (candidates.size() == 1) return candidates.front();
  std::vector<HttpConnection> probed;
  for (const std::size_t index : candidates) {
    // Only a node behind a socket can be silent.
    const auto* const remote = dynamic_cast<const HttpConnection*>(nodes_[index].connection.get());
    if (remote == nullptr) return candidates.front();
    probed.push_back(remote->sibling());
  }
  using Duration = WaitLimits::Clock::duration;
  const auto now = WaitLimits::Clock::now();
  // The request keeps at least half of the remaining time.
  Duration time = std::min<Duration>(options_.probe_time, (limits_.deadline - now) / 2);
  // A node that is not ready can serve a stale read, so a slow one is not worth waiting for.
  if (request.query.contains("consistency=stale"))
    time = std::min<Duration>(time, probe_head_start * std::ssize(candidates));
  return candidates[race_probes(std::move(probed), {now + time, limits_.interrupt})];
}

std::expected<http::Response, ConnectionError> FailoverConnection::perform(
    const http::Request& request) {
  const auto attempt = [](Connection& node, const http::Request& sent) {
    return node.perform(sent);
  };
  return try_nodes(request, Wait::usual, attempt, false);
}

std::expected<http::Response, ConnectionError> FailoverConnection::stream(
    const http::Request& request, Wait wait, const TakeBytes& take) {
  bool has_delivered = false;
  const TakeBytes deliver = [&](std::string_view bytes) {
    has_delivered = has_delivered || !bytes.empty();
    return take(bytes);
  };
  const auto attempt = [&](Connection& node, const http::Request& sent) {
    streaming_ = current_;
    return node.stream(sent, wait, deliver);
  };
  return try_nodes(request, wait, attempt, has_delivered);
}

std::expected<OpenResponse, ConnectionError> FailoverConnection::open(
    const http::Request& request) {
  std::unique_ptr<BodyReader> body;
  const auto attempt = [&](Connection& node, const http::Request& sent) -> Answer {
    streaming_ = current_;
    TRY(auto opened, node.open(sent));
    body = std::move(opened.body);
    return std::move(opened.head);
  };
  TRY(auto head, try_nodes(request, Wait::usual, attempt, false));
  return OpenResponse{std::move(head), std::move(body)};
}

void FailoverConnection::keep_open(bool keeps) {
  for (const Node& node : nodes_) node.connection->keep_open(keeps);
}

void FailoverConnection::disconnect() {
  for (const Node& node : nodes_) node.connection->disconnect();
}

void FailoverConnection::limit_waits(WaitLimits limits) {
  limits_ = {std::min(limits.deadline, options_.deadline), limits.interrupt};
  for (const Node& node : nodes_) node.connection->limit_waits(limits_);
}

bool FailoverConnection::leave_streaming_node() {
  disconnect();  // A single URL may belong to a load balancer.
  if (current_ == streaming_) {
    avoided_ = current_;
    current_ = (current_ + 1) % nodes_.size();
    has_working_node_ = false;
  }
  return nodes_.size() > 1;
}

std::string FailoverConnection::node_in_use() const {
  return nodes_.size() > 1 ? nodes_[current_].name : std::string();
}

}  // namespace client
