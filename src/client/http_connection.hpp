// A Connection to a server over TCP or TLS: HTTP/1.1 on blocking calls with deadlines. It sends a
// request exactly once, even if a kept connection breaks, because only the caller knows whether a
// write may be repeated. Asio would bring an event loop for nothing.
#pragma once

#include <chrono>
#include <memory>
#include <optional>

#include "client/channel.hpp"
#include "client/connection.hpp"
#include "client/endpoint.hpp"
#include "client/tls_setting_names.hpp"
#include "net/tls_context.hpp"

namespace client {

struct Timeouts {
  std::chrono::milliseconds connect{5000};
  // From the last progress (bytes sent or received). Above what a server takes to answer 504.
  std::chrono::milliseconds idle{30000};
  // The same of Wait::long_work: a node copies its database before it sends a backup, and reads
  // all of it before it says whether it is whole (ten million allocations: more than a minute).
  std::chrono::milliseconds idle_of_long_work{600000};
  // How long a response from open() may be silent. A watch sends a line every 15 seconds.
  std::chrono::milliseconds silence{45000};
};

// Holds a connection between two requests.
class IdleChannel {
 public:
  // An idle connection is not used after this time, because a firewall may have forgotten it.
  static constexpr std::chrono::seconds idle_time_max{30};

  void keep(std::optional<Channel> channel);
  // Returns the connection if it can still carry a request, and closes it otherwise.
  std::optional<Channel> take(WaitLimits limits);

 private:
  std::optional<Channel> channel_;
  WaitLimits::Clock::time_point idle_since_;
};

class HttpExchange;

class HttpConnection : public Connection {
 public:
  // REQUIRES: `tls`, a client's, where the URL is https.
  explicit HttpConnection(ServerUrl url, net::TlsContext::Pointer tls = nullptr,
                          Timeouts timeouts = {}, TlsSettingNames names = {})
      : url_(std::move(url)), tls_(std::move(tls)), timeouts_(timeouts), names_(names) {}

  std::expected<http::Response, ConnectionError> perform(const http::Request& request) override {
    return exchange(request, Wait::usual, nullptr);
  }
  std::expected<http::Response, ConnectionError> stream(const http::Request& request, Wait wait,
                                                        const TakeBytes& take) override {
    return exchange(request, wait, take);
  }
  std::expected<OpenResponse, ConnectionError> open(const http::Request& request) override;
  void keep_open(bool keeps) override {
    keeps_open_ = keeps;
    disconnect();
  }
  void disconnect() override { idle_.keep(std::nullopt); }
  void limit_waits(WaitLimits limits) override { limits_ = limits; }
  void keep_streaming_node() override { keeps_node_ = true; }
  // A larger body is an error. This does not apply to a body that is streamed.
  void limit_response(std::size_t bytes_max) { body_bytes_max_ = bytes_max; }
  void set_dialing(Dialing dialing) { dialing_ = std::move(dialing); }
  // Returns a separate connection to the same server.
  HttpConnection sibling() const { return HttpConnection(url_, tls_, timeouts_, names_); }

 private:
  // Sends the request on `channel`, or on a new connection if there is none.
  std::expected<std::unique_ptr<HttpExchange>, ConnectionError> begin(
      std::optional<Channel> channel, const http::Request& request, std::size_t body_bytes_max);
  std::expected<http::Response, ConnectionError> exchange(const http::Request& request, Wait wait,
                                                          const TakeBytes& take);

  const ServerUrl url_;
  const net::TlsContext::Pointer tls_;
  const Timeouts timeouts_;
  const TlsSettingNames names_;
  WaitLimits limits_;
  Dialing dialing_;
  IdleChannel idle_;
  bool keeps_open_ = false;
  bool keeps_node_ = false;  // It applies to the stream in flight.
  std::size_t body_bytes_max_ = std::size_t{1} << 30;  // A list of ten million records fits.
};

// Sends requests to one URL, such as a webhook, over a connection that stays open. It is for
// requests that may be repeated, and for responses of which mainly the status matters. Its errors
// name only the host, because the path may be a secret.
class PersistentConnection {
 public:
  // The body of a response is truncated after this many bytes, or this long after its headers.
  static constexpr std::size_t body_bytes_max = 64 * 1024;
  static constexpr std::chrono::seconds body_time_max{1};

  // The URL's prefix is sent as the path, without any encoding. REQUIRES: `tls` if it is https.
  PersistentConnection(ServerUrl url, net::TlsContext::Pointer tls, TlsSettingNames names,
                       Dialing dialing)
      : url_(std::move(url)), tls_(std::move(tls)), names_(names), dialing_(std::move(dialing)) {}

  // If the host closes a reused connection without a response, the request is sent once more on a
  // new connection. REQUIRES: `limits` has a deadline, and the request has no path.
  std::expected<http::Response, ConnectionError> perform(const http::Request& request,
                                                         WaitLimits limits);

 private:
  const ServerUrl url_;
  const net::TlsContext::Pointer tls_;
  const TlsSettingNames names_;
  const Dialing dialing_;
  IdleChannel idle_;
};

enum class AfterResponse : unsigned char { close, keep_open };

// Returns the bytes of a request, with Host, Content-Length and Connection. Pure.
// REQUIRES: header values without control characters.
std::string serialize_request(const http::Request& request, const ServerUrl& url,
                              AfterResponse after = AfterResponse::close);

}  // namespace client
