#include "cli/client/failover_connection.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json.hpp>
#include <random>
#include <utility>

#include "cli/client/advice.hpp"
#include "cli/common/output.hpp"
#include "client/resend.hpp"

namespace cli {

namespace {

std::string random_idempotency_key() {
  std::random_device device;
  return fmt::format("{:08x}{:08x}{:08x}{:08x}", device(), device(), device(), device());
}

std::vector<FailoverConnection::Node> http_nodes(const std::vector<client::ServerUrl>& urls,
                                                 const net::TlsContext::Pointer& tls,
                                                 client::Timeouts timeouts) {
  std::vector<FailoverConnection::Node> nodes;
  nodes.reserve(urls.size());
  for (const client::ServerUrl& url : urls)
    nodes.push_back({to_string(url), std::make_unique<client::HttpConnection>(url, tls, timeouts)});
  return nodes;
}

std::string describe_response(const std::string& node, const http::Response& response) {
  boost::system::error_code error;
  const boost::json::value problem = boost::json::parse(response.body, error);
  std::string detail;
  if (!error && problem.is_object())
    detail = in_cli_terms(text_of(problem.as_object(), "reason"),
                          text_of(problem.as_object(), "detail"));
  if (detail.empty()) return fmt::format("{} returned {}", node, response.status);
  return fmt::format("{} returned {} ({})", node, response.status, printable(detail));
}

// Records the attempts of one request and decides what follows each of them. It is pure.
class FailoverAttempts {
 public:
  enum class Next : unsigned char { accept, other_node, give_up };

  FailoverAttempts(const http::Request& request, std::size_t node_count)
      : request_(request), failures_(node_count) {}

  Next note_error(std::size_t node, const client::ConnectionError& error) {
    failures_[node] = error.message;
    if (error.kind == client::ConnectionError::Kind::not_reachable) return Next::other_node;
    was_received_ = can_recover_ = true;
    return note_unknown_outcome();
  }

  Next note_response(std::size_t node, const std::string& name, const http::Response& response) {
    const bool is_unavailable = response.status == 503 || client::is_in_doubt(response);
    // Each node keeps its own recent events, so another one may still have them.
    const bool lacks_events = response.status == 410 && request_.path == "/api/v1/watch";
    // Another node may have the disk space for a backup.
    const bool lacks_space = response.status == 507 && client::is_read_only(request_);
    const bool leaves_doubt = may_be_applied_ && !reports_outcome(response);
    if (!is_unavailable && !lacks_events && !lacks_space && !leaves_doubt) return Next::accept;
    lacks_leader_ = lacks_leader_ || client::is_unconfirmed_read(response);
    failures_[node] = describe_response(name, response);
    was_received_ = true;
    can_recover_ = can_recover_ || is_unavailable;
    if (client::is_in_doubt(response)) return note_unknown_outcome();
    // Repeating a rejected token would lock the client out.
    return client::is_about_sender(response) && !client::is_held_up(response) ? Next::give_up
                                                                              : Next::other_node;
  }

  // Ends a round, and returns whether another one could have a different result.
  bool end_round() { return std::exchange(can_recover_, false) || may_be_applied_; }

  client::ConnectionError error(bool has_retried) const {
    using Kind = client::ConnectionError::Kind;
    std::string message;
    for (const std::string& failure : failures_)
      if (!failure.empty()) message += (message.empty() ? "" : "; ") + failure;
    if (message.empty()) message = "the request was not sent, because its deadline has passed or "
                                   "a signal interrupted it";
    const Kind certain = was_received_ ? Kind::unavailable : Kind::not_reachable;
    return {may_be_applied_ ? Kind::no_answer : certain, std::move(message), has_retried,
            lacks_leader_};
  }

 private:
  // Whether the response to a repeated write also holds for the earlier attempts. The others come
  // from a proxy, or from a node that did not look at the idempotency key.
  static bool reports_outcome(const http::Response& response) {
    if (response.status < 300) return true;
    return response.status < 500 && response.status != 408 && response.status != 413 &&
           !client::is_about_sender(response) &&
           response.content_type.find("json") != std::string::npos;
  }

