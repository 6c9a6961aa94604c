// Sends signed DNS requests over one reusable TCP connection and verifies every response.
// One request is in flight at a time.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "client/channel.hpp"
#include "syncer/dns/key_file.hpp"
#include "syncer/dns/message.hpp"
#include "syncer/dns/signed_message.hpp"

namespace syncer::dns {

class DnsConnection {
 public:
  DnsConnection(client::Endpoint server, Key key)
      : server_(std::move(server)), key_(std::move(key)) {}

  void start(const Request& request);
  // Waits for the response to the request in flight. Returns nothing if the response is still
  // incomplete after `patience`. REQUIRES: start() has been called.
  std::optional<Response> poll(std::chrono::milliseconds patience);

 private:
  using Time = std::chrono::steady_clock::time_point;

  void send();
  void take_buffered();
  void take_message(std::string_view wire);
  void fail(std::string error, Response::Kind kind = Response::Kind::failed);
  void fail_transport(const std::string& reason);

  const client::Endpoint server_;
  const Key key_;
  std::optional<client::Channel> channel_;
  Time active_at_;

  // The following members describe the request in flight.
  Request::Kind kind_ = Request::Kind::transfer;
  std::uint16_t id_ = 0;
  std::string output_;
  std::string input_;
  SignatureChain chain_;
  // True if the request uses an existing connection, which the server may have closed. The request
  // is then sent again after a transport error.
  bool may_resend_ = false;
  bool is_complete_ = false;
  int soa_count_ = 0;
  Response response_;
};

}  // namespace syncer::dns
