// Tests each condition for accepting or rejecting a user that a proxy has authenticated.
#include <doctest/doctest.h>

#include "api/auth/sign_in.hpp"
#include "harness.hpp"

using namespace api_test;

namespace {

constexpr const char* secret = "0123456789abcdef0123456789abcdef";

// A server that trusts 10.0.0.0/24 and maps some groups to tokens.
struct Proxied {
  World world;
  api::SignInRules rules{.is_required = true};

  Proxied() {
    for (const char* token : {R"({"name":"editors","role":"editor"})",
                              R"({"name":"readers","role":"viewer"})",
                              R"({"name":"short","role":"admin","ttl":1})"})
      REQUIRE(world.perform(post("tokens", token)).status == 201);
    rules.proxy.addresses = {*ipam::parse_prefix("10.0.0.0/24")};
    rules.proxy.groups = {{"root", "short"}, {"netops", "editors"}, {"staff", "readers"}};
  }

  api::Identity identify(http::Request request) const {
    if (request.client_address.empty()) request.client_address = "10.0.0.7";
    return api::Authentication(rules, request).identify(world.state, world.now);
  }
  // Returns the reason why the request gets a 403, or an empty string if it is allowed.
  std::string why(const http::Request& request) const {
    const api::Identity identity = identify(request);
    const auto* const forbidden = std::get_if<api::Forbidden>(&identity);
    return forbidden != nullptr ? forbidden->why : "";
  }
};

http::Request of(http::Request request, std::vector<http::Header> headers) {
  for (http::Header& header : headers) request.headers.push_back(std::move(header));
  return request;
}

http::Request of_person(const std::string& name, const std::string& groups) {
  return of(get("networks"), {{"X-Forwarded-User", name}, {"x-forwarded-groups", groups}});
}

bool has(const std::string& text, std::string_view part) {
  return text.contains(part);
}

}  // namespace

TEST_CASE("a person has the rights of the token of the first group that fits") {
  Proxied it;
  const auto rights = [&it](const std::string& groups) -> std::string {
    const api::Identity identity = it.identify(of_person("alice", groups));
    const auto* const caller = std::get_if<api::Caller>(&identity);
    if (caller == nullptr) return "none";
    CHECK(caller->actor == "alice");
    CHECK(caller->is_person);
    return it.world.state.token(caller->token)->name;
  };
  CHECK(rights("staff") == "readers");
  CHECK(rights("staff, netops") == "editors");
  CHECK(rights(" netops\t,,staff,") == "editors");
  CHECK(rights("root,staff") == "short");
  CHECK(rights("Netops") == "none");
  CHECK(rights("net,ops") == "none");
  CHECK(rights("") == "none");
  it.world.now += 2000;  // An expired token gives no access, so the next group applies.
  CHECK(rights("root,staff") == "readers");
  CHECK(rights("root") == "none");
  it.rules.proxy.groups.push_back({"*", "readers"});
  CHECK(rights("sales") == "readers");
  CHECK(rights("") == "readers");
}

TEST_CASE("who is signed in without rights is told why") {
  Proxied it;
  CHECK(has(it.why(of_person("bob", "sales")), "\"bob\" is authenticated"));
  CHECK(has(it.why(of_person("bob", "sales")), "sales"));
  CHECK(has(it.why(of_person("bob", "")), "sent no group in X-Forwarded-Groups"));
  REQUIRE(it.world.perform(del("tokens/editors")).status == 204);
  CHECK(has(it.why(of_person("bob", "netops")), "the token \"editors\""));
  for (const char* name : {"system", "cli"}) CHECK(has(it.why(of_person(name, "staff")), name));
  CHECK(it.why(of_person(std::string(253, 'x'), "staff")).empty());
  CHECK(has(it.why(of_person(std::string(254, 'x'), "staff")), "253"));
  CHECK(has(it.why(of_person("\xff", "staff")), "UTF-8"));
  const http::Request twice = of(of_person("bob", "staff"), {{"X-Forwarded-User", "alice"}});
  CHECK(has(it.why(twice), "X-Forwarded-User was sent more than once"));
  const http::Request groups = of(of_person("bob", "staff"), {{"X-Forwarded-Groups", "netops"}});
  CHECK(has(it.why(groups), "X-Forwarded-Groups was sent more than once"));
}

TEST_CASE("the headers are worth something from a trusted proxy alone") {
  Proxied it;
  const auto is_trusted = [&it](const char* address, std::vector<std::string> secrets) {
    http::Request request = of_person("alice", "netops");
    request.client_address = address;
    for (std::string& sent : secrets)
      request.headers.push_back({"X-Ipam-Proxy-Secret", std::move(sent)});
    const api::Identity identity = it.identify(request);
    if (std::holds_alternative<api::Caller>(identity)) return true;
    CHECK(identity == api::Identity(api::Denial::untrusted_proxy));
    return false;
  };
  CHECK(is_trusted("10.0.0.255", {}));
  CHECK_FALSE(is_trusted("10.0.1.0", {}));
  CHECK_FALSE(is_trusted("::1", {}));
  CHECK_FALSE(is_trusted("?", {}));
  // From here on, a request needs both a trusted address and the proxy's secret.
  it.rules.proxy.secret_hash = base::sha256(secret);
  CHECK(is_trusted("10.0.0.1", {secret}));
  CHECK_FALSE(is_trusted("10.0.0.1", {}));
  CHECK_FALSE(is_trusted("10.0.0.1", {"wrong"}));
  CHECK_FALSE(is_trusted("10.0.0.1", {secret, secret}));
  CHECK_FALSE(is_trusted("10.0.1.1", {secret}));
  it.rules.proxy.addresses.clear();
  CHECK(is_trusted("10.0.1.1", {secret}));
  CHECK_FALSE(is_trusted("10.0.1.1", {"wrong"}));
}

