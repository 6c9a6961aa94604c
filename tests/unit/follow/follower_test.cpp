#include "syncer/follow/follower.hpp"

#include <doctest/doctest.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <array>
#include <csignal>
#include <functional>
#include <future>
#include <optional>

#include "base/file_descriptor.hpp"
#include "client/channel.hpp"
#include "client/failover_connection.hpp"

using namespace std::chrono_literals;
using namespace syncer;
using Kind = Wakeup::Kind;

namespace {

constexpr std::string_view stream_head = "HTTP/1.1 200 OK\r\n\r\nretry: 1000\nid: 5\n\n";

// A fake server on loopback that sends the responses that the test supplies.
class ScriptedNode {
 public:
  ScriptedNode() {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    REQUIRE(::bind(listener_.get(), reinterpret_cast<sockaddr*>(&address), size) == 0);
    REQUIRE(::getsockname(listener_.get(), reinterpret_cast<sockaddr*>(&address), &size) == 0);
    REQUIRE(::listen(listener_.get(), 4) == 0);
    port_ = ntohs(address.sin_port);
  }
  client::ServerUrl url() const { return {{"127.0.0.1", port_}, ""}; }

  // Runs `call` and responds to its request with `bytes`. Returns the request.
  std::string respond(const std::function<void()>& call, std::string_view bytes) {
    auto request = std::async(std::launch::async, [this, bytes] {
      std::string received = accept();
      send(bytes);
      return received;
    });
    call();
    return request.get();
  }
  std::string accept() {
    peer_.emplace(::accept(listener_.get(), nullptr, nullptr));
    std::string request;
    std::array<char, 1024> buffer{};
    while (!request.ends_with("\r\n\r\n")) {
      const ssize_t size = ::recv(peer(), buffer.data(), buffer.size(), 0);
      if (size <= 0) break;
      request.append(buffer.data(), static_cast<std::size_t>(size));
    }
    return request;
  }
  void send(std::string_view bytes) { ::send(peer(), bytes.data(), bytes.size(), MSG_NOSIGNAL); }
  void close() { peer_.reset(); }

 private:
  int peer() const { return peer_ ? peer_->get() : -1; }

  base::FileDescriptor listener_{::socket(AF_INET, SOCK_STREAM, 0)};
  std::optional<base::FileDescriptor> peer_;
  std::uint16_t port_ = 0;
};

struct Following {
  explicit Following(client::Timeouts timeouts = {})
      : connection({first.url(), second.url()}, nullptr, timeouts, {.probe_time = 0ms}) {}
  std::string follow_at(ScriptedNode& node, std::string_view response = stream_head) {
    return node.respond([this] { follower.follow(5, {{"view", "touched"}}); }, response);
  }
  Wakeup next() { return follower.wait(Clock::now() + 20s); }

  ScriptedNode first;
  ScriptedNode second;
  client::FailoverConnection connection;
  cli::Client client{connection, "the nodes", "secret"};
  Follower follower{client};
};

}  // namespace

TEST_CASE("the follower delivers the complete events that have arrived as one batch") {
  Following test;
  const std::string request = test.follow_at(test.first);
  CHECK(request.starts_with("GET /api/v1/watch?since=5&view=touched "));
  CHECK(request.find("Authorization: Bearer secret") != std::string::npos);
  CHECK(test.follower.wait(Clock::now()).kind == Kind::deadline);
  test.first.send("id: 6\ndata: a\n\n: still here\n\nid: 7\ndata: b\n\nid: 8\nda");
  Wakeup wakeup = test.next();
  CHECK(wakeup.kind == Kind::changes);
  CHECK(wakeup.events == std::vector<std::string>{"a", "b"});
  CHECK(wakeup.revision == 7);
  test.first.send("ta: c\n\nid: 11\n\n");
  wakeup = test.next();
  CHECK(wakeup.events == std::vector<std::string>{"c"});
  CHECK(wakeup.revision == 11);
}

