#include <doctest/doctest.h>

#include "api/core/route_table.hpp"
#include "cli/target.hpp"
#include "client/failover_connection.hpp"
#include "client/resend.hpp"
#include "command_rows.hpp"
#include "world.hpp"

namespace {

using FailureKind = client::ConnectionError::Kind;

// Special results of a scripted attempt. Any positive result is an HTTP status.
constexpr int refuses = -1;
constexpr int breaks = -2;
constexpr int breaks_in_body = -3;

struct ScriptedCluster {
  class Member : public client::Connection {
   public:
    Member(ScriptedCluster& cluster, std::string name)
        : cluster_(cluster), name_(std::move(name)) {}
    World::Answer perform(const http::Request& request) override {
      return stream(request, Wait::usual, [](std::string_view) { return true; });
    }
    World::Answer stream(const http::Request& request, Wait, const TakeBytes& take) override {
      cluster_.tried += name_;
      const std::string* const key = request.header("Idempotency-Key");
      cluster_.keys.push_back(key != nullptr ? *key : "");
      REQUIRE_FALSE(cluster_.script.empty());
      const int result = cluster_.script.front();
      cluster_.script.pop_front();
      if (result > 0) return http::Response{result, "application/json", {}, "{}", {}};
      if (result != refuses) take(result == breaks_in_body ? "x" : "");
      return std::unexpected(client::ConnectionError{
          result == refuses ? FailureKind::not_reachable : FailureKind::no_answer,
          name_ + " failed"});
    }

   private:
    ScriptedCluster& cluster_;
    std::string name_;
  };

  explicit ScriptedCluster(std::deque<int> results, std::chrono::seconds retry_time = {})
      : script(std::move(results)),
        connection(members(), {.retry = {.time = retry_time, .pause = {}}}) {}
  std::vector<client::FailoverConnection::Node> members() {
    std::vector<client::FailoverConnection::Node> nodes;
    for (const char* name : {"a", "b", "c"})
      nodes.push_back({name, std::make_unique<Member>(*this, name)});
    return nodes;
  }

  std::deque<int> script;
  std::string tried;
  std::vector<std::string> keys;
  client::FailoverConnection connection;
  cli::Client client{connection, "a,b,c", ""};
};

bool warns_of_doubt(const cli::CommandError& error) {
  return error.is_in_doubt && error.message.starts_with("the change may or may not have been made");
}

}  // namespace

TEST_CASE("a read goes to the next node, and the node that worked is remembered") {
  for (const int failure : {refuses, breaks, 502, 503, 504}) {
    ScriptedCluster cluster({failure, 200, 404});
    CHECK(cluster.client.get("/networks").has_value());
    CHECK(cluster.client.get("/networks").error().message == "b returned 404 Not Found");
    CHECK(cluster.tried == "abb");
    CHECK(cluster.keys[0].empty());
  }
}

TEST_CASE("a backup goes to the next node if one lacks the disk space") {
  ScriptedCluster cluster({507, 200}, std::chrono::seconds(60));
  const auto take = [](std::string_view) { return true; };
  CHECK(cluster.client.stream_post("/cluster/backup", {}, take).has_value());
  CHECK(cluster.tried == "ab");
}

TEST_CASE("a write keeps its key through an election, and the next write has another") {
  ScriptedCluster cluster({breaks, 503, 504, refuses, 201, 201}, std::chrono::seconds(60));
  CHECK(cluster.client.post("/allocations", {}).has_value());
  CHECK(cluster.client.post("/allocations", {}).has_value());
  REQUIRE(cluster.tried == "abcabb");
  CHECK(cluster.keys[0].size() == 32);
  CHECK(std::ranges::count(cluster.keys, cluster.keys[0]) == 5);
  CHECK(cluster.keys[5] != cluster.keys[0]);
}

