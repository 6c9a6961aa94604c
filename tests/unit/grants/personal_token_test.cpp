// Tests personal tokens, the identity of a person, and how an admin ends somebody's access.
// write_permissions_test.cpp sends every write with a personal token and with a read-only one.
#include "people_world.hpp"

using namespace api_test;

TEST_CASE_FIXTURE(PeopleWorld, "a personal token acts as its person, and is shown only once") {
  const Credentials alice = session_of("alice");
  const http::Response made = through_gate(alice, post("whoami/tokens", R"({"name":"desk"})"));
  CHECK(header_of(made, "Location") == "/api/v1/whoami/tokens/token-2");
  CHECK(header_of(made, "Cache-Control") == "no-store");
  CHECK(text_at(made, "kind") == "personal");
  const Credentials desk = bearer_of(text_at(made, "secret"));
  CHECK(text_at(through_gate(desk, get("whoami")), "credential") == "personal_token");
  check_allowed(desk, allocation_in("net-1"));
  CHECK(parsed(perform(get("audit?action=ip_allocated"))).at(0).at("user") == "alice");

  const std::string shown = made.body.substr(0, made.body.find(R"(,"secret")")) + "}";
  for (const Credentials& who : {alice, desk})
    CHECK(through_gate(who, get("whoami/tokens")).body == "[" + shown + "]");
  CHECK(text_at(as(alice, post("whoami/tokens", R"({"name":"desk"})")), "reason") ==
        "TOKEN_EXISTS");
  CHECK(as(alice, del("whoami/tokens/desk")).status == 204);
  CHECK_FALSE(is_accepted(desk));
  CHECK(as(alice, del("whoami/tokens/desk")).status == 404);
  CHECK(as(alice, del("whoami/tokens/session")).status == 404);
}

TEST_CASE_FIXTURE(PeopleWorld, "a personal token is not named after a token's secret") {
  const std::string body = R"({"name":"ipam_)" + std::string(64, 'e') + R"("})";
  const http::Response refused = through_gate(session_of("alice"), post("whoami/tokens", body));
  CHECK(text_at(refused, "detail").starts_with("name must not contain a token's secret"));
  CHECK(count_tokens() == 1);
}

TEST_CASE_FIXTURE(PeopleWorld, "only a session can create a personal token") {
  const Credentials desk = personal_token(session_of("alice", "netops"), "desk");
  for (const Credentials& who : {desk, token("root", "admin"), person_in("netops")})
    check_forbidden(who, post("whoami/tokens", R"({"name":"more"})"), "needs a session");
  const ipam::CreatePersonalToken more{"more", false, base::sha256("more"), 60};
  for (const ipam::TokenId sender : {ipam::TokenId(), ipam::TokenId(2), ipam::TokenId(3)})
    CHECK(std::holds_alternative<ipam::Error>(outcome_of({.body = more, .token = sender})));
  CHECK(count_tokens() == 3);
}

TEST_CASE_FIXTURE(PeopleWorld, "the setting is the default and the maximum lifetime") {
  const Credentials alice = session_of("alice");
  const Credentials longest = personal_token(alice, "longest");
  const Credentials brief = personal_token(alice, "brief", R"("ttl":60)");
  personal_token(alice, "day", R"("ttl_hours":24)");
  for (const char* body : {R"({"name":"a","ttl":86401})", R"({"name":"a","ttl_hours":25})"})
    CHECK(mentions(as(alice, post("whoami/tokens", body)), "at most 86400 seconds"));
  sign_in.sessions.personal_token_seconds = 0;
  check_forbidden(alice, post("whoami/tokens", R"({"name":"a"})"), "--personal-token-lifetime");

  now += 86'399'999;
  CHECK_FALSE(is_accepted(brief));
  CHECK(is_accepted(longest));
  now += 1;
  CHECK_FALSE(is_accepted(longest));
}

TEST_CASE_FIXTURE(PeopleWorld, "a person has at most 20 personal tokens that have not expired") {
  const Credentials alice = session_of("alice");
  personal_token(alice, "brief", R"("ttl":60)");
  for (int i = 2; i <= 20; ++i) personal_token(alice, fmt::format("desk-{}", i));
  const http::Request more = post("whoami/tokens", R"({"name":"more"})");
  CHECK(text_at(as(alice, more), "reason") == "TOO_MANY_TOKENS");
  check_allowed(session_of("bob"), more);
  now += 60'000;
  personal_token(alice, "brief");
  CHECK(text_at(as(alice, more), "reason") == "TOO_MANY_TOKENS");
}

TEST_CASE_FIXTURE(PeopleWorld, "a read-only token reads, and revokes nothing but itself") {
  const Credentials alice = session_of("alice", "netops");
  const Credentials desk = personal_token(alice, "desk");
  const Credentials reports = personal_token(alice, "reports", R"("read_only":true)");
  const http::Response who = through_gate(reports, get("whoami?network=net-1"));
  CHECK(text_at(who, "role") == "viewer");
  CHECK(text_at(who, "permission") == "viewer");
  for (const http::Request& refused :
       {get("tokens"), del("whoami/tokens/desk"), del("whoami/tokens/token-1"), post("sign-out")})
    check_forbidden(reports, refused);
  check_allowed(reports, del("whoami/tokens/reports"));
  CHECK_FALSE(is_accepted(reports));
  CHECK(is_accepted(desk));
}

