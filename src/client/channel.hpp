// Bytes to and from a server over TCP, with TLS over it where asked: blocking, with deadlines. It
// is used from one thread.
#pragma once

#include <chrono>
#include <cstddef>
#include <expected>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "base/file_descriptor.hpp"
#include "client/endpoint.hpp"
#include "client/proxy.hpp"
#include "client/tls_setting_names.hpp"
#include "client/wait_limits.hpp"
#include "net/tls_engine.hpp"

namespace client {

// What the successive channels to one host know about the alternatives to a silent machine.
struct Alternatives {
  bool has_other_host = false;
  // The current request costs little to send again, and a new connection to the same address may
  // reach another machine behind a load balancer.
  bool is_resend_cheap = false;
  std::string silent_address = {};  // The bytes of a sockaddr, which is tried after the others.
};

// How a connection reaches its host. The default is a direct connection.
struct Dialing {
  std::optional<Proxy> proxy = {};  // The proxy resolves the host's name.
  // The WaitLimits also end a DNS lookup, which then needs a thread of its own.
  bool limits_lookup = false;
  // If set, the connection notices that the host has lost its power or its network (liveness.hpp).
  std::shared_ptr<Alternatives> alternatives = {};
};

class Channel {
 public:
  using Timeout = std::chrono::milliseconds;

  // Connects, and performs the handshake where there is a context, each within `timeout`. The
  // error says what the user can do about it where that is known. `limits` apply to every wait of
  // the channel. If either step fails, the next address of the host is tried.
  static std::expected<Channel, std::string> open(const Endpoint& endpoint,
                                                  const net::TlsContext::Pointer& tls,
                                                  Timeout timeout, WaitLimits limits = {},
                                                  TlsSettingNames names = {},
                                                  const Dialing& dialing = {});

  // Sends all of it, or says why not; a server may answer and close before it has read everything.
  // `timeout` is for each wait.
  IoResult<> send(std::string_view bytes, Timeout timeout);
  // At least one byte; 0 at the end, which TLS tells from a connection that was cut off.
  // After a timeout, it may be called again.
  IoResult<std::size_t> receive(std::span<char> into, Timeout timeout);

  // Replaces the limits, for the next request on a connection that stays open.
  void limit_waits(WaitLimits limits) { limits_ = limits; }

  // Sets whether the channel waits for a silent machine as if there were no other address.
  void wait_out_outages(bool waits);
  // Returns for how long the machine has been unreachable, if it is. Later channels then prefer the
  // host's other addresses.
  std::optional<Timeout> note_outage();

  // The server has refused to speak TLS with us, so that nothing that was sent has been read.
  bool refused() const { return refused_; }

 private:
  Channel(base::FileDescriptor socket, Endpoint endpoint, WaitLimits limits)
      : socket_(std::move(socket)), endpoint_(std::move(endpoint)), limits_(limits) {}
  IoResult<> tunnel(const Proxy& proxy, Timeout timeout);
  IoResult<> handshake(Timeout timeout);
  IoResult<> send_output(Timeout timeout);
  IoResult<> feed(Timeout timeout, bool& ended);
  IoResult<std::size_t> receive_plain(std::span<char> into, Timeout timeout);
  std::string advice();
  bool checks_liveness() const { return alternatives_ != nullptr; }

  base::FileDescriptor socket_;
  Endpoint endpoint_;
  WaitLimits limits_;
  TlsSettingNames names_;
  std::unique_ptr<net::TlsEngine> tls_;
  std::shared_ptr<Alternatives> alternatives_;
  std::string address_;  // The bytes of the peer's sockaddr.
  bool can_leave_ = false;  // There is another address or host to try.
  bool leaves_until_response_ = false;  // Only the cheap resend gives the channel a short limit.
  bool has_received_ = false;
  bool refused_ = false;
};

}  // namespace client
