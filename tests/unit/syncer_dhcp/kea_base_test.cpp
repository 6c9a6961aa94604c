// Tests how the export for Kea is merged with the administrator's base file.
#include "syncer/dhcp/kea_base.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <boost/json.hpp>

using namespace syncer::dhcp;

namespace {

constexpr std::string_view one_planned_subnet = R"([{"id": 1, "subnet": "10.0.0.0/24",
    "option-data": [{"name": "routers", "data": "10.0.0.1"}],
    "pools": [{"pool": "10.0.0.8 - 10.0.0.9"}], "reservations": []}])";

std::expected<MergedSubnets, std::string> merged_with(
    const std::string& base_text, std::string_view exported = one_planned_subnet,
    const BaseContext& context = {}) {
  const auto read = [&](std::string_view path) -> std::expected<std::string, std::string> {
    if (path == "base") return base_text;
    if (path == "more") return std::string(R"({"subnet": "10.9.0.0/24"})");
    return std::unexpected(std::string("missing"));
  };
  return merge_with_base(exported, "base", read, context);
}

boost::json::value merged_part(const std::expected<MergedSubnets, std::string>& merged,
                               std::string_view pointer = "") {
  REQUIRE(merged.has_value());
  return boost::json::parse(merged->text).at_pointer(pointer);
}

bool merge_warns(const std::expected<MergedSubnets, std::string>& merged, std::string_view text) {
  REQUIRE(merged.has_value());
  return std::ranges::any_of(merged->warnings, [text](const std::string& warning) {
    return warning.contains(text);
  });
}

}  // namespace

TEST_CASE("a base entry keeps its settings and gets the pools, hosts and router of the plan") {
  const auto merged = merged_with(R"([ // Kea allows comments and extra commas.
    <?include "more"?>,
    {"subnet": "10.0.0.1/24", "id": 7, "t1-percent": 0.5, "comment": "a \"b\"",
     "option-data": [{"name": "domain-name", "data": "lan"}],
     "pools": [{"pool": "10.0.0.0/25"}], "reservations": [{"hostname": "old"}]},])");
  CHECK(merged_part(merged) == boost::json::parse(R"([
    {"subnet": "10.0.0.1/24", "id": 7, "t1-percent": 0.5, "comment": "a \"b\"",
     "option-data": [{"name": "domain-name", "data": "lan"},
                     {"name": "routers", "data": "10.0.0.1"}],
     "pools": [{"pool": "10.0.0.8 - 10.0.0.9"}], "reservations": []},
    {"subnet": "10.9.0.0/24"}])"));
  CHECK(merge_warns(merged, "10.9.0.0/24 of base is not in the address plan"));
  const auto with_router =
      merged_with(R"([{"subnet": "10.0.0.0/24", "option-data": [{"code": 3, "data": "x"}]}])");
  CHECK(merged_part(with_router, "/0/option-data").as_array().size() == 1);
  CHECK(merged_part(with_router, "/0/id") == 1);
  CHECK(merge_warns(with_router, "its own router"));
}

TEST_CASE("a base file that is not a complete list of subnets is refused") {
  for (const char* const text : {"", "{}", "[1]", "[] []", "[{}", R"([<?include "absent"?>])"}) {
    CAPTURE(text);
    CHECK(merged_with(text).error().starts_with("base"));
  }
}

TEST_CASE("each setting of a base entry wins, with a warning only if the plan differs") {
  const auto merged = merged_with(
      R"([{"subnet": "10.0.0.0/24", "valid-lifetime": 900, "option-data": [
        {"code": 6, "csv-format": false, "data": "0A000035"}]}])",
      R"([{"id": 1, "subnet": "10.0.0.0/24", "valid-lifetime": 600, "boot-file-name": "a",
        "option-data": [{"name": "domain-name-servers", "data": "10.0.0.53"},
                        {"name": "domain-name", "data": "lab"}]}])");
  CHECK(merged_part(merged, "/0/valid-lifetime") == 900);
  CHECK(merged_part(merged, "/0/boot-file-name") == "a");
  CHECK(merged_part(merged, "/0/option-data").as_array().size() == 2);
  CHECK(merged_part(merged, "/0/option-data/1/data") == "lab");
  CHECK(merged->warnings.size() == 1);
  CHECK(merge_warns(merged, "dhcp.lease"));
}

