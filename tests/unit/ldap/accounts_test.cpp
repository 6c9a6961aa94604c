// These responses are imitated, because OpenLDAP and Samba do not send most of them.
#include <doctest/doctest.h>

#include <chrono>
#include <map>
#include <string>
#include <vector>

#include "ldap/account_status.hpp"
#include "ldap/directory.hpp"
#include "scripted_sign_in.hpp"

namespace {

using ldap_test::sign_in;
using Kind = ldap::Failure::Kind;
using namespace std::string_literals;

// Every length has four bytes, which BER allows.
std::string tagged(int tag, const std::string& content) {
  std::string bytes{static_cast<char>(tag), '\x84'};
  for (const unsigned shift : {24U, 16U, 8U, 0U})
    bytes += static_cast<char>(content.size() >> shift);
  return bytes + content;
}

std::string message(char id, int tag, const std::string& content) {
  return tagged(0x30, tagged(2, {id}) + tagged(tag, content));
}

std::string result(char code, const std::string& diagnostic = "") {
  return tagged(10, {code}) + tagged(4, "") + tagged(4, diagnostic);
}

std::string bound(char id, char code = 0, const std::string& diagnostic = "") {
  return message(id, 0x61, result(code, diagnostic));
}

std::string found(char id, const std::string& dn, const std::map<std::string, std::string>& values,
                  char code = 0) {
  std::string list;
  for (const auto& [name, value] : values)
    list += tagged(0x30, tagged(4, name) + tagged(0x31, tagged(4, value)));
  return message(id, 0x64, tagged(4, dn) + tagged(0x30, list)) +
         message(id, 0x73, tagged(4, "ldap://other.test")) + message(id, 0x65, result(code));
}

// Returns a domain controller's responses to a sign-in, with another response to one request.
std::string responses(int replaced_id = 0, const std::string& replacement = "") {
  std::map<int, std::string> by_id{
      {1, bound(1)},
      {2, found(2, "", {{"supportedCapabilities", "1.2.840.113556.1.4.800"}})},
      {3, found(3, "cn=a", {{"SAMACCOUNTNAME", "Alice"}, {"objectGUID", "0123456789abcdef"}})},
      {4, bound(4)},
      {5, bound(5)},
      {6, found(6, "cn=a", {{"tokenGroups", "ours0513"}, {"objectSid", "ours1000"}})},
      {7, found(7, "cn=g", {{"sAMAccountName", "netops"}, {"objectSid", "ours0513"}})}};
  by_id[replaced_id] = replacement;
  std::string bytes;
  for (const auto& entry : by_id) bytes += entry.second;
  return bytes;
}

void check_failure(const std::string& bytes, const std::string& text,
                   Kind kind = Kind::directory_failed) {
  CAPTURE(text);
  const auto person = sign_in(bytes);
  REQUIRE_FALSE(person.has_value());
  CHECK(person.error().kind == kind);
  CHECK_MESSAGE(person.error().detail.find(text) != std::string::npos, person.error().detail);
}

}  // namespace

TEST_CASE("responses can arrive in pieces of any size, but all of them must arrive") {
  const std::string bytes = responses();
  for (std::size_t size = 1; size < bytes.size(); ++size) {
    const auto person = sign_in(bytes, size);
    REQUIRE(person.has_value());
    CHECK_FALSE(person->has_skipped_referrals);
    CHECK(person->name == "Alice");
    CHECK(person->subject == "33323130-3534-3736-3839-616263646566");
    CHECK(person->groups == std::vector<std::string>{"netops"});
    check_failure(bytes.substr(0, size), "closed the connection");
  }
}

TEST_CASE("only a well-formed success of the bind itself accepts a password") {
  const std::string texts = tagged(4, "") + tagged(4, "");
  for (const std::string& code : {tagged(10, ""), tagged(4, "\0"s), tagged(10, "\1\0\0\0\0"s)})
    check_failure(responses(4, message(4, 0x61, code + texts)), "not valid LDAP");
  check_failure(responses(4, "\x30\x80"), "not valid LDAP");
  check_failure(responses(4, bound(1)), "does not belong");
  check_failure(responses(4, message(4, 0x65, result(0))), "does not belong");
  check_failure(responses(4, message(0, 0x78, result(0))), "ended the connection");
  for (char code = 1; code < 127; ++code)
    CHECK_FALSE(sign_in(responses(4, bound(4, code))).has_value());
  CHECK(sign_in(responses(4, message(4, 0x61, result(0) + tagged(0x87, "more")))).has_value());
}

