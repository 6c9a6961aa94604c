// Tests the settings for proxy authentication and the dependencies between them.
#include "parse_options.hpp"

#include <doctest/doctest.h>

#include <fstream>

#include "tests/unit/temporary_directory.hpp"

namespace {

std::string why_not(std::vector<std::string> args) {
  args.insert(args.begin(), {"--auth", "required"});
  const auto options = parse(args);
  return options ? "" : options.error().message;
}

bool has(const std::string& text, std::string_view part) {
  return text.contains(part);
}

}  // namespace

TEST_CASE("a proxy that signs people in: groups, addresses, headers") {
  const auto options = parse({"--auth", "required", "--proxy-groups",
                              "netops=editors, cn=all=readers,*=readers", "--proxy-addresses",
                              "10.0.0.5,2001:db8::/64"},
                             {{"IPAM_PROXY_USER_HEADER", "Remote-User"}});
  REQUIRE(options);
  const std::vector<api::GroupToken> groups = {
      {"netops", "editors"}, {"cn=all", "readers"}, {"*", "readers"}};
  CHECK(options->sign_in.groups == groups);
  REQUIRE(options->sign_in.addresses.size() == 2);
  CHECK(ipam::to_string(options->sign_in.addresses[0]) == "10.0.0.5/32");
  CHECK(ipam::to_string(options->sign_in.addresses[1]) == "2001:db8::/64");
  CHECK(options->sign_in.user_header == "Remote-User");
  CHECK(options->sign_in.groups_header == "X-Forwarded-Groups");
  CHECK_FALSE(options->sign_in.secret_hash);
  CHECK_FALSE(parse({})->sign_in.is_on());
}

TEST_CASE("a proxy's secret is read from its file") {
  const TemporaryDirectory directory;
  const std::string file = directory / "proxy.secret";
  std::ofstream(file) << "0123456789abcdef0123456789abcdef\n";
  const auto options = parse({"--auth", "required", "--proxy-groups", "a=b", "--proxy-secret-file",
                              file});
  REQUIRE(options);
  CHECK(options->sign_in.secret_hash == base::sha256("0123456789abcdef0123456789abcdef"));
  std::ofstream(file) << "short\n";
  CHECK(has(why_not({"--proxy-groups", "a=b", "--proxy-secret-file", file}), "32"));
  CHECK(has(why_not({"--proxy-groups", "a=b", "--proxy-secret-file", file + "x"}), "cannot read"));
}

TEST_CASE("settings of a proxy that would let everybody sign in are refused") {
  CHECK(has(why_not({"--proxy-groups", "a=b"}), "any client could forge"));
  CHECK(parse({"--proxy-addresses", "::1"}));  // This option is also valid without proxy sign-in.
  const auto without_auth = parse({"--proxy-groups", "a=b", "--proxy-addresses", "::1"});
  REQUIRE_FALSE(without_auth);
  CHECK(has(without_auth.error().message, "needs --auth required"));
  for (const char* wrong : {"a", "=b", "a=", ","}) {
    CAPTURE(wrong);
    CHECK(has(why_not({"--proxy-groups", wrong, "--proxy-addresses", "::1"}), "--proxy-groups"));
  }
  CHECK(has(why_not({"--proxy-addresses", "10.0.0.1/8"}), "the network 10.0.0.0/8"));
  CHECK(has(why_not({"--proxy-addresses", "proxy.example.com"}), "--proxy-addresses"));
  CHECK(has(why_not({"--proxy-user-header", "Remote User"}), "--proxy-user-header"));
}

TEST_CASE("the separator of a proxy's groups is one of three characters") {
  CHECK(parse({})->sign_in.groups_separator == ",");
  CHECK(parse({"--proxy-groups-separator", "|"})->sign_in.groups_separator == "|");
  CHECK_FALSE(parse({"--proxy-groups-separator", ",|"}));
}
