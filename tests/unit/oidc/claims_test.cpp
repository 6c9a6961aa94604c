#include "oidc/claims.hpp"

#include "samples.hpp"

namespace {

using Strings = std::vector<std::string>;

// Takes a set of valid claims, overwrites the members in `changes`, and validates the result at the
// time 1000.
oidc::Outcome<void> check_changed(std::string_view changes) {
  auto claims = json_object(
      R"({"iss":"https://login.test","aud":"ipam","sub":"7","nonce":"n","iat":700,"exp":1000})");
  for (const auto& change : json_object(changes)) claims[change.key()] = change.value();
  return oidc::check_id_claims(claims, "https://login.test", sample_settings(), "n", 1000, {});
}

}  // namespace

TEST_CASE("each claim of an ID token is checked") {
  for (const char* valid : {"{}", R"({"aud":["ipam"]})", R"({"aud":["x","ipam"],"azp":"ipam"})",
                            R"({"exp":940})", R"({"exp":1000.5,"nbf":1060})"})
    CHECK_MESSAGE(check_changed(valid).has_value(), std::string(valid));
  for (const auto& [changes, cause] : std::vector<std::pair<const char*, const char*>>{
           {R"({"iss":"https://login.test/"})", "(iss)"},
           {R"({"iss":null})", "(iss)"},
           {R"({"aud":"ipam2"})", "(aud)"},
           {R"({"aud":[]})", "(aud)"},
           {R"({"aud":["x","ipam"]})", "(azp)"},
           {R"({"azp":"x"})", "(azp)"},
           {R"({"sub":""})", "(sub)"},
           {R"({"sub":7})", "(sub)"},
           {R"({"sub":"a\nb"})", "(sub)"},
           {R"({"nonce":"m"})", "nonce"},
           {R"({"nonce":null})", "nonce"},
           {R"({"exp":939})", "expired"},
           {R"({"exp":"2000"})", "(exp)"},
           {R"({"iat":null})", "(iat)"},
           {R"({"nbf":1061})", "(nbf)"}})
    check_failure(check_changed(changes), kind_refused, cause);
}

TEST_CASE("UserInfo supplies only the claims that the ID token lacks") {
  const auto settings = sample_settings();
  const auto bare = json_object(R"({"sub":"7","email":"a@test"})");
  const auto complete = json_object(R"({"sub":"7","preferred_username":"a","groups":[]})");
  const auto info = json_object(R"({"sub":"7","preferred_username":"b","groups":["x",1,"y","x"]})");
  CHECK(oidc::needs_user_info(bare, settings));
  CHECK_FALSE(oidc::needs_user_info(complete, settings));
  const oidc::Person merged = oidc::person_of(bare, info, settings);
  CHECK(merged.name == "b");
  CHECK(merged.groups == Strings{"x", "y"});
  CHECK(merged.claim_names == Strings{"email", "groups", "preferred_username", "sub"});
  CHECK(oidc::person_of(complete, info, settings).name == "a");
  CHECK(oidc::person_of(complete, info, settings).groups.empty());
  CHECK(oidc::check_user_info(info, bare).has_value());
  check_failure(oidc::check_user_info(json_object(R"({"sub":"8"})"), bare), kind_refused, "sub");
  check_failure(oidc::check_user_info({}, bare), kind_refused, "sub");
}

TEST_CASE("a missing or unusable name falls back to the address and then to the subject") {
  const auto name = [](std::string_view claims) {
    return oidc::person_of(json_object(claims), {}, sample_settings()).name;
  };
  CHECK(name(R"({"sub":"7","preferred_username":"a\u001b","email":"a@test"})") == "a@test");
  CHECK(name(R"({"sub":"7"})") == "7");
  CHECK(name(R"({"sub":"7","preferred_username":")" + std::string(254, 'a') + "\"}") == "7");
}

TEST_CASE("an address is a group only if the same source says that it is verified") {
  auto settings = sample_settings();
  settings.groups_claims = {"email", "role"};
  const auto groups = [&](std::string_view token, std::string_view info) {
    return oidc::person_of(json_object(token), json_object(info), settings).groups;
  };
  CHECK(groups(R"({"email":"a","email_verified":true,"role":"r"})", "{}") == Strings{"a", "r"});
  CHECK(groups(R"({"email":"a","email_verified":"true"})", "{}") == Strings{"a"});
  CHECK(groups(R"({"email":"a","email_verified":"false"})", "{}").empty());
  CHECK(groups(R"({"email":"a"})", R"({"email_verified":true})").empty());
  CHECK(groups(R"({"email":"a"})", R"({"email":"b","email_verified":true})") == Strings{"b"});
}

TEST_CASE("an overage counts only for a groups claim that is in use") {
  const auto claims = json_object(R"({"sub":"7","_claim_names":{"groups":"src1"},"roles":["r"]})");
  auto settings = sample_settings();
  CHECK(oidc::person_of(claims, {}, settings).group_problems.size() == 1);
  settings.groups_claims = {"roles"};
  CHECK(oidc::person_of(claims, {}, settings).group_problems.empty());
}

TEST_CASE("the account names of AD FS need no UserInfo") {
  for (const char* text : {R"({"upn":"a","unique_name":"b","groups":"g"})",
                           R"({"unique_name":"a","groups":"g"})"}) {
    CHECK_FALSE(oidc::needs_user_info(json_object(text), sample_settings()));
    CHECK(oidc::person_of(json_object(text), {}, sample_settings()).name == "a");
  }
  CHECK(oidc::needs_user_info(json_object(R"({"email":"a","groups":"g"})"), sample_settings()));
}

TEST_CASE("a claim's name is a path unless a claim has exactly that name") {
  auto settings = sample_settings();
  settings.groups_claims = {"a.b.c"};
  const auto groups = [&](std::string_view token) {
    return oidc::person_of(json_object(token), {}, settings).groups;
  };
  CHECK(groups(R"({"a":{"b":{"c":["nested"]}}})") == Strings{"nested"});
  CHECK(groups(R"({"a":{"b":{"c":["nested"]}},"a.b.c":"literal"})") == Strings{"literal"});
  for (const char* other : {"{}", R"({"a":"x"})", R"({"a":{"b":{}}})", R"({"c":"x"})"})
    CHECK(groups(other).empty());
}

TEST_CASE("a groups claim that is ignored gets an explanation") {
  auto settings = sample_settings();
  settings.groups_claims = {"email", "access"};
  for (const auto& [claims, cause] : std::vector<std::pair<const char*, const char*>>{
           {R"({"email":"a"})", "email_verified is missing"},
           {R"({"email":"a","email_verified":false})", "email_verified is not true"},
           {R"({"access":{"roles":[]}})", "give its path"}}) {
    const Strings problems = oidc::person_of(json_object(claims), {}, settings).group_problems;
    REQUIRE(problems.size() == 1);
    const bool names_cause = problems.front().contains(cause);
    CHECK_MESSAGE(names_cause, problems.front());
  }
}
