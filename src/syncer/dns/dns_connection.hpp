// Sends DNS requests over one reusable TCP connection. One request is in flight at a time.
//
// With a TSIG key, every request is signed and every response is verified. With Kerberos, this
// holds only for updates, because Active Directory allows transfers by address. A key is still
// negotiated before any request, so that a dry run or an idle process notices an unusable keytab.
#pragma once

#include <chrono>
#include <cstdint>
#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "client/channel.hpp"
#include "syncer/dns/kerberos.hpp"
#include "syncer/dns/key_file.hpp"
#include "syncer/dns/key_negotiation.hpp"
#include "syncer/dns/message.hpp"
#include "syncer/dns/signed_message.hpp"

namespace syncer::dns {

using Credentials = std::variant<Key, std::unique_ptr<Kerberos>>;

class DnsConnection {
 public:
  // `credentials` must outlive the connection.
  DnsConnection(client::Endpoint server, const Credentials& credentials);

  void start(const Request& request);
  // Waits for the response to the request in flight. Returns nothing if the response is still
  // incomplete after `patience`. REQUIRES: start() has been called.
  std::optional<Response> poll(std::chrono::milliseconds patience);

 private:
  using Time = std::chrono::steady_clock::time_point;

  bool is_signed() const { return kerberos_ == nullptr || kind_ == Request::Kind::update; }
  std::expected<std::string, std::string> next_message();
  void send();
  void take_buffered();
  void take_message(std::string_view wire);
  void take_negotiation(std::string_view wire, const ParsedResponse& message);
  void fail(std::string error, Response::Kind kind = Response::Kind::failed);
  void fail_transport(const std::string& reason);

  const client::Endpoint server_;
  Kerberos* kerberos_ = nullptr;    // It is null with a TSIG key.
  std::unique_ptr<Signer> signer_;  // It is null while Kerberos needs a new key.
  Time key_fresh_until_;
  Time key_renewal_at_;
  std::optional<client::Channel> channel_;
  Time active_at_;

  // The following members describe the request in flight.
  Request::Kind kind_ = Request::Kind::transfer;
  Time started_at_;
  std::uint16_t id_ = 0;
  std::string request_;  // It has no signature yet.
  std::string request_mac_;
  std::optional<KeyNegotiation> negotiation_;
  bool is_send_due_ = false;
  bool may_renegotiate_ = false;
  std::string input_;
  SignatureChain chain_;
  // True if the request uses an existing connection, which the server may have closed. The request
  // is then sent again after a transport error.
  bool may_resend_ = false;
  bool has_resent_ = false;
  bool is_complete_ = false;
  int soa_count_ = 0;
  Response response_;
};

}  // namespace syncer::dns
