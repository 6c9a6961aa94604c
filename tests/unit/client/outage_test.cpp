// Tests for how long a request is repeated after a network outage, on a simulated clock.
#include <doctest/doctest.h>

#include <chrono>

#include "client/failover_connection.hpp"
#include "client/request.hpp"

using namespace std::chrono_literals;

namespace {

struct OutagePlan {
  std::chrono::seconds network_returns;
  std::chrono::seconds leader_returns;
  bool breaks_connection = true;  // Otherwise, the first attempt waits for the network.
  int status_without_leader = 503;
};

class NodeBehindOutage : public client::Connection {
 public:
  NodeBehindOutage(OutagePlan plan, std::chrono::nanoseconds& now) : plan_(plan), now_(now) {}

  std::expected<http::Response, client::ConnectionError> perform(
      const http::Request& /*request*/) override {
    if (now_ == 0s && plan_.breaks_connection) {
      now_ = 5s;
      return std::unexpected(client::ConnectionError{
          .kind = client::ConnectionError::Kind::no_answer, .message = "silent", .outage = 5s});
    }
    if (now_ == 0s) now_ = plan_.network_returns;
    if (now_ < plan_.network_returns)
      return std::unexpected(client::ConnectionError{.message = "away"});
    const int status = now_ < plan_.leader_returns ? plan_.status_without_leader : 201;
    return http::Response{status, "application/json", {}, "{}", {}};
  }

 private:
  OutagePlan plan_;
  std::chrono::nanoseconds& now_;
};

struct OutageResult {
  bool has_succeeded;
  std::chrono::seconds time;
};

OutageResult allocate_during(OutagePlan plan) {
  std::chrono::nanoseconds now{0};
  using TimePoint = client::RetryClock::TimePoint;
  const client::RetryClock clock{.now = [&now] { return TimePoint(now); },
                                 .wait_until =
                                     [&now](const client::WaitLimits& /*limits*/, TimePoint end) {
                                       now = end.time_since_epoch();
                                       return true;
                                     }};
  std::vector<client::FailoverConnection::Node> nodes;
  nodes.push_back({"node", std::make_unique<NodeBehindOutage>(plan, now)});
  client::FailoverConnection connection(std::move(nodes), {.clock = clock});
  const auto result = connection.perform(client::api_request(http::Method::post, "/allocations"));
  return {result && result->status == 201, std::chrono::round<std::chrono::seconds>(now)};
}

}  // namespace

TEST_CASE("a temporary failure does not end the minute that a request waits after an outage") {
  for (const int status : {502, 503, 504}) {
    CAPTURE(status);
    CHECK(allocate_during({20s, 28s, true, status}).has_succeeded);
    CHECK(allocate_during({6s, 55s, true, status}).has_succeeded);
    const OutageResult without_leader = allocate_during({20s, 1h, true, status});
    CHECK_FALSE(without_leader.has_succeeded);
    CHECK(without_leader.time == 60s);
  }
  CHECK(allocate_during({20s, 1h, true, 500}).time == 20s);
}

TEST_CASE("a cluster gets the complete retry time for an election after an outage") {
  for (const bool breaks_connection : {true, false}) {
    CAPTURE(breaks_connection);
    CHECK(allocate_during({58s, 70s, breaks_connection}).has_succeeded);
    CHECK(allocate_during({58s, 1h, breaks_connection}).time == 73s);
  }
}
