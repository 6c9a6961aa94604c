// The one thing that a command needs: someone who answers requests. A server behind a socket
// (http_connection.hpp) or the database that this process has opened itself (server/); a command
// cannot tell which. Used from one thread.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "base/result.hpp"
#include "client/wait_limits.hpp"
#include "http/message.hpp"

namespace client {

struct ConnectionError {
  enum class Kind : unsigned char {
    not_reachable,  // nothing was sent: the request was certainly not performed
    no_answer,      // sent, but the answer did not come or was broken: a write may have happened
    unavailable,    // Several nodes were tried. None served the request, and nothing was changed.
  };
  Kind kind = Kind::not_reachable;
  std::string message;  // names the server and the reason: "cannot reach http://…: …"
  bool is_final = false;  // The connection has already retried for as long as that is useful.
  bool lacks_leader = false;  // A node refused a read that it could have served as a stale read.
};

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
  virtual base::Result<Piece, ConnectionError> read(WaitLimits::Clock::time_point until) = 0;
};

struct OpenResponse {
  http::Response head;               // It includes the body unless the status is 200.
  std::unique_ptr<BodyReader> body;  // It is set if the status is 200.
};

class Connection {
 public:
  virtual ~Connection() = default;
  virtual base::Result<http::Response, ConnectionError> perform(const http::Request& request) = 0;

  // Whether the other side may say nothing for as long as it takes to make or read a whole file.
  enum class Wait : unsigned char { usual, long_work };
  // The body of a 200 goes to `take` as it comes, and is not in the response; false from it ends
  // the exchange. Here: once all of it is there.
  using TakeBytes = std::function<bool(std::string_view)>;
  virtual base::Result<http::Response, ConnectionError> stream(const http::Request& request,
                                                               Wait /*wait*/,
                                                               const TakeBytes& take) {
    auto response = perform(request);
    if (response && response->status == 200) take(std::exchange(response->body, {}));
    return response;
  }
  // Returns as soon as the headers of a 200 have arrived. By default, it waits for the whole body.
  virtual base::Result<OpenResponse, ConnectionError> open(const http::Request& request);

  // Applies `limits` to all later requests, if this connection waits for a network.
  virtual void limit_waits(WaitLimits /*limits*/) {}
  // Prefers another node than the one that served the latest stream. Returns false if there is no
  // other node.
  virtual bool leave_streaming_node() { return false; }
  // The name of the node that gets the next request. It is empty if there is no choice of nodes.
  virtual std::string node_in_use() const { return {}; }
};

}  // namespace client
