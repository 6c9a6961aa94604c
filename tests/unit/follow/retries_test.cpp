// Tests which failures are retried, how long the retries wait, and which responses are incomplete.
#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "syncer/follow/backoff.hpp"
#include "syncer/follow/refusal.hpp"
#include "syncer/follow/required_fields.hpp"

using namespace syncer;

namespace {

Refusal refusal_for(int status, std::string body) {
  http::Response response;
  response.status = status;
  response.body = std::move(body);
  return classify_refusal(response);
}

}  // namespace

TEST_CASE("the retry delay doubles from one second to its maximum, with jitter") {
  Backoff backoff(std::chrono::minutes(5), 1);
  const auto check_range = [&backoff](int failure_count, std::int64_t low_ms,
                                      std::int64_t high_ms) {
    std::vector<std::int64_t> delays(200);
    for (std::int64_t& delay : delays) {
      backoff.reset();
      for (int i = 0; i < failure_count; ++i) delay = backoff.next().count();
    }
    CHECK(std::ranges::min(delays) >= low_ms);
    CHECK(std::ranges::max(delays) <= high_ms);
    CHECK(std::ranges::max(delays) - std::ranges::min(delays) > (high_ms - low_ms) / 2);
  };
  check_range(1, 1000, 1200);
  check_range(2, 2000, 2400);
  check_range(8, 128'000, 153'600);
  check_range(9, 250'000, 300'000);
  check_range(100, 250'000, 300'000);
}

TEST_CASE("no response of a proxy is permanent") {
  for (int status = 200; status < 600; ++status)
    for (const char* body : {"", "404 page not found", "[]", R"({"error":"cursor"})",
                             R"({"reason":"NotFound","detail":"no such service"})"})
      CHECK(refusal_for(status, body) == Refusal::temporary);
}

TEST_CASE("ipam's problems are classified by their reason") {
  const auto of = [](int status, const std::string& reason) {
    return refusal_for(status, R"({"reason":")" + reason + R"(","detail":"text"})");
  };
  CHECK(of(404, "VRF_NOT_FOUND") == Refusal::permanent);
  CHECK(of(400, "UNKNOWN_PARAMETER") == Refusal::permanent);
  CHECK(refusal_for(400, R"({"reason":"INVALID_PARAMETER","detail":"text","field":"cursor"})") ==
        Refusal::other_database);
  CHECK(of(410, "CURSOR_MISMATCH") == Refusal::other_database);
  CHECK(of(410, "EVENTS_LOST") == Refusal::events_lost);
  CHECK(of(410, "HISTORY_EXPIRED") == Refusal::history_expired);
  for (const int status : {408, 429, 500, 503}) CHECK(of(status, "ANY") == Refusal::temporary);
}

TEST_CASE("a required field may be empty, but not missing or of another type") {
  const boost::json::value object = client::parse_or_null(R"({"text":"","list":[],"none":null})");
  for (const std::string key : {"text", "list", "none", "absent"}) {
    RequiredFields text(object);
    text.text(key);
    CHECK(text.error().value_or("") ==
          (key == "text" ? "" : "the response has no valid field '" + key + "'"));
    RequiredFields list(object);
    list.list(key);
    CHECK(list.error().has_value() == (key != "list"));
    RequiredFields nullable(object);
    CHECK(nullable.text_or_null(key).has_value() == (key != "none"));
    CHECK(nullable.error().has_value() == (key == "list" || key == "absent"));
  }
}