TEST_CASE("a base entry follows a resized network without its old hosts, mask and router") {
  for (const std::string former : {"10.0.0.0/23", "10.0.0.128/25"}) {
    const auto merged = merged_with(R"([{"id": 7, "client-class": "staff", "subnet": ")" + former +
                                    R"(", "option-data": [{"code": 1, "data": "255.255.254.0"},
      {"name": "routers", "data": "10.0.1.1"}],
      "reservations": [{"hw-address": "02:00:00:00:00:01", "ip-address": "10.0.0.200"}]}])");
    CHECK(merged_part(merged) == boost::json::parse(R"([{"id": 7, "client-class": "staff",
      "subnet": "10.0.0.0/24", "option-data": [{"name": "routers", "data": "10.0.0.1"}],
      "pools": [{"pool": "10.0.0.8 - 10.0.0.9"}], "reservations": []}])"));
    CHECK(merge_warns(merged, former + " of base is used for the planned subnet 10.0.0.0/24"));
  }
}

TEST_CASE("after a split or a merge, a base entry serves one subnet and no restriction is lost") {
  const std::string halves =
      R"([{"id": 1, "subnet": "10.0.0.0/25"}, {"id": 2, "subnet": "10.0.0.128/25"}])";
  const auto split = merged_with(R"([{"id": 7, "subnet": "10.0.0.0/24"}])", halves);
  CHECK(merged_part(split).as_array().size() == 2);
  CHECK(merged_part(split, "/0/id") == 7);
  CHECK(merged_part(split, "/1/id") == 2);
  CHECK(merge_warns(split, "10.0.0.128/25, but is not used for it"));
  const auto joined =
      merged_with(R"([{"id": 6, "subnet": "10.0.0.0/25"}, {"id": 7, "subnet": "10.0.0.0/24"}])");
  CHECK(merged_part(joined).as_array().size() == 1);
  CHECK(merged_part(joined, "/0/id") == 7);
  CHECK(merge_warns(joined, "10.0.0.0/25 of base overlaps"));
  for (const std::string limit :
       {R"("client-class": "a")", R"("pools": [{"pool": "10.0.0.0/24", "client-classes": ["a"]}])",
        R"("reservations": [{"hw-address": "02:00:00:00:00:01", "client-classes": ["DROP"]}])"}) {
    const auto refused = merged_with(R"([{"subnet": "10.0.0.0/24", )" + limit + "}]", halves);
    REQUIRE_FALSE(refused.has_value());
    CHECK(refused.error().find("restricts access") != std::string::npos);
  }
}

TEST_CASE("a planned pool keeps the client class of the base file, or the merge fails") {
  const auto with_pools = [](const std::string& pools) {
    return merged_with(R"([{"subnet": "10.0.0.0/24", "pools": [)" + pools + "]}]");
  };
  const std::string open = R"({"pool": "10.0.0.9 - 10.0.0.20"})";
  const std::string far =
      R"({"pool": "10.0.0.64/26", "client-class": "KNOWN", "option-data": [1]})";
  CHECK(merged_part(with_pools(far), "/0/pools/0/client-class") == "KNOWN");
  CHECK(merged_part(with_pools(far), "/0/pools/0/option-data/0") == 1);
  const auto mixed = with_pools(R"({"pool": "10.0.0.8/32", "option-data": [1]},)" + open);
  CHECK(merged_part(mixed, "/0/pools/0").as_object().size() == 1);
  CHECK(merge_warns(mixed, "gets only the common ones"));
  CHECK(merged_part(with_pools(far + "," + open), "/0/pools/0").as_object().size() == 1);
  CHECK_FALSE(
      with_pools(R"({"pool": "10.0.0.1-10.0.0.8", "client-class": "a"},)" + open).has_value());
  CHECK_FALSE(with_pools(far + R"(, {"pool": "10.0.0.128/26"})").has_value());
}

