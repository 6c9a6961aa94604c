// A Connection to several nodes of one cluster. It sends each request to the node that last worked,
// and tries the others in turn if that node is unreachable, does not respond, or returns 502, 503
// or 504. It blocks, is used from one thread, and does not depend on the command line.
//
// A write gets a random Idempotency-Key if its route honors one and the caller has set none. Any
// other write is sent again only if it was certainly not applied. A response whose first bytes have
// been delivered is never restarted.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "client/connection.hpp"
#include "client/http_connection.hpp"

namespace cli {

struct FailoverOptions {
  // All requests of the connection fail from this time on, including one that is in flight. Only
  // the lookup of a host name can take longer.
  client::WaitLimits::Clock::time_point deadline = client::WaitLimits::Clock::time_point::max();
  // For this long after a request began, the list is tried again, so that an election can finish.
  // If no node is reachable and nothing was sent, the request fails after one round.
  std::chrono::milliseconds retry_time{15000};
  std::chrono::milliseconds pause{250};  // The time between two rounds.
};

class FailoverConnection : public client::Connection {
 public:
  struct Node {
    std::string name;
    std::unique_ptr<client::Connection> connection;
  };

  // `timeouts` apply to each attempt. REQUIRES: at least one URL, and `tls` if any URL is https.
  FailoverConnection(const std::vector<client::ServerUrl>& urls,
                     const net::TlsContext::Pointer& tls, client::Timeouts timeouts,
                     FailoverOptions options = {});
  // REQUIRES: at least one node.
  explicit FailoverConnection(std::vector<Node> nodes, FailoverOptions options = {});

  // An error names every node that was tried. Its kind is no_answer if a write may have been
  // applied, and not_reachable if no node received the request.
  base::Result<http::Response, client::ConnectionError> perform(
      const http::Request& request) override;
  base::Result<http::Response, client::ConnectionError> stream(const http::Request& request,
                                                               Wait wait,
                                                               const TakeBytes& take) override;
  base::Result<client::OpenResponse, client::ConnectionError> open(
      const http::Request& request) override;

  void limit_waits(client::WaitLimits limits) override;
  bool leave_streaming_node() override;
  std::string node_in_use() const override { return nodes_[current_].name; }

 private:
  using Answer = base::Result<http::Response, client::ConnectionError>;
  using Attempt = std::function<Answer(client::Connection&, const http::Request&)>;
  // `has_delivered` becomes true when an attempt has passed bytes to the caller.
  Answer try_nodes(http::Request request, const Attempt& attempt, const bool& has_delivered);

  std::vector<Node> nodes_;
  const FailoverOptions options_;
  client::WaitLimits limits_;
  std::size_t current_ = 0;
  std::size_t streaming_ = 0;  // The node that was last asked for a stream.
};

}  // namespace cli
