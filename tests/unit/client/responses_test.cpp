#include <doctest/doctest.h>

#include "client/connection.hpp"
#include "client/json.hpp"
#include "client/problem.hpp"
#include "client/request.hpp"

namespace {

client::Problem problem_in(const char* body) {
  return client::read_problem(http::Response{400, "", {}, body, {}});
}

}  // namespace

TEST_CASE("a problem document gives its reason, detail and field") {
  const client::Problem problem =
      problem_in(R"({"title":"t","detail":"d","reason":"INVALID_FIELD","field":"ttl"})");
  CHECK(problem.status == 400);
  CHECK(problem.reason == "INVALID_FIELD");
  CHECK(problem.detail == "d");
  CHECK(problem.field == "ttl");
  CHECK_FALSE(problem.is_about_item);
  for (const char* body : {R"({"operation":0})", R"({"position":7})"})
    CHECK(problem_in(body).is_about_item);
}

TEST_CASE("any other body gives only the status") {
  for (const char* body : {"", "<html>", "[]", R"({"detail":{},"reason":7})", R"({"detail":"d)"}) {
    const client::Problem problem = problem_in(body);
    CHECK(problem.status == 400);
    CHECK(problem.reason.empty());
    CHECK(problem.detail.empty());
  }
}

TEST_CASE("a program rewords the explanations in an error of several nodes") {
  client::ConnectionError error;
  const client::Problem refusal{.status = 503, .reason = "NO_LEADER", .detail = "no leader"};
  error.failures = {{"a", "cannot reach a"}, {"b", "", refusal}, {"c", "", client::Problem{502}}};
  CHECK(describe(error, [](const client::Problem& problem) { return problem.reason; }) ==
        "cannot reach a; b returned 503 (NO_LEADER); c returned 502");
}

TEST_CASE("JSON of an unexpected form gives empty results") {
  using client::member;
  const boost::json::value value =
      client::parse_or_null(R"({"low":-1,"high":18446744073709551615,"list":["a",2,true]})");
  CHECK(member(member(value, "low"), "inner").is_null());
  CHECK(client::view_of(member(value, "list")).empty());
  CHECK(client::elements_of(member(value, "low")).empty());
  CHECK_FALSE(client::whole_number_of(member(value, "low")).has_value());
  CHECK(client::whole_number_of(member(value, "high")) == UINT64_MAX);
  CHECK(client::text_of(value.as_object(), "list") == "a,2,true");
  CHECK(client::text_of(value.as_object(), "missing").empty());
}

TEST_CASE("the cursor of the next page comes from the Link header") {
  http::Response response;
  CHECK(client::next_cursor(response).empty());
  response.headers.push_back({"Link", R"(</api/v1/vrfs?cursor=abc&limit=1>; rel="next")"});
  CHECK(client::next_cursor(response) == "abc");
}
