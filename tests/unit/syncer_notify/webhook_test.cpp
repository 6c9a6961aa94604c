// Tests signatures, the files of a webhook, what the log shows of a response, and Retry-After.
#include "syncer/notify/webhook.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <string>

#include "net/base64.hpp"

using namespace syncer::notify;

namespace {

std::string secret_of(std::size_t bytes) {
  return "whsec_" + net::encode_base64(std::string(bytes, '\xfb'));
}

std::string header_value(const http::Request& request, std::string_view name) {
  const std::string* const value = request.header(name);
  return value != nullptr ? *value : "none";
}

}  // namespace

TEST_CASE("a request is signed with each secret, as openssl dgst -hmac computes it") {
  const std::string secret = "whsec_YWJjZGVmZ2hpamtsbW5vcHFyc3R1dnd4";
  const std::string signature = "v1,IoSVyGCsziR6ezLhATBoPBidzdHPrQfCpUlsolJyo4M=";
  Batch batch(Format::text);
  batch.add(test_event(5000));
  Webhook webhook{*parse_receiver_url("https://example.com/a%2Fb?c=%20\n")};
  CHECK(webhook.url.server.prefix == "/a%2Fb");
  CHECK(header_value(webhook_request(webhook, batch, 0), "webhook-signature") == "none");
  webhook.keys = *parse_secrets(secret + "\r\n" + secret + "\n");
  const http::Request request = webhook_request(webhook, batch, 1'700'000'000'999);
  CHECK(request.query == "c=%20");
  CHECK(header_value(request, "webhook-id") == "test-5000");
  CHECK(header_value(request, "webhook-timestamp") == "1700000000");
  CHECK(header_value(request, "webhook-signature") == signature + " " + signature);
}

TEST_CASE("a secret file has one or two secrets of 24 to 64 bytes") {
  CHECK(parse_secrets(secret_of(24))->at(0) == std::string(24, '\xfb'));
  CHECK(parse_secrets(secret_of(64)).has_value());
  const std::string line = secret_of(32) + "\n";
  for (const std::string& text :
       {std::string("\n"), secret_of(23), secret_of(65), secret_of(32).substr(6), line + "x",
        line + line + line, "whsec_" + std::string(32, '-')}) {
    const auto keys = parse_secrets(text);
    REQUIRE_FALSE(keys.has_value());
    CHECK(keys.error().find("+/v7") == std::string::npos);
  }
}

TEST_CASE("a header file cannot change the framing or the signature") {
  const auto headers = parse_headers("# A comment.\r\n\nAuthorization: Bearer a:b \r\nX-Team:noc");
  REQUIRE(headers->size() == 2);
  CHECK(headers->at(0).value == "Bearer a:b");
  CHECK(parse_headers("A: b\nBearer secret").error() ==
        "does not have the form 'Name: value' in line 2");
  for (const char* text : {"", "A: b\rC: d", "Content-Length: 0", "Webhook-Id: 1", "HOST: a"})
    CHECK_FALSE(parse_headers(text).has_value());
}

TEST_CASE("the excerpt of a response repeats neither the URL nor a header") {
  const Webhook webhook{*parse_receiver_url("http://h/hook/T0%2FSECRET99?sig=querysecret"),
                        {},
                        {{"Authorization", "Bearer headersecret"}}};
  CHECK(response_excerpt(webhook, "No /hook/T0/SECRET99\nfor headersecret, querysecret\n", 100) ==
        "No [hidden] for [hidden], [hidden]");
  CHECK(response_excerpt(webhook, "abc headersecret", 8) == "abc [hid...");
}

TEST_CASE("Retry-After is a number or a date, and at most an hour") {
  constexpr ipam::TimeMs now = 784'111'717'000;  // This is 1994-11-06T08:48:37Z.
  CHECK(parse_retry_after("7", now).count() == 7);
  CHECK(parse_retry_after("Sun, 06 Nov 1994 08:49:37 GMT", now).count() == 60);
  for (const char* text : {"3601", "99999999999999999999999", "Mon, 07 Nov 1994 08:49:37 GMT"})
    CHECK(parse_retry_after(text, now).count() == 3600);
  for (const char* text :
       {"", "-5", "soon", "Sat, 05 Nov 1994 08:49:37 GMT", "Sun, 06 Now 1994 08:49:37 GMT"})
    CHECK(parse_retry_after(text, now).count() == 0);
}
