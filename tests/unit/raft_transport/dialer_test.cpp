#include "raft/transport/dialer.hpp"

#include <doctest/doctest.h>
#include <sys/socket.h>

#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>
#include <chrono>
#include <list>
#include <map>


using asio::ip::tcp;
using raft::Dialer;
using raft::FoundEndpoints;

namespace {

// Creates loopback endpoints that accept, ignore or refuse connections.
struct Addresses {
  tcp::endpoint listening() {
    acceptors.emplace_back(io, tcp::endpoint(asio::ip::address_v4::loopback(), 0));
    return acceptors.back().local_endpoint();
  }
  // Returns an endpoint that ignores connections, as a firewall does. Its accept queue is full, so
  // the kernel drops further attempts.
  tcp::endpoint silent() {
    tcp::acceptor& acceptor = acceptors.emplace_back(io, tcp::v4());
    acceptor.bind({asio::ip::address_v4::loopback(), 0});
    acceptor.listen(0);
    for (int i = 0; i < 3; ++i) {
      tcp::socket& socket = fillers.emplace_back(io, tcp::v4());
      socket.native_non_blocking(true);
      const tcp::endpoint full = acceptor.local_endpoint();
      const auto size = static_cast<socklen_t>(full.size());
      CHECK(::connect(socket.native_handle(), full.data(), size) <= 0);
    }
    return acceptor.local_endpoint();
  }
  tcp::endpoint refusing() {
    const tcp::acceptor gone(io, tcp::endpoint(asio::ip::address_v4::loopback(), 0));
    return gone.local_endpoint();
  }

  asio::io_context io;
  std::list<tcp::acceptor> acceptors;
  std::list<tcp::socket> fillers;
};

// A fake DNS resolver that knows one name.
struct Names {
  FoundEndpoints answer;
  raft::LookupFunction function() {
    return [this](const std::string&, std::uint16_t) { return answer; };
  }
};

raft::TransportLimits limits() {
  raft::TransportLimits limits;
  limits.next_address_delay = std::chrono::milliseconds(20);
  limits.dial_timeout = std::chrono::milliseconds(500);
  return limits;
}

// Returns the address that was reached, or the error.
std::string dial(asio::io_context& io, Dialer& dialer) {
  std::string outcome;
  auto run = [](Dialer& by, std::string& into) -> asio::awaitable<void> {
    Dialer::Dialled dialled = co_await by.dial();
    into = dialled.socket ? std::to_string(dialled.socket->remote_endpoint().port())
                          : dialled.failure;
  };
  asio::co_spawn(io, run(dialer, outcome), asio::detached);
  io.restart();
  io.run();
  return outcome;
}

}  // namespace

TEST_CASE("of several addresses the one that answers is taken") {
  Addresses at;
  const tcp::endpoint good = at.listening();
  Names names;
  Dialer dialer(at.io, limits(), "node:1", names.function());
  SUBCASE("after one that is silent") { names.answer.endpoints = {at.silent(), good}; }
  SUBCASE("after one that refuses") { names.answer.endpoints = {at.refusing(), good}; }
  SUBCASE("before one that is silent") { names.answer.endpoints = {good, at.silent()}; }
  SUBCASE("after many of both kinds") {
    names.answer.endpoints = {at.silent(), at.refusing(), at.silent(), at.refusing(), good};
  }
  CHECK(dial(at.io, dialer) == std::to_string(good.port()));
}

TEST_CASE("an address that leads to another node is tried last") {
  Addresses at;
  const std::vector<tcp::endpoint> three = {at.listening(), at.listening(), at.listening()};
  Names names{{{}, three}};
  Dialer dialer(at.io, limits(), "node:1", names.function());
  for (int round = 0; round < 2; ++round) {
    for (const tcp::endpoint& endpoint : three) {
      CHECK(dial(at.io, dialer) == std::to_string(endpoint.port()));
      dialer.found_the_node(false);
    }
  }
}

TEST_CASE("the last addresses serve while a name server is away") {
  Addresses at;
  const tcp::endpoint good = at.listening();
  Names names{{{}, {good}}};
  Dialer dialer(at.io, limits(), "node:1", names.function());
  const std::string found = dial(at.io, dialer);
  names.answer = {asio::error::host_not_found_try_again, {}};
  CHECK(dial(at.io, dialer) == found);
  at.acceptors.clear();
  CHECK(dial(at.io, dialer) ==
        "cannot connect to node:1: connection refused (127.0.0.1); the host name can no longer be "
        "resolved: no name server responds");
}

TEST_CASE("a node whose address leads nowhere is found where it has come from") {
  Addresses at;
  const tcp::endpoint there = at.listening();
  Names names{{asio::error::host_not_found, {}}};
  Dialer dialer(at.io, limits(), "node:1", names.function());
  CHECK(dial(at.io, dialer).starts_with("cannot resolve node:"));
  dialer.seen_at(raft::Sighting{there, "node"});
  CHECK(dial(at.io, dialer) == std::to_string(there.port()));
  names.answer = {{}, {at.refusing()}};
  CHECK(dial(at.io, dialer) == std::to_string(there.port()));
  // Report that the remembered address belongs to a different server. The dialer must then try the
  // other addresses first.
  dialer.found_the_node(false);
  CHECK(dial(at.io, dialer).starts_with("cannot connect to node:"));
}

TEST_CASE("a failure says which addresses were tried, and where a name leads to this machine") {
  Addresses at;
  Names names{{{}, {at.refusing()}}};
  Dialer named(at.io, limits(), "node:1", names.function());
  CHECK(dial(at.io, named) ==
        "cannot connect to node:1: connection refused (127.0.0.1); on this machine, node resolves "
        "to a loopback address, so check /etc/hosts");
  const std::string address = "127.0.0.1:" + std::to_string(at.refusing().port());
  Dialer numeric(at.io, limits(), address);
  CHECK(dial(at.io, numeric) == "cannot connect to " + address + ": connection refused");
  names.answer = {asio::error::host_not_found, {}};
  Dialer unknown(at.io, limits(), "node:1", names.function());
  CHECK(dial(at.io, unknown).starts_with("cannot resolve node:1: host not found"));
  Dialer nowhere(at.io, limits(), "node");
  CHECK(dial(at.io, nowhere) == "node is not in the form host:port");
}