TEST_CASE_FIXTURE(PeopleWorld, "a person who can read one VRF manages their tokens") {
  succeed(*this, post("vrfs", R"({"name":"blue"})"));
  grant("blue", "viewer", R"("vrfs":["blue"])");
  const Credentials alice = session_of("alice", "blue");
  for (const Credentials& who :
       {personal_token(alice, "desk"), personal_token(alice, "reports", R"("read_only":true)")})
    CHECK(as(who, get("networks/net-1")).status == 404);
  check_allowed(alice, del("whoami/tokens/desk"));
  CHECK(through_gate(alice, post("sign-out")).status == 204);
}

TEST_CASE_FIXTURE(PeopleWorld, "each sign-in replaces the groups of all tokens of the person") {
  const Credentials alice = session_of("alice", "netops");
  const Credentials desk = personal_token(alice, "desk");
  const Credentials bob = session_of("bob", "netops");
  check_allowed(desk, get("tokens"));
  session_of("alice", "lab");
  for (const Credentials& who : {alice, desk}) {
    check_forbidden(who, get("tokens"));
    check_allowed(who, allocation_in("net-1"));
  }
  CHECK(finish_sign_in(*this, verified_person("alice", {"former staff"})).status == 403);
  for (const Credentials& who : {alice, desk}) check_forbidden(who, get("networks"), "has a grant");
  check_allowed(bob, get("tokens"));
}

TEST_CASE_FIXTURE(PeopleWorld, "two people with one name share neither tokens nor keys") {
  api::VerifiedPerson namesake = verified_person("alice", {"lab"});
  namesake.subject = "other";
  const Credentials first = session_of("alice", "netops");
  const Credentials desk = personal_token(first, "desk");
  const Credentials second = session(namesake);
  check_allowed(desk, get("tokens"));
  CHECK(as(second, get("whoami/tokens")).body == "[]");
  for (const char* name : {"desk", "token-1", "token-2"})
    CHECK(as(second, del(std::string("whoami/tokens/") + name)).status == 404);
  personal_token(second, "desk");

  const http::Request keyed = with_key(allocation_in("net-1"), "k");
  CHECK(text_at(as(first, keyed), "id") == "alloc-1");
  CHECK(text_at(as(second, keyed), "id") == "alloc-2");
  CHECK(text_at(as(person_in("lab", "alice"), keyed), "id") == "alloc-3");
  CHECK(text_at(as(desk, keyed), "id") == "alloc-1");

  const auto rate_key_of = [this](const Credentials& who) {
    const http::Request any = get("networks");
    return api::Authentication(sign_in, any).counted_as(std::get<api::Caller>(identify(who)));
  };
  CHECK(rate_key_of(first) == rate_key_of(desk));
  CHECK(rate_key_of(first) != rate_key_of(second));
}

TEST_CASE_FIXTURE(PeopleWorld, "tokens and idempotency keys follow a person who is renamed") {
  const Credentials desk = personal_token(session_of("alice"), "desk");
  const http::Request keyed = with_key(allocation_in("net-1"), "k");
  const http::Response first = check_allowed(desk, keyed);
  api::VerifiedPerson renamed = verified_person("alice", {"lab"});
  renamed.name = "alicia";
  const http::Response retry = as(session(renamed), keyed);
  CHECK(header_of(retry, "Idempotent-Replayed") == "true");
  CHECK(retry.body == first.body);
  CHECK(user_of(desk) == "alicia");
  CHECK(perform(get("people/tokens?user=alice")).body == "[]");
}

TEST_CASE_FIXTURE(PeopleWorld, "an admin lists and revokes all tokens of one person") {
  const Credentials alice = session_of("alice");
  const Credentials desk = personal_token(alice, "desk");
  const Credentials bob = session_of("bob", "netops");
  const Credentials program = token("desk", "viewer");
  CHECK(parsed(as(bob, get("tokens"))).as_array().size() == 1);
  const boost::json::array listed = parsed(as(bob, get("people/tokens?user=alice"))).as_array();
  REQUIRE(listed.size() == 2);
  CHECK(listed[0].at("kind") == "session");
  CHECK(listed[1].at("kind") == "personal");

  check_forbidden(alice, get("people/tokens?user=bob"));
  for (const char* target : {"people/tokens", "people/tokens?user="})
    CHECK(as(bob, del(target)).status == 400);
  CHECK(as(bob, del("people/tokens?user=Alice")).status == 404);
  CHECK(as(bob, del("people/tokens?user=alice")).status == 204);
  for (const Credentials& who : {alice, desk}) CHECK_FALSE(is_accepted(who));
  for (const Credentials& who : {bob, program}) CHECK(is_accepted(who));
  CHECK(as(bob, del("people/tokens?user=alice")).status == 404);
}