TEST_CASE("a failed bind is blamed on the person, the service account or the server") {
  check_failure(responses(4, bound(4, 49, "data 532, v1")), "password has expired", Kind::refused);
  check_failure(responses(4, bound(4, 49, "not correct horse")), "omitted", Kind::refused);
  check_failure(responses(4, bound(4, 51)), "LDAP result 51");
  check_failure(responses(1, bound(1, 53)), "LDAP result 53");
  check_failure(responses(5, bound(5, 49)), "--ldap-password-file", Kind::service_password);
  check_failure(responses(1, bound(1, 49, "80090346: LdapErr")), "channel binding");
}

TEST_CASE("the password policy control can refuse a bind that has succeeded") {
  const auto with_control = [](const std::string& rest) {
    const std::string controls = tagged(0x30, tagged(4, "1.2.3") + tagged(4, "unknown")) +
                                 tagged(0x30, tagged(4, "1.3.6.1.4.1.42.2.27.8.5.1") + rest);
    return responses(
        4, tagged(0x30, tagged(2, "\4") + tagged(0x61, result(0)) + tagged(0xa0, controls)));
  };
  const auto value = [](const std::string& fields) { return tagged(4, tagged(0x30, fields)); };
  const std::string warning = tagged(0xa0, tagged(0x81, "\2"));
  for (const std::string& rest : {""s, value(""), value(warning)})
    CHECK(sign_in(with_control(rest)).has_value());
  check_failure(with_control(value(tagged(0x81, "\0"s))), "has expired", Kind::refused);
  check_failure(with_control(tagged(1, "\0"s) + value(warning + tagged(0x81, "\2"))),
                "must be changed", Kind::refused);
  check_failure(with_control(value(tagged(0x81, ""))), "not valid LDAP");
}

TEST_CASE("a wrong service password is retried once, and only if it has worked before") {
  const auto minutes_of_binds = [](const std::string& diagnostic, int first_refused_minute) {
    const ldap::Failure failure = sign_in(bound(1, 49, diagnostic)).error();
    ldap::LockoutGuard guard;
    std::vector<int> minutes;
    for (int minute = 0; minute < 1440; ++minute) {
      const auto bind = [&]() -> ldap::Outcome<void> {
        minutes.push_back(minute);
        if (minute < first_refused_minute) return {};
        return std::unexpected(failure);
      };
      const ldap::LockoutGuard::Time now{std::chrono::minutes(minute)};
      REQUIRE(guard.attempt({"old"}, now, now, bind).has_value() ==
              (minute < first_refused_minute));
    }
    return minutes;
  };
  for (const char* const diagnostic : {"", "data 52e,"}) {
    CHECK(minutes_of_binds(diagnostic, 0) == std::vector<int>{0});
    CHECK(minutes_of_binds(diagnostic, 1) == std::vector<int>{0, 1, 121});
  }
  CHECK(minutes_of_binds("data 775,", 0).size() == 1440);
}

TEST_CASE("only invalid credentials are reported as a wrong password") {
  check_failure(responses(4, bound(4, 49)), "password is wrong", Kind::refused);
  check_failure(responses(4, bound(4, 34)), "cannot check the password");
  for (const char code : std::string{19, 48, 50, 53})
    check_failure(responses(4, bound(4, code)), "does not allow this bind", Kind::refused);
}

TEST_CASE("a result without a diagnostic has a remedy at every step") {
  const std::map<char, std::string> remedies{
      {7, "no simple binds"}, {8, "stronger"},     {13, "stronger"},
      {51, "busy"},           {52, "unavailable"}, {80, "directory's log"}};
  for (const auto& [code, remedy] : remedies) {
    for (const char id : std::string{1, 4, 5})
      check_failure(responses(id, bound(id, code)), remedy);
    for (const char id : std::string{2, 3, 6, 7})
      check_failure(responses(id, message(id, 0x65, result(code))), remedy);
  }
  check_failure(responses(1, bound(1, 10)), "refers to another");
}