  Next note_unknown_outcome() {
    may_be_applied_ = !client::is_read_only(request_);
    return client::is_safe_to_resend(request_) ? Next::other_node : Next::give_up;
  }

  const http::Request& request_;
  std::vector<std::string> failures_;  // The latest failure of each node.
  bool was_received_ = false;
  bool can_recover_ = false;
  bool may_be_applied_ = false;
  bool lacks_leader_ = false;
};

}  // namespace

FailoverConnection::FailoverConnection(const std::vector<client::ServerUrl>& urls,
                                       const net::TlsContext::Pointer& tls,
                                       client::Timeouts timeouts, FailoverOptions options)
    : FailoverConnection(http_nodes(urls, tls, timeouts), options) {}

FailoverConnection::FailoverConnection(std::vector<Node> nodes, FailoverOptions options)
    : nodes_(std::move(nodes)), options_(options) {
  ASSERT(!nodes_.empty());
  FailoverConnection::limit_waits({});
}

FailoverConnection::Answer FailoverConnection::try_nodes(http::Request request,
                                                         const Attempt& attempt,
                                                         const bool& has_delivered) {
  using Next = FailoverAttempts::Next;
  if (client::honors_idempotency_key(request) && request.header("Idempotency-Key") == nullptr)
    request.headers.push_back({"Idempotency-Key", random_idempotency_key()});
  FailoverAttempts attempts(request, nodes_.size());
  const auto retry_end = client::WaitLimits::Clock::now() + options_.retry_time;
  while (true) {
    for (std::size_t tried = 0; tried < nodes_.size(); ++tried) {
      if (limits_.are_reached()) return base::fail(attempts.error(true));
      const Node& node = nodes_[current_];
      Answer answer = attempt(*node.connection, request);
      const Next next = answer ? attempts.note_response(current_, node.name, *answer)
                               : attempts.note_error(current_, answer.error());
      if (next == Next::accept) return answer;
      current_ = (current_ + 1) % nodes_.size();
      if (next == Next::give_up || has_delivered) return base::fail(attempts.error(true));
    }
    if (!attempts.end_round()) return base::fail(attempts.error(false));
    const auto next_round = client::WaitLimits::Clock::now() + options_.pause;
    if (next_round >= retry_end || !limits_.sleep_until(next_round))
      return base::fail(attempts.error(true));
  }
}

base::Result<http::Response, client::ConnectionError> FailoverConnection::perform(
    const http::Request& request) {
  const auto attempt = [](client::Connection& node, const http::Request& sent) {
    return node.perform(sent);
  };
  return try_nodes(request, attempt, false);
}

base::Result<http::Response, client::ConnectionError> FailoverConnection::stream(
    const http::Request& request, Wait wait, const TakeBytes& take) {
  bool has_delivered = false;
  const TakeBytes deliver = [&](std::string_view bytes) {
    has_delivered = has_delivered || !bytes.empty();
    return take(bytes);
  };
  const auto attempt = [&](client::Connection& node, const http::Request& sent) {
    streaming_ = current_;
    return node.stream(sent, wait, deliver);
  };
  return try_nodes(request, attempt, has_delivered);
}

base::Result<client::OpenResponse, client::ConnectionError> FailoverConnection::open(
    const http::Request& request) {
  std::unique_ptr<client::BodyReader> body;
  const auto attempt = [&](client::Connection& node, const http::Request& sent) -> Answer {
    streaming_ = current_;
    auto opened = node.open(sent);
    if (!opened) return base::fail(opened.error());
    body = std::move(opened->body);
    return std::move(opened->head);
  };
  auto head = try_nodes(request, attempt, false);
  if (!head) return base::fail(head.error());
  return client::OpenResponse{std::move(*head), std::move(body)};
}

void FailoverConnection::limit_waits(client::WaitLimits limits) {
  limits_ = {std::min(limits.deadline, options_.deadline), limits.interrupt};
  for (const Node& node : nodes_) node.connection->limit_waits(limits_);
}

bool FailoverConnection::leave_streaming_node() {
  if (current_ == streaming_) current_ = (current_ + 1) % nodes_.size();
  return nodes_.size() > 1;
}

}  // namespace cli
