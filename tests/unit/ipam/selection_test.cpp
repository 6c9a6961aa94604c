// Tests the choice of a network by its attributes.
#include "catalog_plan.hpp"

using namespace ipam;
using namespace catalog_test;

namespace {

Allocate allocate_where(NetworkSelector selector) {
  Allocate allocate{};
  allocate.where = std::move(selector);
  return allocate;
}

}  // namespace

TEST_CASE("an allocation takes the first matching network with room, in address order") {
  // Test both search methods: `site` is looked up in an index, and `floor` needs a full scan.
  for (const std::string key : {"site", "floor"}) {
    CAPTURE(key);
    CatalogPlan plan;
    plan.network("2001:db8::1/128", {{key, "1"}});
    plan.network("10.0.9.1/32", {{key, "1"}});
    plan.network("10.0.5.1/32", {{key, "1"}});
    plan.network("10.0.3.1/32", {{key, "1"}});
    plan.network("10.0.1.1/32", {{key, "2"}});
    const NetworkId unused = plan.network("10.0.2.1/32", {{key, "1"}});
    plan.apply(UpdateNetwork{.id = unused, .status = NetworkStatus::deprecated});
    const Allocate allocate = allocate_where({.metadata = {{key, "1"}}});
    for (const char* ip : {"10.0.3.1", "10.0.5.1", "10.0.9.1", "2001:db8::1"})
      CHECK(to_string(plan.make<Allocation>(allocate).first) == ip);
    CHECK(plan.refusal(allocate) == ErrorCode::network_full);
    CHECK(plan.refusal(allocate_where({.metadata = {{key, "3"}}})) == ErrorCode::network_not_found);
    plan.network("10.0.7.1/32", {{key, "1"}}, plan.make<VrfView>(CreateVrf{"blue", ""}).id);
    CHECK(plan.refusal(allocate) == ErrorCode::invalid_argument);
  }
}

TEST_CASE("a limited token chooses only among the networks and VLANs of its VRFs") {
  CatalogPlan plan;
  const VrfId blue = plan.make<VrfView>(CreateVrf{"blue", ""}).id;
  plan.network("10.0.0.0/24", {{"site", "London"}, {"tenant", "Secret"}, {"vlan", "5"}});
  const NetworkId own = plan.network("10.0.1.0/24", {{"site", "London"}}, blue);
  plan.token = plan.make<Token>(CreateToken{"team", Role::editor, {blue}}).id;
  CHECK(plan.make<Allocation>(allocate_where({.metadata = {{"site", "London"}}})).network_id ==
        own);
  CHECK(plan.apply(allocate_where({.metadata = {{"tenant", "Secret"}}})) ==
        plan.apply(allocate_where({.metadata = {{"tenant", "Nobody"}}})));
  CHECK(plan.refusal(UpdateNetwork{.id = own, .vlan = plan.vlan("London", 5)->id}) ==
        ErrorCode::vlan_not_found);
  CHECK(plan.refusal(CreateVlan{}) == ErrorCode::forbidden);
}

TEST_CASE("subnets come from the first matching network that has room for all of them") {
  CatalogPlan plan;
  plan.network("10.0.0.0/23", {{"site", "London"}});
  plan.network("10.1.0.0/22", {{"site", "London"}});
  CarveNetworks carve{};
  carve.prefix_length = 24;
  carve.count = 3;
  carve.where = NetworkSelector{.metadata = {{"site", "London"}}};
  CHECK(to_string(plan.make<std::vector<NetworkView>>(carve).back().prefix) == "10.1.2.0/24");
  CHECK(plan.refusal(carve) == ErrorCode::network_full);
}
