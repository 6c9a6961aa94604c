// Who may do what: the routes of tokens, and the table of answers over all routes.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include "api/auth/failed_attempts.hpp"
#include "api/auth/sign_in.hpp"
#include "api/core/route_table.hpp"
#include "harness.hpp"
#include "sessions.hpp"
#include "ipam/rules/limits.hpp"

using namespace api_test;
using api::Denial;
using http::Method;

namespace {

http::Request with_token(http::Request request, const std::string& secret) {
  return with_header(std::move(request), "Authorization", "Bearer " + secret);
}

// As the server does with --auth required.
api::Identity identity_of(const World& world, const http::Request& request) {
  return api::Authentication({.is_required = true}, request).identify(world.state, world.now);
}

http::Response perform_as(World& world, const http::Request& request) {
  return world.perform(api::route(request, identity_of(world, request)));
}

std::string make_token(World& world, const std::string& fields) {
  const http::Response made = world.perform(post("tokens", fields));
  REQUIRE(made.status == 201);
  return text_at(made, "secret");
}

std::string route_target(std::string_view pattern) {
  std::string target = "/api/v1" + std::string(pattern);
  const std::size_t at = target.find("{id}");
  if (at != std::string::npos) target.replace(at, 4, "7");
  return target;
}

}  // namespace

TEST_CASE("a token is made, shown without its secret, and revoked") {
  World world;
  const http::Response made = world.perform(
      post("tokens", R"({"name":"ci","role":"editor","vrfs":["default"],"ttl":60})"));
  CHECK(made.status == 201);
  CHECK(header_of(made, "Location") == "/api/v1/tokens/token-1");
  CHECK(header_of(made, "Cache-Control") == "no-store");
  CHECK(made.body == R"({"id":"token-1","name":"ci","role":"editor","vrfs":["vrf-1"],)"
                     R"("groups":[],)"
                     R"("created_at":"2024-01-15T10:30:00Z","expires_at":"2024-01-15T10:31:00Z",)"
                     R"("last_used_at":null,"created_by":"system","secret":"secret-1"})");
  const std::string shown = made.body.substr(0, made.body.find(",\"secret\"")) + "}";
  CHECK(world.perform(get("tokens")).body == "[" + shown + "]");
  for (const char* name : {"ci", "token-1"})
    CHECK(world.perform(get(std::string("tokens/") + name)).body == shown);
  CHECK(text_at(world.perform(post("tokens", R"({"name":"ci","role":"viewer"})")), "reason") ==
        "TOKEN_EXISTS");
  CHECK(world.perform(del("tokens/ci")).status == 204);
  CHECK(text_at(world.perform(del("tokens/ci")), "reason") == "TOKEN_NOT_FOUND");
  CHECK(text_at(world.perform(get("tokens/token-1")), "reason") == "TOKEN_NOT_FOUND");
  const std::string audit = world.perform(get("audit")).body;
  CHECK(audit.find("token_created") != std::string::npos);
  CHECK(audit.find("token_revoked") != std::string::npos);
}

TEST_CASE("what is no token is refused with the field's name") {
  World world;
  const std::pair<const char*, const char*> refusals[] = {
      {R"({"role":"viewer"})", "name"},
      {R"({"name":"system","role":"viewer"})", "name"},
      {R"({"name":"token-1","role":"viewer"})", "name"},
      {R"({"name":"a"})", "role"},
      {R"({"name":"a","role":"root"})", "role"},
      {R"({"name":"a","role":"admin","vrfs":["default"]})", "vrfs"},
      {R"({"name":"a","role":"viewer","expires_at":"tomorrow"})", "expires_at"},
      {R"({"name":"a","role":"viewer","ttl":5,"expires_at":"2099-01-01T00:00:00Z"})", "ttl"},
  };
  for (const auto& [body, part] : refusals) {
    CAPTURE(body);
    const http::Response response = world.perform(post("tokens", body));
    CHECK(text_at(response, "reason") == "INVALID_FIELD");
    CHECK(text_at(response, "detail").find(part) != std::string::npos);
  }
  CHECK(text_at(world.perform(post("tokens", R"({"name":"a","role":"viewer","vrfs":["no"]})")),
                "reason") == "VRF_NOT_FOUND");
  CHECK(text_at(world.perform(post("tokens", R"({"name":"a","role":"viewer",)"
                                             R"("expires_at":"2001-01-01T00:00:00Z"})")),
                "reason") == "INVALID_ARGUMENT");
  http::Request keyed = post("tokens", R"({"name":"a","role":"viewer"})");
  keyed.headers.push_back({"Idempotency-Key", "k"});
  CHECK(text_at(world.perform(keyed), "reason") == "INVALID_HEADER");
}

