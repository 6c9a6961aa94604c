#include <doctest/doctest.h>

#include "parse_options.hpp"

namespace {

// Parses valid sign-in settings after applying `changes` to them. An empty value removes that
// environment variable.
auto parse_sign_in(Variables changes) {
  changes.insert({{"IPAM_AUTH", "required"},
                  {"IPAM_PUBLIC_URL", "https://IPAM.test:443/a"},
                  {"IPAM_OIDC_ISSUER", "https://login.test/"},
                  {"IPAM_OIDC_CLIENT_ID", "ipam"},
                  {"IPAM_OIDC_SECRET_FILE", "client.secret"}});
  return parse({}, changes);
}

}  // namespace

TEST_CASE("the settings of sign-in keep URLs as they were given") {
  const auto options = parse_sign_in({{"IPAM_OIDC_SCOPES", "openid email,x"},
                                      {"IPAM_OIDC_GROUPS_CLAIM", "my roles, email"},
                                      {"IPAM_SESSION_LIFETIME", "2h"}});
  REQUIRE(options);
  CHECK(options->oidc.issuer == "https://login.test/");
  CHECK(options->oidc.redirect_uri == "https://IPAM.test:443/a");
  CHECK(options->public_origin == "https://ipam.test");
  CHECK(options->is_public_url_https);
  CHECK(options->oidc.scopes == std::vector<std::string>{"openid", "email", "x"});
  CHECK(options->oidc.groups_claims == std::vector<std::string>{"my roles", "email"});
  CHECK(options->session_seconds == 7200);
  CHECK_FALSE(parse_sign_in({{"IPAM_PUBLIC_URL", "http://localhost:8080"}})->is_public_url_https);
}

TEST_CASE("a discovery URL keeps its query, and identifies people as its issuer does") {
  const std::string url = "https://login.test/v2.0/.well-known/openid-configuration?appid=ipam";
  const auto options = parse_sign_in({{"IPAM_OIDC_ISSUER", url}});
  REQUIRE(options);
  CHECK(options->oidc.issuer == "https://login.test/v2.0");
  CHECK(options->oidc.discovery_url == url);
}

TEST_CASE("an issuer that no session could store is refused") {
  const std::string longest = "https://login.test/" + std::string(1005, 'a');
  CHECK(parse_sign_in({{"IPAM_OIDC_ISSUER", longest}}).has_value());
  CHECK_FALSE(parse_sign_in({{"IPAM_OIDC_ISSUER", longest + "a"}}).has_value());
}

TEST_CASE("incomplete or insecure settings of sign-in are refused") {
  struct Wrong {
    const char* variable;
    const char* value;
    const char* message;
  };
  for (const Wrong& wrong :
       std::vector<Wrong>{{"IPAM_AUTH", "off", "needs --auth required"},
                          {"IPAM_PUBLIC_URL", "", "needs --public-url"},
                          {"IPAM_PUBLIC_URL", "http://ipam.test/", "must use HTTPS"},
                          {"IPAM_PUBLIC_URL", "https://ipam.test/#/", "has a fragment"},
                          {"IPAM_OIDC_ISSUER", "", "needs --oidc-issuer"},
                          {"IPAM_OIDC_ISSUER", "http://localhost", "must use HTTPS"},
                          {"IPAM_OIDC_ISSUER", "https://login.test?a", "has a query"},
                          {"IPAM_OIDC_CLIENT_ID", "", "needs --oidc-client-id"},
                          {"IPAM_OIDC_SECRET_FILE", "", "needs --oidc-secret-file"},
                          {"IPAM_OIDC_SCOPES", ",", "must not be empty"}}) {
    const auto options = parse_sign_in({{wrong.variable, wrong.value}});
    REQUIRE_FALSE(options);
    CAPTURE(options.error().message);
    CHECK(options.error().message.find(wrong.message) != std::string::npos);
  }
}
