// A Connection to one ipam server or to several nodes of one cluster. This class contains the
// client's only retry loop. It sends each request to the node that last worked. If that node is
// unreachable, does not respond, or returns 502, 503 or 504, each of the others is tried. For the
// first request and after a failure, probes (probes.hpp) decide which node comes next. All calls
// block, and only one thread may use the connection.
//
// A write gets a random Idempotency-Key if its route supports the header and the caller has not set
// it. A write without an idempotency key is retried only if it was certainly not applied. A request
// is never retried after part of its response has been passed to the caller.
//
// After keep_open(), a read or a write with a key uses the connection of the previous request.
// Other writes get a new one, because they could not be repeated if the server had just closed it.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/connection.hpp"
#include "client/http_connection.hpp"

namespace client {

// Tests replace these functions, so that retries take no time.
struct RetryClock {
  using TimePoint = WaitLimits::Clock::time_point;
  std::function<TimePoint()> now = [] { return WaitLimits::Clock::now(); };
  // Sleeps until the given time. Returns false if the WaitLimits ended the sleep early.
  std::function<bool(const WaitLimits&, TimePoint)> wait_until = &WaitLimits::sleep_until;
};

struct FailoverOptions {
  // After this time, all requests on the connection fail, including a request that is in flight.
  // Only a host name lookup can run past the deadline.
  WaitLimits::Clock::time_point deadline = WaitLimits::Clock::time_point::max();
  RetryPolicy retry = {};
  RetryClock clock = {};
  // How long the probes may look for a ready node. With 0, the nodes are tried in order.
  std::chrono::milliseconds probe_time{1000};
};

class FailoverConnection : public Connection {
 public:
  struct Node {
    std::string name;
    std::unique_ptr<Connection> connection;
  };

  // `timeouts` apply to each attempt. REQUIRES: at least one URL, and `tls` if any URL is https.
  FailoverConnection(const std::vector<ServerUrl>& urls, const net::TlsContext::Pointer& tls,
                     Timeouts timeouts, FailoverOptions options = {}, TlsSettingNames names = {});
  // REQUIRES: at least one node.
  explicit FailoverConnection(std::vector<Node> nodes, FailoverOptions options = {});

  // Sends the request and retries it as needed. A returned error names every node that was tried.
  // The error's kind is no_answer if a write may have been applied, and not_reachable if no node
  // received the request.
  std::expected<http::Response, ConnectionError> perform(const http::Request& request) override;
  std::expected<http::Response, ConnectionError> stream(const http::Request& request, Wait wait,
                                                        const TakeBytes& take) override;
  std::expected<OpenResponse, ConnectionError> open(const http::Request& request) override;

  void keep_open(bool keeps) override;
  void disconnect() override;
  void limit_waits(WaitLimits limits) override;
  void set_retry_policy(RetryPolicy policy) override { options_.retry = policy; }
  void keep_streaming_node() override { nodes_[streaming_].connection->keep_streaming_node(); }
  bool leave_streaming_node() override;
  std::string node_in_use() const override;

 private:
  using Answer = std::expected<http::Response, ConnectionError>;
  using Attempt = std::function<Answer(Connection&, const http::Request&)>;
  // Runs `attempt` on one node after another until it succeeds or the retries end. `has_delivered`
  // becomes true when an attempt has passed response bytes to the caller.
  Answer try_nodes(http::Request request, Wait wait, const Attempt& attempt,
                   const bool& has_delivered);
  void track_outage(const Answer& answer);
  // Returns the element of `candidates`, which are node indexes, that should get the request next.
  std::size_t choose_node(std::vector<std::size_t> candidates, const http::Request& request) const;

  std::vector<Node> nodes_;
  std::vector<std::shared_ptr<Alternatives>> alternatives_;  // The nodes' channels share them.
  FailoverOptions options_;
  WaitLimits limits_;
  std::size_t current_ = 0;
  bool has_working_node_ = false;  // True if the current node served the latest request.
  // The node that leave_streaming_node() has left. The next attempt goes to another node.
  std::optional<std::size_t> avoided_;
  // After an outage has broken a connection, rounds continue until this time, or until a response
  // is no temporary failure. It outlasts a request, because the caller repeats a broken stream with
  // a new one.
  RetryClock::TimePoint outage_end_ = RetryClock::TimePoint::min();
  std::size_t streaming_ = 0;  // The index of the node that received the latest stream request.
};

}  // namespace client
