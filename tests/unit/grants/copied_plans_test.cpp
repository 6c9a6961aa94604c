// Copies generated address plans, and compares each copy with the same plan created one by one.
#include "copies.hpp"
#include "tests/unit/rounds.hpp"

namespace copy_tests {
namespace {

using namespace api_test;
using namespace api_test::copies;

namespace json = boost::json;

// Creates a random office of 65,536 addresses. The same seed gives the same office in any block.
class OfficeBuilder {
 public:
  OfficeBuilder(World& world, std::uint64_t seed, std::string site)
      : world_(world), random_(seed), site_(std::move(site)), is_model_(site_ == "London") {}

  void build(const ipam::Prefix& prefix, int depth = 0, bool is_skipped = false) {
    json::object body = settings(prefix, depth);
    if (depth > 0 && random_.chance(12)) {
      is_skipped = true;
      if (random_.chance(50))
        body["status"] = "deprecated";
      else
        body["metadata"].as_object()["tenant"] = "Acme";
    }
    const bool exists = is_model_ || !is_skipped;
    if (exists) succeed(world_, post("networks", json::serialize(body)));
    // The first quarter has the gateway, so subnets and reservations use the other three.
    for (unsigned quarter = 1; quarter < 4; ++quarter) {
      ipam::Prefix part{prefix.base, prefix.length + 2};
      part.base.value += (part.last().value - part.base.value + 1) * quarter;
      if (depth < 4 && random_.chance(depth == 0 ? 80 : 35))
        build(part, depth + 1, is_skipped);
      else if (random_.chance(50))
        add_reservation(prefix, part, exists);
    }
    const bool has_host = random_.chance(40);
    if (is_model_ && has_host && !body.contains("status"))
      succeed(world_, allocation_in(to_string(prefix)));
  }

 private:
  json::object settings(const ipam::Prefix& prefix, int depth) {
    json::object body{{"cidr", to_string(prefix)}};
    json::object metadata{{"site", site_}};
    if (depth > 0 || is_model_)
      for (const char* name : {"description", "comments"}) body[name] = fmt::format("L{}", depth);
    if (random_.chance(25)) body["status"] = "container";
    if (random_.chance(15) && depth > 0) body["status"] = "reserved";
    if (random_.chance(50)) body["gateway"] = "first";
    if (random_.chance(30)) body["tags"] = json::array{"dhcp", "lan"};
    if (random_.chance(30)) body["quarantine_seconds"] = random_.between(1, 9000);
    if (random_.chance(20)) body["threshold_percent"] = random_.between(1, 100);
    if (random_.chance(20)) body["strategy"] = "last";
    if (random_.chance(10)) body["pool"] = true;
    if (random_.chance(30)) metadata["role"] = one_of(random_, {"office", "voice"});
    if (random_.chance(30)) metadata["dhcp.lease"] = one_of(random_, {"600", "3600"});
    if (random_.chance(30) && is_model_) metadata["vpc"] = "vpc-1";
    if (random_.chance(40)) {
      const std::uint64_t vid = random_.between(1, 8);
      metadata["vlan"] = std::to_string(vid);
      if (vid > 3) metadata["vlan_name"] = fmt::format("lan{}", vid);
    }
    body["metadata"] = std::move(metadata);
    return body;
  }

  void add_reservation(const ipam::Prefix& network, const ipam::Prefix& part, bool exists) {
    ipam::Address first = part.base;
    ipam::Address last = part.last();
    first.value += random_.below(8);
    last.value -= random_.below(8);
    const char* const fields = one_of(
        random_, {R"("reason":"Routers")", R"("tags":["dhcp"])", R"("metadata":{"role":"nat"})"});
    if (exists) reserve(world_, to_string(network), to_string(first), to_string(last), fields);
  }

  World& world_;
  base::Random random_;
  std::string site_;
  bool is_model_;
};

TEST_CASE("a copy of a generated plan equals the same objects created one by one") {
  std::size_t copied = 0;
  const auto run = [&copied](std::uint64_t seed) {
    const bool is_ipv6 = seed % 2 == 0;
    const auto model = *ipam::parse_prefix(is_ipv6 ? "fd00:1::/112" : "10.1.0.0/16");
    const auto target = *ipam::parse_prefix(is_ipv6 ? "fd00:2::/112" : "10.2.0.0/16");
    World by_copy;
    World by_hand;
    OfficeBuilder(by_copy, seed, "London").build(model);
    OfficeBuilder(by_hand, seed, "London").build(model);
    OfficeBuilder(by_hand, seed, "Leeds").build(target);
    const json::object request{{"cidr", to_string(target)},
                               {"like", to_string(model)},
                               {"metadata", json::object{{"site", "Leeds"}}}};
    const auto copy = json::parse(succeed(by_copy, post("networks", json::serialize(request))));
    copied += copy.at("contents").at("networks").as_array().size();
    CHECK(without_stamps(succeed(by_copy, get("export?format=csv"))) ==
          without_stamps(succeed(by_hand, get("export?format=csv"))));
  };
  for_each_seed(unit::rounds(200), run, "build/tests/unit/grants/test_grants -tc='a copy of a g*'");
  CHECK(copied > 0);
}

}  // namespace
}  // namespace copy_tests
