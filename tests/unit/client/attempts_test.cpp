#include <doctest/doctest.h>

#include <chrono>

#include "client/attempts.hpp"
#include "client/request.hpp"

using namespace std::chrono_literals;

namespace {

using AttemptResult = std::expected<http::Response, client::ConnectionError>;
using AttemptKind = client::ConnectionError::Kind;

AttemptResult failure_of_kind(AttemptKind kind, bool is_final = false) {
  return std::unexpected(client::ConnectionError{kind, "it failed", is_final});
}

AttemptResult response_with(int status) {
  return http::Response{status, "application/problem+json", {{"Retry-After", "1"}}, "{}", {}};
}

// Returns how many attempts the client makes before it gives up. There is one server, and each
// attempt takes the time `each` and ends with `result`.
int attempts_until_failure(http::Method method, const AttemptResult& result,
                           std::chrono::milliseconds each, client::RetryPolicy policy = {}) {
  http::Request request = client::api_request(method, "/allocations");
  request.headers.push_back({"Idempotency-Key", "key"});
  client::Attempts attempts(request, 1, policy);
  std::chrono::milliseconds now{0};
  for (int count = 1; count < 1000; ++count) {
    if (attempts.note(0, "server", {now, now + each}, result) != client::Attempts::Next::other_node)
      return count;
    if (!attempts.end_round(now + each)) return count;
    now += each + policy.pause;
  }
  return -1;
}

}  // namespace

TEST_CASE("a temporary failure is repeated for the time of the policy") {
  CHECK(attempts_until_failure(http::Method::post, response_with(503), 0s) == 60);
  CHECK(attempts_until_failure(http::Method::get, response_with(503), 5s) == 3);
}

TEST_CASE(
    "a write whose first attempt timed out is sent once more, but a read only if the policy says "
    "so") {
  const AttemptResult silence = failure_of_kind(AttemptKind::no_answer);
  CHECK(attempts_until_failure(http::Method::post, silence, 30s) == 2);
  CHECK(attempts_until_failure(http::Method::get, silence, 30s) == 1);
  CHECK(attempts_until_failure(http::Method::get, silence, 30s, {.attempts_min = 2}) == 2);
}

TEST_CASE("only a patient request waits for an unreachable server or for the rate limit") {
  const client::RetryPolicy patient{.pause = 500ms, .attempts_min = 40, .is_patient = true};
  for (const AttemptResult& result :
       {failure_of_kind(AttemptKind::not_reachable), response_with(429)}) {
    CHECK(attempts_until_failure(http::Method::post, result, 0s) == 1);
    CHECK(attempts_until_failure(http::Method::post, result, 0s, patient) == 40);
  }
  CHECK(attempts_until_failure(http::Method::post, response_with(503), 5s, patient) == 40);
  CHECK(attempts_until_failure(http::Method::post, response_with(409), 0s, patient) == 1);
}

TEST_CASE("a final error is not repeated") {
  const AttemptResult broken = failure_of_kind(AttemptKind::no_answer, true);
  CHECK(attempts_until_failure(http::Method::post, broken, 0s) == 1);
}