TEST_CASE("a write without a key is repeated only if it was certainly not applied") {
  for (const char* path : {"/tokens", "/cluster/nodes", "/cluster/transfer-leader"}) {
    for (const int failure : {breaks, 502, 504}) {
      ScriptedCluster cluster({failure});
      CHECK(warns_of_doubt(cluster.client.post(path, {}).error()));
      CHECK(cluster.keys == std::vector<std::string>{""});
    }
    ScriptedCluster cluster({refuses, 503, 201});
    CHECK(cluster.client.post(path, {}).has_value());
  }
}

TEST_CASE("every writing route of the API is known to honor the key or not") {
  for (const api::Route& route : api::route_table()) {
    http::Request request;
    request.method = route.method;
    request.path = "/api/v1" + std::string(route.pattern);
    CAPTURE(request.path);
    const bool is_read = route.method == http::Method::get || route.has(api::Trait::reads_data);
    const bool is_of_service = route.pattern == "/services/{id}";
    const bool is_report =
        (route.method == http::Method::post && route.pattern == "/observations") ||
        (route.method == http::Method::put && is_of_service);
    const bool has_no_key = route.pattern.starts_with("/cluster/") || route.pattern == "/tokens" ||
                            route.pattern == "/whoami/tokens" ||
                            route.pattern.starts_with("/sign-") ||
                            is_report || is_of_service;
    CHECK(client::is_read_only(request) == is_read);
    CHECK(client::honors_idempotency_key(request) == (!is_read && !has_no_key));
    CHECK(client::is_safe_to_resend(request) ==
          (is_read || is_report || route.pattern == "/sign-out"));
  }
}

TEST_CASE("the error names every node and tells whether the write may have been applied") {
  ScriptedCluster down({refuses, refuses, refuses}, std::chrono::seconds(60));
  cli::CommandError error = down.client.post("/allocations", {}).error();
  CHECK(error.code == cli::ExitCode::not_reachable);
  CHECK(error.message.starts_with("a failed; b failed; c failed"));

  ScriptedCluster leaderless({refuses, 503, 503});
  error = leaderless.client.post("/allocations", {}).error();
  CHECK(error.code == cli::ExitCode::failed);
  CHECK(error.message == "a failed; b returned 503; c returned 503");

  for (const int later : {refuses, 401, 429, 500, 503}) {
    ScriptedCluster cluster({breaks, later, later, later, later, later});
    error = cluster.client.post("/allocations", {}).error();
    CHECK(error.code == cli::ExitCode::failed);
    CHECK(warns_of_doubt(error));
  }
  ScriptedCluster full({breaks, 409});
  CHECK_FALSE(warns_of_doubt(full.client.post("/allocations", {}).error()));
}

TEST_CASE("a write to a single server is sent again with its key") {
  World world;
  world.fail_to_answer(FailureKind::no_answer, "the connection broke");
  world.fail_to_answer(FailureKind::not_reachable, "the server is restarting");
  world.answer_problem(503, "no leader");
  world.answer(201, R"({"id":"vrf-2","name":"blue"})");
  CHECK(world.run({"vrf", "add", "blue", "--server", "h:1"}) == 0);
  REQUIRE(world.raw_requests.size() == 4);
  const std::string* const key = world.raw_requests[0].header("Idempotency-Key");
  REQUIRE(key != nullptr);
  for (const http::Request& request : world.raw_requests) {
    REQUIRE(request.header("Idempotency-Key") != nullptr);
    CHECK(*request.header("Idempotency-Key") == *key);
  }
}

TEST_CASE("a single server that stays unavailable is reported in its own words") {
  World world;
  world.answer_problem(503, "no leader");
  world.repeats_last_answer = true;
  CHECK(world.run({"vrf", "add", "blue", "--server", "h:1"}) == 1);
  CHECK(world.err == "Error: no leader\n");
  CHECK(world.now.time_since_epoch() > std::chrono::seconds(14));
  CHECK(world.now.time_since_epoch() <= std::chrono::seconds(15));
}

