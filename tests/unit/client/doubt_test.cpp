#include "client/doubt.hpp"

#include <doctest/doctest.h>

#include "client/request.hpp"

namespace {

using DoubtKind = client::ConnectionError::Kind;

http::Response refusal_with(int status) {
  return {status,
          "application/problem+json",
          {},
          R"({"title":"No leader","detail":"nothing was changed"})",
          {}};
}

std::string doubt_after(const http::Request& request, DoubtKind kind) {
  const client::ConnectionError error{
      .kind = kind,
      .message = {},
      .failures = {{"a", "a broke"}, {"b", "", client::read_problem(refusal_with(503))}}};
  return client::describe_doubt(request, std::unexpected(error)).value_or("");
}

http::Request allocation_with(std::string body) {
  return client::with_body(client::api_request(http::Method::post, "/allocations"),
                           "application/json", std::move(body));
}

}  // namespace

TEST_CASE("the error of a write in doubt begins with that, and quotes no refusal") {
  CHECK(doubt_after(allocation_with("{}"), DoubtKind::no_answer) ==
        "the change may or may not have been made: a broke; b returned 503 (No leader)");
  for (const int status : {201, 409, 500, 502, 503, 504}) {
    CAPTURE(status);
    CHECK(client::describe_doubt(allocation_with("{}"), refusal_with(status)).has_value() ==
          (status >= 500 && status != 503));
  }
}

TEST_CASE("a read, a dry run and a refused write are not in doubt") {
  CHECK(doubt_after(allocation_with("{}"), DoubtKind::unavailable).empty());
  CHECK(doubt_after(allocation_with("{}"), DoubtKind::not_reachable).empty());
  CHECK_FALSE(doubt_after(allocation_with(R"({"dry_run":false})"), DoubtKind::no_answer).empty());
  for (const http::Request& request :
       {client::api_request(http::Method::get, "/networks"), allocation_with(R"({"dry_run":true})"),
        client::api_request(http::Method::post, "/import", {{"dry_run", "true"}, {"vrf", "a"}})})
    CHECK(doubt_after(request, DoubtKind::no_answer).empty());
}