TEST_CASE("where no token is asked for, a page of another site changes nothing") {
  World world;
  const auto is_refused = [&world](http::Request request, const char* origin) {
    request.headers.push_back({"Host", "127.0.0.1:8080"});
    if (origin != nullptr) request.headers.push_back({"Origin", origin});
    const api::Identity identity =
        api::Authentication({}, request).identify(world.state, world.now);
    if (!std::holds_alternative<api::Forbidden>(identity)) return false;
    const http::Response response = world.perform(api::route(request, identity));
    CHECK(text_at(response, "reason") == "FORBIDDEN");
    return true;
  };
  CHECK(is_refused(post("import?format=prefixes", "10.0.0.0/8"), "https://evil.example"));
  CHECK(is_refused(post("allocations/alloc-1/release"), "null"));
  CHECK(is_refused(del("networks/net-1"), "http://localhost:8080"));
  CHECK_FALSE(is_refused(post("allocations"), "http://127.0.0.1:8080"));
  CHECK_FALSE(is_refused(post("allocations"), nullptr));
  CHECK_FALSE(is_refused(get("networks"), "https://evil.example"));
  http::Request proxied = post("allocations");
  proxied.headers.push_back({"X-Forwarded-Host", "ipam.example"});
  CHECK_FALSE(is_refused(proxied, "https://ipam.example"));
}

TEST_CASE("there are so many tokens and no more") {
  World world;
  for (std::size_t i = 0; i < ipam::tokens_max; ++i)
    make_token(world, fmt::format(R"({{"name":"t{}","role":"viewer"}})", i));
  CHECK(text_at(world.perform(post("tokens", R"({"name":"more","role":"viewer"})")), "reason") ==
        "TOO_MANY_TOKENS");
}

TEST_CASE("every route, with no, a wrong, an expired and a revoked token, and one of each role") {
  World world;
  const std::string expired = make_token(world, R"({"name":"old","role":"admin","ttl":1})");
  const std::string revoked = make_token(world, R"({"name":"gone","role":"admin"})");
  std::string of_role[5];
  for (const ipam::Role role :
       {ipam::Role::viewer, ipam::Role::editor, ipam::Role::admin, ipam::Role::backup})
    of_role[static_cast<int>(role)] =
        make_token(world, fmt::format(R"({{"name":"{0}","role":"{0}"}})", to_string(role)));
  const std::string limited =
      make_token(world, R"({"name":"limited","role":"editor","vrfs":["default"]})");
  REQUIRE(world.perform(del("tokens/gone")).status == 204);
  world.now += 2000;
  for (const api::Route& route : api::route_table()) {
    const http::Request plain = request(route.method, route_target(route.pattern));
    CAPTURE(http::to_string(route.method));
    CAPTURE(plain.path);
    const auto answer = [&](const std::string& secret) {
      return perform_as(world, with_token(plain, secret));
    };
    // Refused before the request is looked at: nothing of it is told, and nothing of the tokens.
    const std::string nobody = perform_as(world, plain).body;
    const bool is_open =
        route.pattern.starts_with("/health") || route.pattern.starts_with("/sign-in");
    CHECK(is_open == !route.access.role);
    CHECK(is_open == api::Authentication({}, plain).is_open());
    for (const std::string& secret : {std::string("wrong"), revoked, of_role[1] + "x"}) {
      const http::Response response = answer(secret);
      if (is_open) continue;
      CHECK(response.status == 401);
      CHECK(header_of(response, "WWW-Authenticate") == "Bearer");
      CHECK(response.body == nobody);
    }
    if (!is_open) {
      const http::Response response = answer(expired);
      CHECK(response.status == 401);
      CHECK(text_at(response, "detail") == "the token has expired");
    }
    if (is_only_for_people(route)) {
      const char* const body = route.needs_body() ? R"({"name":"mine"})" : "";
      const http::Request valid = request(route.method, plain.path, body);
      for (const std::string& secret : {of_role[1], of_role[2], of_role[3], of_role[4], limited})
        CHECK(perform_as(world, with_token(valid, secret)).status == 403);
      continue;
    }
    const bool changes_cluster = route.pattern.starts_with("/tokens") ||
                                 route.pattern.starts_with("/people") ||
                                 route.pattern.starts_with("/grants") ||
                                 (route.pattern.starts_with("/cluster") &&
                                  route.method != Method::get);
    for (int role = 1; role <= 3; ++role) {
      CAPTURE(role);
      const bool may = is_open || ipam::includes(ipam::Role(role), *route.access.role);
      const http::Response response = answer(of_role[role]);
      CHECK(response.status != 401);
      CHECK((response.status == 403) == !may);
      if (!may) CHECK(text_at(response, "reason") == "FORBIDDEN");
      // What the roles mean, apart from the table.
      const bool is_report = route.method == Method::put && route.pattern == "/services/{id}";
      const bool is_read = route.method == Method::get || route.pattern == "/export/xlsx";
      if (role == 1 && !is_read) CHECK(may == (is_report || is_open));
      if (role < 3 && changes_cluster) CHECK_FALSE(may);
      if (role == 3) CHECK(may);
    }
    const bool is_for_viewers = answer(of_role[1]).status != 403;
    CHECK((answer(of_role[4]).status != 403) ==
          (is_for_viewers || route.pattern == "/cluster/backup"));
    CHECK((answer(limited).status == 403) ==
          (!route.access.for_limited ||
           (route.access.role && !ipam::includes(ipam::Role::editor, *route.access.role))));
  }
  for (const http::Request& elsewhere :
       {get("/"), get("/api/v1/nothing"), request(Method::options, "networks"),
        request(Method::put, "networks"), request(Method::options, "*")}) {
    if (elsewhere.path == "/") continue;  // the index
    CHECK(perform_as(world, elsewhere).status == 401);
  }
}

