// The interface of everything that responds to requests: a server behind a socket
// (http_connection.hpp), several nodes (failover_connection.hpp) or a database that this process
// has opened itself (app/embedded.hpp). A connection blocks, and it is used from one thread.
#pragma once

#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "client/problem.hpp"
#include "client/retry_policy.hpp"
#include "client/wait_limits.hpp"
#include "http/message.hpp"

namespace client {

// Describes why one node did not serve a request.
struct NodeFailure {
  std::string node;
  std::string message;                  // It is set if the node did not respond.
  std::optional<Problem> problem = {};  // It is set if the node responded with an error.
};

struct ConnectionError {
  enum class Kind : unsigned char {
    not_reachable,  // nothing was sent: the request was certainly not performed
    no_answer,      // sent, but the answer did not come or was broken: a write may have happened
    unavailable,    // A node received the request but did not serve it. Nothing was changed.
  };
  Kind kind = Kind::not_reachable;
  std::string message;  // names the server and the reason: "cannot reach http://…: …"
  bool is_final = false;      // Sending the request again cannot help.
  bool lacks_leader = false;  // A node refused a read that it could have served as a stale read.
  std::vector<NodeFailure> failures = {};  // A FailoverConnection lists the nodes that it tried.
  // For how long the server's machine had been unreachable, if that broke the connection.
  std::optional<std::chrono::milliseconds> outage = {};
  // The other side closed a connection that was kept from an earlier request.
  bool lost_kept_connection = false;
};

// Returns the error's message with each server's explanation as `reword` gives it. A program uses
// this to replace advice that only a user of the API can follow.
std::string describe(const ConnectionError& error,
                     const std::function<std::string(const Problem&)>& reword);

// The body of a long response, for a caller that does other work between its reads.
class BodyReader {
 public:
  struct Piece {
    std::string bytes;  // It may be empty, for example if nothing arrived in time.
    bool is_last = false;
  };

  virtual ~BodyReader() = default;
  // Returns what has arrived, and waits for it at most until `until`.
  // REQUIRES: no earlier call returned an error or the last piece.
  virtual std::expected<Piece, ConnectionError> read(WaitLimits::Clock::time_point until) = 0;
};

struct OpenResponse {
  http::Response head;               // It includes the body unless the status is 200.
  std::unique_ptr<BodyReader> body;  // It is set if the status is 200.
};

class Connection {
 public:
  virtual ~Connection() = default;
  virtual std::expected<http::Response, ConnectionError> perform(const http::Request& request) = 0;

  // Whether the other side may say nothing for as long as it takes to make or read a whole file.
  enum class Wait : unsigned char { usual, long_work };
  // The body of a 200 goes to `take` as it comes, and is not in the response; false from it ends
  // the exchange. Here: once all of it is there.
  using TakeBytes = std::function<bool(std::string_view)>;
  virtual std::expected<http::Response, ConnectionError> stream(const http::Request& request,
                                                                Wait /*wait*/,
                                                                const TakeBytes& take) {
    auto response = perform(request);
    if (response && response->status == 200) take(std::exchange(response->body, {}));
    return response;
  }
  // Returns as soon as the headers of a 200 have arrived. By default, it waits for the whole body.
  virtual std::expected<OpenResponse, ConnectionError> open(const http::Request& request);

  // Sets whether a request may use the connection of the previous one. By default, it may not.
  virtual void keep_open(bool /*keeps*/) {}
  // Closes a connection that was kept for the next request. Call it before waiting for a person.
  virtual void disconnect() {}
  // Applies `limits` to all later requests, if this connection waits for a network.
  virtual void limit_waits(WaitLimits /*limits*/) {}
  // Applies `policy` to all later requests, if this connection repeats requests.
  virtual void set_retry_policy(RetryPolicy /*policy*/) {}
  // The `take` of a stream calls this once the stream cannot be repeated elsewhere. The stream then
  // waits for an unreachable machine as if there were no other node.
  virtual void keep_streaming_node() {}
  // Prefers another node than the one that served the latest stream. Returns false if there is no
  // other node.
  virtual bool leave_streaming_node() { return false; }
  // The name of the node that gets the next request. It is empty if there is no choice of nodes.
  virtual std::string node_in_use() const { return {}; }
};

}  // namespace client
