#include "oidc/signature.hpp"

#include "net/base64.hpp"
#include "samples.hpp"

using oidc::Verdict;

namespace {

// Node.js generated these keys and tokens. The keys are RSA 2048, P-256 and RSA 1024.
constexpr std::string_view sample_keys =
    "{\"keys\":[{\"kty\":\"RSA\",\"n\":\"qp0AAeVnCrf-CJhAkJgLfrK_wVpsDBCDtzb-PIvcRPK8aCLIT"
    "fn6uzMDfXu941RZFsw7LUnq64gdu4-nrl3A-HsI5Oz-S5zGsOXWkLZ6n7GW5_qbpc9TWjOYZMY36"
    "b3EGXIoQxxVvnQ9mj7o0jPCjPAzPhr_dmwJm1i7Ktb_YLvAu6PC_1cWP3v7PHLxgu_Wc73x3Ez6Q"
    "x0G-j5U7xGC64dxAqXY6PRjIbqQJQCbRYBpeRsRz2xsIYQXot7K17tB8LgTF8kJSJxrkETfk7YFq"
    "BAvmMaGDC2RuQ4h943DGSOX88VQnHcp0K7zPkVI0Z1V0PB0YBVuPGk5BLYWsCZUDQ\",\"e\":\"AQAB"
    "\",\"kid\":\"r\"},{\"kty\":\"EC\",\"x\":\"j6LwclbWgBCr72w810dGNlH2prO540O-GKgDvNqZAVc\",\""
    "y\":\"mtICKEy3l_v1pu60W_PRwHwj1Gpxb1NGLz6TGI5Jshs\",\"crv\":\"P-256\",\"kid\":\"e\"},{\""
    "kty\":\"RSA\",\"n\":\"tLTqSmuk0JM_IIBXOivXuDErCssBZSVES3HAPDLggB2M_fP5c8aGyJPhoElW"
    "4D7U4RqnynwEzmpCuK7kgeQzjQX9nUgyI13WzKdYyO00uu7qAyze1Se8oaO_LFzGmmW6DvQJlwry"
    "xykaJWjkxhe3hQMtcKJWOZc5i3qEdaCmszE\",\"e\":\"AQAB\",\"kid\":\"w\"}]}";
constexpr std::string_view rs256_token =
    "eyJhbGciOiJSUzI1NiIsImtpZCI6InIifQ.eyJzdWIiOiI3In0.nEZ1SqNFz88sPltlSznwdfA1Y"
    "2DOOHJbT7ol6EEsWesrkR2Oh4uy5Oc6XaOl4teOapTHxGk_nv4QVR37WpMHUd2y6E9U0IQUg-IA9"
    "JRoJTqB8aX0_1o6OnPeCBortgi65sG9qPYGjl2wZl1mNvB3ZQZ9SKziO6r53REJExB-EqU6E028B"
    "meSVwDFOCFCnWU172m2H0-lZxrBGiuDpryKxm_TCeKN4I6SJb8bhbKSEa0-NvqOAg3zFe4tPy-jt"
    "Cztr6Qt0Z89x6nSPGeZcofY9Q0k3WX1V3VRXu1ZxrpWLJHGB_PypyTrkcGt2n28LaQL7lHs88CcQ"
    "M-V-EeBkGewsw";
constexpr std::string_view ps256_token =
    "eyJhbGciOiJQUzI1NiIsImtpZCI6InIifQ.eyJzdWIiOiI3In0.YkUunDzn-xoPT3QOnMX9sV2_k"
    "UFmojOxgudWFEnAfebJC_PR1urzL7x_Uvos7Gv6q-Rt-hrjsfgJ9CAv8mV7askkITo6o5ZGHkAFh"
    "_GKhweAecilgy0OOzGmbi63B3JneQywOq4GTsIyWUJo6A9D9uBbe9LRW_A-FeTU1ofq6zb5mQOi7"
    "3iUlasibFEusNfsOZjK4G0TZzKU0nKQnNvhh0z-TLW3Sb9Sqjm8GsR7yEhZa4MHnRRM_PlOKHwcD"
    "Lxs0V8MXockrq0NALMbEfPilU26046DQK67LYUg0OQ6110bH0oiD_ocbr1bTrHnFHqYy9l_K-TYz"
    "nZFRTY_P2Mizw";
constexpr std::string_view es256_token =
    "eyJhbGciOiJFUzI1NiIsImtpZCI6ImUifQ.eyJzdWIiOiI3In0.rVJo9MgD8D3iZoHvZApO9S2A_"
    "2ABVmcbaCX--K9T8xEHKs_kq1cwJclVgV_d9hAhqdyOSDv3Ruf182OYH1PUpg";
constexpr std::string_view unnamed_token =
    "eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiI3In0.e_G5U0XQ-OvTkXqGpf69Fv4c7r4MGuRe32dFvAQ"
    "oefNVhQa6scPBwQSCWa7V96eD9QDfmX4Cz1YjtFmXg2dmBI0q2JD6RF69-c-lGeYzYfhmLreejVi"
    "0IFgqbp9FKTUe3eYnmpRc99k3HYa7UpErSWtV5RWm7PMc62cD5XUFPrFD0dDnKyGxpHLC-ZVhV53"
    "EnJ5LKl9cd8QO2J8MY-mM1LgGLjI29Ty9RZgaTPZhSQ54p-zFRUsMwGnmejFQ7t5gc4Uy3hCKgKX"
    "eh_H_JJoCPomLOKTYHL75M8KwylR2wFQRZYaGuQRaL0BPZg5F8PwM1sYuWlzDghAcB0TpdcgfYw";
constexpr std::string_view weak_token =
    "eyJhbGciOiJSUzI1NiIsImtpZCI6IncifQ.eyJzdWIiOiI3In0.svWZKx5djil17Qa3Y8uN7fP-T"
    "X3Y83qf6Xiht4nFIgKJF8YUXLGYuXPoAte2098NnoxldY0O6mQOnWL-5rqPh1-3avsWGsv3fhHE2"
    "lLQgseHM4GckwyYHvH7vmWxJfFIJAiVR5IRu7WT6GxQoEM-Mua4YWIMx8DDE4yNMBWvwpk";

oidc::SignedToken parsed_token(std::string_view text) { return *oidc::read_signed_token(text, {}); }

// Sets the member `name` of every sample key to `value`, and then verifies the token.
Verdict verdict_of(const oidc::SignedToken& token, std::string_view name = "use",
                   const boost::json::value& value = "sig") {
  auto document = json_object(sample_keys);
  for (auto& key : document["keys"].as_array()) key.as_object()[name] = value;
  return oidc::verify_signature(token, *oidc::read_key_set(document, sample_url()));
}

}  // namespace

