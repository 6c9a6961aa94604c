// Tests signing in and out, the session cookie, and the limits on sessions.
#include "people_world.hpp"

using namespace api_test;

TEST_CASE_FIXTURE(PeopleWorld, "a sign-in puts the secret into a cookie and nowhere else") {
  std::string expected =
      "__Host-ipam-session=secret-1; Path=/; Max-Age=3600; HttpOnly; "
      "SameSite=Lax; Secure";
  SUBCASE("over HTTPS") {}
  SUBCASE("on loopback") {
    sign_in.sessions.is_https = false;
    expected = "ipam-session=secret-1; Path=/; Max-Age=3600; HttpOnly; SameSite=Lax";
  }
  const http::Response response =
      finish_sign_in(*this, verified_person("alice", {"lab", "unused"}), sign_in.sessions);
  CHECK(header_of(response, "Set-Cookie") == expected);
  CHECK(header_of(response, "Cache-Control") == "no-store");
  CHECK(response.body == R"({"user":"alice","expires_at":"2024-01-15T11:30:00Z"})");

  const http::Response who = through_gate({cookie_from(response)}, get("whoami"));
  CHECK(text_at(who, "role") == "editor");
  CHECK(text_at(who, "groups") == R"(["lab"])");
  CHECK(text_at(who, "credential") == "session");
  CHECK(header_of(who, "Cache-Control") == "no-store");

  const std::string audit = perform(get("audit?action=signed_in")).body;
  CHECK(audit.find("alice signed in as the subject subject-of-alice") != std::string::npos);
  CHECK((audit + everything_in(*this)).find("secret-1") == std::string::npos);
}

TEST_CASE_FIXTURE(PeopleWorld, "only the one cookie with the right name is a session") {
  const std::string pair = session_of("alice").front().value;
  const std::string secret = pair.substr(pair.find('=') + 1);
  CHECK(is_accepted({{"cookie", "theme=dark; " + pair + "; other=1"}}));
  CHECK_FALSE(is_accepted({{"Cookie", "ipam-session=" + secret}}));
  CHECK_FALSE(is_accepted({{"Cookie", "x" + pair}}));
  CHECK_FALSE(is_accepted({{"Cookie", pair + "; " + pair}}));
  CHECK_FALSE(is_accepted({{"Cookie", pair}, {"Cookie", pair}, {"Cookie", pair}}));
  CHECK_FALSE(is_accepted(bearer_of(secret)));

  const std::string of_program = token("ci", "admin").front().value.substr(7);
  CHECK_FALSE(is_accepted({{"Cookie", "__Host-ipam-session=" + of_program}}));
  sign_in.sessions = {};
  CHECK_FALSE(is_accepted({{"Cookie", pair}}));
}

TEST_CASE_FIXTURE(PeopleWorld, "a 401 offers to sign in, and clears a cookie that has ended") {
  const Credentials alice = session_of("alice");
  const http::Response anonymous = through_gate({}, get("networks"));
  CHECK(anonymous.status == 401);
  CHECK(text_at(anonymous, "sign_in") == "true");
  CHECK(header_of(anonymous, "Set-Cookie").empty());

  now += 3'599'999;
  CHECK(is_accepted(alice));
  now += 1;
  for (const Credentials& who : {alice, Credentials{{"Cookie", "__Host-ipam-session=wrong"}}}) {
    // An ended session must be reported as unknown_session, because the server counts
    // Denial::unknown_token as an attempt with a wrong token.
    CHECK((identify(who) == api::Identity(api::Denial::unknown_session)));
    const http::Response ended = through_gate(who, get("networks"));
    CHECK(ended.status == 401);
    CHECK(text_at(ended, "sign_in") == "true");
    CHECK(header_of(ended, "Set-Cookie").starts_with("__Host-ipam-session=; Path=/; Max-Age=0;"));
  }

  sign_in.sessions = {};
  CHECK_FALSE(parsed(through_gate({}, get("networks"))).as_object().contains("sign_in"));
}