TEST_CASE("the opening id of a stream does not count as covered") {
  Following test;
  test.follow_at(test.first, "HTTP/1.1 200 OK\r\n\r\nid: 9\n\n: still here\n\n");
  const Wakeup wakeup = test.follower.wait(Clock::now() + 10ms);
  CHECK(wakeup.kind == Kind::deadline);
  CHECK(wakeup.revision == 5);
}

TEST_CASE("a long backlog is delivered completely in batches of limited size") {
  Following test;
  test.follow_at(test.first);
  constexpr std::size_t count = 12'000;
  std::string backlog;
  for (std::size_t i = 0; i < count; ++i) backlog += "data: " + std::string(1000, 'x') + "\n\n";
  auto sent = std::async(std::launch::async, [&] { test.first.send(backlog); });
  for (std::size_t received = 0; received < count;) {
    const Wakeup wakeup = test.next();
    REQUIRE(wakeup.kind == Kind::changes);
    CHECK(wakeup.events.size() < 4500);
    received += wakeup.events.size();
  }
  sent.get();
}

TEST_CASE("an error event is reported after the earlier events, and the next node is preferred") {
  Following test;
  test.follow_at(test.first);
  test.first.send("id: 6\ndata: a\n\nevent: error\ndata: {\"detail\":\"too slow\"}\n\n");
  CHECK(test.next().kind == Kind::changes);
  const Wakeup wakeup = test.next();
  CHECK(wakeup.kind == Kind::lost);
  CHECK(wakeup.reason == "too slow");
  CHECK(wakeup.revision == 6);
  CHECK(test.follower.wait(Clock::now() + 1ms).kind == Kind::deadline);
  REQUIRE(test.connection.node_in_use() == client::to_string(test.second.url()));
  test.follow_at(test.second);
  test.second.close();
  CHECK(test.next().reason == "the server ended the watch");
}

TEST_CASE("a revision that every node has compacted is lost with the reason") {
  Following test;
  const std::string_view gone =
      "HTTP/1.1 410 Gone\r\nContent-Length: 22\r\n\r\n{\"detail\":\"compacted\"}";
  test.second.respond([&] { test.follow_at(test.first, gone); }, gone);
  const Wakeup wakeup = test.next();
  CHECK(wakeup.kind == Kind::lost);
  CHECK(wakeup.reason.find("returned 410 (compacted)") != std::string::npos);
}

TEST_CASE("a silent stream is lost") {
  Following test({.silence = 50ms});
  test.follow_at(test.first);
  const Wakeup wakeup = test.next();
  CHECK(wakeup.kind == Kind::lost);
  CHECK(wakeup.reason.ends_with("silent for 0.05 seconds"));
}

TEST_CASE("a signal ends a wait with or without a stream") {
  for (const int number : {SIGTERM, SIGINT}) {
    Following test;
    if (number == SIGTERM) test.follow_at(test.first);
    CHECK_FALSE(test.follower.is_stopping());
    auto raised = std::async(std::launch::async, [number] { return std::raise(number); });
    CHECK(test.follower.wait(Clock::time_point::max()).kind == Kind::stop);
    CHECK(test.follower.is_stopping());
    CHECK(raised.get() == 0);
  }
}

TEST_CASE("a signal ends a request to a node that does not respond") {
  Following test;
  auto raised = std::async(std::launch::async, [&test] {
    test.first.accept();
    return std::raise(SIGTERM);
  });
  const auto answer = test.client.get("/networks");
  CHECK(raised.get() == 0);
  REQUIRE_FALSE(answer.has_value());
  CHECK(answer.error().message ==
        "no answer from " + client::to_string(test.first.url()) + ": interrupted by a signal");
}

TEST_CASE("the overall deadline ends a write to a node that does not respond") {
  const ScriptedNode node;
  client::FailoverConnection connection({node.url()}, nullptr, {},
                                        {.deadline = Clock::now() + 500ms});
  const auto answer = connection.perform(client::api_request(http::Method::post, "/allocations"));
  REQUIRE_FALSE(answer.has_value());
  CHECK(answer.error().kind == client::ConnectionError::Kind::no_answer);
  CHECK(answer.error().message.ends_with("the deadline for the request has passed"));
}