TEST_CASE("each algorithm accepts its signature and refuses any change") {
  for (const std::string_view text : {rs256_token, ps256_token, es256_token}) {
    const oidc::SignedToken token = parsed_token(text);
    CAPTURE(token.algorithm);
    CHECK(verdict_of(token) == Verdict::valid);
    std::vector<oidc::SignedToken> changed(4, token);
    changed[0].signed_text += 'A';
    changed[1].signature[9] ^= 1;
    changed[2].signature.clear();
    changed[3].signature.assign(token.signature.size(), '\0');
    for (const auto& wrong : changed) CHECK(verdict_of(wrong) == Verdict::wrong_signature);
  }
}

TEST_CASE("a key must have the token's ID, type and algorithm, and must be meant for signatures") {
  oidc::SignedToken token = parsed_token(rs256_token);
  CHECK(verdict_of(token, "kid", "other") == Verdict::unknown_key);
  CHECK(verdict_of(token, "alg", "PS256") == Verdict::unknown_key);
  CHECK(verdict_of(token, "use", "enc") == Verdict::unknown_key);
  CHECK(verdict_of(token, "key_ops", boost::json::array()) == Verdict::unknown_key);
  token.algorithm = "PS256";
  CHECK(verdict_of(token) == Verdict::wrong_signature);
  token.algorithm = "ES256";
  CHECK(verdict_of(token) == Verdict::unknown_key);
  CHECK(verdict_of(parsed_token(unnamed_token)) == Verdict::valid);
}

TEST_CASE("a short RSA key and a point outside the curve are refused") {
  CHECK(verdict_of(parsed_token(weak_token)) == Verdict::weak_key);
  CHECK(verdict_of(parsed_token(es256_token), "y", "AQ") == Verdict::weak_key);
}

TEST_CASE("other algorithms, extensions and malformed tokens are refused") {
  const auto with_header = [](std::string_view header) {
    return oidc::read_signed_token(net::encode_base64url(header) + ".e30.", {});
  };
  for (const char* header : {R"({"alg":"none"})", R"({"alg":"HS256"})", R"({"alg":"rs256"})", "{}"})
    check_failure(with_header(header), kind_refused, "algorithm");
  check_failure(with_header(R"({"alg":"RS256","crit":["b64"]})"), kind_refused, "crit");
  check_failure(with_header("[]"), kind_refused, "not a signed JWT");
  check_failure(oidc::read_signed_token("a.b.c.d.e", {}), kind_refused, "encrypted");
}