TEST_CASE("a host of the base file keeps its settings, but never its address") {
  const auto merged = merged_with(
      R"([{"subnet": "10.0.0.0/24", "reservations": [
        {"hw-address": "2:0:0:0:0:A", "ip-address": "10.0.0.1", "client-classes": ["staff"],
         "server-hostname": "boot", "boot-file-name": "old"},
        {"hw-address": "02:00:00:00:00:02", "ip-address": "10.0.0.2", "client-classes": ["DROP"]},
        {"hw-address": "02:00:00:00:00:03", "ip-address": "10.0.0.3", "client-classes": ["staff"]},
        {"client-id": "01:04", "client-classes": ["guest"]}]}])",
      R"([{"subnet": "10.0.0.0/24", "reservations": [
        {"hw-address": "02:00:00:00:00:0a", "ip-address": "10.0.0.2"}]}])");
  CHECK(merged_part(merged, "/0/reservations") == boost::json::parse(R"([
    {"hw-address": "02:00:00:00:00:0a", "ip-address": "10.0.0.2", "client-classes": ["staff"],
     "server-hostname": "boot"},
    {"hw-address": "02:00:00:00:00:02", "client-classes": ["DROP"]},
    {"client-id": "01:04", "client-classes": ["guest"]}])"));
  CHECK(merge_warns(merged, "02:00:00:00:00:03 with client-classes (1 in all)"));
}

TEST_CASE("a planned value is omitted only if the nearest outer level has it") {
  const BaseContext context{boost::json::parse(R"({"valid-lifetime": 600, "next-server": "10.0.0.9",
      "shared-networks": [{"subnet4": [], "next-server": "10.0.0.8"},
                          {"subnet4": "ipam", "valid-lifetime": 900}]})")};
  const auto merged = merged_with(
      R"([{"subnet": "10.0.0.0/24"}])",
      R"([{"subnet": "10.0.0.0/24", "valid-lifetime": 600, "next-server": "10.0.0.9"}])", context);
  CHECK(merged_part(merged, "/0/valid-lifetime") == 600);
  CHECK_FALSE(merged_part(merged, "/0").as_object().contains("next-server"));
}

TEST_CASE("the IDs that Kea counted are kept, unless other subnets would be renumbered") {
  const std::string entries = R"([{"subnet": "10.9.0.0/24"}, {"subnet": "10.0.0.0/24"}])";
  BaseContext context{boost::json::parse(R"({"subnet4": "ipam"})"), "base"};
  CHECK(merged_part(merged_with(entries, one_planned_subnet, context), "/0/id") == 2);
  CHECK(merged_part(merged_with(entries, one_planned_subnet, context), "/1/id") == 1);
  context.configured.as_object()["shared-networks"] =
      boost::json::parse(R"([{"subnet4": [{"subnet": "10.5.0.0/24"}]}])");
  const auto refused = merged_with(entries, one_planned_subnet, context);
  CHECK(refused.error().ends_with("1 for 10.9.0.0/24, 2 for 10.0.0.0/24, 3 for 10.5.0.0/24"));
  CHECK(merged_with(R"([{"id": 2, "subnet": "10.0.0.0/24"}])", one_planned_subnet, context)
            .has_value());
}

TEST_CASE("the router of a pool replaces an inherited router only if that is in another subnet") {
  for (const std::string router : {"10.0.0.2", "10.5.0.2"}) {
    const auto merged = merged_with(
        R"([{"subnet": "10.0.0.0/24", "pools": [
          {"pool": "10.0.0.8/31", "option-data": [{"code": 3, "data": "10.0.0.1"}]}]}])",
        one_planned_subnet,
        {boost::json::parse(R"({"option-data": [{"code": 3, "data": ")" + router + "\"}]}")});
    CHECK(merged_part(merged, "/0").as_object().contains("option-data") == (router == "10.5.0.2"));
  }
}

TEST_CASE("a host inside a pool with options gets a pool of its own, but only once") {
  const std::string start = R"([{"subnet": "10.0.0.0/24",
      "reservations": [{"hw-address": "02:00:00:00:00:01", "ip-address": "10.0.0.8"}], "pools": )";
  const std::string entries = start + R"([{"pool": "10.0.0.8/31", "option-data": [1]}]}])";
  const auto merged = merged_with(entries, start + R"([{"pool": "10.0.0.9/32"}]}])");
  CHECK(merged_part(merged, "/0/pools/1/pool") == "10.0.0.8 - 10.0.0.8");
  CHECK(merged_part(merged_with(entries, merged->text)) == merged_part(merged));
}