TEST_CASE_FIXTURE(PeopleWorld, "a page of another origin cannot make a change with the cookie") {
  const Credentials alice = session_of("alice");
  sign_in.origins = {"https://tools.example.com"};
  const auto status_from = [&](const char* origin, const http::Request& sent) {
    return through_gate(alice, with_header(sent, "Origin", origin)).status;
  };
  const http::Request of_netbox = post("/api/ipam/prefixes/1/available-ips/", "{}");
  const ipam::Revision before = revision();
  for (const char* origin :
       {"https://tools.example.com", "http://ipam.example.com", "https://ipam.example.com:8443",
        "https://ipam.example.com.example.net", "null", ""}) {
    CAPTURE(origin);
    for (const http::Request& change : {allocation_in("net-1"), of_netbox, post("sign-out"),
                                        post("whoami/tokens", R"({"name":"desk"})")})
      CHECK(status_from(origin, change) == 403);
    CHECK(status_from(origin, get("networks")) == 200);
  }
  CHECK(revision() == before);
  CHECK(status_from("https://ipam.example.com", allocation_in("net-1")) == 201);
  CHECK(status_from("https://ipam.example.com", of_netbox) == 201);
  CHECK(through_gate(alice, allocation_in("net-1")).status == 201);
}

TEST_CASE_FIXTURE(PeopleWorld, "a proxy's user comes before a token, and that before the cookie") {
  Credentials who = session_of("alice");
  CHECK(user_of(who) == "alice");
  who.push_back(token("ci", "viewer").front());
  CHECK(user_of(who) == "ci");
  CHECK(header_of(through_gate(who, get("networks")), "Cache-Control") != "no-store");

  who.back().value = "Bearer wrong";
  const http::Response refused = through_gate(who, get("networks"));
  CHECK(refused.status == 401);
  CHECK(header_of(refused, "Set-Cookie").empty());

  for (const http::Header& header : person_in("lab", "bob")) who.push_back(header);
  CHECK(user_of(who) == "bob");
  who.erase(who.begin() + 1);
  CHECK(user_of(who) == "bob");
  sign_in.proxy.addresses = {*ipam::parse_prefix("192.0.2.1/32")};
  CHECK(user_of(who) == "alice");
}

TEST_CASE_FIXTURE(PeopleWorld, "signing out ends only that session, even without a grant") {
  const Credentials first = session_of("alice");
  const Credentials second = session_of("alice");
  const Credentials desk = personal_token(first, "desk");
  CHECK(through_gate(desk, post("sign-out")).status == 403);
  SUBCASE("with a grant") {}
  SUBCASE("after the last grant was deleted") {
    succeed(*this, del("grants/grant-2"));
    for (const char* target : {"networks", "whoami/tokens", "whoami?network=net-1"})
      CHECK(through_gate(first, get(target)).status == 403);
    const http::Response who = through_gate(first, get("whoami"));
    CHECK(text_at(who, "role") == "viewer");
    CHECK(text_at(who, "grants") == "[]");
  }
  const http::Response response = through_gate(first, post("sign-out"));
  CHECK(response.status == 204);
  CHECK(header_of(response, "Set-Cookie").find("Max-Age=0") != std::string::npos);
  CHECK(through_gate(first, get("whoami")).status == 401);
  CHECK(user_of(second) == "alice");
  CHECK(count_tokens() == 2);
  CHECK(perform(get("audit?action=signed_out")).body.find("alice") != std::string::npos);
}

TEST_CASE_FIXTURE(PeopleWorld, "a write in flight is refused once its session has ended") {
  const Credentials alice = session_of("alice");
  before_proposal = [this] { succeed(*this, del("people/tokens?user=alice")); };
  CHECK(through_gate(alice, allocation_in("net-1")).status == 401);
  CHECK(perform(get("allocations")).body == "[]");
}

