// Tests VLANs and labels by example. catalog_random_test.cpp checks their invariants.
#include "catalog_plan.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "ipam/pinned_view.hpp"

using namespace ipam;
using namespace catalog_test;

TEST_CASE("a network that names a VLAN and a site creates both, without audit entries") {
  CatalogPlan plan;
  const NetworkId id = plan.network("10.0.0.0/24", {{"site", "New York"}, {"vlan", "120"}});
  CHECK(plan.audited() == Actions{"network_created"});
  REQUIRE(plan.vlan("New York", 120) != nullptr);
  CHECK(plan.label(LabelKind::site, "New York").value().slug == "new-york");
  const VlanId vlan = plan.vlan("New York", 120)->id;
  CHECK(plan.refusal(DeleteVlan{vlan}) == ErrorCode::vlan_in_use);
  CHECK(plan.refusal(CreateVlan{"New York", 120}) == ErrorCode::vlan_exists);

  plan.network("10.0.1.0/24", {{"site", "new york"}, {"vlan", "trunk"}});
  CHECK(plan.label(LabelKind::site, "new york").value().slug == "new-york-2");
  CHECK(plan.machine.catalog().vlans().size() == 1);

  SUBCASE("a split keeps their ids") {
    plan.apply(SplitNetwork{id, 25});
    CHECK(plan.machine.catalog().vlan(vlan) != nullptr);
  }
  SUBCASE("they go with their last user, unless they were edited") {
    plan.make<Vlan>(UpdateVlan{.id = vlan, .description = "keep"});
    plan.apply(DeleteNetwork{id});
    CHECK(plan.machine.catalog().vlan(vlan)->is_grouped_by_site());
    CHECK(plan.label(LabelKind::site, "New York"));
    plan.apply(DeleteVlan{vlan});
    CHECK_FALSE(plan.label(LabelKind::site, "New York"));
  }
}

TEST_CASE("a limited token names a VLAN only if no other VRF uses it") {
  CatalogPlan plan;
  const VrfId team = plan.make<VrfView>(CreateVrf{"team", ""}).id;
  plan.network("10.0.0.0/24", {{"vlan", "1"}});
  plan.token = plan.make<Token>(CreateToken{"team", Role::editor, {team}, base::Sha256{1}}).id;
  plan.network("10.0.1.0/24", {{"vlan", "1"}, {"vlan_name", "taken"}}, team);
  CHECK(plan.vlan("", 1)->name.empty());
  plan.network("10.0.2.0/24", {{"vlan", "2"}, {"vlan_name", "own"}}, team);
  CHECK(plan.audited() == Actions{"network_created", "vlan_created"});
  CHECK(plan.vlan("", 2)->name == "own");
}

TEST_CASE("the next free VID is the lowest one of the ranges in that group") {
  CatalogPlan plan;
  plan.network("10.0.0.0/24", {{"site", "London"}, {"vlan", "101"}});
  const CreateVlan next{.group = "London", .ranges = {{300, 300}, {100, 102}}};
  for (const std::uint32_t vid : {100U, 102U, 300U}) CHECK(plan.make<Vlan>(next).vid == vid);
  CHECK(plan.refusal(next) == ErrorCode::no_free_vid);
  CHECK(plan.make<Vlan>(CreateVlan{.group = "Paris", .ranges = next.ranges}).vid == 100);
  CHECK(plan.make<Vlan>(CreateVlan{}).vid == 1);
  CHECK(plan.refusal(CreateVlan{.vid = 4095}) == ErrorCode::invalid_argument);
}

TEST_CASE("the networks of a VLAN follow its new VID, group and name") {
  CatalogPlan plan;
  const NetworkId id =
      plan.network("10.0.0.0/24", {{"site", "London"}, {"vlan", "120"}, {"vlan_name", "old"}});
  plan.make<Vlan>(
      UpdateVlan{.id = plan.vlan("London", 120)->id, .group = "Core", .vid = 7, .name = "new"});
  CHECK(plan.metadata(id) ==
        Metadata{{"site", "London"}, {"vlan", "7"}, {"vlan_group", "Core"}, {"vlan_name", "new"}});
  CHECK(plan.vlan("London", 120) == nullptr);
  CHECK(plan.label(LabelKind::vlan_group, "Core"));
}