TEST_CASE("a refused search names the entry at which it began") {
  check_failure(responses(3, message(3, 0x65, result(32))), "--ldap-base");
  check_failure(responses(6, message(6, 0x65, result(50))), "account read cn=a");
  check_failure(responses(7, message(7, 0x65, result(32))), "account read dc=test");
}

TEST_CASE("an incomplete entry or incomplete groups fail the sign-in") {
  check_failure(responses(3, found(3, "", {})), "no distinguished name");
  check_failure(responses(3, found(3, "cn=a", {}, 4)), "size limit");
  check_failure(responses(3, found(3, "cn=a", {{"sAMAccountName", "a"}})), "objectGUID");
  check_failure(responses(6, found(6, "cn=a", {{"tokenGroups;range=0-0", "s"}})), "tokenGroups");
  check_failure(responses(7, found(7, "cn=g", {})), "sAMAccountName");
  check_failure(responses(7, found(7, "cn=g", {{"sAMAccountName", "g"}}, 3)), "time limit");
  check_failure(responses(7, message(7, 0x65, result(0))), "cannot see 1 of them");
  const std::string foreign =
      found(6, "cn=a", {{"tokenGroups", "else0513"}, {"objectSid", "ours1000"}});
  CHECK(sign_in(responses(6, foreign)).has_value());
}

TEST_CASE("the end of an account is read in the formats of both kinds of directory") {
  const auto end = [](const std::string& attribute, const std::string& value) {
    ldap::Entry entry;
    entry.attributes[attribute] = {value};
    return ldap::status_of(entry, false).expires_at_seconds.value_or(-1);
  };
  CHECK(end("accountexpires", "116444736010000000") == 1);
  for (const char* never : {"0", "9223372036854775807", "x"})
    CHECK(end("accountexpires", never) == -1);
  for (const char* time :
       {"19700102010000Z", "1970010201Z", "197001020230+0130", "19700102000000.5-01"})
    CHECK(end("pwdendtime", time) == 90'000);
  for (const char* invalid : {"", "1970Z", "19701302010000Z"})
    CHECK(end("pwdendtime", invalid) == -1);
  CHECK(end("shadowexpire", "99999") == 8'639'913'600);
  for (const char* never : {"-1", "0", "9223372036854775807"})
    CHECK(end("shadowexpire", never) == -1);
}

TEST_CASE("an account expires at the earlier of its two ends") {
  for (const auto& [days, seconds] : {std::pair{"1", 86'400}, std::pair{"2", 90'000}}) {
    ldap::Entry entry;
    entry.attributes["pwdendtime"] = {"1970010201Z"};
    entry.attributes["shadowexpire"] = {days};
    const ldap::AccountStatus status = ldap::status_of(entry, false);
    const bool expires_then =
        status.obstacle_at(seconds - 1).empty() && !status.obstacle_at(seconds).empty();
    CHECK(expires_then);
  }
}

TEST_CASE("the attributes that a hardened domain hides are reported with a remedy") {
  check_failure(responses(6, found(6, "cn=a", {})), "Pre-Windows 2000");
  CHECK(sign_in(responses())->doubt.starts_with("userAccountControl is unreadable"));
  const std::string complete = found(
      3, "cn=a",
      {{"sAMAccountName", "a"}, {"objectGUID", "0123456789abcdef"}, {"userAccountControl", "512"}});
  CHECK(sign_in(responses(3, complete))->doubt.empty());
}

TEST_CASE("the responses of a connection have a size limit") {
  check_failure("\x30\x84\x7f\xff\xff\xff", "exceed 4 MiB");
  const std::string half = message(2, 0x73, std::string(ldap::received_bytes_max / 2, 'x'));
  check_failure(responses(2, half + half), "exceed 4 MiB");
}

TEST_CASE("an empty password is refused before anything is read or sent") {
  ldap::Settings settings;
  settings.servers.emplace_back();
  CHECK(ldap::Directory(settings).sign_in("alice", "", {}).error().kind == Kind::refused);
}