TEST_CASE_FIXTURE(GuardedWorld, "a grant for everybody does not hide why groups are missing") {
  api::VerifiedPerson person = verified_person("alice", {"Lab"});
  const auto warning = [&] { return header_of(finish_sign_in(*this, person), "Warning"); };
  grant("*", "viewer");
  CHECK(warning().empty());
  grant("lab", "editor");
  CHECK(warning().find("The groups are: 'Lab'") != std::string::npos);
  person.groups = person.claim_names = std::vector<std::string>(100, std::string(1000, 'x'));
  CHECK(warning().find("sign in again") != std::string::npos);
  person.groups = {"lab"};
  CHECK(warning().empty());
  person.group_problems = {"There are too many."};
  CHECK(warning().find("There are too many.") != std::string::npos);
}

TEST_CASE_FIXTURE(PeopleWorld, "a person without a grant learns what the provider sent") {
  api::VerifiedPerson person = verified_person("alice");
  person.claim_names = {"sub", "groups"};
  for (int i = 1; i <= 1000; ++i) person.groups.push_back(fmt::format("team-{}", i));
  const http::Response refused = finish_sign_in(*this, person);
  CHECK(refused.status == 403);
  CHECK(header_of(refused, "Set-Cookie").empty());
  for (const char* part : {"sub", "team-20", "and 980 more"}) CHECK(mentions(refused, part));
  CHECK_FALSE(mentions(refused, "team-21"));
  person.group_problems = {"There are too many."};
  CHECK(mentions(finish_sign_in(*this, person), "There are too many."));
  CHECK(count_tokens() == 0);

  grant("*", "viewer");
  const Credentials alice = session(person);
  CHECK(is_accepted(alice));
  // A group's first grant takes effect only when the person signs in again.
  grant("team-1000", "editor");
  check_forbidden(alice, allocation_in("net-1"), "sign in to the web UI again");
  // The state machine decides a request with a key, and its released versions keep their text.
  CHECK(mentions(as(alice, with_key(allocation_in("net-1"), "a")), "sign in to the web UI again"));
  rules = 4;
  CHECK(mentions(as(alice, with_key(allocation_in("net-1"), "b")), "alice is in no group"));
  rules = ipam::command_version_latest;
  session(person);
  check_allowed(alice, allocation_in("net-1"));
}

TEST_CASE_FIXTURE(PeopleWorld, "names that the audit log gives to others cannot sign in") {
  token("ci", "viewer");
  for (const std::string& name :
       std::vector<std::string>{"system", "cli", "ci", "two\nlines", std::string(254, 'a')}) {
    api::VerifiedPerson person = verified_person("alice", {"netops"});
    person.name = name;
    CHECK_MESSAGE(finish_sign_in(*this, person).status == 403, name);
  }
  const ipam::SignIn unchecked{"issuer", "17", "system", {"netops"}, base::sha256("s"), 60};
  CHECK(std::holds_alternative<ipam::Error>(outcome_of({.body = unchecked})));
  CHECK(count_tokens() == 1);
}

TEST_CASE_FIXTURE(PeopleWorld, "a sign-in that is refused for its name still replaces the groups") {
  token("ci", "viewer");
  for (const char* name : {"system", "ci", "two\nlines"}) {
    const Credentials desk = session_of("alice", "netops");
    api::VerifiedPerson person = verified_person("alice", {"lab"});
    person.name = name;
    CHECK(finish_sign_in(*this, person).status == 403);
    CHECK(text_at(through_gate(desk, get("whoami")), "role") == "editor");
    CHECK(user_of(desk) == "alice");
  }
  CHECK(parsed(perform(get("audit?action=person_updated"))).as_array().size() == 5);
}

TEST_CASE_FIXTURE(PeopleWorld, "a person who has changed their name is revoked by their subject") {
  const Credentials alice = session_of("alice");
  api::VerifiedPerson person = verified_person("alice", {"lab"});
  person.name = "somebody";
  session(person);
  const std::string audit = perform(get("audit?action=person_updated")).body;
  CHECK(audit.find("alice (subject subject-of-alice) now have the name somebody") != audit.npos);
  CHECK(parsed(perform(get("people/tokens?user=subject-of-alice"))).as_array().size() == 2);
  succeed(*this, del("people/tokens?user=subject-of-alice"));
  CHECK_FALSE(is_accepted(alice));
}