TEST_CASE("renaming a site rewrites its users and moves only its own VLANs") {
  CatalogPlan plan;
  const NetworkId own = plan.network("10.0.0.0/24", {{"site", "London"}, {"vlan", "1"}});
  const VlanId moving = plan.vlan("London", 1)->id;
  const VlanId staying = plan.make<Vlan>(CreateVlan{"London", 2}).id;
  const NetworkId other = plan.network("10.0.1.0/24", {{"site", "London"}, {"vlan", "2"}});
  const LabelId site = plan.label(LabelKind::site, "London").value().id;

  const VlanId in_the_way = plan.make<Vlan>(CreateVlan{"LON", 1}).id;
  const std::uint64_t digest = plan.machine.digest();
  CHECK(plan.refusal(UpdateLabel{.id = site, .name = "LON"}) == ErrorCode::vlan_exists);
  CHECK(plan.machine.digest() == digest);
  plan.apply(DeleteVlan{in_the_way});

  const PinnedView before(plan.machine);
  CHECK(plan.make<Label>(UpdateLabel{.id = site, .name = "LON"}).slug == "lon");
  CHECK(plan.metadata(own) == Metadata{{"site", "LON"}, {"vlan", "1"}});
  CHECK(plan.metadata(other) == Metadata{{"site", "LON"}, {"vlan", "2"}, {"vlan_group", "London"}});
  CHECK(plan.vlan("LON", 1)->id == moving);
  CHECK(plan.vlan("London", 2)->id == staying);
  CHECK(plan.refusal(DeleteLabel{site}) == ErrorCode::label_in_use);
  CHECK(before.vlan(moving)->group == "London");
}

TEST_CASE("a rename that would rewrite too many objects is refused") {
  CatalogPlan plan;
  Allocate many{.network = plan.network("10.0.0.0/16"), .count = 1000, .hostname = "",
                .description = "", .tags = {"pod"}, .ttl_seconds = {}};
  AllocateOptions options;
  options.scattered = true;
  many.options = options;
  while (plan.machine.allocation_count() <= moves_max) plan.apply(many);
  CHECK(plan.refusal(UpdateLabel{.id = plan.label(LabelKind::tag, "pod").value().id,
                                 .name = "container"}) == ErrorCode::too_much_to_move);
}

TEST_CASE("one transaction creates a VLAN and its subnets with their gateways") {
  CatalogPlan plan;
  Transaction transaction;
  transaction.operations.push_back(
      {CreateVlan{.group = "Core", .ranges = {{120, 129}}, .metadata = {{"site", "London"}}}, {}});
  for (const auto& [cidr, length] : {std::pair{"10.0.0.0/16", 24}, {"2001:db8::/48", 64}}) {
    CarveNetworks carve{};
    carve.parent = plan.network(cidr, {{"tenant", "Acme"}, {"role", "container"}});
    carve.prefix_length = static_cast<std::uint8_t>(length);
    carve.gateway = GatewayPosition::first;
    transaction.operations.push_back({carve, {{OperationField::vlan, 0, ResultField::id}}});
  }
  const Outcomes outcomes = plan.make<Outcomes>(transaction);
  const auto subnet = [&](std::size_t i) {
    return std::get<std::vector<NetworkView>>(outcomes.of_operations.at(i)).front();
  };
  CHECK(subnet(1).gateway() == parse_address("10.0.0.1"));
  CHECK(subnet(2).gateway() == parse_address("2001:db8::1"));
  CHECK(metadata_of(subnet(2)) ==
        Metadata{{"site", "London"}, {"tenant", "Acme"}, {"vlan", "120"}, {"vlan_group", "Core"}});
}

TEST_CASE("an operation with a revision fails the transaction if its object has changed") {
  CatalogPlan plan;
  const NetworkId id = plan.network("10.0.0.0/24");
  const Transaction edit{{{UpdateNetwork{.id = id, .description = "new"}, {}, Revision(1)}}};
  plan.make<Outcomes>(edit);
  CHECK(plan.refusal(edit) == ErrorCode::precondition_failed);
}

TEST_CASE("an imported row takes over an implicit record") {
  CatalogPlan plan;
  plan.network("10.0.0.0/24", {{"site", "London"}, {"vlan", "5"}});
  const VlanId id = plan.vlan("London", 5)->id;
  const Import rows{{{CreateLabel{LabelKind::site, "London", "lon"}, {}},
                     {CreateVlan{.group = "London", .vid = 5, .name = "voice"}, {}}},
                    OnConflict::skip};
  CHECK(plan.make<ImportReport>(rows).created == 2);
  CHECK(plan.machine.catalog().vlan(id)->name == "voice");
  CHECK(plan.label(LabelKind::site, "London").value().slug == "lon");
  CHECK(plan.make<ImportReport>(rows).skipped == 2);
}

TEST_CASE("a MAC address is read in its common notations") {
  for (const char* text : {"00:1B:0c:0D:ee:ff", "00-1b-0c-0d-ee-ff", "001b.0c0d.eeff",
                           "001B0C0DEEFF", "001b0c-0deeff", "0:1b:c:d:ee:ff",
                           " 00 1b 0c 0d ee ff "})
    CHECK(parse_mac(text) == "00:1b:0c:0d:ee:ff");
  for (const char* text : {"", "::", "00:1b:0c:0d:ee", "00:1b:0c:0d:ee:ff:00", "00:1b:0c:0d:ee:fg",
                           "0:1b:c:d:e:fff", "0:1:b:c:d:e:f"})
    CHECK_FALSE(parse_mac(text));
}