TEST_CASE("a backup token cannot be limited to VRFs") {
  World world;
  const http::Response refused =
      world.perform(post("tokens", R"({"name":"nightly","role":"backup","vrfs":["default"]})"));
  CHECK(refused.status == 400);
  CHECK(text_at(refused, "detail").find("all VRFs") != std::string::npos);
  const ipam::CommandBody limited =
      ipam::CreateToken{"nightly", ipam::Role::backup, {ipam::VrfReference(ipam::vrf_default)}};
  CHECK(!ipam::check_limits(limited, ipam::command_version_latest));
}

TEST_CASE("a secret is sent as Bearer, once") {
  World world;
  const api::SignInRules rules{.is_required = true, .local_hash = base::sha256("abc")};
  const auto sent = [&](std::vector<std::string> values) {
    http::Request request = get("networks");
    for (std::string& value : values)
      request.headers.push_back({"authorization", std::move(value)});
    return api::Authentication(rules, request).identify(world.state, world.now);
  };
  const api::Identity known = api::Caller{.actor = "cli"};
  CHECK(sent({"Bearer abc"}) == known);
  CHECK(sent({"bearer  abc"}) == known);
  for (const std::vector<std::string>& none :
       {std::vector<std::string>{}, {""}, {"Bearer"}, {"Bearer "}, {"abc"}, {"Basic abc"},
        {"Bearer abc", "Bearer abc"}, {"Bearer " + std::string(600, 'x')}})
    CHECK(sent(none) == api::Identity(Denial::no_token));
  CHECK(sent({"Bearer abd"}) == api::Identity(Denial::unknown_token));
}

TEST_CASE("the audit log names the token that changed something") {
  World world;
  const std::string secret = make_token(world, R"({"name":"ci","role":"editor"})");
  CHECK(perform_as(world, with_token(post("networks", R"({"cidr":"10.0.0.0/24"})"), secret))
            .status == 201);
  CHECK(parsed(world.perform(get("audit?actor=ci"))).as_array().size() == 1);
}

TEST_CASE("a token that is revoked while a write is under way refuses it where it is applied") {
  World world;
  const std::string secret = make_token(world, R"({"name":"ci","role":"editor"})");
  const http::Request create = with_token(post("networks", R"({"cidr":"10.0.0.0/24"})"), secret);
  const api::Action action =
      api::route(create, identity_of(world, create));
  REQUIRE(world.perform(del("tokens/ci")).status == 204);
  const http::Response response = world.perform(action);
  CHECK(response.status == 401);
  CHECK(text_at(response, "reason") == "UNAUTHENTICATED");
  CHECK(world.perform(get("networks")).body == "[]");
}