TEST_CASE_FIXTURE(PeopleWorld, "two people with one name have separate quotas") {
  api::VerifiedPerson namesake = verified_person("bob", {"lab"});
  namesake.name = "alice";
  const http::Request request = get("networks");
  const api::Authentication authentication(sign_in, request);
  const auto quota_of = [&](const Credentials& who) {
    return authentication.sender(identify(who)).name;
  };
  const std::string of_alice = quota_of(session_of("alice"));
  CHECK(quota_of(session_of("alice")) == of_alice);
  CHECK(quota_of(session(namesake)) != of_alice);
}

TEST_CASE_FIXTURE(PeopleWorld, "at the limit of all people, only those with a token can sign in") {
  for (std::size_t number = 0; number < ipam::people_tokens_max; ++number) {
    const std::string name = fmt::format("person-{}", number);
    const ipam::SignIn command{"issuer", name, name, {"lab"}, base::sha256(name), 60};
    outcome_of({.body = command});
  }
  CHECK(text_at(finish_sign_in(*this, verified_person("alice", {"lab"})), "reason") ==
        "TOO_MANY_TOKENS");
  const ipam::SignIn again{"issuer", "person-1", "person-1", {"lab"}, base::sha256("again"), 60};
  CHECK(std::holds_alternative<ipam::Token>(outcome_of({.body = again})));
  CHECK(count_tokens() == ipam::people_tokens_max);
  now += 60'000;
  CHECK(is_accepted(session_of("alice")));
}

TEST_CASE_FIXTURE(PeopleWorld, "the steps of a sign-in need no token and never quote a secret") {
  const auto asks_provider = [](const http::Request& sent) {
    return std::holds_alternative<api::AskProvider>(api::route(sent).body);
  };
  const auto with_code = [](const std::string& code) {
    return post("sign-in", fmt::format(R"({{"code":"{}","verifier":"v"}})", code));
  };
  CHECK(asks_provider(with_code(std::string(8192, 'c'))));
  for (const http::Request& step : {post("sign-in/start"), with_code("c")})
    CHECK(text_at(through_gate({}, step), "reason") == "SIGN_IN_OFF");
  for (const std::string& code : {std::string(), std::string(8193, 'c'), std::string("ccc\\n")}) {
    const http::Response refused = through_gate({}, with_code(code));
    CHECK(refused.status == 400);
    CHECK(refused.body.find("ccc") == std::string::npos);
  }
  CHECK_FALSE(asks_provider(post("sign-in", R"({"code":"c","verifier":"v","id_token":"t"})")));
}

TEST_CASE_FIXTURE(PeopleWorld, "the oldest session of a person makes room for the 21st") {
  const Credentials bob = session_of("bob");
  const Credentials oldest = session_of("alice");
  const Credentials desk = personal_token(oldest, "desk");
  const Credentials second = session_of("alice");
  for (int i = 3; i <= 20; ++i) session_of("alice");
  CHECK(is_accepted(oldest));
  session_of("alice");
  CHECK_FALSE(is_accepted(oldest));
  for (const Credentials& who : {bob, desk, second}) CHECK(is_accepted(who));
}

TEST_CASE_FIXTURE(PeopleWorld, "a sign-in deletes at most 100 expired tokens of people") {
  token("old", "viewer", R"("ttl":1)");
  for (int i = 0; i < 130; ++i) session_of(fmt::format("person-{}", i));
  now += 3'600'000;
  session_of("alice");
  CHECK(count_tokens() == 1 + 30 + 1);
  session_of("bob");
  CHECK(count_tokens() == 1 + 2);
}

TEST_CASE_FIXTURE(PeopleWorld, "a correction of the clock keeps the remaining time of a session") {
  const Credentials alice = session_of("alice");
  ipam::TimeMs by = 0;
  SUBCASE("forward") { by = 86'400'000; }
  SUBCASE("back") { by = -86'400'000; }
  outcome_of({.body = ipam::StepClock{by}});
  now += by + 3'599'999;
  session_of("bob");
  CHECK(is_accepted(alice));
  now += 1;
  CHECK_FALSE(is_accepted(alice));
  session_of("carol");
  CHECK(count_tokens() == 2);
}
