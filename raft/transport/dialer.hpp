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

// Where a node has come from, and what it calls its machine.
struct Sighting {
  asio::ip::tcp::endpoint endpoint;  // with the port that it says it listens on
  std::string host;
};

class Dialer {
 public:
  // `address`: host:port; `io` outlives the coroutines.
  Dialer(asio::io_context& io, const TransportLimits& limits, const std::string& address,
         LookupFunction look_up = raft::look_up);
  ~Dialer();

  struct Dialled {
    std::optional<asio::ip::tcp::socket> socket;
    // A text for the user: why the address leads nowhere. There may be a socket all the same, to
    // where the node was seen.
    std::string failure;
    std::string host;  // whom a certificate has to name
  };
  // One at a time. The object outlives it.
  asio::awaitable<Dialled> dial();
  // dial() ends at once.
  void cancel();

  // Whether the node was found at the address that dial() has given last. Where it was not, the
  // others come first the next time.
  void found_the_node(bool yes);

  // Where its address leads nowhere, the node is tried there, too, until told otherwise.
  void seen_at(std::optional<Sighting> sighting);

  // What to look at where the host is another machine's name and leads to this one; else empty.
  std::string hint() const;

 private:
  class Race;
  using Endpoint = asio::ip::tcp::endpoint;

  // Fills `known_`; the error where it could not be brought up to date.
  asio::awaitable<asio::error_code> resolve();
  std::vector<Endpoint> in_order() const;
  // Of seen_at() alone.
  bool is_guess(const std::optional<Endpoint>& endpoint) const;

  asio::io_context& io_;
  const TransportLimits limits_;
  const std::string address_;
  const HostPort target_;
  NameLookup lookup_;
  std::vector<Endpoint> known_;   // as of the last answer: a name server may be away later on
  std::set<Endpoint> elsewhere_;  // of these, those that led to nobody or to somebody else
  std::optional<Endpoint> seen_;
  std::string seen_host_;
  std::optional<Endpoint> last_;
  std::shared_ptr<Race> race_;  // while dial() connects
};

}  // namespace raft