TEST_CASE("a watch ends once its token is not valid any more") {
  World world;
  const std::string secret = make_token(world, R"({"name":"ci","role":"viewer"})");
  const http::Response watching = perform_as(world, with_token(get("watch"), secret));
  REQUIRE(watching.status == 200);
  std::string text;
  http::BodySource::After after = http::BodySource::After::more;
  const auto take = [&](const http::BodySource::Piece& piece) {
    text = piece.bytes;
    after = piece.after;
  };
  watching.stream->next(take);  // the greeting
  std::expected<void, api::Denial> admitted;
  const auto check_caller = [&](const api::Caller&) { return admitted; };
  watching.stream->next(take);
  world.hub->keep_alive(check_caller);
  CHECK(text.starts_with(":"));
  CHECK(after == http::BodySource::After::more);
  watching.stream->next(take);
  admitted = std::unexpected(api::Denial::expired_token);
  world.hub->keep_alive(check_caller);
  CHECK(after == http::BodySource::After::end);
  CHECK(text.find("UNAUTHENTICATED") != std::string::npos);
  CHECK(text.find("the token has expired") != std::string::npos);
}

TEST_CASE("an answer that is kept under a key is not given to who may not see it") {
  World world;
  REQUIRE(world.perform(post("vrfs", R"({"name":"blue"})")).status == 201);
  const std::string all = make_token(world, R"({"name":"all","role":"editor"})");
  const std::string blue = make_token(world, R"({"name":"b","role":"editor","vrfs":["blue"]})");
  http::Request create = post("networks", R"({"cidr":"10.0.0.0/24"})");
  create.headers.push_back({"Idempotency-Key", "k"});
  CHECK(perform_as(world, with_token(create, all)).status == 201);
  CHECK(perform_as(world, with_token(create, blue)).status == 404);
  CHECK(header_of(perform_as(world, with_token(create, all)), "Idempotent-Replayed") == "true");
}

TEST_CASE("no answer, no watch and no export has a secret or its hash, but the one that made it") {
  World world;
  const http::Response watching = world.perform(get("watch?since=0"));
  std::string events;
  const auto take = [&](const http::BodySource::Piece& piece) { events += piece.bytes; };
  watching.stream->next(take);
  std::vector<std::string> never;
  for (int i = 0; i < 5; ++i) {
    const std::string secret =
        make_token(world, fmt::format(R"({{"name":"t{}","role":"viewer"}})", i));
    never.push_back("\"" + secret);
    never.push_back(base::to_hex(base::sha256(secret)));
    watching.stream->next(take);
  }
  std::string all = events;
  for (const api::Route& route : api::route_table()) {
    std::string target = route_target(route.pattern);
    if (route.pattern == "/tokens/{id}") target = "/api/v1/tokens/t1";
    if (route.pattern == "/search") target += "?q=t";
    if (route.method != Method::get || route.pattern == "/watch") continue;
    const http::Response response = world.perform(get(target));
    all += response.body;
    for (const http::Header& header : response.headers) all += header.value;
  }
  CHECK(all.find("\"t1\"") != std::string::npos);
  CHECK(events.find("token_created") != std::string::npos);
  for (const std::string& text : never) CHECK(all.find(text) == std::string::npos);
}

TEST_CASE("wrong tokens are counted by address and minute, in bounded memory") {
  api::FailedAttempts attempts;
  std::int64_t now = 600'000;
  for (std::uint64_t i = 0; i < api::attempts_max; ++i) {
    CHECK_FALSE(attempts.are_too_many("10.0.0.1", now));
    attempts.note("10.0.0.1", now);
  }
  CHECK(attempts.are_too_many("10.0.0.1", now));
  CHECK_FALSE(attempts.are_too_many("10.0.0.2", now));
  now += 60'000;
  CHECK_FALSE(attempts.are_too_many("10.0.0.1", now));
  // One network of IPv6 is one.
  const auto source = [](std::string address) {
    http::Request from;
    from.client_address = std::move(address);
    return api::peer_of({}, from).source;
  };
  for (std::uint64_t i = 0; i < api::attempts_max; ++i)
    attempts.note(source(fmt::format("2001:db8::{:x}", i + 1)), now);
  CHECK(attempts.are_too_many(source("2001:db8::ffff"), now));
  CHECK_FALSE(attempts.are_too_many(source("2001:db8:0:1::1"), now));
  // Beyond so many addresses they share one count; who is counted already keeps its own.
  for (std::size_t i = 0; i < api::attempt_addresses_max; ++i)
    attempts.note(fmt::format("10.{}.{}.{}", i >> 16, (i >> 8) & 255, i & 255), now);
  for (std::uint64_t i = 0; i < api::attempts_max; ++i) attempts.note("172.16.0.1", now);
  CHECK(attempts.are_too_many("172.16.0.2", now));
  CHECK_FALSE(attempts.are_too_many("10.0.1.1", now));
}
