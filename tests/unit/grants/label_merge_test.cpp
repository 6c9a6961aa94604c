// Tests the merging of labels, and the warning about labels that differ only in case.
#include <doctest/doctest.h>

#include <set>

#include "base/text.hpp"
#include "guarded_world.hpp"

using namespace api_test;

namespace {

// Returns the lines in sorted order, so that exports can be compared. A restored VLAN has a new id,
// which changes the position of its row.
std::multiset<std::string> sorted_lines(const std::string& text) {
  const auto lines = base::split_list(text, "\n");
  return {lines.begin(), lines.end()};
}

struct MisspelledWorld : GuardedWorld {
  MisspelledWorld() {
    for (
        const char* network : {
            R"({"cidr":"10.0.1.0/24","metadata":{"site":"Oslo","vlan":"10","vlan_name":"DATA"}})",
            R"({"cidr":"10.0.2.0/24","metadata":{"site":"oslo","vlan":"10","vlan_name":"Data"}})",
            R"({"cidr":"10.0.3.0/24","metadata":{"site":"oslo","vlan":"20","vlan_name":"TEL"}})",
            R"({"cidr":"10.0.4.0/24","tags":["old","new"],"metadata":{"site":"oslo","vlan":"30"}})",
        })
      succeed(*this, post("networks", network));
    succeed(*this, post("vlans", R"({"vid":30,"name":"spare","metadata":{"site":"Oslo"}})"));
    succeed(*this, post("allocations", R"({"network_id":"net-1","metadata":{"site":"oslo"}})"));
  }

  std::string label_id(const std::string& name) {
    return std::string(parsed(perform(get("labels?name=" + name))).at(0).at("id").as_string());
  }
  http::Request merge(const std::string& from, const std::string& into, const char* more = "") {
    return post("labels/" + label_id(from) + "/merge",
                fmt::format(R"({{"into":"{}"{}}})", label_id(into), more));
  }
  // Describes the VLANs without their ids, which an undo may change.
  std::string vlans() {
    std::string text;
    const boost::json::value list = parsed(perform(get("vlans")));
    for (const boost::json::value& vlan : list.as_array())
      text += fmt::format("{}/{}/{}/{} ", vlan.at("group").as_string().c_str(),
                          vlan.at("vid").as_int64(), vlan.at("name").as_string().c_str(),
                          vlan.at("network_count").as_int64());
    return text;
  }
  std::string exported() { return succeed(*this, get("export?format=csv")); }
};

}  // namespace

TEST_CASE("a merge moves all users and VLANs of a site, and one undo restores them") {
  for (const bool is_permanent : {false, true}) {
    CAPTURE(is_permanent);
    MisspelledWorld world;
    if (is_permanent)
      succeed(world, patch("labels/" + world.label_id("oslo"), R"({"metadata":{"phone":"1"}})"));
    const std::string vlans = world.vlans();
    const std::string plan = world.exported();
    const http::Response preview = world.perform(world.merge("oslo", "Oslo", R"(,"dry_run":true)"));
    CHECK(text_at(preview, "networks") == "3");
    CHECK(text_at(preview, "allocations") == "1");
    CHECK(text_at(preview, "vlans") == "3");
    CHECK(world.exported() == plan);

    const http::Request undo = world.written(world.merge("oslo", "Oslo"));
    CHECK(world.vlans() == "Oslo/10/DATA/2 Oslo/20/TEL/1 Oslo/30/spare/1 ");
    CHECK(world.exported().find("oslo\"") == std::string::npos);
    CHECK(world.exported().find("Data") == std::string::npos);
    const boost::json::value labels = parsed(world.perform(get("labels?like=OSLO")));
    REQUIRE(labels.as_array().size() == 1);
    CHECK(labels.at(0).as_object().contains("metadata") == is_permanent);

    succeed(world, undo);
    CHECK(world.vlans() == vlans);
    CHECK(sorted_lines(without_stamps(world.exported())) == sorted_lines(without_stamps(plan)));
  }
}

TEST_CASE("an object that has both tags keeps one after a merge") {
  MisspelledWorld world;
  succeed(world, world.merge("old", "new"));
  CHECK(text_at(world.perform(get("networks/net-4")), "tags") == R"(["new"])");
  CHECK(succeed(world, get("labels?name=old")) == "[]");
}

TEST_CASE("a label cannot be merged into itself or into another kind") {
  MisspelledWorld world;
  CHECK(world.perform(world.merge("oslo", "oslo")).status == 400);
  CHECK(world.perform(world.merge("oslo", "new")).status == 400);
  CHECK(world.perform(post("labels/label-1/merge", R"({"into":"label-99"})")).status == 404);
  CHECK(world.perform(post("labels/label-1/merge", R"({"into":"Oslo"})")).status == 400);
}

TEST_CASE("only an admin merges a label that a grant names") {
  for (const std::string named : {"oslo", "Oslo"}) {
    CAPTURE(named);
    MisspelledWorld world;
    const Credentials editor = world.token("editor", "editor");
    world.grant("team", "editor", R"("site":")" + named + "\"");
    world.check_forbidden(editor, world.merge("oslo", "Oslo"), "Ask an admin");
    world.check_allowed(editor, world.merge("old", "new"));
    const http::Response merged =
        world.check_allowed(world.token("boss", "admin"), world.merge("oslo", "Oslo"));
    const bool stays = named == "oslo";
    CHECK(parsed(merged).at("warnings").as_array().size() == (stays ? 1 : 0));
    CHECK((succeed(world, get("labels?name=oslo")) != "[]") == stays);
  }
}

TEST_CASE("a write that creates a label in another case gets a warning") {
  World world;
  const auto warning = [&world](const http::Request& write) {
    const http::Response response = world.perform(write);
    REQUIRE_MESSAGE(response.status < 300, response.body);
    return header_of(response, "Warning");
  };
  const auto network = [](int number, const char* site, const char* more = "") {
    return post("networks", fmt::format(R"({{"cidr":"10.0.{}.0/24","metadata":{{"site":"{}"}}{}}})",
                                        number, site, more));
  };
  CHECK(warning(network(1, "Oslo")).empty());
  CHECK(warning(network(2, "Oslo")).empty());
  CHECK(warning(network(3, "oslo", R"(,"dry_run":true)")).find("site Oslo") != std::string::npos);
  CHECK(warning(network(3, "oslo")).find("site Oslo") != std::string::npos);
  CHECK(warning(network(4, "Oslo")).empty());
  CHECK(!warning(patch("networks/net-1", R"({"metadata":{"site":"OSLO"}})")).empty());
  CHECK(!warning(post("vlans", R"({"vid":5,"metadata":{"site":"OsLo"}})")).empty());
  CHECK(warning(post("labels", R"({"kind":"tenant","name":"oslo"})")).empty());
  CHECK(warning(network(5, "Ж\\\"\\n")).empty());
  CHECK(warning(network(6, "ж\\\"\\n")).find(R"(the site \u0436\"? differs)") !=
        std::string::npos);
}
