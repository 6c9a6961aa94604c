// Checks the invariants of VLANs and labels under random commands, across an upgrade and restarts.
#include <set>

#include "catalog_plan.hpp"
#include "ipam/model/catalog/named_vlan.hpp"
#include "tests/unit/catalog_commands.hpp"
#include "tests/unit/rounds.hpp"

using namespace ipam;
using namespace catalog_test;

namespace {

struct NamesInUse {
  std::set<LabelName> labels;
  std::set<VlanPlace> vlans;

  void add(const auto& object, Table table) {
    for (const std::string& tag : object.tags) labels.insert({LabelKind::tag, tag});
    for (const auto& [key, value] : metadata_of(object))
      if (const auto kind = parse_label_kind(key); kind && !value.empty())
        if (uses_labels(table, *kind)) labels.insert({*kind, value});
  }
};

NamesInUse names_in_use(const StateMachine& machine) {
  NamesInUse names;
  machine.for_each_network([&](const Network& network) {
    names.add(network, Table::networks);
    if (const auto place = vlan_place_of(metadata_of(network))) names.vlans.insert(*place);
  });
  machine.for_each_allocation([&](const Allocation& one) { names.add(one, Table::allocations); });
  machine.visit_reservations({}, [&](const Reservation& one) {
    names.add(one, Table::reservations);
    return true;
  });
  for (const auto& [id, vlan] : machine.catalog().vlans()) {
    names.add(vlan, Table::vlans);
    if (!vlan.is_implicit && !vlan.is_grouped_by_site() && !vlan.group.empty())
      names.labels.insert({LabelKind::vlan_group, vlan.group});
  }
  return names;
}

// Checks the VLAN and label records against the names that are in use. `allows_unused` tolerates
// unused records, because commands of earlier versions cannot delete a saved record.
void check_records(const StateMachine& machine, bool allows_unused, bool keeps_named) {
  NamesInUse names = names_in_use(machine);
  for (const auto& [id, vlan] : machine.catalog().vlans()) {
    if (!keeps_named || !has_inherited_name(vlan) || !names.vlans.insert(vlan.place()).second)
      continue;
    if (!vlan.is_grouped_by_site() && !vlan.group.empty() && !allows_unused)
      names.labels.insert({LabelKind::vlan_group, vlan.group});
  }
  std::set<LabelName> slugs;
  machine.catalog().labels().visit({}, [&](const Label& label) {
    REQUIRE((is_slug(label.slug) && slugs.insert({label.kind, label.slug}).second));
    const bool is_used = names.labels.erase({label.kind, label.name}) == 1;
    REQUIRE((is_used || !label.is_implicit || allows_unused));
    return true;
  });
  for (const auto& [id, vlan] : machine.catalog().vlans())
    REQUIRE((names.vlans.erase(vlan.place()) == 1 || !vlan.is_implicit || allows_unused));
  REQUIRE((names.labels.empty() && names.vlans.empty()));
}

// Returns a new state machine with only the data that state.db would hold. Provisional VLANs and
// labels are not stored there.
StateMachine reloaded_catalog(const StateMachine& machine) {
  StateMachine loaded;
  const Counters& counters = machine.counters();
  loaded.load_counters(counters);
  machine.catalog().labels().visit({}, [&](const Label& label) {
    if (label.id.value() < counters.next_label) loaded.load_label(label);
    return true;
  });
  for (const auto& [id, vlan] : machine.catalog().vlans())
    if (id.value() < counters.next_vlan) loaded.load_vlan(vlan);
  machine.for_each_network([&](const Network& network) { loaded.load_network(network); });
  machine.for_each_allocation([&](const Allocation& one) { loaded.load_allocation(one); });
  machine.visit_reservations({}, [&](const Reservation& one) {
    loaded.load_reservation(one);
    return true;
  });
  loaded.finish_loading();
  return loaded;
}

std::map<NetworkId, VlanId> vlan_links(const StateMachine& machine) {
  std::map<NetworkId, VlanId> links;
  machine.for_each_network([&](const Network& network) {
    if (const Vlan* const vlan = machine.catalog().vlan_of(network)) links[network.id] = vlan->id;
  });
  return links;
}

void add_objects_for_names(CatalogPlan& plan) {
  for (const char* cidr : {"10.0.0.0/24", "10.0.1.0/24", "10.0.2.0/24", "10.0.3.0/24"}) {
    Allocate allocate{};
    const NetworkId id = plan.network(cidr);
    allocate.network = id;
    const Address address = plan.make<Allocation>(allocate).first;
    plan.make<Reservation>(CreateReservation{id, address, address, ""});
  }
}

}  // namespace

