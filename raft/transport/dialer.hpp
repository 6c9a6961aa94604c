// Resolves the name of one peer and connects to the first address that responds. Some addresses may
// be unreachable or belong to another machine. Each attempt therefore has its own deadline, and the
// next one starts in parallel after a short delay (RFC 8305, "happy eyeballs"). A Peer keeps its
// Dialer across connections. Use it only on the io thread.
#pragma once

#include <asio/awaitable.hpp>
#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "raft/transport/address.hpp"
#include "raft/transport/limits.hpp"
#include "raft/transport/name_lookup.hpp"

namespace raft {

// Describes the address from which a node connected, and the host name that it reported.
struct Sighting {
  // The node's source IP address, combined with the listening port that the node reported.
  asio::ip::tcp::endpoint endpoint;
  std::string host;
};

class Dialer {
 public:
  // `address` has the form host:port. `io` must outlive the coroutines.
  Dialer(asio::io_context& io, const TransportLimits& limits, const std::string& address,
         LookupFunction look_up = raft::look_up);
  ~Dialer();

  struct Dialled {
    std::optional<asio::ip::tcp::socket> socket;
    // An error message that explains why the configured address is unreachable. `socket` may still
    // be set, if the fallback address from seen_at() was reachable.
    std::string failure;
    std::string host;  // The peer's certificate must contain this name.
  };
  // Connects to the peer. Only one call may run at a time, and the Dialer must outlive the call.
  asio::awaitable<Dialled> dial();
  // Makes dial() return immediately.
  void cancel();

  // Records whether the node was found at the address that dial() last returned. If it was not, the
  // next call tries the other addresses first.
  void found_the_node(bool yes);
  // Does the same as found_the_node(false), but keeps the fallback address. A handshake that times
  // out or breaks off does not show that another server is there.
  void got_no_response();

  // Sets a fallback address, which is tried if the node's own address is unreachable.
  void seen_at(std::optional<Sighting> sighting);

  // Returns advice for an error message if the peer's host name unexpectedly resolves to a loopback
  // address. Otherwise returns an empty string.
  std::string hint() const;

 private:
  class Race;
  using Endpoint = asio::ip::tcp::endpoint;

  // Fills `known_`, and returns the error if the lookup failed.
  asio::awaitable<asio::error_code> resolve();
  std::vector<Endpoint> in_order() const;
  // Returns true if the endpoint did not come from the node's configured address, but only from
  // seen_at().
  bool is_guess(const std::optional<Endpoint>& endpoint) const;

  asio::io_context& io_;
  const TransportLimits limits_;
  const std::string address_;
  const HostPort target_;
  NameLookup lookup_;
  std::vector<Endpoint> known_;   // the last DNS result, kept in case the name server fails
  std::set<Endpoint> elsewhere_;  // the known endpoints at which the node was not found
  std::optional<Endpoint> seen_;
  std::string seen_host_;
  std::optional<Endpoint> last_;
  // The parallel connection attempts. This is set only while dial() is connecting.
  std::shared_ptr<Race> race_;
};

}  // namespace raft