TEST_CASE_FIXTURE(PeopleWorld, "the tokens of people do not count against the limit on tokens") {
  personal_token(session_of("alice"), "brief", R"("ttl":1)");
  for (std::size_t i = 0; i < ipam::tokens_max; ++i) token(fmt::format("program-{}", i), "viewer");
  now += 1000;
  // An expired personal token does not free a slot for an ordinary API token.
  CHECK(reason(*this, post("tokens", R"({"name":"more","role":"viewer"})")) == "TOO_MANY_TOKENS");
  CHECK(is_accepted(personal_token(session_of("bob"), "desk")));
}

TEST_CASE_FIXTURE(PeopleWorld, "one list has all credentials with their creators") {
  const Credentials alice = session_of("Alice", "netops");
  personal_token(alice, "desk");
  check_allowed(alice, post("tokens", R"({"name":"ci","role":"admin"})"));
  check_forbidden(session_of("bob"), get("tokens?all=true"));
  const auto listed = [this](const char* target) {
    std::string text;
    const boost::json::value tokens = parsed(perform(get(target)));
    for (const boost::json::value& one : tokens.as_array())
      text += fmt::format("{}/{} ", one.at("created_by").as_string().c_str(),
                          one.at("name").as_string().c_str());
    return text;
  };
  CHECK(listed("tokens?all=true") == "Alice/session Alice/desk Alice/ci bob/session ");
  CHECK(listed("people/tokens") == "Alice/session Alice/desk bob/session ");
  CHECK(listed("people/tokens?user=aLICE") == "Alice/session Alice/desk ");
  CHECK(listed("people/tokens?user=subject-of-alice").empty());
  succeed(*this, del("people/tokens?user=Alice"));
  CHECK(listed("tokens") == "Alice/ci ");

  version = rules = 4;
  token("older", "viewer");
  CHECK_FALSE(parsed(perform(get("tokens/older"))).as_object().contains("created_by"));
}

TEST_CASE_FIXTURE(PeopleWorld, "credentials from an issuer that is not configured are refused") {
  const Credentials alice = session_of("alice");
  const Credentials desk = personal_token(alice, "desk");
  const Credentials program = token("ci", "viewer");
  api::VerifiedPerson namesake = verified_person("alice", {"lab"});
  sign_in.sessions.issuer = namesake.issuer = "https://other.example.com";
  CHECK(as(session(namesake), get("whoami/tokens")).body == "[]");
  for (const Credentials& who : {alice, desk}) {
    const http::Response refused = through_gate(who, get("networks"));
    CHECK(refused.status == 401);
    CHECK(mentions(refused, "--oidc-issuer"));
  }
  sign_in.sessions = {};
  CHECK_FALSE(is_accepted(desk));
  CHECK(is_accepted(program));
  sign_in.sessions = usual_session_rules();
  CHECK(is_accepted(desk));
}

TEST_CASE_FIXTURE(PeopleWorld, "a read-only token is refused for being read-only") {
  const Credentials reports = personal_token(session_of("alice"), "reports", R"("read_only":true)");
  check_forbidden(reports, allocation_in("net-1"), "token is read-only");
  check_forbidden(reports, with_key(allocation_in("net-1"), "k"), "token is read-only");
}

TEST_CASE_FIXTURE(PeopleWorld, "only a personal token can have a reserved name") {
  const Credentials alice = session_of("alice");
  CHECK(user_of(personal_token(alice, "cli")) == "alice");
  check_allowed(alice, del("whoami/tokens/cli"));
  CHECK(as(alice, post("whoami/tokens", R"({"name":"token-7"})")).status == 400);
  CHECK(perform(post("tokens", R"({"name":"cli","role":"viewer"})")).status == 400);
  version = rules = 4;
  CHECK(as(alice, post("whoami/tokens", R"({"name":"cli"})")).status == 400);
}

TEST_CASE_FIXTURE(PeopleWorld, "a token with a person's name blocks them only until it expires") {
  token("alice", "viewer", R"("ttl":60)");
  const api::VerifiedPerson alice = verified_person("alice", {"lab"});
  CHECK(mentions(finish_sign_in(*this, alice), "ipam token revoke token-1"));
  now += 60'000;
  SUBCASE("in the latest version") { CHECK(is_accepted(session(alice))); }
  SUBCASE("except in command version 4") {
    version = rules = 4;
    CHECK(mentions(finish_sign_in(*this, alice), "ipam token revoke token-1"));
  }
}

TEST_CASE_FIXTURE(PeopleWorld, "a proxy's groups are split only at the configured separator") {
  grant("cn=ops,dc=example", "viewer");
  CHECK_FALSE(is_accepted(person_in("x|netops")));
  sign_in.proxy.groups_separator = "|";
  CHECK(is_accepted(person_in("x|cn=ops,dc=example")));
  CHECK_FALSE(is_accepted(person_in("x,netops")));
}

TEST_CASE_FIXTURE(PeopleWorld, "a list of credentials that takes several steps is complete") {
  for (int i = 1; i <= 600; ++i) session_of(fmt::format("person-{}", i));
  CHECK(parsed(perform(get("tokens?all=true"))).as_array().size() == 600);
  CHECK(parsed(perform(get("people/tokens?user=person-600"))).as_array().size() == 1);
}