TEST_CASE("every name in use has one record, and a restarted node decides the same") {
  int renames = 0;
  for (std::uint64_t seed = 1; seed <= unit::rounds(300U); ++seed) {
    CAPTURE(seed);
    base::Random random(seed);
    CatalogPlan plan;
    plan.version = 2;
    add_objects_for_names(plan);
    StateMachine restarted = reloaded_catalog(plan.machine);
    const bool has_late_commands = random.chance(50);
    const int first_of_version_4 = static_cast<int>(random.between(15, 200));
    for (int round = 0; round < 150; ++round) {
      CAPTURE(round);
      const bool is_old = round < 15 || (has_late_commands && random.chance(10));
      plan.version = is_old ? 2 : round < first_of_version_4 ? 3 : 4;
      const Counters counters = plan.machine.counters();
      const Command command{.body = is_old ? unit::random_use_of_names(random, counters)
                                           : unit::random_catalog_command(random, counters)};
      if (random.chance(10)) restarted = reloaded_catalog(plan.machine);
      // Run a dry run on only one of the two nodes. The nodes must still stay equal.
      if (random.chance(30))
        restarted.preview(Revision(plan.revision + 1), plan.now,
                          {.body = unit::random_catalog_command(random, counters)});
      const auto links = vlan_links(plan.machine);
      const Outcome outcome = plan.apply(command.body);
      const Applied same =
          restarted.apply(Revision(plan.revision), plan.now, command, plan.version);
      REQUIRE((same.outcome == outcome && same.changes == plan.changes));
      REQUIRE(restarted.digest() == plan.machine.digest());
      REQUIRE((!is_old || std::ranges::none_of(plan.changes, is_implicit)));
      check_records(plan.machine, has_late_commands, round >= first_of_version_4);
      check_records(restarted, has_late_commands, round >= first_of_version_4);
      const bool edits_record = std::holds_alternative<UpdateLabel>(command.body) ||
                                std::holds_alternative<UpdateVlan>(command.body);
      if (!edits_record || has_late_commands || round == 15) continue;
      REQUIRE(vlan_links(plan.machine) == links);
      renames += plan.audited().size() > 1 ? 1 : 0;
    }
  }
  CHECK(renames > unit::rounds(200));
}

TEST_CASE("the records of an earlier release keep the ids of the start when they are saved") {
  CatalogPlan plan;
  plan.version = 2;
  plan.network("10.0.0.0/24", {{"site", "Paris"}, {"vlan", "9"}});
  plan.network("10.0.1.0/24", {{"site", "London"}, {"vlan", "8"}});
  plan.machine = reloaded_catalog(plan.machine);
  const Vlan vlan = *plan.vlan("Paris", 9);
  const auto label = plan.label(LabelKind::site, "Paris");
  plan.version = 3;
  plan.network("10.0.2.0/24", {{"site", "Athens"}, {"vlan", "7"}});
  CHECK(plan.audited() == Actions{"network_created"});
  CHECK(std::ranges::count(plan.changes, Change(VlanPut{vlan})) == 1);
  CHECK(*plan.vlan("Paris", 9) == vlan);
  CHECK(plan.label(LabelKind::site, "Paris") == label);
}

TEST_CASE("the term index agrees with a set") {
  base::Random random(7);
  TermIndex index;
  std::map<std::string, std::set<std::uint64_t>> model;
  for (int round = 0; round < unit::rounds(20'000); ++round) {
    const std::string name = std::to_string(random.below(300));
    const Term term = Term::tag(name);
    std::set<std::uint64_t>& ids = model[name];
    const std::uint64_t id = (random.chance(10) ? 1ULL << 52 : 1) + random.below(60);
    if (random.chance(50)) {
      REQUIRE(index.add(term, id) == ids.empty());
      ids.insert(id);
    } else {
      ids.erase(id);
      REQUIRE(index.remove(term, id) == ids.empty());
    }
    std::vector<std::uint64_t> found;
    index.visit(term, id, [&](std::uint64_t one) {
      found.push_back(one);
      return true;
    });
    REQUIRE(found == std::vector(ids.lower_bound(id), ids.end()));
    REQUIRE(index.count(term) == ids.size());
    REQUIRE(index.first(term) == (ids.empty() ? 0 : *ids.begin()));
  }
}

TEST_CASE("a batch gives the same term index as single additions") {
  constexpr std::uint64_t names = 600;
  base::Random random(8);
  TermIndex single, batched;
  batched.begin_batch();
  for (int round = 0; round < 20'000; ++round) {
    const Term term = Term::owner(std::to_string(random.below(names)));
    const std::uint64_t id = 1 + random.below(200);
    single.add(term, id);
    if (random.chance(10)) batched.add(term, id);
    else batched.add_to_batch(term, id);
  }
  batched.finish_batch();
  for (std::uint64_t name = 0; name < names; ++name) {
    const Term term = Term::owner(std::to_string(name));
    while (const std::uint64_t id = single.first(term)) {
      REQUIRE(batched.first(term) == id);
      REQUIRE(batched.remove(term, id) == single.remove(term, id));
    }
  }
}