TEST_CASE("a write whose response was lost is not called unchanged if its retries are refused") {
  for (const char* const servers : {"a:1", "a:1,b:1"})
    for (const int status : {403, 503, 504}) {
      World world;
      world.fail_to_answer(FailureKind::no_answer, "the connection broke");
      world.answer_problem(status, "nothing was changed");
      world.repeats_last_answer = true;
      CHECK(world.run({"vrf", "add", "blue", "--server", servers}) == 1);
      CAPTURE(world.err);
      CHECK(world.err.starts_with("Error: the change may or may not have been made: "));
      CHECK(world.err.contains("Check `ipam audit"));
      CHECK_FALSE(world.err.contains("nothing was"));
    }
}

TEST_CASE("a token is not requested again from a single server that did not respond") {
  World world;
  world.fail_to_answer(FailureKind::no_answer, "the connection broke");
  CHECK(world.run({"token", "create", "robot", "--role", "viewer", "--server", "h:1"}) == 1);
  CHECK(world.err.find("may or may not") != std::string::npos);
  REQUIRE(world.raw_requests.size() == 1);
  CHECK(world.raw_requests[0].header("Idempotency-Key") == nullptr);
}

TEST_CASE("a stream is not restarted after its first bytes") {
  ScriptedCluster cluster({breaks, breaks_in_body});
  CHECK_FALSE(
      cluster.client.stream("/export", {}, [](std::string_view) { return true; }).has_value());
  CHECK(cluster.tried == "ab");
}

TEST_CASE("--server and IPAM_SERVER take a list of URLs") {
  World world;
  world.environment["IPAM_SERVER"] = "a:1, http://b:2";
  world.answer(503, "{}");
  world.answer(200, "[]");
  CHECK(world.run({"network", "list"}) == 0);
  CHECK(world.opened == std::vector<std::string>{"server http://a:1", "server http://b:2"});
  CHECK(world.run({"network", "list", "--server", "a:1,b"}) == 2);
  CHECK(world.err == "Error: --server 'b' has no port\n");
  CHECK(world.run({"network", "list", "--server", ","}) == 2);
}

TEST_CASE("watch resumes after the last complete event, also past a node that lacks the events") {
  World world;
  world.answer(200, "id: 4\n\nid: 5\ndata: {\"revision\":5}\n\nid: 6\ndata: {\"rev");
  world.answer_problem(410, "compacted");
  world.answer(200, "id: 5\n\nid: 6\ndata: {\"revision\":6}\n\n");
  CHECK(world.run({"watch", "--count", "2", "--output", "json", "--server", "a:1,b:1,c:1"}) == 0);
  CHECK(world.out == "{\"revision\":5}\n{\"revision\":6}\n");
  CHECK(world.requests.back() == "GET /api/v1/watch?since=5");
}

TEST_CASE("watch does not advise resuming at a revision that was refused with 410") {
  for (const char* const servers : {"a:1", "a:1,b:1"}) {
    World world;
    world.repeats_last_answer = true;
    world.answer(200, "id: 4\n\nevent: error\ndata: {\"status\":503}\n\n");
    world.answer_problem(410, "compacted");
    CHECK(world.run({"watch", "--server", servers}) == 1);
    CHECK(world.err.find("compacted") != std::string::npos);
    CHECK(world.err.find("--since") == std::string::npos);
  }
}

TEST_CASE("a command that needs a server never opens the database") {
  cli::Hooks hooks;
  hooks.has_database = [](const std::string&) { return true; };
  hooks.server_of = [](const std::string&) { return std::optional<cli::RunningServer>(); };
  const cli::Environment environment{
      [](const std::string&) { return std::optional<std::string>(); }};
  const auto arguments = cli::parse_arguments(cli::CommandSpec{"sync", ""}, {});
  const auto target =
      cli::choose_target(*arguments, environment, hooks, nullptr, false, true, cli::DataUse::write);
  REQUIRE_FALSE(target.has_value());
  CHECK(target.error().code == cli::ExitCode::not_reachable);
  CHECK(target.error().message.find("start one with `ipam server`") != std::string::npos);
}