TEST_CASE("without a name it is the token that counts, and before a name nothing does") {
  Proxied it;
  const std::string token = text_at(
      it.world.perform(post("tokens", R"({"name":"ci","role":"viewer"})")), "secret");
  const auto actor = [&it](const http::Request& request) {
    const api::Identity identity = it.identify(request);
    const auto* const caller = std::get_if<api::Caller>(&identity);
    return caller != nullptr ? caller->actor : "";
  };
  const http::Header bearer{"Authorization", "Bearer " + token};
  CHECK(actor(of(get("networks"), {bearer})) == "ci");
  CHECK(actor(of(of_person("", "netops"), {bearer})) == "ci");
  CHECK(actor(of(of_person("alice", "netops"), {bearer})) == "alice");
  it.rules.proxy = {};  // Proxy sign-in is off, so the headers are ignored.
  CHECK(actor(of(of_person("alice", "netops"), {bearer})) == "ci");
  CHECK(it.identify(of_person("alice", "netops")) == api::Identity(api::Denial::no_token));
}

TEST_CASE("a page of another site changes nothing in the name of who is signed in") {
  Proxied it;
  const auto why = [&it](http::Request request, const char* origin) {
    return it.why(of(std::move(request), {{"X-Forwarded-User", "alice"},
                                          {"X-Forwarded-Groups", "netops"},
                                          {"Host", "ipam.example.com:8080"},
                                          {"Origin", origin}}));
  };
  CHECK(has(why(del("networks/net-1"), "https://evil.example"), "evil.example"));
  CHECK(has(why(post("allocations"), "http://ipam.example.com"), "forward the Host header"));
  CHECK(has(why(post("allocations"), "null"), "null"));
  CHECK(why(post("allocations"), "http://ipam.example.com:8080").empty());
  CHECK(why(get("networks"), "https://evil.example").empty());
}

TEST_CASE("requests are counted by person, by token, or by address where nobody needs a token") {
  Proxied it;
  http::Request request = of_person("alice", "netops");
  request.client_address = "10.0.0.7";
  const auto counted = [&](const api::Identity& identity) {
    return api::Authentication(it.rules, request).counted_as(std::get<api::Caller>(identity));
  };
  CHECK(counted(it.identify(request)) == "person alice");
  CHECK(counted(api::Caller{.actor = "ci", .token = ipam::TokenId(7)}) == "token-7");
  // This caller has the data directory's secret.
  CHECK(counted(api::Caller{.actor = "cli"}).empty());
  it.rules.is_required = false;
  CHECK(counted(it.identify(request)) == "10.0.0.7");
  request = get("health");
  CHECK(counted(api::Caller()).empty());
}

TEST_CASE("what a person does is theirs: the audit log, a key, and what whoami says") {
  Proxied it;
  const auto perform = [&it](const http::Request& request) {
    return it.world.perform(api::route(request, it.identify(request)));
  };
  const auto create = [](const char* name, const char* key) {
    return of(post("networks", R"({"cidr":"10.0.0.0/24"})"),
              {{"X-Forwarded-User", name}, {"X-Forwarded-Groups", "netops"},
               {"Idempotency-Key", key}});
  };
  CHECK(perform(create("alice", "k")).status == 201);
  CHECK(header_of(perform(create("alice", "k")), "Idempotent-Replayed") == "true");
  // Another user has used this idempotency key, so carol's request does not count as a retry.
  CHECK(text_at(perform(create("carol", "k")), "reason") == "NETWORK_EXISTS");
  CHECK(parsed(it.world.perform(get("audit?actor=alice"))).as_array().size() == 1);
  const http::Request who = of(get("whoami"), {{"X-Forwarded-User", "alice"},
                                               {"X-Forwarded-Groups", "staff"}});
  CHECK(perform(who).body ==
        R"({"user":"alice","role":"viewer","vrfs":[],"groups":["staff"],"grants":[]})");
  CHECK(it.world.perform(get("whoami")).body ==
        R"({"user":"system","role":"admin","vrfs":[],"groups":[],"grants":[]})");
  const http::Request write = of(post("networks", R"({"cidr":"10.0.1.0/24"})"),
                                 {{"X-Forwarded-User", "alice"}, {"X-Forwarded-Groups", "staff"}});
  CHECK(text_at(perform(write), "detail") ==
        "this request needs the role editor; alice has the role viewer");
}

TEST_CASE("a client is a token's name, or else an address as a trusted proxy names it") {
  api::SignInRules rules;
  rules.proxy.addresses = {*ipam::parse_prefix("192.0.2.1/32")};
  const auto sender = [&rules](const char* from, const api::Identity& identity,
                               const char* path = "networks") {
    http::Request asked = api_test::get(path);
    asked.client_address = from;
    asked.headers.push_back({"X-Forwarded-For", "203.0.113.9, 198.51.100.7"});
    return api::Authentication(rules, asked).sender(identity);
  };
  CHECK(sender("192.0.2.1", api::Caller()).name == "198.51.100.7");
  CHECK(sender("192.0.2.2", api::Caller()).name == "192.0.2.2");
  CHECK(sender("192.0.2.2", api::Caller(), "health").is_anonymous);
  rules.is_required = true;
  CHECK(sender("192.0.2.1", api::Caller{"ci"}).name == sender("192.0.2.2", api::Caller{"ci"}).name);
  CHECK(sender("192.0.2.1", api::Caller{"ci"}).name != sender("192.0.2.1", api::Caller{"cd"}).name);
  CHECK(sender("192.0.2.1", api::Denial::expired_token).is_anonymous);
}
