// Tests how custom fields change filters, their warnings and their suggestions.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include <string>
#include <string_view>

#include "api/filter/filter_names.hpp"
#include "both_apis.hpp"

using namespace api_test;

namespace {

// The objects are older than the fields, so some of their values are invalid.
World world_with_typed_values() {
  World world;
  succeed(world, post("networks", R"({"cidr":"10.0.0.0/24","metadata":{"units":"yes"}})"));
  for (const char* const values :
       {R"("stage":"prod","warranty":"2026-05-01","units":"9","managed":"true","status":"dhcp")",
        R"("stage":"test","warranty":"2027-01-01","units":"10","managed":"No","tag":"Used")",
        R"("stage":"Prod","warranty":"soon","units":"9007199254740993","type":"vm")",
        R"("invalid":"rack","units":"true")"})
    succeed(world, post("allocations",
                        fmt::format(R"({{"network_id":"net-1","metadata":{{{}}}}})", values)));
  for (const char* const field :
       {R"("stage","choices":["test","prod","old"],"required":true)", R"("warranty","type":"date")",
        R"("units","type":"integer")", R"("managed","type":"boolean")", R"("type")",
        R"("status","choices":["dhcp"])", R"("tag","choices":["Used"])",
        R"("owner","required":true)"})
    succeed(world,
            post("custom-fields", fmt::format(R"({{"kinds":["allocation"],"key":{}}})", field)));
  succeed(world, post("custom-fields", R"({"kinds":["network"],"key":"units","type":"boolean"})"));
  return world;
}

// Returns N if the response has the network, followed by the numbers of its allocations.
std::string typed_matches(World& world, const std::string& target) {
  const std::string body = succeed(world, get(target));
  std::string found = body.contains(R"("id":"net-1")") ? "N" : "";
  for (const char digit : {'1', '2', '3', '4'})
    if (body.contains(fmt::format("alloc-{}", digit))) found += digit;
  return found;
}

}  // namespace

TEST_CASE("field filters: a defined key needs no prefix and compares by type") {
  World world = world_with_typed_values();
  constexpr std::pair<std::string_view, std::string_view> cases[] = {
      {"stage=PROD", "13"}, {"stage!=prod", "24"}, {"stage=", "4"}, {"stage~t*", "2"},
      {"stage>test", "13"}, {"stage=test+stage~p*", "123"}, {"warranty<2027-01-01", "1"},
      {"metadata.warranty<=2027-01-01", "12"}, {"warranty=soon", "3"}, {"units>9", "23"},
      {"units=09+units=010", "12"}, {"units>9007199254740992", "3"}, {"units<9.5", "1"},
      {"units>9223372036854775807", ""}, {"managed=yes", "1"}, {"managed!=0", "134"},
      {"type!=VM", "124"}, {"status=allocated", "1234"}, {"metadata.status=DHCP", "1"},
      {"tag=Used", ""}, {"invalid=stage", "34"}, {"invalid!=stage", "12"},
      {"invalid=managed+invalid=warranty", "23"}, {"invalid=owner", "1234"}, {"invalid=rack", "4"}};
  for (const auto& [filter, matches] : cases)
    for (const char* const list :
         {"allocations?", "addresses?", "allocations?all=true&network_id=10.0.0.0/24&"}) {
      const std::string target = fmt::format("{}filter={}", list, filter);
      INFO(target);
      const std::string_view expected = matches;
      CHECK(typed_matches(world, target) == expected);
    }
  CHECK(typed_matches(world, "allocations?metadata.managed=yes") == "1");
  CHECK(typed_matches(world, "search?broad=true&q=warranty>2026-06-01") == "2");
  CHECK(typed_matches(world, "search?q=invalid=stage") == "34");
  // Each kind of object compares a key by its own field.
  CHECK(typed_matches(world, "search?filter=units=1") == "N");
  CHECK(typed_matches(world, "search?filter=invalid=units") == "N4");
  CHECK(succeed(world, get("export?format=csv&filter=units>9")).find("soon") != std::string::npos);
  for (const char* const target :
       {"allocations?filter=warranty<2027", "allocations?filter=stage<x",
        "allocations?filter=stgae!=prod", "networks?filter=stage!=prod"})
    CHECK(reason(world, get(target)) == "INVALID_PARAMETER");
}

TEST_CASE("field filters: a bulk change uses the fields, and its retry survives their deletion") {
  World world = world_with_typed_values();
  const http::Request release =
      post("bulk", R"({"op":"allocation.release","where":{"filter":"warranty<2027-01-01"}})");
  succeed(world, with_key(release, "first"));
  CHECK(typed_matches(world, "allocations") == "234");
  succeed(world, del("custom-fields/field-2"));
  CHECK(text_at(send(world, with_key(release, "first")), "count") == "1");
  CHECK(reason(world, with_key(release, "second")) == "INVALID_PARAMETER");
}

TEST_CASE("field filters: warnings and errors lead to the choice or the field that was meant") {
  World world = world_with_typed_values();
  const auto says = [&world](const std::string& target, std::string_view words) {
    const http::Response response = send(world, get(target));
    const std::string text = header_of(response, "Warning") + response.body;
    CHECK_MESSAGE(text.find(words) != std::string::npos, target, ": ", text);
  };
  says("allocations?filter=stage=test+stage=prd", "'test', 'prod' or 'old', not 'prd'");
  says("allocations?metadata.stage=prd", "Try 'stage=prod'");
  says("allocations?filter=stage!=test,prod", "Try 'stage!=test stage!=prod'");
  says("allocations?status=dhcp", "write metadata.status");
  says("allocations?filter=status=dhcp", "write metadata.status");
  says("search?broad=true&q=status=dhcp", "write metadata.status");
  for (const std::string list :
       {"allocations?filter=", "allocations?metadata.", "search?broad=true&q="})
    says(list + "invalid=stgae", "No custom field has the key 'stgae'");
  says("allocations?tag=Used", "Try 'metadata.tag=");
  says("fields?type=allocation", R"({"name":"stage","values":["test","prod","old"]})");
  says("fields?type=allocation", R"({"name":"metadata.status","values":["dhcp"]})");
  says("fields", R"("units","values":["true","false"]},{"name":"invalid","values":["units"]}])");
  for (const std::string filter : {"stage=old", "stage!=old", "invalid!=type", "stage="})
    CHECK(header_of(send(world, get("allocations?filter=" + filter)), "Warning").empty());
}

TEST_CASE("field filters: --where recognizes the terms of fields") {
  const api::IsField is_field = [](std::string_view key) { return key == "stage"; };
  for (const char* const text :
       {"invalid=stage", "site=Oslo stage=prod", "rack=7 stage~p*", "rack=7 invalid=stage"}) {
    CHECK(api::parameter_of_where(text, is_field).first == "filter");
    CHECK(api::parameter_of_where(text).first != "filter");
  }
}
