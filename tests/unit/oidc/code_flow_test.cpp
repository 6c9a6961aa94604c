#include "oidc/code_flow.hpp"

#include "client/proxy.hpp"
#include "net/base64.hpp"
#include "samples.hpp"

namespace {

oidc::Outcome<oidc::Discovery> discovery_with(std::string_view changes) {
  auto document = json_object(R"({"issuer":"https://login.test",
    "authorization_endpoint":"https://login.test/auth?p=1",
    "token_endpoint":"https://login.test/token","jwks_uri":"https://login.test/keys"})");
  for (const auto& change : json_object(changes)) document[change.key()] = change.value();
  return oidc::read_discovery(document, sample_url(), sample_settings());
}

oidc::Outcome<boost::json::object> read_personal(int status, std::string body,
                                                 const client::Secrets& secrets = {}) {
  http::Response response;
  response.status = status;
  response.body = std::move(body);
  return oidc::read_object(response, sample_url(), oidc::Resource::personal, secrets);
}

}  // namespace

TEST_CASE("a discovery document needs the exact issuer and HTTPS endpoints") {
  CHECK(discovery_with("{}").has_value());
  check_failure(discovery_with(R"({"issuer":"https://login.test/"})"), kind_failed, "issuer");
  check_failure(discovery_with(R"({"jwks_uri":null})"), kind_failed, "jwks_uri");
  for (const char* changes :
       {R"({"token_endpoint":"http://a.test/"})", R"({"userinfo_endpoint":"http://a.test/"})",
        R"({"authorization_endpoint":"javascript:1"})", R"({"jwks_uri":"https://a.test/\r\nX: y"})",
        R"({"jwks_uri":"https://login.test@a.test/"})"})
    check_failure(discovery_with(changes), kind_failed, "must be an HTTPS URL");
  auto settings = sample_settings();
  settings.issuer = "https://a.test/b/";
  CHECK(oidc::discovery_url(settings)->text ==
        "https://a.test/b/.well-known/openid-configuration");
}

TEST_CASE("the authorization URL has the challenge of RFC 7636's example") {
  const std::string verifier = "dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk";
  const auto discovery = discovery_with(R"({"scopes_supported":["groups"]})");
  CHECK(oidc::authorization_url(sample_settings(), *discovery, "s", verifier) ==
        "https://login.test/auth?p=1&response_type=code&client_id=ipam"
        "&redirect_uri=https%3A%2F%2Fipam.test%2F&scope=openid%20profile%20email%20groups&state=s"
        "&nonce=Vnh-Qvzq1jhKQ5KTIHk8FPrd4qQMJ0EoOFVWtZ1HI58"
        "&code_challenge=E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM&code_challenge_method=S256");
}

TEST_CASE("the client secret is sent in the body or as form-encoded Basic credentials") {
  client::Secrets secrets;
  const oidc::CodeGrant grant{"c", "v", "a+/%"};
  const auto basic = oidc::token_request(sample_settings(), *discovery_with("{}"), grant, secrets);
  CHECK(*basic.header("Authorization") == "Basic " + net::encode_base64("ipam:a%2B%2F%25"));
  CHECK(basic.body.ends_with("&code_verifier=v"));
  const auto discovery =
      discovery_with(R"({"token_endpoint_auth_methods_supported":["client_secret_post"]})");
  const auto post = oidc::token_request(sample_settings(), *discovery, grant, secrets);
  CHECK(post.header("Authorization") == nullptr);
  CHECK(post.body.ends_with("&client_id=ipam&client_secret=a%2B%2F%25"));
  check_failure(oidc::user_info_request(*discovery, {"i", "a\r\nX: y"}), kind_failed, "access");
  const auto request_with = [&](const char* type) {
    const boost::json::object body{{"id_token", "i"}, {"access_token", "a"}, {"token_type", type}};
    return oidc::user_info_request(*discovery, *oidc::read_tokens(body, sample_url(), secrets));
  };
  CHECK(request_with("bearer").has_value());
  check_failure(request_with("DPoP"), kind_failed, "Bearer");
}

TEST_CASE("a refusal differs from a failure of the provider") {
  check_failure(read_personal(400, R"({"error":"invalid_grant","error_description":"used"})"),
                kind_refused, "invalid_grant: 'used'");
  check_failure(read_personal(503, R"({"error":"busy"})"), kind_failed, "503");
  check_failure(read_personal(302, "{}"), kind_failed, "redirect");
  check_failure(read_personal(200, "<html>"), kind_failed, "not a JSON object");
}

TEST_CASE("only the token endpoint's refusal of the client concerns the client secret") {
  const auto concerns_secret = [](oidc::Resource resource, int status, const char* error) {
    http::Response response;
    response.status = status;
    response.body = boost::json::serialize(boost::json::object{{"error", error}});
    return oidc::read_object(response, sample_url(), resource, {}).error().is_about_client_secret;
  };
  for (const char* error : {"invalid_client", "unauthorized_client", ""}) {
    CHECK(concerns_secret(oidc::Resource::tokens, 401, error));
    CHECK_FALSE(concerns_secret(oidc::Resource::tokens, 503, error));
    CHECK_FALSE(concerns_secret(oidc::Resource::personal, 401, error));
  }
  CHECK_FALSE(concerns_secret(oidc::Resource::tokens, 400, "invalid_grant"));
}

TEST_CASE("a provider's error is omitted if it repeats a secret in any form") {
  client::Secrets secrets;
  const auto request = oidc::token_request(sample_settings(), *discovery_with("{}"),
                                           {"code-123456789", "verifier-98765", "p+w/d"}, secrets);
  for (const std::string& echo : std::vector<std::string>{
           "code-123456789", "code-1234...", "verifier-98765", "p+w/d", "p%2Bw%2Fd", "p%2bw%2fd",
           *request.header("Authorization"), "eyJhbGciOiJub25lIn0.e30."}) {
    const boost::json::object body = {{"error", echo}, {"error_description", "bad " + echo}};
    const auto outcome = read_personal(400, boost::json::serialize(body), secrets);
    check_failure(outcome, kind_refused, "omitted");
    CHECK(outcome.error().detail.find(echo) == std::string::npos);
  }
  CHECK(secrets.quote("a\nb") == "'a b'");
}

TEST_CASE("an origin is written as a browser sends it") {
  CHECK(oidc::origin_of(*oidc::parse_url("https://IPAM.test:443/a/")) == "https://ipam.test");
  CHECK(oidc::origin_of(*oidc::parse_url("http://[0::1]:443")) == "http://[::1]:443");
}

TEST_CASE("NO_PROXY exempts domains, addresses and networks from the proxy") {
  const auto is_direct = [](std::string_view no_proxy, const char* host) {
    return !*client::choose_proxy("proxy.test:3128", no_proxy, {host, 443});
  };
  for (const char* list : {"*", "a, B.test", ".b.test", "*.b.test", "a.b.test:443"})
    CHECK_MESSAGE(is_direct(list, "a.b.test"), std::string(list));
  for (const char* list : {"", "est", "a.b.test:444", "192.0.2.0/24"})
    CHECK_MESSAGE(!is_direct(list, "a.b.test"), std::string(list));
  CHECK(is_direct("192.0.2.0/24", "192.0.2.1"));
  CHECK(is_direct("[::1]", "::1"));
  CHECK_FALSE(is_direct("2.1", "192.0.2.1"));
  const auto proxy = client::choose_proxy("http://u:p%40@proxy.test:1/", "", {"a.test", 443});
  CHECK(client::connect_request(**proxy, {"a.test", 443}) ==
        "CONNECT a.test:443 HTTP/1.1\r\nHost: a.test:443\r\n"
        "Proxy-Authorization: Basic dTpwQA==\r\n\r\n");
  CHECK_FALSE(client::choose_proxy("socks5://proxy.test:1", "", {"a.test", 443}));
}

TEST_CASE("Base64url refuses other alphabets and impossible lengths") {
  CHECK(net::encode_base64url("\xfb\xff") == "-_8");
  CHECK(net::decode_base64url("-_8") == "\xfb\xff");
  CHECK(net::decode_base64url("YQ==") == "a");
  for (const char* wrong : {"+/8", "Y", "Y Q", "YQ=", "===="})
    CHECK_FALSE(net::decode_base64url(wrong));
}
