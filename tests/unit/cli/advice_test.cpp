#include <doctest/doctest.h>

#include <string>
#include <utility>

#include "cli/client/advice.hpp"

namespace {

// Returns the CLI's wording of an API error. `given` is the option that the user gave, and `field`
// is the JSON field that the server refused.
std::string advised(std::string reason, std::string detail, const std::string& given = "",
                    std::string field = "") {
  const client::Problem problem{.status = 400,
                                .reason = std::move(reason),
                                .detail = std::move(detail),
                                .field = std::move(field)};
  return cli::in_cli_terms(problem,
                           [&given](const std::string& option) { return option == given; });
}

}  // namespace

TEST_CASE("the CLI advises options instead of JSON fields") {
  CHECK(advised("ADDRESS_RESERVED", "it is reserved; set force: true to allocate it") ==
        "it is reserved; use --force to allocate it");
  CHECK(advised("INVALID_ARGUMENT", "range_end is before range_start") ==
        "--range-end is before --range-start");
  CHECK(advised("UNAUTHENTICATED", "no token: send it as Authorization: Bearer TOKEN") ==
        "no token: use --token or set IPAM_TOKEN");
  CHECK(advised("VRF_NOT_FOUND", "VRF not found: range_end") == "VRF not found: range_end");
}

TEST_CASE("the CLI advises commands instead of routes") {
  const auto summarized = [](std::string reason, std::string cause = "") {
    const client::Problem problem{.reason = std::move(reason),
                                  .detail = "it failed; send GET",
                                  .summary = "it failed",
                                  .cause = std::move(cause)};
    return cli::in_cli_terms(problem, [](const std::string&) { return false; });
  };
  CHECK(summarized("STALE_FENCE") ==
        "it failed; check the allocation with `ipam allocation show` first");
  CHECK(advised("OUTCOME_UNKNOWN", "unknown; check GET /api/v1/cluster/status") ==
        "unknown; check `ipam cluster status`");
  CHECK(summarized("READ_TIMEOUT", "NO_LEADER") ==
        "it failed; try again, or check `ipam cluster status`");
}

TEST_CASE("the CLI names a network by its CIDR") {
  CHECK(cli::with_cidr("net-1 overlaps net-12 and subnet-1", "net-1", "10.0.0.0/24") ==
        "10.0.0.0/24 overlaps net-12 and subnet-1");
  CHECK(cli::with_cidr("net-1 (10.0.0.0/24) is full", "net-1", "10.0.0.0/24") ==
        "net-1 (10.0.0.0/24) is full");
}

TEST_CASE("the CLI never changes quoted input") {
  for (const std::string input : {"range_end", "set force: true", "net-1", R"(a" expires_at "b)",
                                  "it's range_start", "a' range_end 'b"}) {
    for (const char quote : {'"', '\''}) {
      const std::string detail = "invalid name: " + (quote + input + quote) + " is too odd";
      CHECK(advised("INVALID_FIELD", detail) == detail);
      CHECK(cli::with_cidr(detail, "net-1", "10.0.0.0/24") == detail);
    }
  }
  CHECK(advised("INVALID_ARGUMENT", R"(the block's range_end is "range_end"; set force: true)") ==
        R"(the block's --range-end is "range_end"; use --force)");
}

TEST_CASE("the CLI names the option that the user gave for a refused field") {
  // Test with and without `field`, because not every error names the refused field.
  for (const std::string field : {"range_end", ""}) {
    const std::string detail = R"("range_end" must be an address, not "range_end")";
    CHECK(advised("INVALID_FIELD", detail, "range-end", field) ==
          R"(--range-end must be an address, not "range_end")");
    CHECK(advised("INVALID_FIELD", detail, "where", field) == detail);
  }
  CHECK(advised("INVALID_PARAMETER", "the at parameter must be a time", "at", "at") ==
        "--at must be a time");
  CHECK(advised("INVALID_FIELD", R"(an element of "exclude" must be a CIDR)", "exclude",
                "exclude") == "an element of --exclude must be a CIDR");
  CHECK(advised("INVALID_FIELD", R"("expires_at" must be a time)", "expires", "expires_at") ==
        "--expires must be a time");
  CHECK(advised("INVALID_CIDR", "invalid CIDR: 'cidr' must have a length", "cidr", "cidr") ==
        "invalid CIDR: 'cidr' must have a length (check --cidr)");
}

TEST_CASE("an error in a file keeps the file's field names") {
  const client::Problem problem{.status = 400,
                                .reason = "INVALID_FIELD",
                                .detail = R"("ttl" must be a number)",
                                .field = "ttl",
                                .is_about_item = true};
  CHECK(cli::in_cli_terms(problem, [](const std::string&) { return true; }) == problem.detail);
}
